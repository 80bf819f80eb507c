package dev.raftd.server.replica.storage;

import dev.raftd.api.StatusResponse.DiskStatus;
import dev.raftd.api.StatusResponse.ScrubPass;
import dev.raftd.api.StatusResponse.ScrubStatus;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.Scrub;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.log.SnapshotStore;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Runs background disk tasks every second: measures the free space and continues the scrub. Unreadable or damaged data is fatal.
///
/// [#ticked] and [#shrinkCache] run on the raft loop, [#status] on any thread.
public final class DiskMaintenance {
    private static final long PERIOD_MILLIS = 1_000;
    /// Limits how much the scrub catches up after the disk was slow.
    private static final long PERIOD_MILLIS_MAX = 5_000;
    /// Maximum duration of a scrub pass. The scrub exceeds its configured rate if necessary.
    private static final long PASS_SECONDS_MAX = 20 * 3_600;

    private final SegmentedLog log;
    private final Scrub scrub;
    private final SnapshotStore snapshots;
    private final Executor background;
    private final FatalHandler fatal;
    private final InstantSource clock;
    private final AtomicBoolean running = new AtomicBoolean();
    private long millisSinceLastRun;
    private volatile long freeBytes;
    private volatile long lastPassMillis;

    /// @param clock for display only
    public DiskMaintenance(CrashRecovery.Recovered stored, Executor background, FatalHandler fatal, InstantSource clock) {
        log = stored.log();
        scrub = stored.scrub();
        snapshots = stored.snapshots();
        this.background = background;
        this.fatal = fatal;
        this.clock = clock;
        freeBytes = log.freeBytes();
    }

    public void ticked(long tickMillis) {
        millisSinceLastRun += tickMillis;
        if (millisSinceLastRun >= PERIOD_MILLIS && running.compareAndSet(false, true)) {
            long millis = Math.min(millisSinceLastRun, PERIOD_MILLIS_MAX);
            millisSinceLastRun = 0;
            background.execute(() -> run(millis));
        }
    }

    /// See [SegmentedLog#shrinkCache].
    public void shrinkCache(long index) {
        log.shrinkCache(index);
    }

    private void run(long millis) {
        try {
            freeBytes = log.freeBytes();
            if (scrub.step(scrubBytes(scrub.progress(), millis))) {
                lastPassMillis = clock.millis();
            }
        } catch (Throwable e) {
            // without it, the next start verifies the snapshot, and can fall back to the older one
            snapshots.deleteIndex();
            fatal.halt(e);
        } finally {
            running.set(false);
        }
    }

    static long scrubBytes(Scrub.ScrubProgress progress, long millis) {
        long bytesPerSecondMin = progress.totalBytes() / PASS_SECONDS_MAX + 1;
        return progress.bytesPerSecond() == 0 ? 0 : Math.max(progress.bytesPerSecond(), bytesPerSecondMin) * millis / 1_000;
    }

    /// The size of the log, the snapshots, the index file and the reserve. Makes no system call.
    public long fileBytes() {
        return log.fileBytes() + snapshots.fileBytes();
    }

    public DiskStatus status(boolean full) {
        Scrub.ScrubProgress p = scrub.progress();
        ScrubStatus scrubStatus = new ScrubStatus(p.bytesPerSecond(), new ScrubPass(p.passBytes(), p.totalBytes()), p.readBytes(),
                p.passes(), lastPassMillis);
        return new DiskStatus(full, freeBytes, log.stats().reserveBytes(), scrubStatus);
    }
}
