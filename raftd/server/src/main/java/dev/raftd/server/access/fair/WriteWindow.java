package dev.raftd.server.access.fair;

import java.util.Arrays;

/// How many small writes may be in the log. As in CoDel, the fastest write of an interval shows whether there is a standing queue: a burst
/// delays only some writes, a backlog delays all. Without a backlog, there is no limit. Not thread-safe.
final class WriteWindow {
    /// Enough for batches that keep the log busy on a fast network.
    static final int PLACES_MIN = 256;
    /// Two writes of any size overlap in the log.
    static final int WRITE_PLACES_MAX = PLACES_MIN / 2;
    static final long INTERVAL_NANOS = 100_000_000;
    /// A write that enters this early in an interval still shows the effect of the previous window.
    static final long SETTLING_NANOS = INTERVAL_NANOS / 10;
    /// The delay that a standing queue may add.
    static final long TARGET_NANOS = 5_000_000;
    /// After this many intervals with a backlog, the window closes to measure [#baseNanos] again, as in BBR.
    static final int BACKLOG_INTERVALS_MAX = 100;
    /// The window closes mostly when the member is slow for a moment, so a single interval would give a base that is too high.
    private static final int BASE_INTERVALS = 5;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private long places = UNLIMITED;
    private long usedPlaces;
    /// The fastest write of each of the last intervals without a backlog in the log.
    private final long[] baseNanos = new long[BASE_INTERVALS];
    private int oldestBase;
    private int backlogIntervals;

    private long intervalStartNanos;
    private long fastestNanos = Long.MAX_VALUE;
    private long usedPlacesMax;
    private boolean wasFull;

    WriteWindow(long nowNanos) {
        intervalStartNanos = nowNanos;
    }

    boolean hasRoom() {
        return usedPlaces < places;
    }

    void entered(int writePlaces) {
        usedPlaces += writePlaces;
        usedPlacesMax = Math.max(usedPlacesMax, usedPlaces);
    }

    void left(int writePlaces) {
        usedPlaces -= writePlaces;
    }

    /// @param isHolding whether writes are waiting for the window
    void committed(long tookNanos, boolean isHolding, long nowNanos) {
        wasFull |= isHolding;
        if (nowNanos - tookNanos - intervalStartNanos < SETTLING_NANOS) {
            return;
        }
        fastestNanos = Math.min(fastestNanos, tookNanos);
        if (nowNanos - intervalStartNanos < INTERVAL_NANOS) {
            return;
        }
        // the last write that enters a window may exceed it
        if (usedPlacesMax <= PLACES_MIN + (places == PLACES_MIN ? WRITE_PLACES_MAX : 0)) {
            baseNanos[oldestBase] = fastestNanos;
            oldestBase = (oldestBase + 1) % BASE_INTERVALS;
            backlogIntervals = 0;
        } else {
            backlogIntervals++;
        }
        places = backlogIntervals >= BACKLOG_INTERVALS_MAX ? PLACES_MIN : nextPlaces();
        intervalStartNanos = nowNanos;
        fastestNanos = Long.MAX_VALUE;
        usedPlacesMax = usedPlaces;
        wasFull = false;
    }

    private long nextPlaces() {
        long unqueuedNanos = Arrays.stream(baseNanos).min().orElseThrow();
        // however short the queue is, a write may have to wait for the sync that is running
        long allowedNanos = unqueuedNanos + Math.max(TARGET_NANOS, unqueuedNanos / 2);
        if (fastestNanos <= allowedNanos && !wasFull) {
            return UNLIMITED;
        }
        // Little's law: at the same rate, the time in the log is proportional to the number of writes in it
        double factor = Math.min(2, (double) allowedNanos / Math.max(1, fastestNanos));
        return Math.max(PLACES_MIN, (long) (Math.min(places, usedPlacesMax) * factor));
    }
}
