package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When a follower's ReadIndex request is enough to confirm the leader.
final class FollowerReadsTest {
    @ParameterizedTest
    @CsvSource({"2, true", "3, true", "4, false", "5, false"})
    void aReadNeedsNoHeartbeatIfTheLeaderAndItsSenderAreAMajority(int voters, boolean isAnswered) {
        TestCluster cluster = TestCluster.of(voters, 1);
        long follower = cluster.follower();
        cluster.put(follower, "a", "1");
        cluster.drops = message -> message.type() == MessageType.MSG_HEARTBEAT;
        PendingReply<StoreView> read = TestCluster.begin(reply -> cluster.replica(follower).requests().read(false, reply));
        cluster.settle();
        assertThat(read.answer() != null).isEqualTo(isAnswered);
    }

    @ParameterizedTest
    @CsvSource({"0, true, 1", "-1, true, 0", "1, true, 0", "0, false, 0"})
    void onlyAnotherVoterInTheLeadersTermCounts(long termOffset, boolean isOther, int responses) {
        TestCluster cluster = TestCluster.of(3, 1);
        long leader = cluster.leader();
        cluster.put(leader, "a", "1");
        List<Message> sent = new ArrayList<>();
        cluster.drops = sent::add;
        cluster.replica(leader).received(Message.builder(MessageType.MSG_READ_INDEX).from(isOther ? cluster.follower() : leader).to(leader)
                .logTerm(cluster.replica(leader).term() + termOffset).entries(List.of(Entry.proposal(EntryType.NORMAL, new byte[24])))
                .build());
        cluster.settle();
        assertThat(sent).filteredOn(m -> m.type() == MessageType.MSG_READ_INDEX_RESP).hasSize(responses);
        assertThat(sent).filteredOn(m -> m.type() == MessageType.MSG_HEARTBEAT).hasSize(responses == 0 ? 2 : 0);
    }

    @Test
    void aDeposedLeaderAndItsFollowerServeNoReadInAClusterOfFive() {
        TestCluster cluster = TestCluster.of(5, 1);
        long leader = cluster.leader();
        long follower = cluster.follower();
        cluster.put(follower, "a", "1");
        cluster.drops = m -> (m.from() == leader || m.from() == follower) != (m.to() == leader || m.to() == follower);
        PendingReply<StoreView> read = TestCluster.begin(reply -> cluster.replica(follower).requests().read(false, reply));
        cluster.until("an answer", () -> read.answer() != null);
        assertThat(TestCluster.failure(read.answer()).detail()).isNotEmpty();
    }
}
