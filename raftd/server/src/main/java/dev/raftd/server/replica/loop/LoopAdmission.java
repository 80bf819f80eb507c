package dev.raftd.server.replica.loop;

import dev.raftd.condition.AlarmText;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides from the member's conditions which work the raft loop accepts. Thread-safe.
final class LoopAdmission {
    private final Conditions conditions;
    private final LoopState state;
    private final ArchiveWait archiveWait;

    LoopAdmission(Conditions conditions, LoopState state, ArchiveWait archiveWait) {
        this.conditions = conditions;
        this.state = state;
        this.archiveWait = archiveWait;
    }

    /// Fails the reply unless this member serves requests.
    boolean admits(Reply<?> reply) {
        Failure refusal = refusal();
        if (refusal != null) {
            reply.failed(refusal);
        }
        return refusal == null;
    }

    /// Why even the requests that have reached the loop fail; null while this member serves them.
    @Nullable
    Failure refusal() {
        return refusal(effects -> effects.refuses() && effects.service != Effects.Service.ADMITTED);
    }

    /// The error for the first active condition that has the selected effects; null if there is none.
    @Nullable
    Failure refusal(Predicate<Effects> selected) {
        MemberCondition condition = conditions.first(selected);
        return condition == null ? null : Failure.notApplied(Effects.of(condition).error(), AlarmText.refusal(condition));
    }

    /// Whether this member serves requests.
    boolean isOpen() {
        return refusal() == null;
    }

    boolean servesBackups() {
        return !conditions.any(effects -> effects.service.compareTo(Effects.Service.NOTHING) >= 0);
    }

    /// Whether this member may compact the store and end leases by itself.
    boolean mayChangeData() {
        return isOpen() && !archiveWait.isOn() && !conditions.has(Effects.ROLLED_BACK);
    }

    /// A member without its directory exchanges messages only to hand over the leadership.
    boolean isWithdrawn() {
        return conditions.any(Effects::isWithdrawn) && !state.view().leads();
    }
}
