package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.StorageException;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Rereads durable data in small steps and verifies all checksums. This detects corruption early, while other members still have the data,
/// instead of when the data is needed.
///
///     pass:  segments, oldest first, up to the durable end ──> snapshots ──> next pass
///
/// It has neither a thread nor a clock: the caller of [#step] determines the rate. Safe to run concurrently with the log's writer and
/// readers; [#step] is confined to one thread, [#progress] is thread-safe.
public final class Scrub {
    /// The progress of the scrub.
    ///
    /// @param bytesPerSecond configured rate, 0 if disabled
    /// @param passBytes      bytes read in the current pass
    /// @param totalBytes     bytes to read in one pass, as of now
    /// @param readBytes      bytes read since startup
    /// @param passes         passes completed since startup
    public record ScrubProgress(long bytesPerSecond, long passBytes, long totalBytes, long readBytes, long passes) {}

    private final StableLog log;
    private final Supplier<LogPosition> durable;
    private final SnapshotStore store;
    private final BooleanSupplier closed;
    private final long bytesPerSecond;
    private final SegmentScrub segments;
    private final SnapshotScrub snapshots;
    private volatile long passBytes;
    private volatile long readBytes;
    private volatile long passes;
    private boolean inPass;

    /// @param durable returns the end of the log's durable part
    /// @param closed  returns whether the log's files are closed
    Scrub(StableLog log, Supplier<LogPosition> durable, SnapshotStore store, BooleanSupplier closed, long bytesPerSecond) {
        this.log = log;
        this.durable = durable;
        this.store = store;
        this.closed = closed;
        this.bytesPerSecond = bytesPerSecond;
        segments = new SegmentScrub(log, durable);
        snapshots = new SnapshotScrub(store);
    }

    /// An independent scrub over the same data, starting with a new pass. For tests.
    Scrub freshCopy() {
        return new Scrub(log, durable, store, closed, bytesPerSecond);
    }

    /// Reads at least the given number of bytes, but not beyond the end of a pass.
    ///
    /// @return true if a pass ended
    /// @throws StorageException CORRUPT if durable data has changed; IO
    public boolean step(long bytesMin) {
        try {
            return verify(bytesMin);
        } catch (IOException e) {
            if (closed.getAsBoolean()) {
                return false;
            }
            throw StorageException.of(e, "cannot read the data to verify");
        }
    }

    private boolean verify(long bytesMin) throws IOException {
        snapshots.closeIfDeleted();
        if (!inPass) {
            beginPass();
        }
        for (long left = bytesMin; left > 0;) {
            long bytes = segments.step(left);
            bytes = bytes > 0 ? bytes : snapshots.step(left);
            if (bytes == 0) {
                inPass = false;
                passes = passes + 1;
                return true;
            }
            left -= bytes;
            passBytes = passBytes + bytes;
            readBytes = readBytes + bytes;
        }
        return false;
    }

    private void beginPass() {
        segments.rewind();
        snapshots.rewind();
        passBytes = 0;
        inPass = true;
    }

    LogPosition durableEnd() {
        return durable.get();
    }

    public ScrubProgress progress() {
        long snapshotBytes = store.list().stream().mapToLong(SnapshotStore.Info::sizeBytes).sum();
        return new ScrubProgress(bytesPerSecond, passBytes, log.durableBytes(durable.get()) + snapshotBytes, readBytes, passes);
    }
}
