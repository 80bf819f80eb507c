package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence.LogGrowth;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Measures the [LogGrowth] from samples that are a second apart. Thread-safe.
final class GrowthSamples {
    private static final int SAMPLES_MAX = 11;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RATE_NANOS_MIN = 2 * SECOND_NANOS;

    /// @param index the last durable entry
    /// @param bytes written to the log since the process started
    record LogEnd(long atNanos, long index, long bytes) {}

    private final ArrayDeque<LogEnd> samples = new ArrayDeque<>();
    /// What the member wrote before the oldest sample, until that sample is dropped.
    private long firstBytes;

    synchronized void add(LogEnd sample) {
        if (samples.isEmpty()) {
            firstBytes = sample.bytes;
        }
        samples.addLast(sample);
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
            firstBytes = 0;
        }
    }

    synchronized LogGrowth until(LogEnd now) {
        if (samples.isEmpty()) {
            return new LogGrowth(-1, now.bytes);
        }
        long peak = firstBytes;
        LogEnd baseline = samples.getFirst();
        List<LogEnd> all = List.copyOf(samples);
        for (int i = 0; i < all.size(); i++) {
            LogEnd from = all.get(i);
            LogEnd to = i + 1 < all.size() ? all.get(i + 1) : now;
            peak = Math.max(peak, perSecond(to.bytes - from.bytes, to.atNanos - from.atNanos));
            if (now.atNanos - from.atNanos >= RATE_NANOS_MIN) {
                baseline = from;
            }
        }
        long nanos = now.atNanos - baseline.atNanos;
        return new LogGrowth(nanos < SECOND_NANOS ? -1 : perSecond(now.index - baseline.index, nanos), peak);
    }

    /// A shorter period counts as a second, so that a single write is not extrapolated.
    private static long perSecond(long amount, long nanos) {
        return Math.round((double) Math.max(0, amount) * SECOND_NANOS / Math.max(SECOND_NANOS, nanos));
    }
}
