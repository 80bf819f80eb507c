package dev.raftd.it.speed;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;

/// The durations of the calls of one round. Thread-safe.
final class Latencies {
    private static final int SIGNIFICANT_DIGITS = 3;

    private final Histogram micros = new Histogram(SIGNIFICANT_DIGITS);

    synchronized void addMicros(long duration) {
        micros.recordValue(duration);
    }

    /// @param finished gets no further calls
    synchronized void addAll(Latencies finished) {
        micros.add(finished.micros);
    }

    void addSince(long startNanos) {
        addMicros((System.nanoTime() - startNanos) / 1_000);
    }

    /// Wraps the call, so that each successful one adds its duration.
    IntFunction<CompletableFuture<?>> timed(IntFunction<CompletableFuture<?>> call) {
        return number -> {
            long startNanos = System.nanoTime();
            return call.apply(number).thenRun(() -> addSince(startNanos));
        };
    }

    double medianMillis() {
        return millis(50);
    }

    synchronized double meanMillis() {
        return micros.getMean() / 1e3;
    }

    double p99Millis() {
        return millis(99);
    }

    double maxMillis() {
        return millis(100);
    }

    private synchronized double millis(double percentile) {
        return micros.getValueAtPercentile(percentile) / 1e3;
    }
}
