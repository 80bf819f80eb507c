package dev.raftd.it.campaign;

import dev.raftd.simulation.check.History;
import dev.raftd.simulation.check.HistoryRecorder;
import dev.raftd.simulation.check.OperationOutcome;
import dev.raftd.simulation.check.OperationRequest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Records the operations of all clients with invocation and response times of one clock. Thread-safe.
final class CampaignHistory {
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final AtomicLong processes = new AtomicLong();
    private long answered;
    private long refused;
    private long unknown;
    private long lastWriteNanos = System.nanoTime();
    private long longestGapNanos;

    /// @param answered operations with a result
    /// @param refused  operations that were certainly not applied
    record Counts(long answered, long refused, long unknown) {
        @Override
        public String toString() {
            return answered + " answered, " + refused + " refused, " + unknown + " unknown";
        }
    }

    /// A process number for a new client, or for a client that continues after an operation with unknown outcome.
    long newProcess() {
        return processes.incrementAndGet();
    }

    /// @return the operation's number
    synchronized int begin(long process, OperationRequest request) {
        return recorder.begin(process, request, System.nanoTime());
    }

    synchronized void end(int operation, OperationOutcome outcome) {
        recorder.end(operation, outcome, System.nanoTime());
        switch (outcome) {
            case OperationOutcome.Unknown o -> unknown++;
            case OperationOutcome.NotApplied o -> refused++;
            case OperationOutcome.WriteOutcome o -> {
                answered++;
                writeAcknowledged();
            }
            case OperationOutcome.CompareFailed o -> answered++;
            case OperationOutcome.GetOutcome o -> answered++;
            case OperationOutcome.RangeOutcome o -> answered++;
        }
    }

    private void writeAcknowledged() {
        long now = System.nanoTime();
        longestGapNanos = Math.max(longestGapNanos, now - lastWriteNanos);
        lastWriteNanos = now;
    }

    /// The longest time without an acknowledged write.
    synchronized long longestGapMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestGapNanos);
    }

    synchronized Counts counts() {
        return new Counts(answered, refused, unknown);
    }

    synchronized History history() {
        return recorder.history();
    }
}
