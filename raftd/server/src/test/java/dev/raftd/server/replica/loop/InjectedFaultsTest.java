package dev.raftd.server.replica.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.OverwrittenResponse;
import dev.raftd.raft.EntryId;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.LostEntries;
import dev.raftd.why.Why;
import dev.raftd.why.Why.WhyQuestion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InjectedFaultsTest {
    private static final ReplicaConfig.ReplicaLimits FREQUENT_SNAPSHOTS = new ReplicaConfig.ReplicaLimits(50, 10_000,
            new ReplicaConfig.Compaction(40_000, 5), 1_000,
            new ReplicaConfig.KeptReadys(100, 1 << 20), new ReplicaConfig.FlowControl(256, 1 << 20, 256L << 20), 20_000);

    private TestCluster cluster = TestCluster.of(3, 4, FREQUENT_SNAPSHOTS);

    private void inject(long id, Consumer<InjectedFaults> change) {
        cluster.replica(id).inject(change);
        cluster.settle();
    }

    private EntryId propose(long at, String value) {
        List<EntryId> appended = new ArrayList<>();
        cluster.replica(at).requests().propose(Requester.ANONYMOUS, TestCluster.put("k", value).command(), appended::add, _ -> {});
        cluster.settle();
        assertThat(appended).hasSize(1);
        return appended.getFirst();
    }

    @Test
    void aHeldFollowerReportsItsProposalAndCommitsItWithoutApplying() {
        long held = cluster.follower();
        cluster.converge();
        inject(held, faults -> faults.holdApply(true));
        EntryId entry = propose(held, "v");
        cluster.tick(2);
        assertThat(cluster.status(held).log().committed()).isGreaterThanOrEqualTo(entry.index());
        assertThat(cluster.store(held).appliedIndex()).isLessThan(entry.index());
        Cause first = Why.diagnose(cluster.survey(0), new WhyQuestion.Newest()).first();
        assertThat(first).extracting(Cause::code, Cause::member).containsExactly(CauseCode.APPLY_STUCK, held);
        inject(held, faults -> faults.holdApply(false));
        assertThat(cluster.get(held, "k")).isEqualTo("v");
    }

    @Test
    void aCutOffLeaderWaitsForOneProposalWhichIsThenOverwritten() {
        long old = cluster.leader();
        cluster.put(old, "k", "kept");
        // the members announce their URLs
        cluster.tick(20);
        inject(old, faults -> faults.holdClock(true));
        cluster.isolate(old);
        cluster.tick(100);
        EntryId lost = propose(old, "lost");
        cluster.tick(25);
        assertThat(cluster.replica(old).view().leads()).isFalse();
        assertThat(why(lost, List.of()).answer()).endsWith("member " + old + " has an uncommitted one of term " + lost.term());

        cluster.kill(old);
        cluster.start(old);
        cluster.heal();
        cluster.converge();
        OverwrittenResponse report = TestCluster.ok(cluster.ask(cluster.replica(old).inspection()::overwritten));
        assertThat(why(lost, report.ranges()).first().sentence())
                .startsWith("entry " + lost.index() + " of term " + lost.term() + " was overwritten");
        assertThat(cluster.get(old, "k")).isEqualTo("kept");
    }

    private Diagnosis why(EntryId entry, List<OverwrittenResponse.OverwrittenRange> overwritten) {
        ClusterEvidence survey = cluster.survey(entry.index());
        return LostEntries.addTo(Why.diagnose(survey, new WhyQuestion.AboutEntry(entry.index())), survey, overwritten);
    }

    @Test
    void aHeldClockRunsAgainAfterAMinute() {
        long old = cluster.leader();
        inject(old, faults -> faults.holdClock(true));
        cluster.isolate(old);
        cluster.tick(590);
        assertThat(cluster.replica(old).view().leads()).isTrue();
        cluster.tick(40);
        assertThat(cluster.replica(old).view().leads()).isFalse();
    }

    /// The hold ends before, while or after the snapshot arrives.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 30})
    void aSnapshotCanOvertakeHeldEntries(int ticks) {
        long leader = cluster.leader();
        long held = cluster.follower();
        inject(held, faults -> faults.holdApply(true));
        cluster.put(leader, "k", "old");
        cluster.isolate(held);
        for (int i = 0; i < 200; i++) {
            cluster.put(leader, "k", "x".repeat(2_000));
        }
        cluster.put(leader, "k", "new");
        cluster.heal();
        cluster.tick(ticks);
        inject(held, faults -> faults.holdApply(false));
        cluster.converge();
        assertThat(cluster.replica(held).instruments().counters().snapshotsInstalled.sum()).isPositive();
        assertThat(cluster.get(held, "k")).isEqualTo("new");
        assertThat(cluster.store(held).hash()).isEqualTo(cluster.store(leader).hash());
    }

    @Test
    void aFollowerDoesNotRepeatAProposalWhoseEntryWasOverwritten() {
        cluster = TestCluster.of(5, 4);
        long leader = cluster.leader();
        long follower = cluster.follower();
        cluster.put(leader, "k", "kept");
        List<Long> majority = cluster.nodes.keySet().stream().filter(id -> id != leader && id != follower).toList();
        for (long other : majority) {
            for (long cutOff : List.of(leader, follower)) {
                cluster.cut(cutOff, other);
                cluster.cut(other, cutOff);
            }
        }
        propose(follower, "lost");
        cluster.until("a new leader", () -> majority.stream().anyMatch(id -> cluster.replica(id).view().leads()));
        cluster.heal();
        cluster.tick(60);
        assertThat(cluster.get(follower, "k")).isEqualTo("kept");
    }

    @Test
    void aLeaderWithAHeldClockStillSendsHeartbeats() {
        long leader = cluster.leader();
        inject(leader, faults -> faults.holdClock(true));
        cluster.tick(100);
        assertThat(cluster.leader()).isEqualTo(leader);
    }
}
