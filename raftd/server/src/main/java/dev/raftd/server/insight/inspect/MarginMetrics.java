package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Margin;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Exports the [Margin] as the leader sees it.
final class MarginMetrics {
    private MarginMetrics() {}

    /// @param leader supplies this member's evidence, or null unless it leads
    static void register(PrometheusRegistry registry, Supplier<@Nullable Evidence> leader) {
        GaugeWithCallback.builder().name("raftd_margin_voters").help("How many more voters may fail, reported by the leader")
                .callback(callback -> Optional.ofNullable(leader.get())
                        .flatMap(own -> Margin.of(new ClusterEvidence(List.of(own), List.of())).report())
                        .ifPresent(report -> callback.call(report.failuresTolerated())))
                .register(registry);
    }
}
