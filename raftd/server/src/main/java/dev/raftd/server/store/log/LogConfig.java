package dev.raftd.server.store.log;

/// Size limits of a member's storage.
///
/// @param segmentBytes        size of a segment file; a larger batch gets a larger segment
/// @param cacheBytes          maximum size of the cache for the newest entries
/// @param sparesMax           maximum number of released segments kept for reuse
/// @param reserveBytes        space reserved for a full disk, 0 for none; see [SpaceReserve]
/// @param scrubBytesPerSecond rate at which durable data is reread and verified, 0 to disable it; see [Scrub]
public record LogConfig(int segmentBytes, long cacheBytes, int sparesMax, long reserveBytes, long scrubBytesPerSecond) {
    public static final LogConfig DEFAULT = new LogConfig(64 << 20, 64L << 20, 2, 64L << 20, 256L << 10);

    public LogConfig {
        if (segmentBytes < 2 * SegmentFormat.SECTOR_BYTES || segmentBytes % SegmentFormat.SECTOR_BYTES != 0 || segmentBytes > 1 << 30) {
            throw new IllegalArgumentException("segmentBytes must be a multiple of 512 between 1 KiB and 1 GiB, but is " + segmentBytes);
        }
        if (cacheBytes < 0 || sparesMax < 0 || reserveBytes < 0 || scrubBytesPerSecond < 0) {
            throw new IllegalArgumentException("sizes must not be negative");
        }
    }

    /// Without reserved space and scrubbing.
    public LogConfig(int segmentBytes, long cacheBytes, int sparesMax) {
        this(segmentBytes, cacheBytes, sparesMax, 0, 0);
    }
}
