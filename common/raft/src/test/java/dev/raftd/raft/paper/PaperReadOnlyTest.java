package dev.raftd.raft.paper;

import dev.raftd.raft.RawNode;
import dev.raftd.raft.ReadOnlyOption;
import dev.raftd.raft.ReadState;
import dev.raftd.raft.StepResult.Refusal;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import static dev.raftd.raft.paper.Messages.appended;
import static dev.raftd.raft.paper.Messages.bytes;
import static dev.raftd.raft.paper.Messages.heartbeatResponse;
import static dev.raftd.raft.paper.Messages.ofType;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Reads without log entries (paper, section 8; thesis, section 6.4).
class PaperReadOnlyTest {
    private static final StoredState THREE = StoredState.voters(1, 2, 3);
    private static final StoredState FIVE = StoredState.voters(1, 2, 3, 4, 5);

    /// A leader that has committed the first entry of its term.
    private static Member ready(StoredState stored) {
        Member m = Member.leader(1, stored);
        for (long peer = 2; m.status().commit() == 0; peer++) {
            m.step(appended(peer, 1, 1, 1));
        }
        return m;
    }

    /// The response of a peer to its heartbeat among the sent messages.
    private static Message answerTo(List<Message> sent, long peer) {
        Message heartbeat = ofType(MessageType.MSG_HEARTBEAT, Messages.to(peer, sent)).getFirst();
        return heartbeatResponse(peer, 1, heartbeat.term()).toBuilder().context(heartbeat.context()).build();
    }

    private static List<Message> read(Member m, String context) {
        assertThat(m.node().readIndex(bytes(context))).isNotInstanceOf(StepResult.Refused.class);
        return m.settle();
    }

    private static ReadState state(long index, String context) {
        return new ReadState(index, bytes(context));
    }

    /// Section 6.4, step 1: a leader may not know the latest commit index before it has committed an entry of its own term.
    @Test
    void aReadWaitsForACommitInTheTermOfTheLeader() {
        Member m = Member.leader(1, THREE.log(1, 1).state(1, 0, 1));
        assertThat(ofType(MessageType.MSG_HEARTBEAT, read(m, "r"))).isEmpty();
        List<Message> sent = m.step(appended(2, 1, 2, 3));
        m.step(answerTo(sent, 2));
        assertThat(m.reads()).containsExactly(state(3, "r"));
    }

    /// Section 6.4, steps 2 and 3: a quorum must respond to heartbeats that were sent after the request.
    @Test
    void aReadIsConfirmedByAQuorumOfHeartbeatResponses() {
        Member m = ready(FIVE);
        List<Message> sent = read(m, "r");
        assertThat(ofType(MessageType.MSG_HEARTBEAT, sent)).hasSize(4);
        m.step(answerTo(sent, 2));
        m.step(answerTo(sent, 2));
        assertThat(m.reads()).as("two of five").isEmpty();
        m.step(answerTo(sent, 5));
        assertThat(m.reads()).containsExactly(state(1, "r"));
    }

    /// Section 6.4: entries that are committed between request and confirmation do not change the read index.
    @Test
    void theReadIndexIsTheCommitIndexAtTheRequest() {
        Member m = ready(THREE);
        List<Message> sent = read(m, "r");
        m.propose("x");
        m.step(appended(2, 1, 1, 2));
        assertThat(m.status().commit()).isEqualTo(2);
        m.step(answerTo(sent, 2));
        assertThat(m.reads()).containsExactly(state(1, "r"));
    }

    /// Section 6.4, step 3.
    @Test
    void aResponseToAnEarlierHeartbeatConfirmsNoRead() {
        Member m = ready(THREE);
        List<Message> earlier = m.tick(Member.HEARTBEAT_TICK);
        List<Message> sent = read(m, "r");
        m.step(answerTo(earlier, 2));
        assertThat(m.reads()).isEmpty();
        m.step(answerTo(sent, 2));
        assertThat(m.reads()).hasSize(1);
    }

    /// Section 6.4: one round of heartbeats confirms all waiting reads.
    @Test
    void aConfirmationCoversEarlierReads() {
        Member m = ready(THREE);
        read(m, "a");
        read(m, "b");
        List<Message> sent = read(m, "c");
        m.step(answerTo(sent, 3));
        assertThat(m.reads()).containsExactly(state(1, "a"), state(1, "b"), state(1, "c"));
    }

    @Test
    void aConfirmationDoesNotCoverLaterReads() {
        Member m = ready(THREE);
        List<Message> sent = read(m, "a");
        read(m, "b");
        m.step(answerTo(sent, 3));
        assertThat(m.reads()).containsExactly(state(1, "a"));
    }

