package dev.raftd.raft.paper;

import dev.raftd.raft.Ready;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import static dev.raftd.raft.paper.Messages.append;
import static dev.raftd.raft.paper.Messages.appended;
import static dev.raftd.raft.paper.Messages.bytes;
import static dev.raftd.raft.paper.Messages.entry;
import static dev.raftd.raft.paper.Messages.heartbeat;
import static dev.raftd.raft.paper.Messages.lines;
import static dev.raftd.raft.paper.Messages.ofType;
import static dev.raftd.raft.paper.Messages.vote;
import static dev.raftd.raft.paper.Messages.voted;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Storage that other threads write (thesis, section 10.2.1). State must be durable before other nodes rely on it (paper, figure 2,
/// persistent state).
class AsyncStorageTest {
    private static final StoredState THREE = StoredState.voters(1, 2, 3);

    private static Member async(long id, StoredState stored) {
        return Member.of(id, stored, c -> c.asyncStorageWrites(true));
    }

    /// The message to the append thread, if there is one.
    private static Message write(Ready rd) {
        List<Message> writes = ofType(MessageType.MSG_STORAGE_APPEND, rd.messages());
        assertThat(writes).hasSize(1);
        return writes.getFirst();
    }

    /// Writes like the append thread, and returns the responses that it sends afterwards.
    private static List<Message> store(Member m, Message write) {
        if (write.term() != 0 || write.vote() != 0 || write.commit() != 0) {
            m.storage().setHardState(new HardState(write.term(), write.vote(), write.commit()));
        }
        m.storage().append(write.entries());
        return write.responses();
    }

    private static void deliverOwn(Member m, List<Message> responses) {
        responses.stream().filter(r -> r.to() == m.id()).forEach(m.node()::step);
    }

    /// A leader, elected by node 2's vote, with its first entry written.
    private static Member leader() {
        Member m = async(1, THREE);
        m.node().campaign();
        deliverOwn(m, store(m, write(m.node().ready())));
        m.node().step(voted(2, 1, 1, true));
        deliverOwn(m, store(m, write(m.node().ready())));
        assertThat(m.state()).isEqualTo(StateType.LEADER);
        return m;
    }

    /// A follower acknowledges entries after they are durable, not with the Ready.
    @Test
    void anAcknowledgementWaitsForTheDisk() {
        Member m = async(2, THREE);
        m.node().step(append(1, 2, 1, LogPosition.START, 0, entry(1, 1)));
        Ready rd = m.node().ready();
        assertThat(ofType(MessageType.MSG_APP_RESP, rd.messages())).isEmpty();
        assertThat(store(m, write(rd))).contains(appended(2, 1, 1, 1));
    }

    /// A vote is sent after it is durable.
    @Test
    void aVoteWaitsForTheDisk() {
        Member m = async(2, THREE);
        m.node().step(vote(1, 2, 1, 0, 0));
        Ready rd = m.node().ready();
        assertThat(rd.messages()).hasSize(1);
        assertThat(write(rd)).extracting(Message::term, Message::vote).containsExactly(1L, 1L);
        assertThat(store(m, write(rd))).containsExactly(voted(2, 1, 1, true));
    }

    /// Otherwise, after a crash, it could be elected in the same term again and lead with another log.
    @Test
    void aCandidateBecomesLeaderOnlyAfterItsOwnVoteIsDurable() {
        Member m = async(1, THREE);
        m.node().campaign();
        Message write = write(m.node().ready());
        m.node().step(voted(2, 1, 1, true));
        m.node().step(voted(3, 1, 1, true));
        assertThat(m.state()).isEqualTo(StateType.CANDIDATE);
        deliverOwn(m, store(m, write));
        assertThat(m.state()).isEqualTo(StateType.LEADER);
    }

    /// The votes of other nodes may arrive before the candidate's own vote is durable.
    @Test
    void theOwnVoteCountsAfterItIsDurable() {
        Member m = async(1, THREE);
        m.node().campaign();
        Message write = write(m.node().ready());
        m.node().step(voted(2, 1, 1, true));
        assertThat(m.state()).isEqualTo(StateType.CANDIDATE);
        deliverOwn(m, store(m, write));
        assertThat(m.state()).isEqualTo(StateType.LEADER);
    }

    /// Section 10.2.1: a leader sends entries before it has written them.
    @Test
    void aLeaderReplicatesWhileItWrites() {
        Member m = leader();
        m.node().step(appended(2, 1, 1, 1));
        m.node().propose(bytes("x"));
        Ready rd = m.node().ready();
        assertThat(lines(ofType(MessageType.MSG_APP, rd.messages()))).contains(
                "1->2 MsgApp Term:1 Log:1/1 Commit:1 Entries:[1/2 EntryNormal \"x\"]");
        assertThat(write(rd).entries()).hasSize(1);
    }

    /// Section 10.2.1: the followers can commit an entry before the leader has written it. The leader applies it after its own write.
    @Test
    void followersCanCommitBeforeTheLeaderHasWritten() {
        Member m = leader();
        m.node().propose(bytes("x"));
        Message write = write(m.node().ready());
        m.node().step(appended(2, 1, 1, 2));
        assertThat(m.status().commit()).as("one disk").isEqualTo(1);
        m.node().step(appended(3, 1, 1, 2));
        assertThat(m.status().commit()).as("two disks").isEqualTo(2);
        assertThat(m.node().ready().committedEntries()).extracting(e -> e.index()).containsExactly(1L);

        deliverOwn(m, store(m, write));
        assertThat(m.node().ready().committedEntries()).extracting(e -> e.index()).containsExactly(2L);
    }

    /// A new write may start before earlier ones are complete, and does not repeat their entries.
    @Test
    void writesArePipelined() {
        Member m = leader();
        m.node().propose(bytes("x"));
        Message first = write(m.node().ready());
        m.node().propose(bytes("y"));
        Message second = write(m.node().ready());
        assertThat(first.entries()).extracting(e -> e.index()).containsExactly(2L);
        assertThat(second.entries()).extracting(e -> e.index()).containsExactly(3L);
        deliverOwn(m, store(m, first));
        deliverOwn(m, store(m, second));
        assertThat(m.node().logState().unstable().length()).isZero();
        assertThat(m.progress(1).match()).isEqualTo(3);
    }

    /// The response to a write is ignored for entries that a later term has replaced since.
    @Test
    void aWriteOfReplacedEntriesMakesNoEntryStable() {
        Member m = async(2, THREE);
        m.node().step(append(1, 2, 1, LogPosition.START, 0, entry(1, 1), entry(1, 2)));
        Message first = write(m.node().ready());
        m.node().step(append(3, 2, 2, LogPosition.START, 0, entry(2, 1)));
        Message second = write(m.node().ready());
        deliverOwn(m, store(m, first));
        assertThat(m.node().logState().unstable().length()).isEqualTo(1);
        deliverOwn(m, store(m, second));
        assertThat(m.node().logState().unstable().length()).isZero();
        assertThat(m.logTerms()).containsExactly(2L);
    }

    /// Therefore, a slow disk does not cause an election.
    @Test
    void heartbeatsAreAnsweredDuringAWrite() {
        Member m = async(2, THREE);
        m.node().step(append(1, 2, 1, LogPosition.START, 0, entry(1, 1)));
        m.node().ready();
        m.node().step(heartbeat(1, 2, 1, 0));
        assertThat(m.node().ready().messages()).containsExactly(Messages.heartbeatResponse(2, 1, 1));
    }
}
