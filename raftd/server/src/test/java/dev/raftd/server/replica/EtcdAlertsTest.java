package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.ReplicaConfig;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBucket;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The replica's metrics cross the thresholds of etcd's alert rules exactly when their conditions hold.
/// EtcdMetricsTest covers etcd's names.
final class EtcdAlertsTest {
    private static final String QUOTA = "raftd_store_effective_quota_bytes";

    private final TestCluster cluster = new TestCluster(1);
    private final PrometheusRegistry registry = new PrometheusRegistry();

    private void start(int members) {
        cluster.bootstrap(members);
        cluster.converge();
        cluster.tick(5);
        cluster.replica(1).inspection().exportTo(registry);
    }

    private DataPointSnapshot point(String name) {
        return registry.scrape().stream().filter(metric -> metric.getMetadata().getName().equals(name)).findFirst().orElseThrow()
                .getDataPoints().getFirst();
    }

    private double value(String name) {
        DataPointSnapshot point = point(name);
        return point instanceof CounterDataPointSnapshot counter ? counter.getValue() : ((GaugeDataPointSnapshot) point).getValue();
    }

    private boolean tryPut(String key, String value) {
        return cluster.<WriteResponse>ask(
                reply -> cluster.replica(1).requests().write(TestCluster.put(key, value), null, reply)) instanceof Result.Ok<?>;
    }

    @ParameterizedTest
    @CsvSource({"8000000000, 1000000, REFUSE, 1", "8000000000, 1000000, ALARM, 1", "8000000000, 1000000, ALARM, 20000",
            "1000000, 8000000, REFUSE, 1", "1000000, 8000000, ALARM, 1"})
    void theSizeReachesTheQuotaWhenPutsFailAtAnyLimit(long quota, long indexLimit, ReplicaConfig.FullStore mode, int valueBytes) {
        cluster.history = new ReplicaConfig.StoreLimits(0, 0, false, quota, mode, ReplicaConfig.ValueSettings.of(indexLimit, 1 << 20));
        start(1);
        assertThat(value(QUOTA)).isEqualTo((double) quota);
        List<Double> ratios = new ArrayList<>();
        while (tryPut("k".repeat(10_000) + ratios.size(), "v".repeat(valueBytes))) {
            cluster.tick(1);
            ratios.add(value("raftd_store_bytes") / value(QUOTA));
        }
        assertThat(ratios.getLast()).isGreaterThan(0.95);
        assertThat(ratios.subList(0, ratios.size() * 9 / 10)).allMatch(ratio -> ratio < 0.95);
        assertThat(ratios.get(ratios.size() / 2)).as("the base of the forecast").isBetween(0.35, 0.55);
        assertThat(value("raftd_writes_failed")).as("a refusal is no failed proposal").isZero();
    }

    @Test
    void aStoreWithoutAQuotaIsNeverAboveIt() {
        start(1);
        assertThat(tryPut("k", "v")).isTrue();
        assertThat(value("raftd_store_bytes") / value(QUOTA)).isZero();
    }

    /// Prometheus interpolates within a bucket, so a bucket that spans a threshold would fire a rule for durations below it.
    @ParameterizedTest
    @ValueSource(ints = {250, 500, 1_000})
    void syncsJustBelowAThresholdStayBelowIt(int millis) {
        start(1);
        cluster.replica(1).instruments().counters().syncs.add((millis - 1) * 1_000_000L, 1);
        assertThat(((HistogramDataPointSnapshot) point("raftd_log_sync_duration_seconds")).getClassicBuckets().stream()
                .filter(bucket -> bucket.getCount() > 0).map(ClassicHistogramBucket::getUpperBound)).last().isEqualTo(millis / 1e3);
    }

    @Test
    void anIsolatedMemberLosesItsLeaderAndItsProposalsButCountsOneLeaderChange() {
        start(3);
        double changes = value("raftd_leader_changes");
        assertThat(value("raftd_has_leader")).isOne();
        cluster.isolate(1);
        assertThat(tryPut("k", "v")).isFalse();
        cluster.tick(200);
        assertThat(value("raftd_has_leader")).isZero();
        assertThat(value("raftd_writes_failed")).isOne();
        cluster.heal();
        cluster.converge();
        cluster.tick(5);
        assertThat(value("raftd_has_leader")).isOne();
        assertThat(value("raftd_leader_changes")).isEqualTo(changes + 1);
    }
}