    /// The first heartbeats for the read were lost.
    @Test
    void theNextHeartbeatConfirmsWaitingReads() {
        Member m = ready(THREE);
        read(m, "r");
        m.step(answerTo(m.tick(Member.HEARTBEAT_TICK), 2));
        assertThat(m.reads()).containsExactly(state(1, "r"));
    }

    /// Section 6.4: it does not know that it was replaced, but gets no heartbeat responses in its term.
    @Test
    void aReplacedLeaderServesNoReads() {
        PaperGroup group = PaperGroup.of(3);
        group.elect(1);
        group.cut(1);
        group.elect(2);
        group.propose(2, "x");
        group.member(1).node().readIndex(bytes("stale"));
        group.settle();
        group.heal();
        group.tick(1, Member.ELECTION_TICK);
        group.heartbeat(2);
        assertThat(group.member(1).reads()).isEmpty();
        assertThat(group.member(1).applied()).containsExactly("x");
    }

    /// Section 6.4: clients must repeat reads after a change of the leader.
    @Test
    void waitingReadsAreDroppedWithTheLeadership() {
        Member m = ready(THREE);
        List<Message> sent = read(m, "r");
        m.step(Messages.heartbeat(2, 1, 2, 1));
        m.campaign();
        m.step(Messages.voted(2, 1, 3, true));
        m.step(appended(2, 1, 3, 2));
        m.step(answerTo(sent, 3).toBuilder().term(3).build());
        assertThat(m.reads()).isEmpty();
    }

    /// Section 6.4: followers serve reads with a read index from the leader.
    @Test
    void aFollowerRequestsTheReadIndexFromTheLeader() {
        PaperGroup group = PaperGroup.of(3);
        group.elect(1);
        group.propose(1, "x");
        group.member(3).node().readIndex(bytes("r"));
        group.settle();
        assertThat(group.member(3).reads()).containsExactly(state(2, "r"));
        assertThat(group.member(1).reads()).isEmpty();
    }

    @Test
    void aReadWithoutALeaderIsRefused() {
        RawNode node = Member.of(1, THREE).node();
        assertThat(node.readIndex(bytes("r"))).isInstanceOfSatisfying(StepResult.Refused.class,
                r -> assertThat(r.refusal()).isEqualTo(Refusal.NO_LEADER));
    }

    /// A single voter needs no confirmation from others.
    @Test
    void aSingleVoterConfirmsReadsAtOnce() {
        Member m = Member.leader(1, StoredState.voters(1).learners(2));
        read(m, "r");
        assertThat(m.reads()).containsExactly(state(1, "r"));
    }

    /// Section 4.2.1.
    @ParameterizedTest
    @CsvSource({"2, 1", "3, 0"})
    void learnersDoNotConfirmReads(long peer, int reads) {
        Member m = Member.leader(1, StoredState.voters(1, 2).learners(3));
        m.step(appended(2, 1, 1, 1));
        List<Message> sent = read(m, "r");
        m.step(answerTo(sent, peer));
        assertThat(m.reads()).hasSize(reads);
    }

    /// Section 6.4.1: with a lease, a leader serves reads without messages.
    @Test
    void leasesConfirmReadsWithoutHeartbeats() {
        Member m = Member.leader(1, THREE, c -> c.checkQuorum(true).readOnlyOption(ReadOnlyOption.LEASE_BASED));
        m.step(appended(2, 1, 1, 1));
        assertThat(read(m, "r")).isEmpty();
        assertThat(m.reads()).containsExactly(state(1, "r"));
    }

    /// Section 6.4.1: during a lease, followers must not elect another leader, and the leader must step down in time.
    @Test
    void leasesNeedCheckQuorum() {
        assertThatThrownBy(() -> Member.of(1, THREE, c -> c.readOnlyOption(ReadOnlyOption.LEASE_BASED)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /// Section 6.4.1: a leader without a quorum for an election timeout steps down and thereby loses its lease.
    @Test
    void aLeaseEndsWithTheLeadership() {
        Member m = Member.leader(1, THREE, c -> c.checkQuorum(true).readOnlyOption(ReadOnlyOption.LEASE_BASED));
        m.step(appended(2, 1, 1, 1));
        m.tick(2 * Member.ELECTION_TICK);
        assertThat(m.node().readIndex(bytes("r"))).isInstanceOf(StepResult.Refused.class);
        assertThat(m.settle()).isEmpty();
        assertThat(m.reads()).isEmpty();
    }
}
