package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.ELECTION_TICKS;
import static dev.raftd.server.replica.TestCluster.begin;
import static dev.raftd.server.replica.TestCluster.ok;
import static dev.raftd.server.replica.TestCluster.peerUrl;
import static dev.raftd.server.replica.TestCluster.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.recording.RecordingException;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.HealthCheck;
import dev.raftd.why.Why;
import dev.raftd.why.Why.WhyQuestion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Injects faults and expects `why` to name each as the first cause.
class WhyFaultsTest {
    private static final WhyQuestion NEWEST = new WhyQuestion.Newest();
    private static final WhyQuestion READ = new WhyQuestion.AboutReads();
    private static final String LARGE = "x".repeat(20_000);

    private record Fault(String name, CauseCode cause, Supplier<Diagnosis> injected) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Fault> faults() {
        return Stream.of(new Fault("a follower's log is probed after a rejection", CauseCode.PROBING, WhyFaultsTest::probing),
                new Fault("a follower's window is full", CauseCode.WINDOW_FULL, WhyFaultsTest::windowFull),
                new Fault("a follower waits for a snapshot", CauseCode.SNAPSHOT_PENDING, WhyFaultsTest::snapshotPending),
                new Fault("a follower is down", CauseCode.UNREACHABLE, WhyFaultsTest::down),
                new Fault("the leader's sync stalls", CauseCode.DISK_STALLED, WhyFaultsTest::leaderStalls),
                new Fault("the followers' syncs stall", CauseCode.DISK_STALLED, WhyFaultsTest::followerStalls),
                new Fault("a follower's disk is full", CauseCode.DISK_FULL, WhyFaultsTest::diskFull),
                new Fault("a follower's log writer is slow", CauseCode.LOG_WRITER_QUEUE, WhyFaultsTest::slowWriter),
                new Fault("no member reaches any other", CauseCode.PARTITION, WhyFaultsTest::partition),
                new Fault("the leader does not reach a follower, one way", CauseCode.ONE_WAY, () -> oneWay(true)),
                new Fault("a follower does not reach the leader, one way", CauseCode.ONE_WAY, () -> oneWay(false)),
                new Fault("the old leader is isolated", CauseCode.PARTITION, WhyFaultsTest::leaderIsolated),
                new Fault("a minority of two is cut off", CauseCode.PARTITION, WhyFaultsTest::minority),
                new Fault("a member is stuck while it applies an entry", CauseCode.APPLY_STUCK, WhyFaultsTest::stuckApply),
                new Fault("a membership change stays in the joint configuration", CauseCode.JOINT_CONFIGURATION, WhyFaultsTest::halfJoint),
                new Fault("the quorum is lost", CauseCode.QUORUM_LOST, WhyFaultsTest::quorumLost),
                new Fault("a follower is paused", CauseCode.PAUSED, WhyFaultsTest::paused),
                new Fault("a follower was paused", CauseCode.PAUSED, WhyFaultsTest::wasPaused),
                new Fault("a removed member still runs", CauseCode.REMOVED, WhyFaultsTest::removed),
                new Fault("a deposed leader does not know the new term", CauseCode.TERM_TOO_OLD, WhyFaultsTest::termTooOld),
                new Fault("the leader changes again and again", CauseCode.LEADER_UNSTABLE, WhyFaultsTest::unstableLeader),
                new Fault("leadership is being transferred", CauseCode.TRANSFER_IN_PROGRESS, WhyFaultsTest::transfer),
                new Fault("the limit of uncommitted entries is reached", CauseCode.UNCOMMITTED_LIMIT, WhyFaultsTest::uncommittedLimit),
                new Fault("a follower's mailbox is full", CauseCode.MAILBOX_FULL, WhyFaultsTest::mailboxFull),
                new Fault("the vote is split", CauseCode.SPLIT_VOTE, WhyFaultsTest::splitVote),
                new Fault("pre-votes are rejected", CauseCode.PRE_VOTE_REJECTED, WhyFaultsTest::preVotes),
                new Fault("only members with old logs campaign", CauseCode.LOG_TOO_OLD, WhyFaultsTest::oldLogs),
                new Fault("a read without a quorum", CauseCode.READ_UNCONFIRMED, WhyFaultsTest::readUnconfirmed),
                new Fault("a read waits until entries are applied", CauseCode.READ_WAITS_FOR_APPLY, WhyFaultsTest::readWaitsForApply),
                new Fault("a read before the first commit of the term", CauseCode.READ_BEFORE_COMMIT, WhyFaultsTest::readBeforeCommit),
                new Fault("a follower is behind", CauseCode.BEHIND, WhyFaultsTest::behind));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void theFirstCauseIsTheInjectedFault(Fault fault) {
        Diagnosis diagnosis = fault.injected.get();
        assertThat(diagnosis.first().code()).as("%s: %s", fault.name, diagnosis).isEqualTo(fault.cause);
        assertThat(diagnosis.healthy()).as("%s: %s", fault.name, diagnosis).isFalse();
    }

