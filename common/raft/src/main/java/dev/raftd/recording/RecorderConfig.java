package dev.raftd.recording;

import java.time.InstantSource;
import java.util.function.LongSupplier;

/// The configuration of a recorder.
///
/// @param origin      the recorded member
/// @param memoryBytes size of the ring; the newest chunk may grow beyond `memoryBytes / CHUNKS`
/// @param eventsMax   maximum number of events in the ring
/// @param clock       wall-clock time, for display and for merging several members' recordings
/// @param nanoTime    monotonic time
public record RecorderConfig(Origin origin, long memoryBytes, int eventsMax, InstantSource clock, LongSupplier nanoTime) {
    /// Number of chunks in a ring. When the ring is full, the oldest chunk is dropped entirely.
    static final int CHUNKS = 16;

    public RecorderConfig {
        if (memoryBytes < CHUNKS || eventsMax < CHUNKS) {
            throw new IllegalArgumentException("memoryBytes and eventsMax must each be at least " + CHUNKS);
        }
    }

    /// The recorded member.
    ///
    /// @param build the program version
    public record Origin(long node, String cluster, String build) {}
}
