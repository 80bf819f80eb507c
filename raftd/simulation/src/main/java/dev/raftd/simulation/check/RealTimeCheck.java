package dev.raftd.simulation.check;

import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.KeyWrite;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Checks real-time order: if one operation returned before another was called, it must come first.
final class RealTimeCheck {
    private final List<RecordedOperation> operations;
    private final long[] indexes;
    private final IndexCheck.Contradictions findings;

    /// @param indexes the index of each operation; [OperationOutcome#NO_INDEX] if unknown
    RealTimeCheck(List<RecordedOperation> operations, long[] indexes, IndexCheck.Contradictions findings) {
        this.operations = operations;
        this.indexes = indexes;
        this.findings = findings;
    }

    void check(Timelines timelines) {
        int[] byReturn = IntStream.range(0, operations.size()).boxed()
                .filter(i -> operations.get(i).isCompleted())
                .sorted(Comparator.comparingLong(i -> operations.get(i).ret())).mapToInt(i -> i).toArray();
        long[] upper = upperBounds(byReturn);
        int returned = 0;
        int highest = -1;
        // operations are sorted by call time
        for (int b = 0; b < operations.size(); b++) {
            for (; returned < byReturn.length && operations.get(byReturn[returned]).ret() < operations.get(b).call(); returned++) {
                if (highest < 0 || indexes[byReturn[returned]] > indexes[highest]) {
                    highest = byReturn[returned];
                }
            }
            if (indexes[b] == OperationOutcome.NO_INDEX) {
                checkWithoutIndex(operations.get(b), highest < 0 ? 0 : indexes[highest], upper[b], timelines);
            } else if (highest >= 0) {
                check(highest, b);
            }
        }
    }

    private void check(int a, int b) {
        RecordedOperation later = operations.get(b);
        if (later.isSerializable()) {
            return;
        }
        boolean isWrite = later.request() instanceof OperationRequest.WriteRequest;
        if (isWrite ? indexes[b] <= indexes[a] : indexes[b] < indexes[a]) {
            findings.add(
                    (isWrite
                            ? "a write is not ordered after an operation that returned before its call: ["
                            : "a read is older than a result that was returned before its call: [")
                            + later + "] at index " + indexes[b] + ", after [" + operations.get(a) + "] at index " + indexes[a]);
        }
    }

    /// For each completed operation, the highest possible index, given the operations called after it returned.
    private long[] upperBounds(int[] byReturn) {
        long[] upper = new long[operations.size()];
        long lowest = Long.MAX_VALUE;
        int called = operations.size() - 1;
        for (int i = byReturn.length - 1; i >= 0; i--) {
            RecordedOperation a = operations.get(byReturn[i]);
            for (; called >= 0 && operations.get(called).call() > a.ret(); called--) {
                lowest = Math.min(lowest, bound(called));
            }
            upper[byReturn[i]] = lowest;
        }
        return upper;
    }

    private long bound(int number) {
        RecordedOperation b = operations.get(number);
        if (indexes[number] == OperationOutcome.NO_INDEX || b.isSerializable()) {
            return Long.MAX_VALUE;
        }
        return b.request() instanceof OperationRequest.WriteRequest ? indexes[number] - 1 : indexes[number];
    }

    private void checkWithoutIndex(RecordedOperation o, long low, long high, Timelines timelines) {
        long from = o.isSerializable() ? 0 : low;
        boolean possible = switch (o.outcome()) {
            case OperationOutcome.GetOutcome result when result.kv() == null ->
                timelines.mayHaveBeen(((OperationRequest.Get) o.request()).key(), from, high, kv -> kv == null);
            case OperationOutcome.GetOutcome result ->
                timelines.mayHaveBeen(((OperationRequest.Get) o.request()).key(), from, high, result.kv()::equals);
            case OperationOutcome.CompareFailed result ->
                mayHaveFailed(((OperationRequest.WriteRequest) o.request()).command(), result, from, high, timelines);
            case OperationOutcome.RangeOutcome _,OperationOutcome.WriteOutcome _,OperationOutcome.NotApplied _ -> true;
            case OperationOutcome.Unknown _ -> true;
        };
        if (!possible) {
            findings.add(
                    "a result is impossible between index " + from + " and " + (high == Long.MAX_VALUE ? "the end" : high) + ": [" + o
                            + "]");
        }
    }

    private static boolean mayHaveFailed(KeyWrite command, OperationOutcome.CompareFailed result, long low, long high,
            Timelines timelines) {
        return timelines.mayHaveBeen(command.key(), low, high, kv -> {
            long modRevision = modRevision(kv);
            return modRevision != command.ifRevision()
                    && (result.modRevision() == OperationOutcome.NO_REVISION || result.modRevision() == modRevision);
        });
    }

    private static long modRevision(@Nullable KeyValue kv) {
        return kv == null ? KeyWrite.ABSENT : kv.modRevision();
    }
}