    @Test
    void aHealthyClusterIsReportedAsHealthy() {
        TestCluster cluster = TestCluster.of(3, 1);
        WriteResponse written = cluster.put(1, "a", "1");
        cluster.converge();
        Diagnosis newest = why(cluster, NEWEST);
        assertThat(newest.answer()).endsWith("the newest, is committed and applied everywhere");
        assertThat(newest.first().code()).isEqualTo(CauseCode.NOTHING_WAITS);
        assertThat(newest.healthy()).isTrue();
        assertThat(why(cluster, new WhyQuestion.AboutEntry(written.index())).healthy()).isTrue();
        assertThat(why(cluster, READ).answer()).startsWith("no read is waiting");
        Diagnosis later = why(cluster, new WhyQuestion.AboutEntry(1_000_000));
        assertThat(later.first().code()).isEqualTo(CauseCode.NOT_THERE);
        assertThat(later.healthy()).isTrue();
    }

    @Test
    void aShortQueueOfAHealthyMemberIsNotACause() {
        TestCluster cluster = of(2);
        Diagnosis diagnosis = whileQueued(cluster, cluster.follower());
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.IN_FLIGHT);
        assertThat(diagnosis.healthy()).isTrue();
    }

    @Test
    void aCompactedEntryIsReportedAsApplied() {
        TestCluster cluster = TestCluster.of(3, 1, limits(40_000, 5, 256, 256L << 20));
        writeLarge(cluster, 80);
        cluster.converge();
        Diagnosis diagnosis = why(cluster, new WhyQuestion.AboutEntry(2));
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.COMPACTED);
        assertThat(diagnosis.healthy()).isTrue();
    }

    @Test
    void anOverwrittenEntryIsReportedAsOverwritten() {
        TestCluster cluster = TestCluster.of(3, 4);
        long old = cluster.leader();
        cluster.isolate(old);
        PendingReply<WriteResponse> lost = begin(
                (Reply<WriteResponse> reply) -> cluster.replica(old).requests().write(put("a", "1"), null, reply));
        cluster.tick(1);
        long index = cluster.status(old).log().lastIndex();
        cluster.tick(3 * ELECTION_TICKS);
        write(cluster, cluster.leader(), 3);
        Diagnosis diagnosis = why(cluster, new WhyQuestion.AboutEntry(index));
        assertThat(diagnosis.causes()).extracting(c -> c.code()).contains(CauseCode.OVERWRITTEN);
        assertThat(lost.answer()).isNull();
    }

    private static Diagnosis why(TestCluster cluster, WhyQuestion question) {
        long index = question instanceof WhyQuestion.AboutEntry(long i) ? i : 0;
        ClusterEvidence survey = cluster.survey(index);
        if (survey.evidence().stream()
                .anyMatch(member -> member.notServingReason() != null || member.lead() == 0 || member.writer().full())) {
            assertThat(HealthCheck.of(survey).severity()).as("the check while a member refuses writes")
                    .isNotEqualTo(HealthCheck.Severity.OK);
        }
        return Why.diagnose(survey, question);
    }

    private static ReplicaConfig.ReplicaLimits limits(long logBytes, long retain, int inflight, long uncommittedBytes) {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        return new ReplicaConfig.ReplicaLimits(d.requestTimeoutTicks(), d.waitingMax(), new ReplicaConfig.Compaction(logBytes, retain),
                d.promoteLagMax(), d.readys(), new ReplicaConfig.FlowControl(inflight, d.flow().messageBytes(), uncommittedBytes),
                d.stalledMillis());
    }

    private static TestCluster of(int count) {
        return TestCluster.of(count, 1);
    }

    /// Sends writes without waiting for their responses.
    private static void write(TestCluster cluster, long at, int count) {
        for (int i = 0; i < count; i++) {
            begin((Reply<WriteResponse> reply) -> cluster.replica(at).requests().write(put("k", "v"), null, reply));
            cluster.settle();
        }
    }

    /// Writes so much that the log is compacted.
    private static void writeLarge(TestCluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            cluster.put(cluster.leader(), "k", LARGE);
        }
    }

    // replication

    private static Diagnosis probing() {
        TestCluster cluster = of(3);
        long old = cluster.leader();
        long next = cluster.follower();
        long cut = 6 - old - next;
        cluster.isolate(cut);
        write(cluster, old, 5);
        ok(cluster.ask((Reply<TransferResponse> reply) -> cluster.replica(old).requests().transfer(next, reply)));
        List<Message> rejections = new ArrayList<>();
        cluster.drops = m -> {
            if (m.type() == MessageType.MSG_APP_RESP && m.from() == cut && m.reject()) {
                rejections.add(m);
            }
            return m.type() == MessageType.MSG_APP && m.to() == cut && !rejections.isEmpty();
        };
        cluster.heal();
        cluster.until("a rejection", () -> !rejections.isEmpty());
        cluster.tick(3);
        return why(cluster, NEWEST);
    }

    private static Diagnosis windowFull() {
        TestCluster cluster = TestCluster.of(3, 1, limits(1 << 20, 5_000, 4, 256L << 20));
        long to = cluster.follower();
        cluster.drops = m -> m.type() == MessageType.MSG_APP_RESP && m.from() == to;
        write(cluster, cluster.leader(), 12);
        cluster.tick(1);
        return why(cluster, NEWEST);
    }

    @Test
    void largeEntriesFillTheWindowByTheirSize() throws RecordingException {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        TestCluster cluster = new TestCluster(1);
        cluster.limits = new ReplicaConfig.ReplicaLimits(d.requestTimeoutTicks(), d.waitingMax(), d.compaction(), d.promoteLagMax(),
                d.readys(), new ReplicaConfig.FlowControl(256, 1_000, 16_000, 4_000, 16 << 20), d.stalledMillis());
        cluster.flightRecording = new Replica.FlightRecording(1_600, 1 << 20, null);
        cluster.bootstrap(3);
        cluster.tick(3 * ELECTION_TICKS);
        long to = cluster.follower();
        cluster.drops = m -> m.type() == MessageType.MSG_APP_RESP && m.from() == to;
        for (int i = 0; i < 12; i++) {
            cluster.put(cluster.leader(), "k", "v".repeat(1_000));
        }
        cluster.tick(1);
        assertThat(why(cluster, NEWEST).toString()).contains("window_full", "the last 4 appends, whose", "bytes reach the limit");
        assertThat(RecordedReplicaTest.replay(cluster, cluster.leader(), 1)).isPositive();
    }

    private static Diagnosis snapshotPending() {
        TestCluster cluster = TestCluster.of(3, 1, limits(40_000, 5, 256, 256L << 20));
        long isolated = cluster.follower();
        cluster.isolate(isolated);
        writeLarge(cluster, 80);
        cluster.holds = m -> m.type() == MessageType.MSG_SNAP;
        cluster.heal();
        cluster.tick(2 * ELECTION_TICKS);
        return why(cluster, NEWEST);
    }

    private static Diagnosis down() {
        TestCluster cluster = of(3);
        cluster.kill(cluster.follower());
        cluster.tick(4);
        cluster.put(cluster.leader(), "a", "1");
        return why(cluster, NEWEST);
    }

    private static Diagnosis behind() {
        TestCluster cluster = of(3);
        long lagging = cluster.follower();
        write(cluster, cluster.leader(), 1);
        cluster.holds = m -> m.type() == MessageType.MSG_APP && m.to() == lagging;
        write(cluster, cluster.leader(), 200);
        return why(cluster, NEWEST);
    }

    // disks

    private static Diagnosis leaderStalls() {
        TestCluster cluster = of(3);
        return whileSyncing(cluster, cluster.leader(), 7);
    }

    private static Diagnosis followerStalls() {
        TestCluster cluster = of(2);
        return whileSyncing(cluster, cluster.follower(), 7);
    }

    /// Diagnoses during a member's sync.
    private static Diagnosis whileSyncing(TestCluster cluster, long stalled, int ticks) {
        AtomicReference<Diagnosis> diagnosis = new AtomicReference<>();
        cluster.nodes.get(stalled).duringSync = () -> {
            cluster.tick(ticks);
            diagnosis.set(why(cluster, NEWEST));
        };
        write(cluster, cluster.leader(), 1);
        return diagnosis.get();
    }

    private static Diagnosis diskFull() {
        TestCluster cluster = of(2);
        long full = cluster.follower();
        SimDisks.bytesMax(cluster.nodes.get(full).disk, SimDisks.usedBytes(cluster.nodes.get(full).disk));
        for (int i = 0; i < 20; i++) {
            begin((Reply<WriteResponse> reply) -> cluster.replica(cluster.leader()).requests().write(put("k", LARGE), null, reply));
            cluster.tick(1);
        }
        return why(cluster, NEWEST);
    }

    private static Diagnosis slowWriter() {
        TestCluster cluster = of(2);
        long slow = cluster.follower();
        cluster.nodes.get(slow).duringSync = () -> cluster.tick(4);
        write(cluster, cluster.leader(), 1);
        return whileQueued(cluster, slow);
    }

    private static Diagnosis whileQueued(TestCluster cluster, long member) {
        cluster.nodes.get(member).diskStalled = true;
        write(cluster, cluster.leader(), 5);
        return why(cluster, NEWEST);
    }

    // network

    private static Diagnosis partition() {
        TestCluster cluster = of(3);
        cluster.nodes.keySet().forEach(cluster::isolate);
        cluster.tick(6 * ELECTION_TICKS);
        return why(cluster, NEWEST);
    }

    private static Diagnosis oneWay(boolean fromLeader) {
        TestCluster cluster = of(3);
        long leader = cluster.leader();
        long other = cluster.follower();
        if (fromLeader) {
            cluster.cut(leader, other);
        } else {
            cluster.cut(other, leader);
        }
        cluster.tick(3 * ELECTION_TICKS);
        cluster.put(leader, "a", "1");
        assertThat(cluster.replica(leader).leader()).isEqualTo(leader);
        return why(cluster, NEWEST);
    }

    private static Diagnosis leaderIsolated() {
        TestCluster cluster = of(3);
        cluster.isolate(cluster.leader());
        cluster.tick(4 * ELECTION_TICKS);
        cluster.put(cluster.leader(), "a", "1");
        return why(cluster, NEWEST);
    }

    private static Diagnosis minority() {
        TestCluster cluster = of(5);
        List<Long> minority = cluster.nodes.keySet().stream().filter(id -> id != cluster.leader()).limit(2).toList();
        for (long inside : minority) {
            cluster.nodes.keySet().stream().filter(id -> !minority.contains(id)).forEach(outside -> {
                cluster.cut(inside, outside);
                cluster.cut(outside, inside);
            });
        }
        cluster.tick(3 * ELECTION_TICKS);
        cluster.put(cluster.leader(), "a", "1");
        Diagnosis diagnosis = why(cluster, NEWEST);
        assertThat(minority).contains(diagnosis.first().member());
        return diagnosis;
    }

    // raft loops

    private static Diagnosis stuckApply() {
        TestCluster cluster = of(3);
        long stuck = cluster.leader();
        AtomicReference<Diagnosis> diagnosis = new AtomicReference<>();
        cluster.replica(stuck).requests().write(put("a", "1"), null, answer -> {
            // the loop is applying entries, so everything after this response has to wait
            cluster.nodes.get(stuck).loopBlocked = true;
            cluster.tick(ELECTION_TICKS);
            diagnosis.set(why(cluster, NEWEST));
            cluster.nodes.get(stuck).loopBlocked = false;
        });
        cluster.settle();
        assertThat(diagnosis.get().first().member()).isEqualTo(stuck);
        return diagnosis.get();
    }

    private static Diagnosis paused() {
        TestCluster cluster = of(3);
        cluster.pause(cluster.follower());
        cluster.tick(3 * ELECTION_TICKS);
        cluster.put(cluster.leader(), "a", "1");
        return why(cluster, NEWEST);
    }

    private static Diagnosis wasPaused() {
        TestCluster cluster = of(3);
        long paused = cluster.follower();
        cluster.pause(paused);
        cluster.tick(3 * ELECTION_TICKS);
        cluster.holds = m -> m.to() == paused && m.type() == MessageType.MSG_APP;
        write(cluster, cluster.leader(), 1);
        cluster.resume(paused);
        cluster.tick(1);
        return why(cluster, NEWEST);
    }

    private static Diagnosis mailboxFull() {
        TestCluster cluster = of(3);
        long busy = cluster.follower();
        cluster.nodes.get(busy).loopBlocked = true;
        Message heartbeat = Message.builder(MessageType.MSG_HEARTBEAT).from(cluster.leader()).to(busy)
                .term(cluster.status(cluster.leader()).raft().term()).build();
        int taken = 0;
        while (cluster.replica(busy).received(heartbeat)) {
            taken++;
        }
        assertThat(taken).isEqualTo(10_000);
        cluster.put(cluster.leader(), "a", "1");
        return why(cluster, NEWEST);
    }

    // membership

    private static Diagnosis halfJoint() {
        TestCluster cluster = of(2);
        long old = cluster.follower();
        ok(cluster.ask((Reply<MembersResponse> reply) -> cluster.replica(cluster.leader())
                .requests().change(new MemberChange.Replace(old, 4, peerUrl(4)), false, reply)));
        cluster.drops = m -> m.entries().stream().anyMatch(e -> e.type() == EntryType.CONF_CHANGE_V2 && e.data().length == 0);
        cluster.join(4);
        cluster.until("the joint configuration", () -> !cluster.status(cluster.leader()).config().votersOutgoing().isEmpty());
        cluster.kill(4);
        cluster.drops = m -> false;
        write(cluster, cluster.leader(), 1);
        cluster.tick(3);
        return why(cluster, NEWEST);
    }

    private static Diagnosis removed() {
        TestCluster cluster = of(3);
        long removed = cluster.follower();
        ok(cluster.ask(
                (Reply<MembersResponse> reply) -> cluster.replica(cluster.leader()).requests().change(new MemberChange.Remove(removed),
                        false,
                        reply)));
        cluster.tick(3);
        Diagnosis diagnosis = why(cluster, NEWEST);
        assertThat(diagnosis.first().member()).isEqualTo(removed);
        return diagnosis;
    }

    private static Diagnosis quorumLost() {
        TestCluster cluster = of(3);
        long remaining = cluster.leader();
        cluster.nodes.keySet().stream().filter(id -> id != remaining).forEach(cluster::kill);
        write(cluster, remaining, 1);
        cluster.tick(4);
        Diagnosis early = why(cluster, NEWEST);
        assertThat(early.quorum()).containsExactly("needs 2 of {1,2,3}; has {" + remaining + "}");
        assertThat(early.first().code()).as("while it still leads").isEqualTo(CauseCode.QUORUM_LOST);
        cluster.tick(3 * ELECTION_TICKS);
        assertThat(cluster.replica(remaining).leader()).isZero();
        return why(cluster, NEWEST);
    }

    // leadership

    private static Diagnosis termTooOld() {
        TestCluster cluster = of(3);
        long old = cluster.leader();
        long next = cluster.follower();
        // it is isolated, but has not checked its quorum yet
        cluster.isolate(old);
        write(cluster, old, 2);
        long index = cluster.status(old).log().lastIndex();
        electImmediately(cluster, next);
        assertThat(cluster.replica(old).leader()).isEqualTo(old);
        return why(cluster, new WhyQuestion.AboutEntry(index));
    }

    /// Elects a member immediately, as in a transfer, without waiting for the old leader's lease to expire.
    private static void electImmediately(TestCluster cluster, long next) {
        long term = cluster.status(next).raft().term();
        cluster.replica(next).received(Message.builder(MessageType.MSG_TIMEOUT_NOW).from(cluster.replica(next).leader()).to(next).term(term)
                .build());
        cluster.settle();
        assertThat(cluster.replica(next).leader()).isEqualTo(next);
    }

    private static Diagnosis transfer() {
        TestCluster cluster = of(3);
        long to = cluster.follower();
        cluster.holds = m -> m.type() == MessageType.MSG_TIMEOUT_NOW;
        begin((Reply<TransferResponse> reply) -> cluster.replica(cluster.leader()).requests().transfer(to, reply));
        write(cluster, cluster.leader(), 1);
        cluster.tick(3);
        return why(cluster, NEWEST);
    }

    private static Diagnosis unstableLeader() {
        TestCluster cluster = of(3);
        cluster.replica(1).inspection().sample();
        for (int i = 0; i < 5; i++) {
            assertThat(why(cluster, NEWEST).healthy()).as("after %d changes", i).isTrue();
            long old = cluster.leader();
            long next = cluster.follower();
            ok(cluster.ask((Reply<TransferResponse> reply) -> cluster.replica(old).requests().transfer(next, reply)));
            cluster.converge();
            cluster.replica(1).inspection().sample();
        }
        return why(cluster, NEWEST);
    }

    private static Diagnosis uncommittedLimit() {
        TestCluster cluster = TestCluster.of(3, 1, limits(1 << 20, 5_000, 256, 50_000));
        long leader = cluster.leader();
        cluster.holds = m -> m.type() == MessageType.MSG_APP_RESP;
        PendingReply<WriteResponse> last = null;
        for (int i = 0; i < 5; i++) {
            last = begin((Reply<WriteResponse> reply) -> cluster.replica(leader).requests().write(put("k", LARGE), null, reply));
            cluster.settle();
        }
        assertThat(last.answer()).as("refused").isInstanceOf(Result.Failed.class);
        return why(cluster, NEWEST);
    }

    // elections

    private static Diagnosis splitVote() {
        TestCluster cluster = of(3);
        cluster.kill(cluster.leader());
        List<Long> remaining = cluster.nodes.values().stream().filter(p -> p.replica != null).map(p -> p.id).toList();
        // both forget the leader and campaign at the same time
        remaining.forEach(id -> cluster.replica(id).raft.forgetLeader());
        remaining.forEach(id -> cluster.replica(id).raft.campaign());
        cluster.settle();
        return why(cluster, NEWEST);
    }

    private static Diagnosis preVotes() {
        TestCluster cluster = of(3);
        cluster.kill(cluster.leader());
        long first = cluster.nodes.values().stream().filter(p -> p.replica != null).findFirst().orElseThrow().id;
        cluster.replica(first).raft.campaign();
        cluster.settle();
        return why(cluster, NEWEST);
    }

    private static Diagnosis oldLogs() {
        TestCluster cluster = of(3);
        long dead = cluster.leader();
        long newest = cluster.follower();
        long behind = 6 - dead - newest;
        cluster.isolate(behind);
        cluster.put(dead, "a", "1");
        cluster.kill(dead);
        cluster.heal();
        cluster.drops = m -> m.type() == MessageType.MSG_PRE_VOTE && m.from() == newest;
        cluster.tick(4 * ELECTION_TICKS);
        assertThat(cluster.replica(newest).leader()).isZero();
        return why(cluster, NEWEST);
    }

    // reads

    private static void read(TestCluster cluster, long at) {
        begin((Reply<StoreView> reply) -> cluster.replica(at).requests().read(false, reply));
        cluster.settle();
    }

    private static Diagnosis readUnconfirmed() {
        TestCluster cluster = of(3);
        long leader = cluster.leader();
        cluster.nodes.keySet().stream().filter(id -> id != leader).forEach(cluster::kill);
        read(cluster, leader);
        cluster.tick(7);
        assertThat(cluster.replica(leader).leader()).isEqualTo(leader);
        return why(cluster, READ);
    }

    private static Diagnosis readWaitsForApply() {
        TestCluster cluster = of(3);
        long slow = cluster.follower();
        cluster.nodes.get(slow).diskStalled = true;
        cluster.put(cluster.leader(), "a", "1");
        read(cluster, slow);
        Diagnosis diagnosis = why(cluster, READ);
        assertThat(diagnosis.first().member()).isEqualTo(slow);
        assertThat(diagnosis.causes()).extracting(c -> c.code()).contains(CauseCode.IN_FLIGHT);
        return diagnosis;
    }

    private static Diagnosis readBeforeCommit() {
        TestCluster cluster = of(3);
        long next = cluster.follower();
        cluster.holds = m -> m.type() == MessageType.MSG_APP_RESP && m.to() == next;
        begin((Reply<TransferResponse> reply) -> cluster.replica(cluster.leader()).requests().transfer(next, reply));
        cluster.until("the next leads", () -> cluster.replica(next).leader() == next);
        read(cluster, next);
        return why(cluster, READ);
    }

    @Test
    void onlyAnAlarmThatIsNoFenceIsToBeDisarmed() {
        TestCluster cluster = TestCluster.of(3, 1);
        cluster.put(1, "a", "1");
        assertThat(afterAlarm(cluster, 0, true).first().next()).contains("alarm disarm");
        assertThat(afterAlarm(cluster, 1L << 40, true).causes()).singleElement().asString().contains("fenced").doesNotContain("disarm");
        assertThat(afterAlarm(cluster, 1L << 40, false).healthy()).isFalse();
        assertThat(afterAlarm(cluster, 0, false).healthy()).isTrue();
    }

    private static Diagnosis afterAlarm(TestCluster cluster, long member, boolean isActive) {
        Command command = new Command.SetAlarm(new StoreAlarm(member, StoreAlarm.AlarmCause.CORRUPT), isActive);
        AlarmsTest.write(cluster, command);
        cluster.converge();
        return why(cluster, NEWEST);
    }
}
