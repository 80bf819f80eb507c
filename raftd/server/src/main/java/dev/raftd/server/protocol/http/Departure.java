package dev.raftd.server.protocol.http;

import dev.raftd.api.DrainResponse;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Whether the member sends its clients elsewhere because it is about to stop or to be removed. It still serves them. Thread-safe.
public final class Departure {
    /// The state expires unless it is lasting, so that a caller that fails does not keep the member out of its load balancer.
    private static final Duration DURATION = Duration.ofSeconds(30);
    private static final Duration FIRST_REPEAT = Duration.ofSeconds(1);

    private final LongSupplier clockNanos;
    private volatile boolean isActive;
    /// Guarded by this, like the next fields.
    private boolean isLasting;
    private long beganNanos;
    /// When the clients are notified next, counted from `beganNanos`.
    private long announceAfterNanos;
    private Consumer<Boolean> listener = _ -> {};

    Departure(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    /// The listener learns that the state begins or ends before the caller that changes it returns. It must not block.
    synchronized void onChange(Consumer<Boolean> newListener) {
        listener = newListener;
    }

    /// Begins or extends the state.
    ///
    /// @param lasts whether it lasts until [#end]; a later call cannot shorten that
    public synchronized void begin(boolean lasts) {
        beganNanos = clockNanos.getAsLong();
        announceAfterNanos = 0;
        isLasting |= lasts;
        setActive(true);
    }

    public synchronized void end() {
        isLasting = false;
        setActive(false);
    }

    private void setActive(boolean now) {
        if (isActive != now) {
            isActive = now;
            listener.accept(now);
        }
    }

    public boolean isActive() {
        return isActive;
    }

    public synchronized DrainResponse state() {
        return new DrainResponse(isActive, isLasting);
    }

    /// Ends an expired state. Returns true when the caller must notify the connected clients: after each [#begin], and again during a
    /// lasting state, because clients return until their load balancer has noticed. The intervals double, because each notice can cost a
    /// client that has no other member one more connection.
    synchronized boolean tick() {
        long elapsedNanos = clockNanos.getAsLong() - beganNanos;
        if (!isLasting && elapsedNanos >= DURATION.toNanos()) {
            setActive(false);
        }
        if (!isActive || elapsedNanos < announceAfterNanos) {
            return false;
        }
        announceAfterNanos = isLasting ? Math.max(FIRST_REPEAT.toNanos(), 2 * elapsedNanos) : Long.MAX_VALUE;
        return true;
    }
}
