package dev.raftd.server.protocol.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class EtcdMetricsTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();

    private String text() throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(text, new EtcdMetrics(171).addTo(registry.scrape()));
        return text.toString(StandardCharsets.UTF_8);
    }

    @Test
    void metricsHaveTheNamesAndLabelsOfEtcd() throws IOException {
        Gauge.builder().name("raftd_has_leader").help("h").register(registry).set(1);
        Gauge.builder().name("raftd_committed_index").help("h").register(registry).set(7);
        Gauge.builder().name("raftd_peer_connected").help("h").labelNames("peer").register(registry).labelValues("255").set(1);
        Counter.builder().name("raftd_leader_changes").help("h").register(registry).inc(3);
        Counter.builder().name("raftd_store_puts").help("h").register(registry).inc(2);
        Counter.builder().name("raftd_store_deletes").help("h").register(registry).inc(4);

        Gauge.builder().name("raftd_store_effective_quota_bytes").help("h").register(registry).set(9);
        Histogram.builder().name("raftd_log_sync_duration_seconds").help("h").classicOnly().classicUpperBounds(0.1, 1).register(registry)
                .observe(0.5);
        assertThat(text().lines()).contains(
                "etcd_server_has_leader 1.0",
                "etcd_mvcc_put_total 2.0",
                "etcd_mvcc_delete_total 4.0",
                "etcd_server_proposals_committed_total 7.0",
                "etcd_network_active_peers{Local=\"ab\",Remote=\"ff\"} 1.0",
                "etcd_server_leader_changes_seen_total 3.0",

                "etcd_server_quota_backend_bytes 9.0",
                "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.1\"} 0",
                "etcd_disk_backend_commit_duration_seconds_bucket{le=\"1.0\"} 1",
                "etcd_server_id{server_id=\"ab\"} 1.0",
                "etcd_cluster_version{cluster_version=\"3.6\"} 1.0");
    }
}
