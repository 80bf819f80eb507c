package dev.raftd.server.protocol.admin;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Exports raftd's metrics under etcd's names too, so that etcd's dashboards and alert rules work. Immutable.
final class EtcdMetrics {
    private static final String PEER = "peer";

    /// An etcd metric and the raftd metric that it is copied from.
    ///
    /// @param name      etcd's name, without the suffix `_total`
    /// @param source    raftd's name, also without this suffix
    /// @param counter   whether to export a gauge as a counter
    private record Alias(String name, String source, boolean counter) {
        static Alias of(String name, String source) {
            return new Alias(name, source, false);
        }

        static Alias counter(String name, String source) {
            return new Alias(name, source, true);
        }
    }

    /// Some of etcd's gauges have names that end in `_total`. They are exported as counters, because the metrics library reserves this
    /// suffix.
    private static final List<Alias> ALIASES = List.of(
            Alias.of("etcd_server_has_leader", "raftd_has_leader"),
            Alias.of("etcd_server_is_leader", "raftd_is_leader"),
            Alias.of("etcd_server_is_learner", "raftd_is_learner"),
            Alias.of("etcd_debugging_mvcc_current_revision", "raftd_store_revision"),
            Alias.of("etcd_debugging_mvcc_compact_revision", "raftd_store_compacted_revision"),
            Alias.counter("etcd_debugging_mvcc_slow_watcher", "raftd_watches_behind"),
            Alias.counter("etcd_server_leader_changes_seen", "raftd_leader_changes"),
            Alias.counter("etcd_server_proposals_committed", "raftd_committed_index"),
            Alias.counter("etcd_server_proposals_applied", "raftd_applied_index"),
            Alias.of("etcd_server_proposals_pending", "raftd_writes_waiting"),
            Alias.counter("etcd_server_proposals_failed", "raftd_writes_failed"),
            Alias.of("etcd_server_quota_backend_bytes", "raftd_store_effective_quota_bytes"),
            Alias.of("etcd_mvcc_db_total_size_in_bytes", "raftd_store_bytes"),
            Alias.of("etcd_mvcc_db_total_size_in_use_in_bytes", "raftd_store_bytes"),
            Alias.counter("etcd_mvcc_put", "raftd_store_puts"),
            Alias.counter("etcd_mvcc_delete", "raftd_store_deletes"),
            Alias.counter("etcd_debugging_mvcc_keys", "raftd_store_keys"),
            Alias.counter("etcd_debugging_mvcc_watcher", "raftd_watches"),
            Alias.of("etcd_disk_wal_fsync_duration_seconds", "raftd_log_sync_duration_seconds"),
            // the log also holds the store's values, so its sync is the store's commit
            Alias.of("etcd_disk_backend_commit_duration_seconds", "raftd_log_sync_duration_seconds"),
            Alias.of("etcd_network_active_peers", "raftd_peer_connected"));

    private final String self;
    private final List<MetricSnapshot> constants;

    EtcdMetrics(long self) {
        this.self = hex(self);
        constants = List.of(info("etcd_server_id", "server_id", this.self),
                info("etcd_server_version", "server_version", EtcdVersion.SERVER),
                info("etcd_cluster_version", "cluster_version", EtcdVersion.CLUSTER.substring(0, EtcdVersion.CLUSTER.lastIndexOf('.'))));
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }

    private static MetricSnapshot info(String name, String label, String value) {
        return new GaugeSnapshot(new MetricMetadata(name, "The " + label.replace('_', ' ') + " as a label; always 1"),
                List.of(new GaugeDataPointSnapshot(1, Labels.of(label, value), null)));
    }

    /// The given metrics, and their copies with etcd's names.
    MetricSnapshots addTo(MetricSnapshots metrics) {
        List<MetricSnapshot> all = new ArrayList<>(metrics.stream().toList());
        for (MetricSnapshot source : metrics) {
            ALIASES.stream().filter(alias -> alias.source.equals(source.getMetadata().getPrometheusName()))
                    .forEach(alias -> all.add(renamed(alias, source)));
        }
        all.addAll(constants);
        return new MetricSnapshots(all);
    }

    private MetricSnapshot renamed(Alias alias, MetricSnapshot source) {
        MetricMetadata metadata = new MetricMetadata(alias.name, source.getMetadata().getHelp());
        if (source instanceof HistogramSnapshot histogram) {
            return new HistogramSnapshot(metadata, points(histogram.getDataPoints(), p -> new HistogramDataPointSnapshot(
                    p.getClassicBuckets(), p.getSum(), labels(p), p.getExemplars(),
                    p.getCreatedTimestampMillis())));
        }
        return alias.counter
                ? new CounterSnapshot(metadata, points(source.getDataPoints(),
                        p -> new CounterDataPointSnapshot(value(p), labels(p), null, 0)))
                : new GaugeSnapshot(metadata, points(source.getDataPoints(),
                        p -> new GaugeDataPointSnapshot(value(p), labels(p), null)));
    }

    private Labels labels(DataPointSnapshot point) {
        String peer = point.getLabels().get(PEER);
        return peer == null ? Labels.EMPTY : Labels.of("Local", self, "Remote", hex(Long.parseUnsignedLong(peer)));
    }

    private static <P extends DataPointSnapshot, R> List<R> points(List<P> points, Function<P, R> renamed) {
        return points.stream().map(renamed)
                .toList();
    }

    private static double value(DataPointSnapshot point) {
        return point instanceof CounterDataPointSnapshot counter ? counter.getValue() : ((GaugeDataPointSnapshot) point).getValue();
    }
}
