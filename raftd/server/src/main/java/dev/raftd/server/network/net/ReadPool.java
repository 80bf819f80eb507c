package dev.raftd.server.network.net;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;

/// Runs large reads outside the event loops. Each task has a virtual thread, but only a few of them work at a time; the others wait for
/// their turn in order. Thread-safe.
public final class ReadPool implements Executor {
    private final Semaphore turns;
    private final ThreadFactory threads = Thread.ofVirtual().name("large-read").factory();

    /// Leaves half of the cores to the event loops and the replica. With two turns, one long sort does not stop all other reads.
    public ReadPool() {
        turns = new Semaphore(turnsMax(), true);
    }

    private static int turnsMax() {
        return Math.max(2, Runtime.getRuntime().availableProcessors() / 2);
    }

    /// A virtual thread that waits for the disk occupies its carrier. This adds carriers for the large reads, so that slow ones do not stop
    /// the other virtual threads. Call it before the first virtual thread starts.
    public static void reserveCarriers() {
        System.getProperties().putIfAbsent("jdk.virtualThreadScheduler.parallelism",
                Integer.toString(Runtime.getRuntime().availableProcessors() + turnsMax()));
    }

    @Override
    public void execute(Runnable task) {
        threads.newThread(() -> {
            turns.acquireUninterruptibly();
            try {
                task.run();
            } finally {
                turns.release();
            }
        }).start();
    }

    /// Lets other tasks work while the calling task waits, and then waits for its next turn.
    void pause(Runnable wait) {
        turns.release();
        try {
            wait.run();
        } finally {
            turns.acquireUninterruptibly();
        }
    }
}
