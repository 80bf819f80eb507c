package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import org.junit.jupiter.api.Test;

final class PeerMetricsTest {
    @Test
    void droppedMessagesAreReportedBeforeTheFirstOne() {
        PrometheusRegistry registry = new PrometheusRegistry();
        var _ = new PeerMetrics(registry);
        CounterSnapshot dropped = (CounterSnapshot) registry.scrape(name -> name.startsWith("raftd_peer_dropped_messages")).get(0);
        assertThat(dropped.getDataPoints()).extracting(point -> point.getLabels().get("direction") + "=" + point.getValue())
                .containsExactlyInAnyOrder("in=0.0", "out=0.0");
    }
}
