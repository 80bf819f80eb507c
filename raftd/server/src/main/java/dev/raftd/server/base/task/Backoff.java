package dev.raftd.server.base.task;

import java.util.concurrent.atomic.AtomicLong;

/// A pause that doubles with each failure, up to a limit, in the caller's unit. Thread-safe.
public final class Backoff {
    private final long first;
    private final long max;
    private final AtomicLong pause;

    public Backoff(long first, long max) {
        this.first = first;
        this.max = max;
        pause = new AtomicLong(first);
    }

    /// Counts a failure, and returns the pause after it.
    public long next() {
        return pause.getAndUpdate(last -> Math.min(2 * last, max));
    }

    /// What [#next] would return.
    public long peek() {
        return pause.get();
    }

    public void reset() {
        pause.set(first);
    }
}
