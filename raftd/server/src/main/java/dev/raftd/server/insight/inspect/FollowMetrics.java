package dev.raftd.server.insight.inspect;

import dev.raftd.api.FollowStatus;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Exports the state of a copy. Other clusters, including a promoted copy, have none of these series. Between a switch and its
/// finish, only `raftd_follow_failing` remains.
public final class FollowMetrics {
    private final Supplier<@Nullable FollowStatus> status;
    private final PrometheusRegistry registry;

    private FollowMetrics(Supplier<@Nullable FollowStatus> status, PrometheusRegistry registry) {
        this.status = status;
        this.registry = registry;
    }

    public static void register(Supplier<@Nullable FollowStatus> status, PrometheusRegistry registry) {
        FollowMetrics metrics = new FollowMetrics(status, registry);
        // a 0 from the followers would make a copy without a leader look current
        metrics.gauge("raftd_follow_lag_seconds",
                "Age of the oldest revision that the copy lacks, or time since it was last known to be complete; only on the leader.",
                FollowMetrics::measuresLag, copy -> copy.lagMillis() / 1e3);
        metrics.gauge("raftd_follow_lag_revisions",
                "Revisions that the source had at the last contact, and that the copy lacks; only on the leader.",
                FollowMetrics::measuresLag,
                copy -> (double) copy.lagRevisions());
        metrics.gauge("raftd_follow_failing",
                "1 if this member cannot use the source or store its changes; after a switch, 1 if the source may still be in use.",
                copy -> !copy.state().equals(FollowStatus.PROMOTED), copy -> copy.problem() != null && !isStopped(copy) ? 1 : 0);
        metrics.gauge("raftd_follow_stopped", "1 if the copy can never follow its source again.", FollowStatus::refusesWrites,
                copy -> isStopped(copy) ? 1 : 0);
    }

    private static boolean measuresLag(FollowStatus copy) {
        return copy.leading() && copy.refusesWrites();
    }

    private static boolean isStopped(FollowStatus copy) {
        return copy.state().equals(FollowStatus.STOPPED);
    }

    private void gauge(String name, String help, Predicate<FollowStatus> isKnown, ToDoubleFunction<FollowStatus> value) {
        GaugeWithCallback.builder().name(name).help(help).callback(callback -> {
            FollowStatus copy = status.get();
            if (copy != null && isKnown.test(copy)) {
                callback.call(value.applyAsDouble(copy));
            }
        }).register(registry);
    }
}
