package dev.raftd.server.replica.loop;

import dev.raftd.server.replica.storage.LogWriter;

/// Detects whether the log writer is stuck in a write. Confined to the raft loop, except for [#ticks].
final class DiskStallDetector {
    private final LogWriter writer;
    private long previousWrite = -1;
    private volatile long ticks;

    DiskStallDetector(LogWriter writer) {
        this.writer = writer;
    }

    /// Call it once per tick. Returns the duration of the current write in ticks, 0 if there is none.
    long ticked() {
        long currentWrite = writer.writesStarted();
        long duration = writer.busy() && currentWrite == previousWrite ? ticks + 1 : 0;
        ticks = duration;
        previousWrite = currentWrite;
        return duration;
    }

    /// The last result of [#ticked]. Any thread.
    long ticks() {
        return ticks;
    }
}
