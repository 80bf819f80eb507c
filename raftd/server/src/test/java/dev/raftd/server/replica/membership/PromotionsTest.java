package dev.raftd.server.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raft.Config;
import dev.raftd.raft.MemoryStorage;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PromotionsTest {
    private final RawNode raft = new RawNode(Config.builder(1, new MemoryStorage(), ticks -> ticks).electionTick(10).heartbeatTick(1)
            .maxSizePerMsg(1_000).maxInflightMsgs(10).build());

    /// The core proposes to leave a joint configuration only once, and the proposal may be dropped during a leadership transfer.
    @Test
    void aJointConfigurationThatPersistsIsLeft() {
        Promotions promotions = new Promotions(10);
        MemberView single = view(new ConfState(List.of(1L, 2L), List.of(), List.of(), List.of(), false));
        MemberView joint = view(new ConfState(List.of(1L, 3L), List.of(), List.of(1L, 2L), List.of(), true));
        assertThat(due(promotions, single, 100)).isEqualTo(Promotions.NextSteps.NOTHING);
        assertThat(due(promotions, joint, 101).leaveJoint()).isFalse();
        assertThat(due(promotions, joint, 109).leaveJoint()).isFalse();
        assertThat(due(promotions, joint, 110).leaveJoint()).isTrue();
        assertThat(due(promotions, joint, 111).leaveJoint()).as("not at each tick").isFalse();
    }

    @Test
    void aNewLeaderWaitsBeforeLeavingAJointConfiguration() {
        Promotions promotions = new Promotions(10);
        MemberView joint = view(new ConfState(List.of(1L, 3L), List.of(), List.of(1L, 2L), List.of(), true));
        promotions.idle(100);
        assertThat(due(promotions, joint, 101).leaveJoint()).isFalse();
        assertThat(due(promotions, joint, 110).leaveJoint()).isTrue();
    }

    private static MemberView view(ConfState conf) {
        KvStore store = new KvStore();
        return new MemberView(store.publish(), store::view, conf, 1, 1, StateType.LEADER, Map.of());
    }

    private Promotions.NextSteps due(Promotions promotions, MemberView view, long tick) {
        return promotions.nextSteps(view, new ChangeRules(view, raft, id -> true, 10, null), tick, true);
    }
}
