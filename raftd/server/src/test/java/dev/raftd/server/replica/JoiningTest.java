package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.store.members.MemberChange;
import org.junit.jupiter.api.Test;

/// A joining member shows no keys, and one without its directory can never catch up. A member that may have the only copy of an answered
/// write must therefore not count as joining.
class JoiningTest {
    private final TestCluster cluster = TestCluster.of(3, 1);
    private final long leader = cluster.leader();
    private final long follower = cluster.follower();

    @Test
    void aMemberThatHasAnsweredAWriteIsNotJoining() {
        assertThat(isJoining(follower)).isTrue();
        cluster.put(follower, "k", "v");
        loseDirectoryBeforeAnnouncing(follower);

        assertThat(isJoining(follower)).isFalse();
    }

    @Test
    void aLeaderThatHasCommittedAWriteIsNotJoining() {
        cluster.put(follower, "k", "v");
        loseDirectoryBeforeAnnouncing(leader);

        assertThat(isJoining(leader)).isFalse();
    }

    @Test
    void aFormerLeaderIsNotJoining() {
        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(leader).requests().transfer(follower, reply)));
        loseDirectoryBeforeAnnouncing(leader);

        assertThat(cluster.replica(leader).leader()).isEqualTo(follower);
        assertThat(isJoining(leader)).isFalse();
    }

    @Test
    void aNewMemberThatHasOnlyAppliedTheWritesOfOthersIsJoiningWhileItHearsTheLeader() {
        cluster.put(leader, "k", "v");
        cluster.drops = message -> message.from() == 4 && message.type() == MessageType.MSG_PROP;
        TestCluster.ok(cluster.<MembersResponse>ask(
                reply -> cluster.replica(leader).requests().change(new MemberChange.Add(4, TestCluster.peerUrl(4), true), false, reply)));
        cluster.join(4);
        cluster.until("the write on the new member", () -> cluster.store(4).revision() == cluster.store(leader).revision());
        cluster.tick(3 * TestCluster.ELECTION_TICKS);
        assertThat(isJoining(4)).isTrue();

        // a learner never campaigns, so it does not forget its leader
        loseDirectoryBeforeAnnouncing(4);
        cluster.tick(2 * TestCluster.ELECTION_TICKS);
        assertThat(cluster.replica(4).leader()).isEqualTo(leader);
        assertThat(isJoining(4)).isFalse();
    }

    @Test
    void aMemberThatHasAnnouncedItselfIsNotJoiningAfterARestart() {
        cluster.until("the announcement", () -> cluster.replica(follower).isPublished());
        cluster.put(leader, "k", "v");
        cluster.kill(follower);
        cluster.start(follower);
        cluster.until("the leader", () -> cluster.replica(follower).leader() == leader && cluster.replica(follower).isPublished());

        assertThat(isJoining(follower)).isFalse();
    }

    private void loseDirectoryBeforeAnnouncing(long id) {
        assertThat(cluster.replica(id).isPublished()).isFalse();
        cluster.replica(id).conditions().raise(new MemberCondition.DirectoryLost("it was deleted", TestCluster.clientUrl(id)));
    }

    private boolean isJoining(long id) {
        return cluster.replica(id).requests().isJoining();
    }
}
