package dev.raftd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Node 3 has missed ten entries, two of which fit into a step. Its window has room for three appends.
class PacedBacklogTest {
    private final TestGroup group = TestGroup.led(3, builder -> builder.maxInflightMsgs(3));
    private final RawNode leader = group.raw(1);
    private final TestGroup.Node lagging = group.nodes.remove(3L);

    PacedBacklogTest() {
        leader.paceBacklogs(250);
        for (int i = 0; i < 10; i++) {
            leader.propose(new byte[100]);
            group.settle();
        }
        group.nodes.put(3L, lagging);
    }

    /// Takes the leader's messages without delivering them, and returns the number of entries in each append to node 3.
    private List<Integer> appends() {
        return group.node(1).handleAll().stream().filter(m -> m.to() == 3 && m.type() == MessageType.MSG_APP).map(m -> m.entries().size())
                .toList();
    }

    private void probe() {
        leader.tick();
        group.settle();
    }

    @Test
    void aProbeIsEmptyAndOnlyTheClockRepeatsIt() {
        leader.reportUnreachable(3);
        for (int i = 0; i < 100; i++) {
            leader.propose(new byte[1]);
            leader.step(Message.builder(MessageType.MSG_HEARTBEAT_RESP).from(3).to(1).term(leader.basicStatus().term()).build());
            leader.sendBacklog(3);
        }
        assertThat(appends()).containsExactly(0);
        leader.tick();
        assertThat(appends()).containsExactly(0);
    }

    @Test
    void eachCallSendsOneStepWhileTheWindowHasRoom() {
        probe();
        assertThat(lagging.data()).isEmpty();
        for (int i = 0; i < 3; i++) {
            leader.sendBacklog(3);
            assertThat(appends()).containsExactly(2);
        }
        assertThat(leader.canSendBacklog(3)).isFalse();
    }

    @Test
    void aPeerThatHasCaughtUpGetsNewEntriesWithoutACall() {
        probe();
        for (int i = 0; i < 5; i++) {
            leader.sendBacklog(3);
            group.settle();
        }
        leader.propose(new byte[1]);
        group.settle();
        assertThat(lagging.data()).hasSize(11);
    }

    @Test
    void aBacklogThatIsCompactedMeanwhileBecomesASnapshot() {
        probe();
        long last = leader.logState().lastIndex();
        group.node(1).storage.createSnapshot(last, ConfState.of(List.of(1L, 2L, 3L)), new byte[0]);
        group.node(1).storage.compact(last);
        assertThat(leader.canSendBacklog(3)).isFalse();
        probe();
        assertThat(lagging.storage.snapshot().metadata().index()).isEqualTo(last);
    }

    @Test
    void onlyALaggingPeerOfAPacedLeaderHasABacklog() {
        probe();
        assertThat(List.of(1L, 2L, 3L, 4L)).filteredOn(leader::canSendBacklog).containsExactly(3L);
        assertThat(group.raw(2).canSendBacklog(3)).isFalse();
        assertThatThrownBy(() -> leader.paceBacklogs(-1)).hasMessageContaining("-1");
    }
}
