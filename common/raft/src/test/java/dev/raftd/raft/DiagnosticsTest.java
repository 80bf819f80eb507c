package dev.raftd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.quorum.Vote;
import dev.raftd.raft.Diagnostics.AppendRejection;
import dev.raftd.raft.VoteRefusal.Reason;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Diagnostic data of a node that waits.
class DiagnosticsTest {
    private static Message request(MessageType type, long from, long to, long term, long logTerm, long index) {
        return Message.builder(type).from(from).to(to).term(term).logTerm(logTerm).index(index).build();
    }

    private static Reason refusal(RawNode node, long candidate) {
        List<VoteRefusal> refusals = node.diagnostics().refusals().stream().filter(r -> r.candidate() == candidate).toList();
        assertThat(refusals).hasSize(1);
        return refusals.getFirst().reason();
    }

    @Test
    void refusedVotesAreReportedWithTheReason() {
        TestGroup group = TestGroup.led(3, b -> b.checkQuorum(true).preVote(true));
        RawNode follower = group.raw(2);
        long term = follower.basicStatus().term();
        assertThat(follower.diagnostics().inLease()).isTrue();
        follower.step(request(MessageType.MSG_PRE_VOTE, 3, 2, term + 1, 9, 99));
        assertThat(refusal(follower, 3)).isEqualTo(Reason.LEASE);
        follower.step(request(MessageType.MSG_PRE_VOTE, 3, 2, term - 1, 9, 99));
        assertThat(refusal(follower, 3)).isEqualTo(Reason.TERM_OVER);
        follower.step(request(MessageType.MSG_VOTE, 3, 2, term, 9, 99));
        assertThat(refusal(follower, 3)).isEqualTo(Reason.GIVEN);
        for (int i = 0; i < 10; i++) {
            follower.tick();
        }
        follower.step(request(MessageType.MSG_PRE_VOTE, 3, 2, term + 1, 1, 1));
        assertThat(refusal(follower, 3)).isEqualTo(Reason.LOG_OLDER);
        assertThat(follower.diagnostics().refusals().getFirst().tick()).isEqualTo(10);
    }

    @Test
    void countedVotesAreReportedForEachVoter() {
        TestGroup group = TestGroup.of(3);
        RawNode candidate = group.raw(1);
        candidate.campaign();
        group.node(1).handleAll();
        candidate.step(Message.builder(MessageType.MSG_VOTE_RESP).from(3).to(1).term(candidate.basicStatus().term()).reject(true).build());
        assertThat(candidate.diagnostics().votes()).containsEntry(1L, Vote.GRANTED).containsEntry(3L, Vote.REJECTED).doesNotContainKey(2L);
        assertThat(candidate.diagnostics().leading()).isNull();
    }

    @Test
    void aLeaderReportsRejectionsReadsLimitsAndTransfers() {
        TestGroup group = TestGroup.led(3, b -> b.maxUncommittedEntriesSize(10));
        RawNode leader = group.raw(1);
        Diagnostics.LeaderDiagnostics at = leader.diagnostics().leading();
        assertThat(at.firstIndexOfTerm()).isEqualTo(2);
        assertThat(at.limitHitTick()).isEqualTo(-1);
        assertThat(at.transferTick()).isEqualTo(-1);
        leader.tick();
        leader.propose(new byte[8]);
        leader.propose(new byte[8]);
        leader.readIndex(new byte[]{1});
        leader.step(Message.builder(MessageType.MSG_APP_RESP).from(3).to(1).term(leader.basicStatus().term()).index(2).reject(true)
                .rejectHint(1)
                .logTerm(1).build());
        leader.transferLeader(3);
        Diagnostics.LeaderDiagnostics then = leader.diagnostics().leading();
        assertThat(then.uncommittedBytes()).isEqualTo(8);
        assertThat(then.limitHitTick()).isEqualTo(1);
        assertThat(then.readsUnconfirmed()).isEqualTo(1);
        assertThat(then.rejections()).containsExactly(new AppendRejection(3, 2, 1, 1));
        assertThat(then.transferTick()).isEqualTo(1);
    }

    @Test
    void aFollowerReportsTheTimeWithoutALeader() {
        RawNode follower = TestGroup.led(3, b -> b).raw(2);
        follower.tick();
        follower.tick();
        assertThat(follower.diagnostics().electionElapsed()).isEqualTo(2);
        assertThat(follower.diagnostics().electionTimeout()).isGreaterThanOrEqualTo(10);
    }

    @Test
    void aReadThatWaitsForTheFirstCommitOfTheTermIsReported() {
        TestGroup group = TestGroup.of(3);
        RawNode leader = group.raw(1);
        leader.campaign();
        group.node(1).handleAll();
        leader.step(Message.builder(MessageType.MSG_VOTE_RESP).from(3).to(1).term(leader.basicStatus().term()).build());
        leader.readIndex(new byte[]{1});
        assertThat(leader.diagnostics().leading().readsEarly()).isEqualTo(1);
        assertThat(leader.diagnostics().leading().readsUnconfirmed()).isZero();
    }

    @Test
    void anAbortedTransferIsNotReported() {
        RawNode leader = TestGroup.led(3, b -> b).raw(1);
        leader.transferLeader(3);
        assertThat(leader.diagnostics().leading().transferTick()).isZero();
        for (int i = 0; i < 10; i++) {
            leader.tick();
        }
        assertThat(leader.diagnostics().leading().transferTick()).isEqualTo(-1);
    }

    /// A daemon asks for diagnostics every second, also while it replays a long log.
    @Test
    void diagnosticsReadOnlyTheNextBatchOfUnappliedEntries() {
        MemoryStorage storage = Fixtures.storage(1, 5, 1, 1, 1);
        storage.append(List.of(new Entry(1, 9, EntryType.CONF_CHANGE_V2, Codec.encode(ConfChangeV2.leaveJoint()))));
        storage.setHardState(new HardState(1, 0, 9));
        Config.ConfigBuilder config = Config.builder(1, storage, tick -> tick).electionTick(10).heartbeatTick(1).maxInflightMsgs(256)
                .maxCommittedSizePerReady(1);
        assertThat(new RawNode(config.applied(5).build()).diagnostics().changeUnapplied()).isFalse();
        assertThat(new RawNode(config.applied(8).build()).diagnostics().changeUnapplied()).isTrue();
    }

    @Test
    void diagnosticsAreAvailableWhileASnapshotIsInstalled() {
        RawNode follower = TestGroup.led(3, b -> b).raw(2);
        long term = follower.basicStatus().term();
        follower.step(
                Message.builder(MessageType.MSG_SNAP).from(1).to(2).term(term).snapshot(Fixtures.snapshot(term, 99, 1, 2, 3)).build());
        assertThat(follower.logState().committed()).isEqualTo(99);
        assertThat(follower.diagnostics().changeUnapplied()).isFalse();
    }
}
