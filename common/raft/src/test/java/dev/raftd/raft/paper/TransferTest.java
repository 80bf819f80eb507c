package dev.raftd.raft.paper;

import dev.raftd.raft.StateType;
import dev.raftd.raft.StepResult.Refusal;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import static dev.raftd.raft.paper.Messages.appended;
import static dev.raftd.raft.paper.Messages.bytes;
import static dev.raftd.raft.paper.Messages.heartbeat;
import static dev.raftd.raft.paper.Messages.lines;
import static dev.raftd.raft.paper.Messages.ofType;
import static dev.raftd.raft.paper.Messages.timeoutNow;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Leadership transfer (thesis, section 3.10).
class TransferTest {
    private static final StoredState THREE = StoredState.voters(1, 2, 3);

    /// A leader with one committed entry. Node 2 has it, and node 3 has an empty log.
    private static Member leader() {
        Member m = Member.leader(1, THREE);
        m.step(appended(2, 1, 1, 1));
        return m;
    }

    private static List<Message> transfer(Member m, long to) {
        assertThat(m.node().transferLeader(to)).isEqualTo(StepResult.DONE);
        return m.settle();
    }

    private static void assertRefused(StepResult result, Refusal refusal) {
        assertThat(result).isInstanceOfSatisfying(StepResult.Refused.class, r -> assertThat(r.refusal()).isEqualTo(refusal));
    }

    /// Section 3.10: if the transferee has the whole log, the leader tells it to campaign immediately.
    @Test
    void anUpToDateTransfereeCampaignsAtOnce() {
        Member m = leader();
        assertThat(transfer(m, 2)).containsExactly(timeoutNow(1, 2, 1));
        assertThat(m.status().leadTransferee()).isEqualTo(2);
    }

    /// Section 3.10, step 2: a transferee that lacks entries gets them first.
    @Test
    void aTransfereeGetsMissingEntriesFirst() {
        Member m = leader();
        m.step(appended(3, 1, 1, 1));
        m.propose("x");
        assertThat(ofType(MessageType.MSG_TIMEOUT_NOW, transfer(m, 3))).isEmpty();
        assertThat(m.step(appended(3, 1, 1, 2))).contains(timeoutNow(1, 3, 1));
    }

    /// Section 3.10, step 3: the transferee campaigns without waiting for its timeout, and the former leader steps down because of the
    /// higher term.
    @Test
    void theTransfereeBecomesLeader() {
        PaperGroup group = PaperGroup.of(3);
        group.elect(1);
        group.member(1).node().transferLeader(3);
        group.settle();
        assertThat(group.leaders()).containsExactly(3L);
        assertThat(group.members()).allSatisfy(m -> assertThat(m.term()).isEqualTo(2));
        assertThat(group.member(1).status().lead()).isEqualTo(3);
    }

    /// Section 3.10: no entry is lost.
    @Test
    void aSlowTransfereeBecomesLeaderWithTheCompleteLog() {
        PaperGroup group = PaperGroup.of(3);
        group.elect(1);
        group.cut(3);
        group.propose(1, "x");
        group.heal();
        group.heartbeat(1);
        group.member(1).node().transferLeader(3);
        group.settle();
        group.propose(3, "y");
        assertThat(group.leaders()).containsExactly(3L);
        assertThat(group.member(1).applied()).containsExactly("x", "y");
    }

    /// Section 3.10, step 1.
    @Test
    void proposalsAreDroppedDuringATransfer() {
        Member m = leader();
        transfer(m, 3);
        assertRefused(m.node().propose(bytes("x")), Refusal.PROPOSAL_DROPPED);
        assertThat(m.settle()).isEmpty();
    }

    /// Section 3.10: the leader then accepts proposals again.
    @Test
    void aTransferIsAbortedAfterAnElectionTimeout() {
        Member m = leader();
        m.tick(5);
        transfer(m, 3);
        m.tick(Member.ELECTION_TICK - 1);
        assertRefused(m.node().propose(bytes("x")), Refusal.PROPOSAL_DROPPED);
        m.tick(1);
        assertThat(m.status().leadTransferee()).isZero();
        assertThat(m.node().propose(bytes("x"))).isInstanceOf(StepResult.Appended.class);
        assertThat(m.state()).isEqualTo(StateType.LEADER);
    }

