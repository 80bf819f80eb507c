package dev.raftd.it.speed;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Waits for servers, and measures how long that takes.
final class Wait {
    private static final Duration TIMEOUT = Duration.ofMinutes(Integer.getInteger("speed.timeoutMinutes", 5));
    private static final Duration PAUSE = Duration.ofMillis(20);

    private Wait() {}

    /// A call that fails counts as a condition that does not hold yet.
    static void until(String what, BooleanSupplier condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        StatusRuntimeException failure = null;
        while (secondsSince(startNanos) < TIMEOUT.toSeconds()) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (StatusRuntimeException e) {
                failure = e;
            }
            Thread.sleep(PAUSE);
        }
        throw new AssertionError("timeout while waiting for " + what + "; -Dspeed.timeoutMinutes sets the limit", failure);
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
