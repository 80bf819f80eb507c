package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import dev.raftd.recording.Replay;
import dev.raftd.recording.SavedRing;
import dev.raftd.server.replica.Replica.FlightRecording;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.StoreView;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Recordings of members that run on the segmented log can be replayed byte for byte.
class RecordedReplicaTest {
    private static final int SEEDS = 6;
    private static final int STEPS = 120;
    private static final ReplicaConfig.ReplicaLimits SMALL = new ReplicaConfig.ReplicaLimits(20, 1_000,
            new ReplicaConfig.Compaction(7_000, 5), 1_000, new ReplicaConfig.KeptReadys(50, 1 << 20),
            new ReplicaConfig.FlowControl(8, 2_000, 1 << 20), 20_000);

    @Test
    void recordingsUnderFaultsReplayByteForByte() throws RecordingException {
        long events = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            events += run(seed);
        }
        assertThat(events).isGreaterThan(10_000);
    }

    private static long run(long seed) throws RecordingException {
        Random random = new Random(seed);
        TestCluster cluster = new TestCluster(seed);
        cluster.limits = SMALL;
        cluster.flightRecording = new FlightRecording(1_600, 1 << 20, null);
        cluster.bootstrap(3);
        cluster.drops = message -> random.nextInt(100) < 5;
        cluster.repeats = message -> random.nextInt(100) < 5;
        long events = 0;
        for (int i = 0; i < STEPS; i++) {
            long id = 1 + random.nextInt(3);
            events += injectFault(cluster, random, id, seed);
            TestCluster.TestNode node = cluster.nodes.get(1 + random.nextLong(3));
            if (node.replica != null) {
                String key = "key" + i;
                TestCluster.<WriteResponse>begin(reply -> node.replica().requests().write(TestCluster.put(key, key), null, reply));
                TestCluster.<StoreView>begin(reply -> node.replica().requests().read(false, reply));
            }
            cluster.tick(random.nextInt(4));
        }
        for (long id = 1; id <= 3; id++) {
            events += replay(cluster, id, seed);
        }
        return events;
    }

    private static long injectFault(TestCluster cluster, Random random, long id, long seed) throws RecordingException {
        long events = 0;
        switch (random.nextInt(12)) {
            case 0 -> {
                events = replay(cluster, id, seed);
                cluster.kill(id);
            }
            case 1 -> cluster.isolate(id);
            case 2, 3 -> cluster.heal();
            case 4, 5 -> {
                if (cluster.nodes.get(id).replica == null) {
                    cluster.start(id);
                }
            }
            default -> {}
        }
        return events;
    }

    static long replay(TestCluster cluster, long id, long seed) throws RecordingException {
        if (cluster.nodes.get(id).replica == null) {
            return 0;
        }
        SavedRing ring = TestCluster.ok(cluster.ask(cluster.replica(id).inspection()::recording));
        Recording recording = Recording.parse(ring.toBytes());
        Replay replay = new Replay(recording);
        for (Replay.ReplayStep step = replay.next(); step != null; step = replay.next()) {
            assertThat(step.difference()).as("seed %d, member %d, event %d", seed, id, step.event().seq()).isNull();
        }
        assertThat(replay.node().basicStatus().term()).isEqualTo(TestCluster.ok(cluster.<StatusResponse>ask(
                cluster.replica(id).inspection()::status)).raft().term());
        return recording.eventCount();
    }

    @Test
    void aMemberWithoutRecorderReportsIt() {
        TestCluster cluster = TestCluster.of(1, 1);

        assertThat(TestCluster.failure(cluster.<SavedRing>ask(cluster.replica(1).inspection()::recording)).code())
                .isEqualTo(ErrorCode.RECORDING_OFF);
    }
}
