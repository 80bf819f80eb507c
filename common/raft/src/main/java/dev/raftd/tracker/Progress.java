package dev.raftd.tracker;

import dev.raftd.Invariant;
import dev.raftd.InvariantError;

/// A leader's view of one peer's log, including whether the leader may send to the peer now.
///
/// Invariant: `0 <= match < next`. Entries up to `match` are known to be in the peer's log. The entries between `match` and `next` have
/// been sent (StateReplicate) or are covered by the pending snapshot (StateSnapshot).
public final class Progress {
    private final boolean isLearner;
    private final Inflights inflights;
    private long match;
    private long next;
    /// The highest commit index in flight to the peer. Lowered together with `next`, because the appends that carried it may be lost.
    private long sentCommit;
    private ProgressState state = ProgressState.PROBE;
    private long pendingSnapshot;
    private boolean recentActive;
    private boolean msgAppFlowPaused;

    public Progress(long match, long next, Inflights inflights, boolean isLearner) {
        Invariant.check(0 <= match && match < next, "match %d must be below next %d", match, next);
        this.match = match;
        this.next = next;
        this.inflights = inflights;
        this.isLearner = isLearner;
    }

    private Progress(Progress from, boolean isLearner) {
        this(from.match, from.next, from.inflights.copy(), isLearner);
        sentCommit = from.sentCommit;
        state = from.state;
        pendingSnapshot = from.pendingSnapshot;
        recentActive = from.recentActive;
        msgAppFlowPaused = from.msgAppFlowPaused;
    }

    /// A deep copy.
    public Progress copy() {
        return new Progress(this, isLearner);
    }

    /// This progress with the given role: itself if the role is unchanged, otherwise a copy.
    public Progress asLearner(boolean learner) {
        return learner == isLearner ? this : new Progress(this, learner);
    }

    /// Resets everything known about the peer. Called when the node's term or role changes.
    public void reset(long newMatch, long newNext) {
        Invariant.check(0 <= newMatch && newMatch < newNext, "match %d must be below next %d", newMatch, newNext);
        resetState(ProgressState.PROBE);
        match = newMatch;
        next = newNext;
        sentCommit = 0;
        recentActive = false;
    }

    /// Changes the state; clears the appends in flight and the pending snapshot, and resumes sending.
    public void resetState(ProgressState newState) {
        msgAppFlowPaused = false;
        pendingSnapshot = 0;
        state = newState;
        inflights.clear();
    }

    /// Starts probing after `match`, or after the pending snapshot if the peer was in StateSnapshot and has received it.
    public void becomeProbe() {
        long snapshot = state == ProgressState.SNAPSHOT ? pendingSnapshot : 0;
        resetState(ProgressState.PROBE);
        next = Math.max(match, snapshot) + 1;
        sentCommit = Math.min(sentCommit, next - 1);
    }

    /// Like [#becomeProbe], but the pending snapshot did not reach the peer.
    public void becomeProbeAfterFailedSnapshot() {
        pendingSnapshot = 0;
        becomeProbe();
    }

    public void becomeReplicate() {
        resetState(ProgressState.REPLICATE);
        next = match + 1;
    }

    /// @param snapshotIndex the snapshot's last index; the peer's log will start after it
    public void becomeSnapshot(long snapshotIndex) {
        resetState(ProgressState.SNAPSHOT);
        pendingSnapshot = snapshotIndex;
        next = snapshotIndex + 1;
        sentCommit = snapshotIndex;
    }

    /// Records that entries starting at `next` were sent. Sending pauses if the window is full. In StateProbe it pauses after each append
    /// with entries, until the peer responds to that append or to a heartbeat.
    ///
    /// @param sizeBytes total size of the entries
    public void sentEntries(int count, long sizeBytes) {
        switch (state) {
            case REPLICATE -> {
                if (count > 0) {
                    next += count;
                    inflights.add(next - 1, sizeBytes);
                }
                msgAppFlowPaused = inflights.full();
            }
            case PROBE -> {
                if (count > 0) {
                    msgAppFlowPaused = true;
                }
            }
            case SNAPSHOT -> throw new InvariantError("append sent to a peer that is waiting for a snapshot");
        }
    }

