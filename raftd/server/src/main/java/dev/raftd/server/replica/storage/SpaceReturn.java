package dev.raftd.server.replica.storage;

/// Notices that the store has become much smaller than its files, after keys were deleted and compacted. Confined to the raft loop.
///
/// The files hold two periods: the older snapshot with the log after it, and the newest snapshot with the log after it. A period's files are
/// at least as large as the store was at its peak.
final class SpaceReturn {
    /// A smaller gain is not worth a snapshot.
    static final long GAIN_BYTES_MIN = 64 << 20;

    private long olderPeakBytes;
    private long peakBytes;

    /// Starts with the sizes of the two snapshots.
    SpaceReturn(long olderBytes, long newestBytes) {
        olderPeakBytes = olderBytes;
        peakBytes = newestBytes;
    }

    void observe(long storeBytes) {
        peakBytes = Math.max(peakBytes, storeBytes);
    }

    /// A snapshot of this size starts a new period.
    void snapshotTaken(long storeBytes) {
        olderPeakBytes = peakBytes;
        peakBytes = storeBytes;
    }

    /// The files of the older period were deleted.
    void olderDeleted() {
        olderPeakBytes = 0;
    }

    /// Whether the store has shrunk to half of what the files hold.
    boolean isDue(long storeBytes) {
        return hasShrunk(Math.max(olderPeakBytes, peakBytes), storeBytes);
    }

    static boolean hasShrunk(long earlierBytes, long storeBytes) {
        return earlierBytes - storeBytes >= Math.max(GAIN_BYTES_MIN, storeBytes);
    }
}
