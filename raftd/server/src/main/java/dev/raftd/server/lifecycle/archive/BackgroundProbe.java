package dev.raftd.server.lifecycle.archive;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Runs [ArchiveProbe] on demand and on another thread, so that a target that hangs does not block the caller. Thread-safe.
public final class BackgroundProbe {
    /// The pause between two probes is this, plus twice the duration of the last one.
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration ONCE_TIMEOUT = Duration.ofSeconds(10);
    /// A finding expires after this many pauses.
    private static final int VALID_PAUSES = 10;

    private record TimedFinding(ArchiveFinding finding, long endNanos, long pauseNanos) {
        boolean isOlderThan(int pauses) {
            return System.nanoTime() - endNanos > pauses * pauseNanos;
        }
    }

    private final ArchiveTarget target;
    private volatile @Nullable TimedFinding last;
    private @Nullable Thread thread;

    public BackgroundProbe(ArchiveTarget target) {
        this.target = target;
    }

    /// One probe for a decision that must not wait for a target that hangs. The first request to S3 can take some seconds.
    public static ArchiveFinding once(ArchiveTarget target) throws InterruptedException {
        return new BackgroundProbe(target).await(ONCE_TIMEOUT);
    }

    /// Starts a probe if one is due, waits for it up to the timeout, and returns the newest finding that has not expired.
    public ArchiveFinding await(Duration timeout) throws InterruptedException {
        startIfDue().join(timeout);
        TimedFinding newest = last;
        return newest == null || newest.isOlderThan(VALID_PAUSES)
                ? new ArchiveFinding.Unknown(target.location() + " has not answered yet", false)
                : newest.finding();
    }

    private synchronized Thread startIfDue() {
        TimedFinding newest = last;
        if (thread == null || (!thread.isAlive() && (newest == null || newest.isOlderThan(1)))) {
            thread = Thread.ofPlatform().daemon().name("archive-probe").start(this::probe);
        }
        return thread;
    }

    private void probe() {
        long startNanos = System.nanoTime();
        ArchiveFinding finding;
        try {
            finding = ArchiveProbe.probe(target);
        } catch (RuntimeException e) {
            finding = new ArchiveFinding.Unknown("cannot read " + target.location() + ": " + e, false);
        }
        long endNanos = System.nanoTime();
        last = new TimedFinding(finding, endNanos, PAUSE_MIN.toNanos() + 2 * (endNanos - startNanos));
    }
}
