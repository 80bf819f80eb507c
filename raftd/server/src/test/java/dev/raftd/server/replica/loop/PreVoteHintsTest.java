package dev.raftd.server.replica.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.store.members.MemberChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Elections that need the member with the longest log, while only some members know that a change is committed.
class PreVoteHintsTest {
    private static List<Long> followers(TestCluster cluster, long leader) {
        return cluster.nodes.keySet().stream().filter(id -> id != leader).toList();
    }

    private static void addLearner(TestCluster cluster, long id) {
        MemberChange add = new MemberChange.Add(id, TestCluster.peerUrl(id), true);
        TestCluster.ok(cluster.<MembersResponse>ask(reply -> cluster.replica(cluster.leader()).requests().change(add, false, reply)));
        cluster.join(id);
        cluster.tick(2 * TestCluster.ELECTION_TICKS);
    }

    /// Commits a promotion and kills the leader. Only `unaware` has the next entry, and only the others learn of the commit.
    private static void promoteAndKillTheLeader(TestCluster cluster, long learner, long unaware) {
        long leader = cluster.leader();
        long index = cluster.put(leader, "a", "1").index() + 1;
        cluster.converge();
        cluster.holds = m -> m.type() == MessageType.MSG_APP_RESP;
        cluster.drops = m -> m.to() == unaware ? m.commit() >= index : m.entries().stream().anyMatch(entry -> entry.index() > index);
        cluster.replica(leader).requests().change(new MemberChange.Promote(learner), false, _ -> {});
        cluster.settle();
        cluster.replica(leader).requests().write(TestCluster.put("b", "2"), null, _ -> {});
        cluster.settle();
        cluster.holds = _ -> false;
        cluster.tick(2);
        cluster.kill(leader);
        cluster.drops = _ -> false;
        assertThat(followers(cluster, leader)).allMatch(id -> cluster.store(id).appliedIndex() == (id == unaware ? index - 1 : index));
    }

    @Test
    void aLearnerLearnsFromACandidateThatItWasPromoted() {
        TestCluster cluster = TestCluster.of(3, 1);
        addLearner(cluster, 4);
        promoteAndKillTheLeader(cluster, 4, 4);

        cluster.until("a leader", () -> cluster.replica(4).leader() == 4);
        assertThat(cluster.get(4, "a")).isEqualTo("1");
    }

    @Test
    void aVoterLearnsFromAPromotedMemberThatItsVoteCounts() {
        TestCluster cluster = TestCluster.of(2, 1);
        long voter = cluster.follower();
        addLearner(cluster, 3);
        promoteAndKillTheLeader(cluster, 3, voter);

        cluster.until("a leader", () -> cluster.replica(voter).leader() == voter);
        assertThat(cluster.get(3, "a")).isEqualTo("1");
    }

    @Test
    void aRemovedLeaderIsHeardAfterAFailedElectionHasRaisedTheTerm() {
        TestCluster cluster = TestCluster.of(4, 1);
        long removed = cluster.leader();
        List<Long> others = followers(cluster, removed);
        long term = cluster.put(removed, "a", "1").term();
        cluster.holds = m -> m.type() == MessageType.MSG_APP_RESP;
        cluster.replica(removed).requests().change(new MemberChange.Remove(removed), false, _ -> {});
        cluster.settle();
        others.forEach(other -> cluster.cut(removed, other));
        cluster.replica(removed).requests().write(TestCluster.put("b", "2"), null, _ -> {});
        cluster.settle();
        cluster.holds = _ -> false;
        cluster.until("the removal", () -> cluster.store(removed).wasRemoved(removed));
        cluster.isolate(removed);
        cluster.drops = m -> m.type() == MessageType.MSG_VOTE_RESP;
        cluster.until("a failed election", () -> others.stream().allMatch(id -> cluster.status(id).raft().term() > term));
        cluster.kill(others.getLast());

        cluster.drops = _ -> false;
        cluster.heal();
        cluster.until("a leader", () -> others.contains(cluster.replica(others.getFirst()).leader()));
        assertThat(cluster.get(others.getFirst(), "a")).isEqualTo("1");
    }

    @Test
    void aPreVoteRaisesNoTermWhileTheMembersAgreeOnTheVoters() {
        TestCluster cluster = TestCluster.of(3, 1);
        long leader = cluster.leader();
        List<Long> others = followers(cluster, leader);
        WriteResponse known = cluster.put(leader, "a", "1");
        cluster.put(leader, "b", "2");
        cluster.kill(others.getFirst());
        cluster.start(others.getFirst()).received(Message.builder(MessageType.MSG_PRE_VOTE).from(others.getLast()).to(others.getFirst())
                .term(known.term() + 2).logTerm(known.term()).index(known.index()).rejectHint(known.term()).commit(known.index()).build());
        cluster.tick(3 * TestCluster.ELECTION_TICKS);

        assertThat(cluster.put(leader, "c", "3").term()).isEqualTo(known.term());
    }
}
