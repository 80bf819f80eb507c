package dev.raftd.confchange;

import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.tracker.Progress;
import dev.raftd.tracker.ProgressMap;
import dev.raftd.tracker.ProgressTracker;
import dev.raftd.tracker.TrackerConfig;
import java.util.List;

/// Computes the result of a configuration change without modifying the tracker.
public final class Changer {
    /// The result of a configuration change: the new configuration and its members' progress.
    public record Changed(TrackerConfig config, ProgressMap progress) {}

    private final ProgressTracker tracker;
    private final Changed from;
    private final long lastIndex;

    /// @param lastIndex the last index of the log, where probing a new member starts
    public Changer(ProgressTracker tracker, long lastIndex) {
        this(tracker, new Changed(tracker.config(), tracker.progress()), lastIndex);
    }

    private Changer(ProgressTracker tracker, Changed from, long lastIndex) {
        this.tracker = tracker;
        this.from = from;
        this.lastIndex = lastIndex;
        Draft.check(from);
    }

    Changed current() {
        return from;
    }

    /// A changer that continues from the result of an earlier change.
    Changer after(Changed changed) {
        return new Changer(tracker, changed, lastIndex);
    }

    /// Applies a change of any kind.
    public Changed change(ConfChangeV2 change) throws ConfChangeException {
        if (change.isLeaveJoint()) {
            return leaveJoint();
        }
        return change.isEnterJoint() ? enterJoint(change.isAutoLeave(), change.changes()) : simple(change.changes());
    }

    /// Enters a joint configuration: the current voters become the outgoing half, and the voters after the changes become the incoming
    /// half. Adding 3 turns `(1 2)` into `(1 2 3)&&(1 2)`.
    public Changed enterJoint(boolean autoLeave, List<ConfChangeSingle> changes) throws ConfChangeException {
        if (from.config().isJoint()) {
            throw new ConfChangeException("config is already joint");
        }
        if (from.config().voters().incoming().isEmpty()) {
            throw new ConfChangeException("can't make a zero-voter config joint");
        }
        Draft draft = draft();
        draft.copyIncomingToOutgoing();
        draft.apply(changes);
        return draft.build(autoLeave);
    }

    /// Drops the outgoing half. Its voters in `learnersNext` become learners.
    public Changed leaveJoint() throws ConfChangeException {
        if (!from.config().isJoint()) {
            throw new ConfChangeException("can't leave a non-joint config");
        }
        Draft draft = draft();
        draft.dropOutgoing();
        return draft.build(false);
    }

    /// Applies changes that add or remove at most one voter in total, so that every old quorum overlaps every new one (thesis, section
    /// 4.1).
    public Changed simple(List<ConfChangeSingle> changes) throws ConfChangeException {
        if (from.config().isJoint()) {
            throw new ConfChangeException("can't apply simple config change in joint config");
        }
        Draft draft = draft();
        draft.apply(changes);
        if (votersChanged(draft) > 1) {
            throw new ConfChangeException("more than one voter changed without entering joint config");
        }
        return draft.build(false);
    }

    private int votersChanged(Draft draft) {
        var before = from.config().voters().incoming().ids();
        return before.countNotIn(draft.incoming()) + draft.incoming().countNotIn(before);
    }

    private Draft draft() {
        return new Draft(from, this::newProgress);
    }

    /// The new member counts as active from the start. Otherwise a quorum check could make the leader step down before hearing from the
    /// member.
    private Progress newProgress() {
        Progress progress = new Progress(0, Math.max(lastIndex, 1), tracker.newInflights(), false);
        progress.recentActive(true);
        return progress;
    }
}
