package dev.raftd.server.fair;

/// How many small writes can be in the log before they delay each other. It grows while writes take about as long as the fastest recent
/// one, and shrinks otherwise. So it is large on a slow network, where only many writes at once use the cluster. Not thread-safe.
final class WriteWindow {
    static final int PLACES_MIN = 8;
    static final int PLACES_MAX = 4096;
    /// The change for each answered write. A whole window of answers changes the window by a quarter.
    private static final double STEP = 0.25;
    private static final long SLACK_NANOS = 250_000;
    /// What the fastest write takes beyond this is spent waiting for disks. A write that arrives during a sync waits that long once more,
    /// however small the window is.
    private static final long SYNC_NANOS_MIN = 1_000_000;
    /// The fastest write is forgotten after one to two of these, in case the cluster has become slower.
    private static final long EPOCH_NANOS = 60_000_000_000L;

    private double places = PLACES_MIN;
    private long epochStartNanos;
    private long fastestNanos = Long.MAX_VALUE;
    private long fastestBeforeNanos = Long.MAX_VALUE;

    WriteWindow(long nowNanos) {
        epochStartNanos = nowNanos;
    }

    int places() {
        return (int) places;
    }

    /// @param wasFull whether writes were waiting for the window; otherwise the write says nothing about its size
    void committed(long tookNanos, int writePlaces, boolean wasFull, long nowNanos) {
        if (nowNanos - epochStartNanos > EPOCH_NANOS) {
            epochStartNanos = nowNanos;
            fastestBeforeNanos = fastestNanos;
            fastestNanos = Long.MAX_VALUE;
        }
        fastestNanos = Math.min(fastestNanos, tookNanos);
        if (wasFull) {
            double baseNanos = (double) Math.min(fastestNanos, fastestBeforeNanos);
            boolean isFast = tookNanos <= 1.5 * baseNanos + Math.max(SLACK_NANOS, baseNanos - SYNC_NANOS_MIN);
            places = Math.clamp(places + (isFast ? STEP : -STEP) * writePlaces, PLACES_MIN, PLACES_MAX);
        }
    }
}
