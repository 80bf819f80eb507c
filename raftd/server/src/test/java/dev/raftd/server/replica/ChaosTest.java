package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.Outcome;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients read and write while members are killed and partitioned, messages are lost or duplicated, and snapshots are frequent.
@Tag("random")
class ChaosTest {
    private static final int SEEDS = Boolean.getBoolean("full") ? 200 : 30;
    private static final int STEPS = 150;
    private static final ReplicaConfig.ReplicaLimits SMALL = new ReplicaConfig.ReplicaLimits(20, 1_000,
            new ReplicaConfig.Compaction(7_000, 5), 1_000, new ReplicaConfig.KeptReadys(50, 1 << 20),
            new ReplicaConfig.FlowControl(8, 2_000, 1 << 20), 20_000);

    private record Write(String key, PendingReply<WriteResponse> asked) {}

    /// A read, and the keys whose writes were acknowledged before it started.
    private record Read(List<String> acknowledgedBefore, PendingReply<StoreView> asked) {}

    private final List<Write> writes = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();

    @Test
    void acknowledgedWritesSurviveAndRejectedWritesAreNeverApplied() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            ChaosTest run = new ChaosTest();
            try {
                run.run(seed);
            } catch (Throwable e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private void run(long seed) {
        Random random = new Random(seed);
        TestCluster cluster = TestCluster.of(3, seed, SMALL);
        cluster.drops = message -> random.nextInt(100) < 5;
        cluster.repeats = message -> random.nextInt(100) < 5;
        for (int i = 0; i < STEPS; i++) {
            injectFault(cluster, random);
            write(cluster, random, "key" + i);
            read(cluster, random);
            cluster.compareStores();
            cluster.tick(random.nextInt(4));
        }
        cluster.drops = message -> false;
        cluster.repeats = message -> false;
        cluster.heal();
        for (long id = 1; id <= 3; id++) {
            if (cluster.nodes.get(id).replica == null) {
                cluster.start(id);
            }
            cluster.nodes.get(id).diskStalled = false;
        }
        // until an isolated leader has stepped down, and its followers have noticed
        cluster.tick(3 * TestCluster.ELECTION_TICKS);
        cluster.put(cluster.leader(), "last", "x");
        cluster.tick(30);
        cluster.converge();
        cluster.compareStores();
        check(cluster);
    }

    private static void injectFault(TestCluster cluster, Random random) {
        long id = 1 + random.nextInt(3);
        TestCluster.TestNode node = cluster.nodes.get(id);
        switch (random.nextInt(12)) {
            case 0 -> cluster.kill(id);
            case 1 -> cluster.isolate(id);
            case 2, 3 -> cluster.heal();
            case 4 -> node.diskStalled = true;
            case 5, 6 -> cluster.nodes.values().forEach(p -> p.diskStalled = false);
            case 7, 8, 9 -> {
                if (node.replica == null) {
                    cluster.start(id);
                }
            }
            default -> {}
        }
    }

    private void write(TestCluster cluster, Random random, String key) {
        long id = 1 + random.nextInt(3);
        if (cluster.nodes.get(id).replica != null) {
            // values of random length lead to batches and messages of different sizes
            KeyWrite put = KeyWrite.put(Bytes.utf8(key), Bytes.of(new byte[random.nextInt(600)]), KeyWrite.ABSENT);
            RequestId requestId = random.nextBoolean() ? new RequestId.IdempotencyKey(Bytes.utf8("idem" + key)) : null;
            writes.add(new Write(key, TestCluster.begin(reply -> cluster.replica(id).requests().write(put, requestId, reply))));
        }
    }

    private void read(TestCluster cluster, Random random) {
        long id = 1 + random.nextInt(3);
        if (cluster.nodes.get(id).replica != null) {
            List<String> before = writes.stream().filter(w -> w.asked.answer() instanceof Result.Ok).map(Write::key).toList();
            reads.add(new Read(before, TestCluster.begin(reply -> cluster.replica(id).requests().read(false, reply))));
        }
    }

    private void check(TestCluster cluster) {
        assertThat(cluster.fatal).isEmpty();
        assertThat(cluster.nodes.values()).allSatisfy(node -> {
            assertThat(node.replica().conditions().alarms()).isEmpty();
            assertThat(node.replica().observe().agreedIndex()).isEqualTo(node.view().appliedIndex());
        });
        TreeMap<Long, StoreView> views = new TreeMap<>();
        cluster.nodes.keySet().forEach(id -> views.put(id, cluster.view(id)));
        assertThat(views.values().stream().map(view -> view.range(Bytes.EMPTY, null, Integer.MAX_VALUE)).distinct()).hasSize(1);
        StoreView view = views.get(1L);
        for (Write w : writes) {
            boolean exists = view.get(Bytes.utf8(w.key)) != null;
            switch (w.asked.answer()) {
                case null -> {} // its member was killed
                case Result.Ok<WriteResponse> ok -> assertThat(exists).as(w.key).isTrue();
                case Result.Failed<WriteResponse> failed ->
                    assertThat(exists && failed.failure().outcome() == Outcome.NOT_APPLIED).as(w.key + " " + failed).isFalse();
            }
        }
        for (Read read : reads) {
            if (read.asked.answer() instanceof Result.Ok<StoreView> ok) {
                assertThat(read.acknowledgedBefore).allSatisfy(key -> assertThat(ok.value().get(Bytes.utf8(key))).isNotNull());
            }
        }
        assertThat(writes).as("some writes succeed").anyMatch(w -> w.asked.answer() instanceof Result.Ok);
    }
}
