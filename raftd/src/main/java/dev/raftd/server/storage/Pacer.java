package dev.raftd.server.storage;

/// Splits the disk work of one snapshot into small steps with pauses between them, so that the log's syncs do not wait behind it.
/// Thread-safe.
public final class Pacer {
    /// Writing takes about this many steps, so the pauses add the same time to most snapshots.
    private static final int STEPS = 256;
    /// Verifying or freeing data takes a fraction of the time of writing it, so these steps are larger.
    private static final int LARGE_STEP_FACTOR = 4;

    private final long stepBytes;
    private final Runnable pause;
    private volatile boolean isPacing = true;

    /// @param expectedBytes approximate size of the snapshot
    /// @param pause         blocks for the time between two steps
    public Pacer(long expectedBytes, Runnable pause) {
        stepBytes = Math.clamp(expectedBytes / STEPS, SnapshotFormat.CHUNK_BYTES, DiskIo.SYNC_BYTES);
        this.pause = pause;
    }

    /// A pacer that never pauses.
    public static Pacer none() {
        Pacer pacer = new Pacer(0, () -> {});
        pacer.hurry();
        return pacer;
    }

    /// Lets the remaining work run at full speed.
    public void hurry() {
        isPacing = false;
    }

    boolean isPacing() {
        return isPacing;
    }

    /// How much to write between two syncs.
    long stepBytes() {
        return isPacing ? stepBytes : DiskIo.SYNC_BYTES;
    }

    /// How much to verify or free between two pauses.
    long largeStepBytes() {
        return LARGE_STEP_FACTOR * stepBytes();
    }

    void pause() {
        if (isPacing) {
            pause.run();
        }
    }
}
