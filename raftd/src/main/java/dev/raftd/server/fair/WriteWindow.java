package dev.raftd.server.fair;

/// How many small writes may be in the log. As in CoDel, the fastest write of an interval shows whether there is a standing queue: a burst
/// delays only some writes, a backlog delays all. Without a backlog, there is no limit. Not thread-safe.
final class WriteWindow {
    /// Enough for batches that keep the log busy on a fast network.
    static final int PLACES_MIN = 256;
    static final long INTERVAL_NANOS = 100_000_000;
    /// The delay that a standing queue may add.
    static final long TARGET_NANOS = 5_000_000;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private long places = UNLIMITED;
    private long usedPlaces;
    /// The time of a write without a backlog: that of the last interval in which the smallest window would have been enough.
    private long baseNanos;

    private long intervalStartNanos;
    private long fastestNanos = Long.MAX_VALUE;
    private long usedPlacesMax;
    private boolean hadBacklog;
    private boolean wasFull;

    WriteWindow(long nowNanos) {
        intervalStartNanos = nowNanos;
    }

    boolean hasRoom() {
        return usedPlaces < places;
    }

    void entered(int writePlaces) {
        hadBacklog |= usedPlaces >= PLACES_MIN;
        usedPlaces += writePlaces;
        usedPlacesMax = Math.max(usedPlacesMax, usedPlaces);
    }

    void left(int writePlaces) {
        usedPlaces -= writePlaces;
    }

    /// @param isHolding whether writes are waiting for the window
    void committed(long tookNanos, boolean isHolding, long nowNanos) {
        fastestNanos = Math.min(fastestNanos, tookNanos);
        wasFull |= isHolding;
        if (nowNanos - intervalStartNanos < INTERVAL_NANOS) {
            return;
        }
        if (!hadBacklog) {
            baseNanos = fastestNanos;
        }
        places = nextPlaces();
        intervalStartNanos = nowNanos;
        fastestNanos = Long.MAX_VALUE;
        usedPlacesMax = usedPlaces;
        hadBacklog = usedPlaces > PLACES_MIN;
        wasFull = false;
    }

    private long nextPlaces() {
        // however short the queue is, a write may have to wait for the sync that is running
        long allowedNanos = baseNanos + baseNanos / 2 + TARGET_NANOS;
        if (fastestNanos <= allowedNanos && !wasFull) {
            return UNLIMITED;
        }
        // Little's law: at the same rate, the time in the log is proportional to the number of writes in it
        double factor = Math.min(2, (double) allowedNanos / Math.max(1, fastestNanos));
        return Math.max(PLACES_MIN, (long) (Math.min(places, usedPlacesMax) * factor));
    }
}
