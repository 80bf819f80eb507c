package dev.raftd.ctl.load;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.ctl.client.GrpcCalls;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.TextTable;
import dev.raftd.ctl.session.ExitCode;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/// Results of a load test. Latencies cover answered operations only.
public record LoadReport(String operation, int clients, int sizeBytes, long durationMillis, long operations, double opsPerSecond,
        @JsonUnwrapped Latencies latencies, Errors errors) {
    record Latencies(long p50Micros, long p99Micros, long p999Micros, long maxMicros) {}

    /// @param notApplied  refused by the cluster
    /// @param unknown     may have been applied
    /// @param unreachable requests that no member received, and reads that got no response
    record Errors(long notApplied, long unknown, long unreachable) {}

    /// Shared by all clients.
    static final class LoadCounters {
        private static final long MICROS_MAX = TimeUnit.HOURS.toMicros(1);
        private static final int SIGNIFICANT_DIGITS = 3;

        private final Histogram micros = new AtomicHistogram(MICROS_MAX, SIGNIFICANT_DIGITS);
        final LongAdder notApplied = new LongAdder();
        final LongAdder unknown = new LongAdder();
        final LongAdder unreachable = new LongAdder();

        void add(GrpcCalls.CallOutcome result, long nanos) {
            switch (result) {
                case ANSWERED -> recordLatency(nanos);
                case REFUSED -> notApplied.increment();
                case UNKNOWN -> unknown.increment();
                case UNREACHABLE -> unreachable.increment();
            }
        }

        void recordLatency(long nanos) {
            micros.recordValue(Math.min(MICROS_MAX, TimeUnit.NANOSECONDS.toMicros(nanos)));
        }
    }

    /// @param elapsedNanos from the end of the warm-up to the end of the last operation
    static LoadReport of(LoadGenerator.LoadPlan plan, LoadCounters counts, long elapsedNanos) {
        Histogram micros = counts.micros;
        long operations = micros.getTotalCount();
        long elapsed = Math.max(1, elapsedNanos);
        double perSecond = Math.round(operations * 1e10 / elapsed) / 10.0;
        Errors errors = new Errors(counts.notApplied.sum(), counts.unknown.sum(), counts.unreachable.sum());
        return new LoadReport(plan.requests().kind().toString(), plan.clients(), plan.requests().sizeBytes(),
                TimeUnit.NANOSECONDS.toMillis(elapsed), operations, perSecond,
                new Latencies(micros.getValueAtPercentile(50), micros.getValueAtPercentile(99), micros.getValueAtPercentile(99.9),
                        micros.getMaxValue()),
                errors);
    }

    /// Exit status of a run in which no operation succeeded.
    public int exitCode() {
        if (errors.unknown > 0) {
            return ExitCode.OUTCOME_UNKNOWN;
        }
        return errors.notApplied > 0 ? ExitCode.REFUSED : ExitCode.UNREACHABLE;
    }

    public void print(LineOutput out) {
        out.line(
                operation + "  " + clients + " clients  " + sizeBytes + " bytes  " + durationMillis + " ms  " + operations + " operations");
        out.table(new TextTable("OPS/S", "P50 µs", "P99 µs", "P99.9 µs", "MAX µs", "NOT-APPLIED", "UNKNOWN", "UNREACHABLE").row(
                String.format(Locale.ROOT, "%.1f", opsPerSecond), latencies.p50Micros, latencies.p99Micros, latencies.p999Micros,
                latencies.maxMicros, errors.notApplied, errors.unknown, errors.unreachable));
    }
}
