package dev.raftd.raft.paper;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.Ready;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Message;
import static dev.raftd.raft.paper.Messages.append;
import static dev.raftd.raft.paper.Messages.appended;
import static dev.raftd.raft.paper.Messages.heartbeat;
import static dev.raftd.raft.paper.Messages.heartbeatResponse;
import static dev.raftd.raft.paper.Messages.snapshot;
import static dev.raftd.raft.paper.Messages.timeoutNow;
import static dev.raftd.raft.paper.Messages.vote;
import static dev.raftd.raft.paper.Messages.voted;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.MethodSource;

/// Terms (paper, section 5.1; figure 2, rules for all servers).
class TermTest {
    private static final StoredState THREE = StoredState.voters(1, 2, 3);

    /// Node 1 in its second term.
    private static Member in(StateType state) {
        Member m = Member.of(1, THREE.log(1).state(1, 0, 0));
        switch (state) {
            case FOLLOWER -> m.step(heartbeat(3, 1, 2, 0));
            case CANDIDATE -> m.campaign();
            case LEADER -> {
                m.campaign();
                m.step(voted(3, 1, 2, true));
            }
            case PRE_CANDIDATE -> throw new IllegalArgumentException("its term is still the first one");
        }
        assertThat(m.status()).extracting(BasicStatus::state, BasicStatus::term).containsExactly(state, 2L);
        return m;
    }

    /// One message from node 2 of each type that has a term.
    static Stream<Message> messages() {
        return Stream.of(append(2, 1, 0, new LogPosition(1, 1), 0), appended(2, 1, 0, 1), vote(2, 1, 0, 1, 1), voted(2, 1, 0, true),
                voted(2, 1, 0, false), heartbeat(2, 1, 0, 0), heartbeatResponse(2, 1, 0), timeoutNow(2, 1, 0),
                snapshot(2, 1, 0, new LogPosition(1, 9), ConfState.of(List.of(1L, 2L, 3L))));
    }

    private static Message ofTerm(Message m, long term) {
        return m.toBuilder().term(term).build();
    }

    /// Section 5.1: a node that receives a request or response with a higher term becomes a follower in this term.
    @ParameterizedTest
    @EnumSource(value = StateType.class, names = "PRE_CANDIDATE", mode = Mode.EXCLUDE)
    void nodesOfAllRolesEnterAHigherTerm(StateType state) {
        messages().filter(m -> m.type() != timeoutNow(2, 1, 0).type()).forEach(m -> {
            Member node = in(state);
            node.step(ofTerm(m, 5));
            assertThat(node.status()).as(m.type().toString()).extracting(BasicStatus::state, BasicStatus::term)
                    .containsExactly(StateType.FOLLOWER, 5L);
        });
    }

    /// Section 5.1: in the paper, a node answers such requests with its term. etcd does this only with PreVote or CheckQuorum, because
    /// without them the sender eventually learns the term from a vote request.
    @ParameterizedTest
    @EnumSource(value = StateType.class, names = "PRE_CANDIDATE", mode = Mode.EXCLUDE)
    void messagesOfAnEarlierTermHaveNoEffect(StateType state) {
        messages().forEach(m -> {
            Member node = in(state);
            BasicStatus before = node.status();
            assertThat(node.step(ofTerm(m, 1))).as(m.type().toString()).isEmpty();
            assertThat(node.status()).as(m.type().toString()).isEqualTo(before);
        });
    }

    /// Figure 2 (AppendEntries, rule 1), with PreVote or CheckQuorum.
    @Test
    void aLeaderOfAnEarlierTermGetsTheCurrentTerm() {
        Member m = Member.of(1, THREE.state(5, 0, 0), c -> c.checkQuorum(true));
        assertThat(m.step(heartbeat(2, 1, 4, 0))).containsExactly(appended(1, 2, 5, 0));
        assertThat(m.step(append(2, 1, 4, LogPosition.START, 0))).containsExactly(appended(1, 2, 5, 0));
    }

    /// Section 5.2: a vote request with a higher term does not identify the leader of this term, but an append does.
    @Test
    void onlyMessagesOfALeaderIdentifyTheLeader() {
        Member m = Member.of(1, THREE);
        m.step(append(2, 1, 3, LogPosition.START, 0));
        assertThat(m.status().lead()).isEqualTo(2);
        m.step(vote(3, 1, 4, 0, 0));
        assertThat(m.status().lead()).isZero();
    }

    /// Figure 2 (persistent state): a new term is stored before responses with this term are sent.
    @Test
    void aHigherTermIsStoredBeforeTheResponse() {
        Member m = Member.of(1, THREE.log(1).state(1, 1, 0));
        m.stepResult(vote(2, 1, 3, 0, 0));
        Ready rd = m.node().ready();
        assertThat(rd.hardState().term()).isEqualTo(3);
        assertThat(rd.hardState().vote()).isZero();
        assertThat(rd.mustSync()).isTrue();
        assertThat(rd.messages()).containsExactly(voted(1, 2, 3, false));
    }

    /// Section 5.1: the term never decreases.
    @Test
    void theTermSurvivesARestart() {
        Member m = Member.of(1, THREE);
        m.step(heartbeat(2, 1, 7, 0));
        m.restart();
        assertThat(m.status()).extracting(BasicStatus::term, BasicStatus::state, BasicStatus::lead).containsExactly(7L, StateType.FOLLOWER,
                0L);
    }

    /// Figure 2: the commit index, the leader and the role need not be durable.
    @Test
    void aNewCommitIndexAloneNeedsNoSync() {
        Member m = Member.of(1, THREE.log(1).state(1, 0, 0));
        m.step(heartbeat(2, 1, 1, 0));
        m.stepResult(heartbeat(2, 1, 1, 1));
        Ready rd = m.node().ready();
        assertThat(rd.hardState().commit()).isEqualTo(1);
        assertThat(rd.mustSync()).isFalse();
    }

    static Stream<Message> answers() {
        return messages().filter(m -> switch (m.type()) {
            case MSG_APP_RESP, MSG_VOTE_RESP, MSG_HEARTBEAT_RESP -> true;
            default -> false;
        });
    }

    /// Section 5.1: responses may arrive after the node has become a follower.
    @ParameterizedTest
    @MethodSource("answers")
    void aFollowerIgnoresLateResponses(Message m) {
        Member follower = in(StateType.FOLLOWER);
        BasicStatus before = follower.status();
        assertThat(follower.step(ofTerm(m, 2))).isEmpty();
        assertThat(follower.status()).isEqualTo(before);
    }
}
