package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.ok;
import static dev.raftd.server.replica.TestCluster.peerUrl;
import static dev.raftd.server.replica.TestCluster.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.members.MemberChange;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CompactionTest {
    private static final ReplicaConfig.ReplicaLimits FREQUENT_SNAPSHOTS = new ReplicaConfig.ReplicaLimits(50, 10_000,
            new ReplicaConfig.Compaction(40_000, 5), 1_000, new ReplicaConfig.KeptReadys(100, 1 << 20),
            new ReplicaConfig.FlowControl(256, 1 << 20, 256L << 20), 20_000);

    private final TestCluster cluster = TestCluster.of(3, 4, FREQUENT_SNAPSHOTS);

    private void write(int from, int to) {
        long leader = cluster.leader();
        for (int i = from; i < to; i++) {
            cluster.put(leader, "k" + i % 10, "v" + i + "x".repeat(2000));
        }
    }

    @Test
    void theLogIsCompactedUpToTheOlderOfTwoSnapshots() {
        write(0, 200);
        cluster.tick(20);
        for (long id = 1; id <= 3; id++) {
            RaftLogStatus log = cluster.status(id).log();
            assertThat(log.snapshot().snapshotIndex()).isGreaterThan(log.lastIndex() - 45);
            assertThat(log.firstIndex()).isGreaterThan(1).isLessThanOrEqualTo(log.snapshot().snapshotIndex());
            assertThat(cluster.nodes.get(id).recovered.snapshots().list()).hasSizeLessThanOrEqualTo(2);
        }
    }

    @Test
    void aLargeStoreIsSnapshottedLessOften() {
        long leader = cluster.leader();
        for (int i = 0; i < 200; i++) {
            cluster.put(leader, "k" + i, "x".repeat(2000));
        }
        Counters counters = cluster.replica(leader).instruments().counters();
        long before = counters.snapshotsTaken.sum();
        write(0, 200);
        assertThat(counters.snapshotsTaken.sum() - before).as("one snapshot per store size of new log entries").isBetween(1L, 2L);
    }

    @Test
    void aRestartLoadsTheSnapshotAndTheLogAfterIt() {
        RequestId once = new RequestId.IdempotencyKey(Bytes.utf8("once"));
        WriteResponse first = ok(cluster.ask(reply -> cluster.replica(1).requests().write(put("a", "1"), once, reply)));
        write(0, 100);
        for (long id = 1; id <= 3; id++) {
            cluster.kill(id);
        }
        for (long id = 1; id <= 3; id++) {
            cluster.start(id);
        }
        assertThat(cluster.nodes.get(1L).recovered.snapshot().index()).isPositive();
        cluster.leader();
        assertThat(cluster.get(2, "k9")).startsWith("v99x");
        WriteResponse again = ok(cluster.ask(reply -> cluster.replica(2).requests().write(put("a", "1"), once, reply)));
        assertThat(again).as("the snapshot contains earlier responses").isEqualTo(first);
        assertThat(ok(cluster.ask(cluster.replica(3).requests()::members)).members()).hasSize(3);
    }

    @Test
    void aReceivedSnapshotTakesTheSpareStoreUntilItIsInstalled() {
        long follower = cluster.follower();
        cluster.kill(follower);
        write(0, 300);
        Budgets budgets = new Budgets(MemoryPlan.of(1 << 30));
        cluster.nodes.get(follower).budgets = budgets;
        cluster.start(follower);
        Budget spare = budgets.named("spare_store");
        List<Long> used = new ArrayList<>();
        budgets.spareStore().onShortage(() -> used.add(spare.used()));
        cluster.converge();
        assertThat(used).containsOnly(spare.max());
        assertThat(spare.used()).isZero();
    }

    @Test
    void aFollowerBehindTheCompactedLogReceivesASnapshot() {
        long follower = cluster.follower();
        cluster.kill(follower);
        write(0, 300);
        cluster.start(follower);
        cluster.converge();
        assertThat(cluster.replica(follower).instruments().counters().snapshotsInstalled.sum()).isPositive();
        assertThat(cluster.get(follower, "k9")).startsWith("v299x");
        assertThat(cluster.store(follower).revision()).isEqualTo(301);
        cluster.kill(follower);
        cluster.start(follower);
        assertThat(cluster.get(follower, "k9")).startsWith("v299x");
    }

    @Test
    void aJoiningMemberReceivesMembersAndRemovedIdsInTheSnapshot() {
        write(0, 100);
        long leader = cluster.leader();
        ok(cluster
                .ask((Reply<MembersResponse> reply) -> cluster.replica(leader).requests().change(new MemberChange.Add(9, peerUrl(9), true),
                        false,
                        reply)));
        ok(cluster.ask(
                (Reply<MembersResponse> reply) -> cluster.replica(leader).requests().change(new MemberChange.Remove(9), false, reply)));
        write(100, 200);
        ok(cluster
                .ask((Reply<MembersResponse> reply) -> cluster.replica(leader).requests().change(new MemberChange.Add(4, peerUrl(4), true),
                        false,
                        reply)));
        cluster.join(4);
        cluster.converge();
        assertThat(cluster.replica(4).instruments().counters().snapshotsInstalled.sum()).isPositive();
        assertThat(cluster.store(4).members()).containsOnlyKeys(1L, 2L, 3L, 4L);
        assertThat(cluster.store(4).wasRemoved(9)).isTrue();
        assertThat(cluster.status(4).config().learners()).containsExactly(4L);
    }

    /// Loading a large store may take longer than the limit for a stalled write.
    @Test
    void loadingAReceivedSnapshotDoesNotCountAsAStalledWrite() {
        long follower = cluster.follower();
        cluster.kill(follower);
        write(0, 300);
        TestCluster.TestNode node = cluster.nodes.get(follower);
        List<String> read = new ArrayList<>();
        node.disk = observed(node.disk, name -> {
            if (node.replica != null) {
                assertThat(node.replica.writer.busy()).as("reading %s", name).isFalse();
                read.add(name);
            }
        });
        cluster.start(follower);
        cluster.converge();
        assertThat(cluster.replica(follower).instruments().counters().snapshotsInstalled.sum()).isPositive();
        assertThat(read).isNotEmpty();
        assertThat(cluster.fatal).isEmpty();
    }

    /// A disk that reports which snapshot files are opened for reading.
    private static Disk observed(Disk disk, Consumer<String> reading) {
        return (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{Disk.class}, (proxy, method, args) -> {
            if (method.getName().equals("open") && args[1] == Disk.OpenMode.READ && ((String) args[0]).endsWith(".snap")) {
                reading.accept((String) args[0]);
            }
            try {
                Object result = method.invoke(disk, args);
                return result instanceof Disk below ? observed(below, reading) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    @Test
    void writesWaitingAtAFollowerAreAnsweredWhenItInstallsASnapshot() {
        long follower = cluster.follower();
        cluster.isolate(follower);
        var write = TestCluster
                .begin((Reply<WriteResponse> reply) -> cluster.replica(follower).requests().write(put("a", "1"), null, reply));
        write(0, 300);
        cluster.heal();
        cluster.converge();
        cluster.until("an answer", () -> write.answer() != null);
        assertThat(cluster.fatal).isEmpty();
    }

    @Test
    void entriesLeaveTheCacheWhenEveryRespondingMemberHasThem() {
        TestCluster members = TestCluster.of(3, 4, ReplicaConfig.ReplicaLimits.DEFAULT);
        long leader = members.leader();
        long slow = leader % 3 + 1;
        SegmentedLog log = members.nodes.get(leader).recovered.log();
        members.kill(slow);
        IntStream.range(0, 4).forEach(i -> members.put(leader, "k" + i, "x".repeat(100_000)));
        assertThat(log.stats().cachedBytes()).as("while a member may still respond").isGreaterThan(400_000);
        members.tick(20);
        members.put(leader, "k", "v");
        assertThat(log.stats().cachedBytes()).isLessThanOrEqualTo(SegmentedLog.SHRUNK_CACHE_BYTES_MAX);
        members.start(slow);
        members.tick(5);
        assertThat(members.get(slow, "k0")).hasSize(100_000);
    }

    @Test
    void anIdleMemberReleasesCompactedVersions() {
        long leader = cluster.leader();
        String key = "k".repeat(10_000);
        cluster.put(leader, key, "x");
        cluster.put(leader, key, "v");
        Replica replica = cluster.replica(leader);
        ok(cluster.<CommandResult>ask(reply -> replica.requests().write(new Command.Compact(replica.revision()), null, reply)));
        try (StoreView before = replica.store()) {
            cluster.tick(2);
            try (StoreView after = replica.store()) {
                assertThat(StoreView.retainedBytes(List.of(before, after))).isGreaterThan(10_000);
            }
        }
    }
}
