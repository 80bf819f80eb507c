package dev.raftd.raft.paper;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.StateType;
import static dev.raftd.raft.paper.Messages.heartbeat;
import static dev.raftd.raft.paper.Messages.lines;
import static dev.raftd.raft.paper.Messages.preVote;
import static dev.raftd.raft.paper.Messages.preVoted;
import static dev.raftd.raft.paper.Messages.voted;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Pre-vote (thesis, section 9.6): before a node increases its term, it checks whether it can win.
class PreVoteTest {
    private static final StoredState THREE = StoredState.voters(1, 2, 3);

    private static Member preVoting(StoredState stored) {
        return Member.of(1, stored, c -> c.preVote(true));
    }

    /// Section 9.6: a pre-candidate requests votes for the next term without entering it.
    @Test
    void aPreCandidateKeepsItsTermAndVote() {
        Member m = preVoting(THREE.log(1, 1).state(3, 2, 0));
        assertThat(lines(m.tick(Member.ELECTION_TICK))).containsExactly("1->2 MsgPreVote Term:4 Log:1/2", "1->3 MsgPreVote Term:4 Log:1/2");
        assertThat(m.status()).extracting(BasicStatus::state, BasicStatus::term, BasicStatus::vote).containsExactly(StateType.PRE_CANDIDATE,
                3L, 2L);
    }

    /// Section 9.6: only then does the pre-candidate increase its term.
    @Test
    void aMajorityOfPreVotesStartsTheElection() {
        Member m = preVoting(THREE.state(3, 0, 0));
        m.campaign();
        assertThat(lines(m.step(preVoted(2, 1, 4, true)))).containsExactly("1->2 MsgVote Term:4 Log:0/0", "1->3 MsgVote Term:4 Log:0/0");
        assertThat(m.status()).extracting(BasicStatus::state, BasicStatus::term, BasicStatus::vote).containsExactly(StateType.CANDIDATE, 4L,
                1L);
    }

    /// The election needs separate votes.
    @Test
    void aLatePreVoteDoesNotCountAsAVote() {
        Member m = preVoting(THREE);
        m.campaign();
        m.step(preVoted(2, 1, 1, true));
        m.step(preVoted(3, 1, 1, true));
        assertThat(m.state()).isEqualTo(StateType.CANDIDATE);
        m.step(voted(3, 1, 1, true));
        assertThat(m.state()).isEqualTo(StateType.LEADER);
    }

    /// The node requested pre-votes for term 3 before, but now needs them for term 4.
    @Test
    void aPreVoteForAnEarlierTermDoesNotCount() {
        Member m = preVoting(THREE.state(3, 0, 0));
        m.campaign();
        assertThat(m.step(preVoted(2, 1, 3, true))).isEmpty();
        assertThat(m.state()).isEqualTo(StateType.PRE_CANDIDATE);
        m.step(preVoted(3, 1, 4, true));
        assertThat(m.state()).isEqualTo(StateType.CANDIDATE);
    }

    /// The node becomes follower in its former term.
    @Test
    void refusalsOfAMajorityEndThePreVote() {
        Member m = preVoting(THREE.state(3, 0, 0));
        m.campaign();
        m.step(preVoted(2, 1, 3, false));
        m.step(preVoted(3, 1, 3, false));
        assertThat(m.status()).extracting(BasicStatus::state, BasicStatus::term).containsExactly(StateType.FOLLOWER, 3L);
    }

    /// The node enters the higher term of the refusal.
    @Test
    void aRefusalWithAHigherTermUpdatesTheTerm() {
        Member m = preVoting(THREE.state(3, 0, 0));
        m.campaign();
        m.step(preVoted(2, 1, 7, false));
        assertThat(m.status()).extracting(BasicStatus::state, BasicStatus::term).containsExactly(StateType.FOLLOWER, 7L);
    }