    /// Whether sending this commit index could advance the peer's commit index. False if `sentCommit` has already reached either this index
    /// or the last entry sent to the peer.
    public boolean canBumpCommit(long commit) {
        return commit > sentCommit && sentCommit < next - 1;
    }

    public void sentCommit(long commit) {
        sentCommit = commit;
    }

    public long sentCommit() {
        return sentCommit;
    }

    /// Restores a saved state. Unlike [#resetState], this keeps the in-flight appends.
    public void restoreState(ProgressState savedState, long snapshotIndex) {
        state = savedState;
        pendingSnapshot = snapshotIndex;
    }

    /// Handles an acknowledgement of the log up to `index`.
    ///
    /// @return false if the acknowledgement is outdated
    public boolean maybeUpdate(long index) {
        if (index <= match) {
            return false;
        }
        match = index;
        next = Math.max(next, index + 1);
        msgAppFlowPaused = false;
        return true;
    }

    /// Handles the rejection of an append.
    ///
    /// In StateReplicate, a rejection at or below `match` is outdated; otherwise `next` falls back to `match + 1`. In the other states only
    /// one probe is in flight, so any rejection that is not for `next - 1` is outdated. Otherwise `next` falls back to just after the hint:
    /// with rejected 20 and hint 12, `next` becomes 13.
    ///
    /// @param rejected  the index before the rejected entries
    /// @param matchHint the highest index at which the peer's log may match
    /// @return false if the rejection is outdated
    public boolean maybeDecrTo(long rejected, long matchHint) {
        if (state == ProgressState.REPLICATE) {
            if (rejected <= match) {
                return false;
            }
            next = match + 1;
        } else {
            if (rejected != next - 1) {
                return false;
            }
            next = Math.max(Math.min(rejected, matchHint + 1), match + 1);
            msgAppFlowPaused = false;
        }
        Invariant.check(match < next, "match %d must be below next %d", match, next);
        sentCommit = Math.min(sentCommit, next - 1);
        return true;
    }

    /// Whether sending appends is paused.
    public boolean isPaused() {
        return state == ProgressState.SNAPSHOT || msgAppFlowPaused;
    }

    public long match() {
        return match;
    }

    /// The first index to send.
    public long next() {
        return next;
    }

    public ProgressState state() {
        return state;
    }

    /// The index of the snapshot being sent in StateSnapshot, otherwise 0.
    public long pendingSnapshot() {
        return pendingSnapshot;
    }

    /// Whether the leader heard from the peer since the last quorum check.
    public boolean recentActive() {
        return recentActive;
    }

    public void recentActive(boolean active) {
        recentActive = active;
    }

    public boolean msgAppFlowPaused() {
        return msgAppFlowPaused;
    }

    public void msgAppFlowPaused(boolean paused) {
        msgAppFlowPaused = paused;
    }

    public boolean isLearner() {
        return isLearner;
    }

    public Inflights inflights() {
        return inflights;
    }

    /// For example, `StateReplicate match=3 next=5 paused inflight=1[full]`.
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder().append(state).append(" match=").append(match).append(" next=").append(next);
        if (isLearner) {
            text.append(" learner");
        }
        if (isPaused()) {
            text.append(" paused");
        }
        if (pendingSnapshot > 0) {
            text.append(" pendingSnap=").append(pendingSnapshot);
        }
        if (!recentActive) {
            text.append(" inactive");
        }
        if (inflights.count() > 0) {
            text.append(" inflight=").append(inflights.count()).append(inflights.full() ? "[full]" : "");
        }
        return text.toString();
    }
}
