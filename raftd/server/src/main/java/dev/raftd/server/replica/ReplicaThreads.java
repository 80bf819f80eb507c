package dev.raftd.server.replica;

import dev.raftd.condition.Effects;
import dev.raftd.server.replica.host.DiskStalledException;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.replica.storage.LogWriter;
import dev.raftd.server.store.log.SegmentedLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// The two threads of a replica.
///
///     raft-loop    calls Replica.runOnce (one "turn") repeatedly; parks until the next tick or until it is woken
///     log-writer   waits for work and handles all of it; writes a sync mark after a period without work
///
/// Any exception in either thread is fatal for the member.
public final class ReplicaThreads implements AutoCloseable {
    private static final long IDLE_MILLIS = 1_000;
    private static final long FULL_RETRY_MILLIS = 1_000;

    private final Replica replica;
    private final SegmentedLog log;
    private final FatalHandler fatal;
    private final long drainMillisMax;
    private final Thread loop;
    private final Thread logWriter;
    private final CountDownLatch loopEnded = new CountDownLatch(1);
    private volatile boolean stopping;

    /// @param log            closed when the threads end
    /// @param drainMillisMax how long [#close] waits for the leadership transfer, and again for pending requests
    public ReplicaThreads(Replica replica, SegmentedLog log, FatalHandler fatal, long drainMillisMax) {
        this.replica = replica;
        this.log = log;
        this.fatal = fatal;
        this.drainMillisMax = drainMillisMax;
        loop = Thread.ofPlatform().name("raft-loop").unstarted(() -> guarded(this::loop, fatal));
        logWriter = Thread.ofPlatform().name("log-writer").unstarted(() -> guarded(this::write, replica.fatal()));
    }

    public void start() {
        replica.setLoopThread(loop);
        logWriter.start();
        loop.start();
    }

    private interface ThreadBody {
        void run() throws InterruptedException;
    }

    private static void guarded(ThreadBody body, FatalHandler fatal) {
        try {
            body.run();
        } catch (Throwable cause) {
            fatal.halt(cause);
        }
    }

    private void loop() {
        try {
            while (!stopping) {
                long now = System.nanoTime();
                if (!replica.runOnce(now)) {
                    LockSupport.parkNanos(this, Math.max(0, replica.nextTurnNanos() - System.nanoTime()));
                }
            }
        } finally {
            loopEnded.countDown();
            replica.writer.wake();
        }
    }

    private void write() throws InterruptedException {
        LogWriter writer = replica.writer;
        boolean wroteSinceIdle = true;
        while (loopEnded.getCount() > 0) {
            switch (writer.runOnce()) {
                case WORKED -> wroteSinceIdle = true;
                // votes that arrive meanwhile end the wait
                case DISK_FULL -> writer.await(FULL_RETRY_MILLIS);
                case IDLE -> {
                    if (!writer.await(IDLE_MILLIS) && wroteSinceIdle) {
                        writer.idle();
                        wroteSinceIdle = false;
                    }
                }
            }
        }
        if (writer.runOnce() != LogWriter.TurnResult.DISK_FULL) {
            writer.idle();
        }
        replica.values.close();
        if (!replica.conditions().any(Effects::isWithdrawn)) {
            log.close();
        }
    }

    /// Shuts down the replica: rejects new requests, transfers leadership, waits for pending requests and fails the rest, writes queued
    /// data, and closes the log. Requests that are pending when a leader stops can complete through the next leader. If the disk does not
    /// finish a write, the process halts, as it does for any stalled disk.
    @Override
    public void close() {
        stopSteps(replica).forEach(step -> await(step.get()));
        stopping = true;
        LockSupport.unpark(loop);
        try {
            Duration joinTimeout = Duration.ofMillis(replica.config.limits().stalledMillis());
            boolean ended = loop.join(joinTimeout) && logWriter.join(joinTimeout);
            if (!ended && replica.writer.busy()) {
                fatal.halt(new DiskStalledException(replica.config.limits().stalledMillis()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Each step begins when the one before has completed, or has taken too long.
    static List<Supplier<CompletableFuture<Void>>> stopSteps(Replica replica) {
        Supplier<CompletableFuture<Void>> leave = () -> {
            replica.refuseRequests();
            return replica.transferLeadership();
        };
        return List.of(leave, replica::requestsAnswered, replica::failRequests);
    }

    private void await(CompletableFuture<Void> done) {
        done.completeOnTimeout(null, drainMillisMax, TimeUnit.MILLISECONDS).join();
    }
}
