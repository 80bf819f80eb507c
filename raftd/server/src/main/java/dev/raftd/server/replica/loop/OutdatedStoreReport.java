package dev.raftd.server.replica.loop;

import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the conditions up to date that show an outdated store: one that was rolled back, or a copy that has stopped. Confined to the raft
/// loop, unless a method says otherwise.
final class OutdatedStoreReport {
    private final Conditions conditions;
    private final LoopState state;
    private final long startCommit;
    private volatile List<LostChanges> unstoredLosses = List.of();

    OutdatedStoreReport(ReplicaParts parts, LoopState state) {
        conditions = parts.instruments().conditions();
        startCommit = parts.raft().logState().committed();
        this.state = state;
    }

    /// Reports the losses that this member has found as the leader, but that the store does not know yet. Any thread.
    void foundLosses(List<LostChanges> losses) {
        unstoredLosses = losses;
    }

    /// Whether only this leader knows of a rollback, because it cannot continue the archive. Any thread.
    boolean hasUnstoredLoss() {
        return state.view().store().lacks(unstoredLosses) != null;
    }

    /// Call it before reads of a new state are answered.
    void report(StoreState store) {
        if (store.appliedIndex() < startCommit) {
            return;
        }
        LostChanges loss = store.lacks(store.ancestry().losses());
        loss = loss == null ? store.lacks(unstoredLosses) : loss;
        FollowState follow = store.follow();
        boolean hasStopped = follow != null && follow.phase() == FollowState.Phase.STOPPED;
        setCondition(Effects.ROLLED_BACK, loss == null ? null : new MemberCondition.RolledBack(Identity.hex(loss.timeline())));
        setCondition(Effects.COPY_STOPPED, hasStopped ? new MemberCondition.CopyStopped(store.revision()) : null);
    }

    private void setCondition(Effects row, @Nullable MemberCondition condition) {
        if (condition != null) {
            conditions.raise(condition);
        } else if (conditions.has(row)) {
            conditions.clear(row);
        }
    }
}
