package dev.raftd.it.campaign;

import java.util.concurrent.TimeUnit;

/// Decides what happens to the data that one member sends to another. Thread-safe.
final class Valve {
    enum Action {
        PASS,
        DROP,
        /// Forward half of the data, then reset the connection.
        TRUNCATE
    }

    private boolean dropping;
    private boolean holding;
    private boolean truncating;
    private long delayMillis;

    synchronized void drop(boolean now) {
        dropping = now;
    }

    synchronized void hold(boolean now) {
        holding = now;
        notifyAll();
    }

    /// Truncates the next message.
    synchronized void truncateNext() {
        truncating = true;
    }

    synchronized void cancelTruncation() {
        truncating = false;
    }

    synchronized void delay(long millis) {
        delayMillis = millis;
        notifyAll();
    }

    /// Blocks until received data may be forwarded, and returns what to do with it.
    synchronized Action next() throws InterruptedException {
        long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis);
        for (long left = due - System.nanoTime(); delayMillis > 0 && left > 0; left = due - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        while (holding) {
            wait();
        }
        if (dropping) {
            return Action.DROP;
        }
        boolean truncated = truncating;
        truncating = false;
        return truncated ? Action.TRUNCATE : Action.PASS;
    }
}
