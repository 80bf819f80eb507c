package dev.raftd.server.upkeep;

import dev.raftd.server.archive.Archiver;
import dev.raftd.server.process.RepeatedTask;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Runs an [Archiver]. A snapshot's upload has its own thread, so that it does not delay the chunks.
public final class ArchiveThreads implements AutoCloseable {
    private static final Duration CHUNK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    /// A target that does not answer must not keep the member from stopping.
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private final Archiver archiver;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Thread chunks = Thread.ofPlatform().daemon().name("archive").unstarted(this::writeChunks);
    private final Thread upkeep = Thread.ofPlatform().daemon().name("archive-upkeep").unstarted(this::keepUp);
    /// Confined to `chunks`.
    private boolean leads;

    public ArchiveThreads(Archiver archiver) {
        this.archiver = archiver;
    }

    public void start() {
        chunks.start();
        upkeep.start();
    }

    private void writeChunks() {
        Runnable round = new RepeatedTask("the backup", () -> leads = archiver.writeChanges(false));
        do {
            round.run();
        } while (pause(leads ? CHUNK_INTERVAL : POLL_INTERVAL));
        archiver.writeChanges(true);
    }

    private void keepUp() {
        Runnable round = new RepeatedTask("the upkeep of the archive", archiver::keepUp);
        while (pause(POLL_INTERVAL)) {
            round.run();
        }
    }

    /// Returns false if the member stops.
    private boolean pause(Duration time) {
        try {
            return !stopping.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return false;
        }
    }

    /// Archives the last entries, if the target accepts them in time. Call it while the member still leads.
    @Override
    public void close() {
        stopping.countDown();
        try {
            chunks.join(FLUSH_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        archiver.close();
    }
}