    /// Section 9.6: pre-votes have the same condition on logs as votes. The node's log ends with 2/3, and its term is 3.
    @ParameterizedTest
    @CsvSource({"2, 3, true", "2, 4, true", "3, 1, true", "2, 2, false", "1, 9, false"})
    void aPreVoteIsGrantedToAnUpToDateLog(long lastTerm, long lastIndex, boolean granted) {
        Member m = preVoting(THREE.log(1, 2, 2).state(3, 0, 0));
        // a granted pre-vote has the requested term, and a refusal has the term of the voter
        assertThat(m.step(preVote(2, 1, 4, lastTerm, lastIndex))).containsExactly(preVoted(1, 2, granted ? 4 : 3, granted));
    }

    /// Section 9.6: pre-votes change neither term nor vote, so a node can grant any number of them.
    @Test
    void severalCandidatesCanGetAPreVote() {
        Member m = preVoting(THREE.state(3, 2, 0));
        assertThat(m.step(preVote(2, 1, 4, 0, 0))).containsExactly(preVoted(1, 2, 4, true));
        assertThat(m.step(preVote(3, 1, 4, 0, 0))).containsExactly(preVoted(1, 3, 4, true));
        assertThat(m.status()).extracting(BasicStatus::term, BasicStatus::vote).containsExactly(3L, 2L);
    }

    @Test
    void aPreVoteDoesNotRestartTheTimeout() {
        Member m = preVoting(THREE);
        m.tick(Member.ELECTION_TICK - 1);
        m.step(preVote(2, 1, 1, 0, 0));
        m.tick(1);
        assertThat(m.state()).isEqualTo(StateType.PRE_CANDIDATE);
    }

    /// The refusal contains the current term. Without it, the pre-candidate would repeat its requests forever.
    @Test
    void aPreCandidateOfAnEarlierTermGetsARefusal() {
        Member m = preVoting(THREE.state(5, 0, 0));
        assertThat(m.step(preVote(2, 1, 3, 9, 9))).containsExactly(preVoted(1, 2, 5, false));
    }

    @Test
    void aPreCandidateFollowsTheLeaderOfItsTerm() {
        Member m = preVoting(THREE.state(3, 0, 0));
        m.campaign();
        m.step(heartbeat(2, 1, 3, 0));
        assertThat(m.status()).extracting(BasicStatus::state, BasicStatus::lead).containsExactly(StateType.FOLLOWER, 2L);
    }

    /// Section 9.6: an isolated node does not increase its term.
    @Test
    void anIsolatedNodeDoesNotDisruptTheLeaderWhenItReturns() {
        PaperGroup group = PaperGroup.of(3, c -> c.preVote(true).checkQuorum(true));
        group.elect(1);
        group.cut(3);
        group.tick(3, 10 * Member.ELECTION_TICK);
        assertThat(group.member(3).term()).isEqualTo(1);
        group.propose(1, "x");
        group.heal();
        group.heartbeat(1);
        group.tick(3, Member.HEARTBEAT_TICK);
        assertThat(group.leaders()).containsExactly(1L);
        assertThat(group.member(1).term()).isEqualTo(1);
        assertThat(group.member(3).applied()).containsExactly("x");
    }

    /// Section 9.6: without pre-vote, an isolated node returns with a higher term, and the leader steps down needlessly.
    @Test
    void withoutPreVoteAnIsolatedNodeDisruptsTheLeader() {
        PaperGroup group = PaperGroup.of(3);
        group.elect(1);
        group.cut(3);
        group.tick(3, 5 * Member.ELECTION_TICK);
        group.propose(1, "x");
        group.heal();
        group.tick(3, Member.ELECTION_TICK);
        assertThat(group.leaders()).isEmpty();
        assertThat(group.member(1).term()).isEqualTo(7);
    }

    @Test
    void aGroupWithPreVoteElectsALeader() {
        PaperGroup group = PaperGroup.of(5, c -> c.preVote(true));
        group.elect(3);
        assertThat(group.members()).allSatisfy(m -> assertThat(m.term()).isEqualTo(1));
        group.cut(3);
        group.elect(4);
        assertThat(group.member(4).term()).isEqualTo(2);
    }
}
