package dev.raftd.server.upkeep;

import dev.raftd.server.follow.CopyClock;
import dev.raftd.server.follow.CopyDriver;
import dev.raftd.server.process.RepeatedTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Runs the tasks of a [CopyDriver], each on its own thread. A member of an ordinary cluster starts none.
public final class CopyThreads implements AutoCloseable {
    public static final CopyClock CLOCK = new CopyClock() {
        @Override
        public long now() {
            return System.nanoTime() / 1_000_000;
        }

        @Override
        public long wall() {
            return System.currentTimeMillis();
        }

        @Override
        public void sleep(long millis) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
        }
    };
    private static final long FAILURE_PAUSE_MILLIS = 1_000;

    private final CopyDriver driver;
    private boolean hasStarted;
    private volatile boolean isClosed;

    public CopyThreads(CopyDriver driver) {
        this.driver = driver;
    }

    /// Call it periodically, on one thread at a time.
    public void startIfNeeded() {
        if (hasStarted || !driver.hasSource()) {
            return;
        }
        hasStarted = true;
        for (CopyDriver.CopyTask task : driver.tasks()) {
            Thread thread = Thread.ofPlatform().daemon().name(task.name()).unstarted(() -> repeat(task));
            if (task.wakesForRead()) {
                driver.onRead(() -> LockSupport.unpark(thread));
            }
            thread.start();
        }
    }

    private void repeat(CopyDriver.CopyTask task) {
        long[] pauseMillis = {0};
        Runnable round = new RepeatedTask(task.name(), () -> pauseMillis[0] = task.run().getAsLong());
        while (!isClosed) {
            pauseMillis[0] = FAILURE_PAUSE_MILLIS;
            round.run();
            CLOCK.sleep(pauseMillis[0]);
        }
    }

    /// Does not wait, because a call of the source may hang, and the tasks write only through the replica.
    @Override
    public void close() {
        isClosed = true;
    }
}
