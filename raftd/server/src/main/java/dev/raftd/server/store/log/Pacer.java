package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/// Splits the disk work for one snapshot or spare segment into small steps with pauses between them, so that the log's syncs do not wait
/// behind it. Thread-safe.
public final class Pacer {
    /// A file of 64 to 512 MiB is written in this many steps. Smaller ones need fewer, and larger ones more.
    private static final int STEPS = 256;
    /// Verifying or freeing data takes a fraction of the time of writing it, so these steps are larger.
    private static final int LARGE_STEP_FACTOR = 4;
    /// Each sync has a fixed cost, so larger steps are faster. They also delay the log's syncs for longer.
    private static final long CATCH_UP_STEP_BYTES = 8 << 20;

    private final long stepBytes;
    private final boolean isForCatchUp;
    private final Runnable pause;
    private final BooleanSupplier isUrgent;
    private volatile boolean isStopped;
    private volatile boolean isSuspended;
    private volatile boolean isCancelled;

    /// @param expectedBytes approximate size of the file
    /// @param pause         blocks for the time between two steps
    public Pacer(long expectedBytes, Runnable pause) {
        this(expectedBytes, pause, () -> false);
    }

    /// @param isUrgent there are no pauses while this is true
    Pacer(long expectedBytes, Runnable pause, BooleanSupplier isUrgent) {
        this(expectedBytes, false, pause, isUrgent);
    }

    private Pacer(long expectedBytes, boolean isForCatchUp, Runnable pause, BooleanSupplier isUrgent) {
        this.isForCatchUp = isForCatchUp;
        stepBytes = stepBytesOf(expectedBytes);
        this.pause = pause;
        this.isUrgent = isUrgent;
    }

    private static long stepBytesOf(long fileBytes) {
        return Math.clamp(fileBytes / STEPS, SnapshotFormat.CHUNK_BYTES, DiskIo.SYNC_BYTES);
    }

    /// Fills a new file with zeros, syncing in pieces to avoid stalling the log.
    void preallocate(DiskFile file, long sizeBytes) throws IOException {
        for (long at = 0; at < sizeBytes; pause()) {
            long end = Math.min(at + stepBytes(), sizeBytes);
            DiskIo.writeZeros(file, at, end);
            file.sync();
            at = end;
        }
    }

    /// A pacer that never pauses.
    public static Pacer none() {
        return new Pacer(0, () -> {}, () -> true);
    }

    /// For a snapshot without which a member cannot catch up: never pauses, takes larger steps, and writes one step
    /// while the previous one is synced.
    public static Pacer forCatchUp() {
        return new Pacer(0, true, () -> {}, () -> true);
    }

    /// Lets the remaining work run at full speed.
    public void stopPacing() {
        isStopped = true;
    }

    /// Lets the work run at full speed until [#resumePacing].
    public void suspendPacing() {
        isSuspended = true;
    }

    /// Does not undo [#stopPacing].
    public void resumePacing() {
        isSuspended = false;
    }

    /// Makes a snapshot that is still being written or verified delete its file, and throw [java.util.concurrent.CancellationException].
    public void cancel() {
        isCancelled = true;
    }

    boolean isCancelled() {
        return isCancelled;
    }

    boolean overlapsSyncs() {
        return isForCatchUp;
    }

    boolean isPacing() {
        return !isStopped && !isSuspended && !isUrgent.getAsBoolean();
    }

    /// How much to write between two syncs.
    long stepBytes() {
        if (isForCatchUp) {
            return CATCH_UP_STEP_BYTES;
        }
        return isPacing() ? stepBytes : DiskIo.SYNC_BYTES;
    }

    /// How much to verify between two pauses.
    long largeStepBytes() {
        return LARGE_STEP_FACTOR * stepBytes();
    }

    /// How much of a deleted file to free between two pauses. It can be much larger than the file that replaces it.
    long freeStepBytes(long fileBytes) {
        return Math.max(largeStepBytes(), LARGE_STEP_FACTOR * stepBytesOf(fileBytes));
    }

    void pause() {
        if (isPacing()) {
            pause.run();
        }
    }
}
