package dev.raftd.server.replica.loop;

import java.util.ArrayList;
import java.util.List;

/// Lets clients wait after a start until a leader has compared its store with the archive, because the volumes may have been rolled back.
///
/// A waiting leader confirms no read of a follower, so a follower's wait ends with its first confirmed read. The wait happens once in a
/// process, and has a limit, because an archive that does not answer is no evidence.
///
/// Confined to the raft loop, except for [#begin] and [#isOn].
public final class ArchiveWait {
    private final long tickMillis;
    private final List<Runnable> waiting = new ArrayList<>();
    private volatile boolean isOn;
    private volatile long limitMillis;
    private long ledMillis;

    ArchiveWait(long tickMillis) {
        this.tickMillis = tickMillis;
    }

    /// Call it before the member serves.
    ///
    /// @param millis how long it may wait as the leader
    public void begin(long millis) {
        limitMillis = millis;
        isOn = true;
    }

    public boolean isOn() {
        return isOn;
    }

    /// Ends the wait once this member has led for so long.
    public void limit(long millis) {
        limitMillis = millis;
        if (ledMillis >= millis) {
            isOn = false;
            resume();
        }
    }

    /// Runs the request when the wait is over, or this member no longer leads.
    public void then(Runnable request) {
        if (isOn) {
            waiting.add(request);
        } else {
            request.run();
        }
    }

    void ticked(boolean leads) {
        if (isOn && leads) {
            ledMillis += tickMillis;
            limit(limitMillis);
        } else {
            resume();
        }
    }

    private void resume() {
        List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }
}
