package dev.raftd.server.store.kv;

import dev.raftd.api.KeyValue;
import java.util.List;

/// A command of a store that copies another cluster.
public sealed interface FollowCommand extends Command {
    /// What a leader has learnt from the source. Refused unless it is committed in that leader's term and in the state that it expects, so
    /// that old knowledge never replaces newer one.
    sealed interface Update extends FollowCommand {
        /// The term with which any member adds the effect of a call that it has forwarded. A late one can undo a newer change until the next
        /// poll, so it is refused outside [FollowState.Phase#FORWARDING].
        long FORWARDED = 0;

        long term();
    }

    /// The events of one revision in their order, or a part of them. The last part makes all of them visible.
    ///
    /// @param offset the number of the revision's events in earlier parts
    /// @param events version 0 stands for a deletion
    record CopyEvents(long term, long revision, int offset, boolean isLast, List<KeyValue> events) implements Update {
        public CopyEvents {
            events = List.copyOf(events);
            if (events.isEmpty() || events.stream().anyMatch(event -> event.key().isEmpty())) {
                throw new IllegalArgumentException("revision " + revision + " has no events, or one without a key");
            }
        }
    }

    /// @param granted leases to add, or whose time to live to correct
    /// @param ended   leases that the source no longer has; those with keys stay, because only events delete keys
    record CopyLeases(long term, List<GrantLease> granted, List<Long> ended) implements Update {
        public CopyLeases {
            granted = List.copyOf(granted);
            ended = List.copyOf(ended);
        }
    }

    /// Replaces all users and roles, unless the store's are at least as new.
    record CopyUsers(long term, ImportedUsers users) implements Update {}

    record CopyCompaction(long term, long revision) implements Update {}

    record NoteContact(long term, FollowState.Contact contact) implements Update {}

    /// A difference also stops the copy.
    record NoteVerification(long term, FollowState.Verification verification) implements Update {}

    /// Refused unless the store is at the revision on which the reason rests.
    record StopCopying(long term, long revision, String reason) implements Update {}

    /// Asks the current or a later leader to compare the store with the source.
    record RequestVerification() implements FollowCommand {}

    /// Makes the store writable, advances its revision and compacts there, as a restore does.
    ///
    /// @param revisions how far to advance beyond the last known revision of the source
    record Promote(long revisions) implements FollowCommand {
        public static final long REVISIONS_DEFAULT = Ancestry.REVISION_STEP;
        public static final long REVISIONS_MAX = 1L << 53;

        public Promote {
            if (revisions < 1 || revisions > REVISIONS_MAX) {
                throw new IllegalArgumentException("a promotion cannot advance the revision by " + revisions);
            }
        }
    }

    /// Moves between [FollowState.Phase#STANDBY] and [FollowState.Phase#FORWARDING]. It also ends the checks of a switch.
    record SetForwarding(boolean isOn) implements FollowCommand {}

    /// Asks the current leader to begin a [SwitchAttempt]. Refused while another one is open.
    ///
    /// @param fence        random and positive; later attempts derive theirs from that of the first one
    /// @param skipsClients whether the source may have other clients
    /// @param pauseMillis  the time after which a switch that has paused the writes is undone
    record RequestSwitch(long fence, boolean isDryRun, boolean skipsClients, long pauseMillis) implements FollowCommand {
        public static final long PAUSE_MILLIS_DEFAULT = 3_000;
        public static final long PAUSE_MILLIS_MAX = 60_000;
    }

    /// @param request  identifies the attempt
    /// @param detail   empty to keep the previous one
    /// @param revision the source's last revision, which the store must have; like the pause, only for the step `DONE`
    record AdvanceSwitch(long term, long request, SwitchAttempt.SwitchStep step, String detail, long revision, long pauseMillis)
            implements
                Update {}

    /// The source has accepted writes after the switch, up to this revision.
    record NoteStrayWrites(long term, long revision, String keys) implements Update {}

    /// Ends the observation of the source after a switch. The inherited leases start again, because a client may have renewed them there.
    record FinishSwitch() implements FollowCommand {}
}
