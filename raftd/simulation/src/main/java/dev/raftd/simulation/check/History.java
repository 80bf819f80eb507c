package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The clients' operations, sorted by call time.
public record History(List<RecordedOperation> operations) {
    private record PutValue(Bytes key, Bytes value) {}

    /// @throws IllegalArgumentException if the history violates the recording rules, so that no check would be reliable
    public History {
        operations = operations.stream().sorted(Comparator.comparingLong(RecordedOperation::call)).toList();
        requireSequentialProcesses(operations);
        requireUniqueValues(operations);
    }

    private static void requireSequentialProcesses(List<RecordedOperation> operations) {
        Map<Long, RecordedOperation> last = new HashMap<>();
        for (RecordedOperation o : operations) {
            RecordedOperation before = last.put(o.process(), o);
            if (before != null && before.ret() > o.call()) {
                throw new IllegalArgumentException("a process must not have overlapping operations: [" + before + "] and [" + o + "]");
            }
        }
    }

    private static void requireUniqueValues(List<RecordedOperation> operations) {
        Set<PutValue> puts = new HashSet<>();
        for (RecordedOperation o : operations) {
            if (o.request() instanceof OperationRequest.WriteRequest w && w.command().value() != null
                    && !puts.add(new PutValue(w.command().key(), w.command().value()))) {
                throw new IllegalArgumentException("the same value is put twice, so a read cannot be matched to its put: " + o);
            }
        }
    }
}
