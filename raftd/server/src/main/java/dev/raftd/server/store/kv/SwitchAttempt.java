package dev.raftd.server.store.kv;

import dev.raftd.server.store.kv.FollowCommand.RequestSwitch;
import dev.raftd.server.store.kv.FollowState.Phase;
import org.jspecify.annotations.Nullable;

/// One request to replace a copy's source, and how far it has come. Immutable.
///
///     CHECKING ──> PAUSING ──> DONE
///        │            └──────> UNDOING ──> UNDONE
///        └──> READY or REFUSED
///
/// @param request       the index of the request
/// @param term          the term of the request; only its leader may pause the writes and take over
/// @param options       with the id of this attempt's fence
/// @param wasForwarding the phase to which an undone switch returns
/// @param detail        a sentence without keys or values
public record SwitchAttempt(long request, long term, RequestSwitch options, SwitchStep step, boolean wasForwarding, String detail,
        Takeover takeover) {
    /// The fences of one copy have the same random high bits, and count the attempts in the others.
    private static final int COUNTER_BITS = 24;

    /// The order is part of the format.
    public enum SwitchStep {
        CHECKING,
        /// A dry run has passed the checks.
        READY,
        REFUSED,
        PAUSING,
        /// The attempt can never succeed, and its fence may still stand.
        UNDOING,
        UNDONE,
        DONE
    }

    /// @param index         the index of the entry that made the store writable
    /// @param revision      the source's last revision
    /// @param strayRevision the source's highest known revision if it has moved since; otherwise 0
    /// @param strayKeys     the first keys that it has changed since, quoted
    public record Takeover(long index, long revision, long pauseMillis, long strayRevision, String strayKeys) {
        static final Takeover NONE = new Takeover(0, 0, 0, 0, "");
    }

    static SwitchAttempt after(@Nullable SwitchAttempt last, RequestSwitch request, long index, long term) {
        long fence = (last == null ? request.fence() >>> COUNTER_BITS << COUNTER_BITS : last.fence()) + 1;
        return new SwitchAttempt(index, term, new RequestSwitch(fence, request.isDryRun(), request.skipsClients(), request.pauseMillis()),
                SwitchStep.CHECKING, false, "", Takeover.NONE);
    }

    /// The member id of the CORRUPT alarm with which this attempt stops the source's writes.
    public long fence() {
        return options.fence();
    }

    /// Whether a CORRUPT alarm is the fence of an attempt that can never succeed. That stays true, so a member that lags may clear it, too.
    public boolean hasAbandoned(long alarm) {
        boolean isOwn = alarm >>> COUNTER_BITS == fence() >>> COUNTER_BITS;
        return isOwn && (alarm < fence() || (alarm == fence() && (step == SwitchStep.UNDOING || step == SwitchStep.UNDONE)));
    }

    /// Whether a leader still has to act on it.
    public boolean isOpen() {
        return step == SwitchStep.CHECKING || step == SwitchStep.PAUSING || step == SwitchStep.UNDOING;
    }

    /// Whether the step may follow.
    ///
    /// @param storeRevision the copy's revision
    boolean allows(FollowCommand.AdvanceSwitch next, Phase phase, long storeRevision) {
        boolean isOwnTerm = next.term() == term;
        return next.request() == request && switch (next.step()) {
            case CHECKING -> false;
            case READY, REFUSED -> step == SwitchStep.CHECKING;
            case PAUSING -> step == SwitchStep.CHECKING && isOwnTerm && (phase == Phase.STANDBY || phase == Phase.FORWARDING);
            case DONE -> step == SwitchStep.PAUSING && isOwnTerm && phase == Phase.SWITCHING && next.revision() == storeRevision;
            case UNDOING -> step == SwitchStep.PAUSING;
            case UNDONE -> step == SwitchStep.UNDOING;
        };
    }

    SwitchAttempt advance(FollowCommand.AdvanceSwitch next, Phase phase, long index) {
        return new SwitchAttempt(request, term, options, next.step(),
                step == SwitchStep.CHECKING ? phase == Phase.FORWARDING : wasForwarding,
                next.detail().isEmpty() ? detail : next.detail(),
                next.step() == SwitchStep.DONE ? new Takeover(index, next.revision(), next.pauseMillis(), 0, "") : takeover);
    }

    /// The store's phase once this attempt has reached its step.
    Phase phaseAfter(Phase before) {
        return switch (step) {
            case PAUSING -> Phase.SWITCHING;
            case DONE -> Phase.SWITCHED;
            case UNDOING -> before != Phase.SWITCHING ? before : wasForwarding ? Phase.FORWARDING : Phase.STANDBY;
            case CHECKING, READY, REFUSED, UNDONE -> before;
        };
    }

    SwitchAttempt with(FollowCommand.NoteStrayWrites stray) {
        return new SwitchAttempt(request, term, options, step, wasForwarding, detail,
                new Takeover(takeover.index, takeover.revision, takeover.pauseMillis, stray.revision(), stray.keys()));
    }
}
