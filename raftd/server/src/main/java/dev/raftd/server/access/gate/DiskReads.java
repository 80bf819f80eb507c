package dev.raftd.server.access.gate;

import dev.raftd.server.replica.host.WakeUpBatch;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs small reads that may wait for the disk. Thread-safe.
///
/// A read from the page cache costs less than waking a thread. So the reads of one [WakeUpBatch] start a single worker, which wakes
/// the event loops once for all responses. A slow read shows that the page cache misses: its worker then sends the responses that it
/// has, and two workers replace it, so that the disk soon serves many reads in parallel. All workers share one queue, and every batch
/// starts another one, so a read that hangs does not block the reads that arrive later. [#tick] rescues those of its own batch.
final class DiskReads implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReads.class);
    /// Longer than a read from the page cache takes, and shorter than most reads from a disk.
    static final long SLOW_NANOS = 100_000;
    /// Limits how long a response waits for the other reads of its batch.
    static final int BATCH_READS_MAX = 32;

    private final Executor threads;
    private final int workersMax;
    private final LongSupplier nanoTime;
    /// The requests in progress limit its size.
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private int workers;
    /// The workers that have not looked at the queue yet.
    private int starting;

    /// @param threads must be able to run `workersMax` tasks at the same time
    DiskReads(Executor threads, int workersMax, LongSupplier nanoTime) {
        this.threads = threads;
        this.workersMax = workersMax;
        this.nanoTime = nanoTime;
    }

    @Override
    public void execute(Runnable read) {
        if (add(read)) {
            WakeUpBatch.atEnd(this::startWorker);
        }
    }

    /// Gives each waiting read a worker, as far as the limit allows. Must be called at regular intervals.
    void tick() {
        for (int count = reserveWorkers(workersMax); count > 0; count--) {
            startWorker();
        }
    }

    /// Returns whether the caller must start a worker.
    private synchronized boolean add(Runnable read) {
        queue.add(read);
        return reserveWorkers(1) > 0;
    }

    /// Returns how many workers the caller must start, so that the wanted number is starting.
    private synchronized int reserveWorkers(int wanted) {
        int count = Math.clamp((long) Math.min(wanted, queue.size()) - starting, 0, workersMax - workers);
        workers += count;
        starting += count;
        return count;
    }

    private void startWorker() {
        threads.execute(this::work);
    }

    private void work() {
        synchronized (this) {
            starting--;
        }
        boolean wasSlow = false;
        try {
            wasSlow = runBatch();
        } finally {
            for (int count = endWorker(wasSlow ? 2 : 1); count > 0; count--) {
                startWorker();
            }
        }
    }

    /// Returns how many workers the caller must start for the reads that are left.
    private synchronized int endWorker(int wanted) {
        workers--;
        return reserveWorkers(wanted);
    }

    /// Returns whether a slow read ended the batch.
    private boolean runBatch() {
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            for (int i = 0; i < BATCH_READS_MAX; i++) {
                Runnable read = next();
                if (read == null) {
                    break;
                }
                if (timeNanos(read) >= SLOW_NANOS) {
                    return true;
                }
            }
            return false;
        }
    }

    private synchronized @Nullable Runnable next() {
        return queue.poll();
    }

    private long timeNanos(Runnable read) {
        long startNanos = nanoTime.getAsLong();
        try {
            read.run();
        } catch (RuntimeException e) {
            LOG.error("cannot answer a read", e);
        }
        return nanoTime.getAsLong() - startNanos;
    }
}
