package dev.raftd.server.protocol.http;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Whether the member sends its clients elsewhere because it is about to stop or to be removed. It still serves them. Thread-safe.
public final class Departure {
    /// The state expires, so that a caller that fails does not keep the member out of its load balancer.
    private static final Duration DURATION = Duration.ofSeconds(30);

    private final LongSupplier clockNanos;
    private volatile boolean isActive;
    /// Guarded by this, like the next field.
    private long beganNanos;
    private boolean mustAnnounce;

    Departure(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    /// Begins or extends the state.
    public synchronized void begin() {
        beganNanos = clockNanos.getAsLong();
        mustAnnounce = true;
        isActive = true;
    }

    public boolean isActive() {
        return isActive;
    }

    /// Ends an expired state. Returns true once after each [#begin], when the caller must notify the connected clients.
    synchronized boolean tick() {
        if (isActive && clockNanos.getAsLong() - beganNanos >= DURATION.toNanos()) {
            isActive = false;
        }
        boolean result = mustAnnounce;
        mustAnnounce = false;
        return result;
    }
}
