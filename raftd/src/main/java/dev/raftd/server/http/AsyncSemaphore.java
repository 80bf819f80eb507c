package dev.raftd.server.http;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A fair semaphore that runs a task when its permits are available, instead of blocking a thread. Thread-safe.
public final class AsyncSemaphore {
    private final long permitsMax;
    /// Oldest first.
    private final LinkedHashMap<Claim, Runnable> waiting = new LinkedHashMap<>();
    private long permitsUsed;
    /// Prevents recursion when a task releases its permits immediately.
    private boolean granting;

    public AsyncSemaphore(long permitsMax) {
        this.permitsMax = permitsMax;
    }

    /// @param permits a claim above the maximum is granted when it is the only one
    /// @param expired runs on any thread if [#expire] cancels the claim; must not block or throw
    Claim claim(long permits, Runnable expired) {
        return new Claim(Math.min(permits, permitsMax), expired);
    }

    synchronized boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /// Cancels the claims that have waited for this long, and runs their `expired` tasks.
    void expire(int millis) {
        long now = System.nanoTime();
        List<Claim> overdue;
        synchronized (this) {
            overdue = waiting.keySet().stream().takeWhile(claim -> ResponseOutput.hasElapsed(claim.startNanos, now, millis)).toList();
        }
        for (Claim claim : overdue) {
            if (claim.cancel()) {
                claim.expired.run();
            }
        }
    }

    /// A number of permits that are acquired at most once.
    final class Claim {
        private final long permits;
        private final Runnable expired;
        private final long startNanos = System.nanoTime();
        private boolean granted;

        private Claim(long permits, Runnable expired) {
            this.expired = expired;
            this.permits = permits;
        }

        /// @param task runs on any thread once the permits are acquired; must not block or throw
        void acquire(Runnable task) {
            synchronized (AsyncSemaphore.this) {
                waiting.put(this, task);
            }
            grant();
        }

        /// Stops waiting.
        ///
        /// @return whether the claim was still waiting; if so, its task never runs
        boolean cancel() {
            synchronized (AsyncSemaphore.this) {
                if (waiting.remove(this) == null) {
                    return false;
                }
            }
            grant();
            return true;
        }

        /// Returns the permits, or stops waiting for them. Further calls do nothing.
        void release() {
            synchronized (AsyncSemaphore.this) {
                waiting.remove(this);
                permitsUsed -= granted ? permits : 0;
                granted = false;
            }
            grant();
        }
    }

    private void grant() {
        synchronized (this) {
            if (granting) {
                return;
            }
            granting = true;
        }
        for (Runnable task = grantNext(); task != null; task = grantNext()) {
            task.run();
        }
    }

    private synchronized @Nullable Runnable grantNext() {
        Map.Entry<Claim, Runnable> first = waiting.firstEntry();
        if (first == null || permitsUsed + first.getKey().permits > permitsMax) {
            granting = false;
            return null;
        }
        permitsUsed += first.getKey().permits;
        first.getKey().granted = true;
        return waiting.remove(first.getKey());
    }
}