    @Test
    void aFollowerForwardsATransferToTheLeader() {
        PaperGroup group = PaperGroup.of(3);
        group.elect(1);
        assertThat(group.member(2).node().transferLeader(2)).isEqualTo(new StepResult.Forwarded(1));
        group.settle();
        assertThat(group.leaders()).containsExactly(2L);
    }

    @Test
    void aTransferWithoutALeaderIsRefused() {
        assertRefused(Member.of(1, THREE).node().transferLeader(2), Refusal.NO_LEADER);
    }

    @Test
    void onlyAnotherVoterCanBeTransferee() {
        Member m = Member.leader(1, StoredState.voters(1, 2).learners(3));
        for (long id : new long[]{1, 3, 4}) {
            assertRefused(m.node().transferLeader(id), Refusal.NOT_POSSIBLE);
        }
        assertThat(m.status().leadTransferee()).isZero();
        assertThat(m.settle()).isEmpty();
    }

    /// A repeated transfer to the same node has no effect and does not extend the timeout.
    @Test
    void aNewTransferReplacesAnEarlierOne() {
        Member m = leader();
        transfer(m, 3);
        m.tick(Member.ELECTION_TICK - 1);
        assertRefused(m.node().transferLeader(3), Refusal.NOT_POSSIBLE);
        assertThat(transfer(m, 2)).containsExactly(timeoutNow(1, 2, 1));
        m.tick(1);
        assertThat(m.status().leadTransferee()).as("a new transfer has a new timeout").isEqualTo(2);
    }

    @Test
    void aTransferToTheLeaderItselfCancelsATransfer() {
        Member m = leader();
        transfer(m, 3);
        assertRefused(m.node().transferLeader(1), Refusal.NOT_POSSIBLE);
        assertThat(m.node().propose(bytes("x"))).isInstanceOf(StepResult.Appended.class);
    }

    /// Section 4.2.3: voters with an active leader also vote for the transferee.
    @Test
    void votersIgnoreTheLeaseDuringATransfer() {
        PaperGroup group = PaperGroup.of(3, c -> c.checkQuorum(true).preVote(true));
        group.elect(1);
        group.heartbeat(1);
        group.member(1).node().transferLeader(2);
        group.settle();
        assertThat(group.leaders()).containsExactly(2L);
        assertThat(group.delivered(MessageType.MSG_PRE_VOTE).stream().filter(m -> m.from() == 2)).as("there is no pre-vote").isEmpty();
    }

    /// Voters recognise the campaign by the same context as in etcd.
    @Test
    void voteRequestsOfATransferHaveTheContextOfEtcd() {
        Member m = Member.of(2, THREE);
        m.step(heartbeat(1, 2, 1, 0));
        List<Message> requests = m.step(timeoutNow(1, 2, 1));
        assertThat(lines(requests)).containsExactly("2->1 MsgVote Term:2 Log:0/0", "2->3 MsgVote Term:2 Log:0/0");
        assertThat(requests).allSatisfy(r -> assertThat(Messages.text(r.context())).isEqualTo("CampaignTransfer"));
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4})
    void removedNodesAndLearnersIgnoreATransfer(long id) {
        Member m = Member.of(id, StoredState.voters(1, 2).learners(3));
        assertThat(m.step(timeoutNow(1, id, 1))).isEmpty();
        assertThat(m.state()).isEqualTo(StateType.FOLLOWER);
    }

    @Test
    void theRemovalOfTheTransfereeEndsTheTransfer() {
        Member m = leader();
        m.node().proposeConfChange(new ConfChange(0, ConfChangeType.REMOVE_NODE, 3, new byte[0]));
        m.settle();
        transfer(m, 3);
        m.step(appended(2, 1, 1, 2));
        assertThat(m.members().voters()).containsExactly(1L, 2L);
        assertThat(m.status().leadTransferee()).isZero();
    }

    @Test
    void aHigherTermEndsTheTransfer() {
        Member m = leader();
        transfer(m, 3);
        m.step(heartbeat(2, 1, 2, 1));
        assertThat(m.status().leadTransferee()).isZero();
    }
}
