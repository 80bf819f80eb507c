package dev.raftd.server.replica.loop;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.replica.membership.ChangeRules;
import dev.raftd.server.replica.pending.PendingChanges;
import dev.raftd.server.store.members.MemberView;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks whether this member may change the members or the format level now. Confined to the raft loop.
final class LeaderChecks {
    private final ReplicaParts parts;
    private final LoopState state;
    private final LoopAdmission admission;
    private final PendingChanges changes;
    private final LevelNegotiation levels;

    LeaderChecks(ReplicaParts parts, LoopState state, LoopAdmission admission, PendingChanges changes, LevelNegotiation levels) {
        this.parts = parts;
        this.state = state;
        this.admission = admission;
        this.changes = changes;
        this.levels = levels;
    }

    /// A leader does not know its predecessors' unfinished changes before it has applied an entry of its own term.
    boolean leadsWithCurrentMembers() {
        return state.isEstablishedLeader() && admission.isOpen();
    }

    /// Whether a membership change is proposed, but not applied yet.
    boolean isChangePending() {
        return changes.pending(state.view().store().appliedIndex()) != null;
    }

    /// See [Inbox#isActive].
    boolean isActive(long member) {
        return parts.inbox().isActive(member, state.tick());
    }

    /// The rules for evaluating a membership change now. Meaningful only on a leader.
    ChangeRules rules() {
        MemberView view = state.view();
        return new ChangeRules(view, parts.raft(), this::isActive, parts.config().limits().promoteLagMax(),
                changes.pending(view.store().appliedIndex()));
    }

    /// Why this member may not raise the format level now; null if it may.
    ///
    /// @param mustSupport selects the members that must support the level
    @Nullable
    Failure levelObstacle(int level, Predicate<Long> mustSupport) {
        if (!leadsWithCurrentMembers()) {
            return Failure.notApplied(ErrorCode.LEADER_CHANGED, "only an established leader can raise the format level");
        }
        return isChangePending()
                ? LevelNegotiation.refusal(level, "a membership change is in progress")
                : levels.obstacle(level, state.view().store().members().keySet().stream().filter(mustSupport).toList());
    }
}
