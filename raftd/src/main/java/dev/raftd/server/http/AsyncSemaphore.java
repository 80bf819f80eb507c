package dev.raftd.server.http;

import java.util.LinkedHashMap;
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
    Claim claim(long permits) {
        return new Claim(Math.min(permits, permitsMax));
    }

    synchronized boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /// A number of permits that are acquired at most once.
    final class Claim {
        private final long permits;
        private boolean granted;

        private Claim(long permits) {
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
