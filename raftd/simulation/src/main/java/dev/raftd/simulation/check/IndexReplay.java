package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Replays the writes in index order, and checks each read at its index.
abstract class IndexReplay {
    final List<RecordedOperation> operations;
    final ReferenceStore model = new ReferenceStore();
    final IndexCheck.Contradictions findings;
    private final int[] reads;
    private int readsChecked;

    IndexReplay(History history, IndexCheck.Contradictions findings) {
        operations = history.operations();
        this.findings = findings;
        reads = IntStream.range(0, operations.size()).boxed()
                .filter(i -> !(operations.get(i).request() instanceof OperationRequest.WriteRequest)
                        && operations.get(i).index() != OperationOutcome.NO_INDEX)
                .sorted(Comparator.comparingLong(i -> operations.get(i).index())).mapToInt(i -> i).toArray();
    }

    abstract void run();

    /// The index of each operation; [OperationOutcome#NO_INDEX] if unknown.
    abstract long[] indexes();

    abstract Timelines timelines();

    /// Whether the model knows all writes of a key.
    abstract boolean knowsAllWrites(Bytes key);

    /// Whether the store may have this revision.
    abstract boolean isPossibleRevision(long revision);

    /// Whether a read may return this value, for a key with unknown writes.
    abstract boolean isPossibleValue(Bytes key, @Nullable KeyValue found);

    /// Checks the remaining reads below `index` against the model's current state.
    final void checkReadsBefore(long index) {
        for (; readsChecked < reads.length && operations.get(reads[readsChecked]).index() < index; readsChecked++) {
            checkRead(operations.get(reads[readsChecked]));
        }
    }

    private void checkRead(RecordedOperation o) {
        switch (o.request()) {
            case OperationRequest.WriteRequest r -> {}
            case OperationRequest.Get r -> {
                if (o.outcome() instanceof OperationOutcome.GetOutcome result) {
                    compare(o, r.key(), result.kv());
                    compareRevision(o, result.revision());
                }
            }
            case OperationRequest.RangeRead r -> {
                if (o.outcome() instanceof OperationOutcome.RangeOutcome result) {
                    checkRange(o, r, result);
                    compareRevision(o, result.revision());
                }
            }
        }
    }

    /// A key in the range that the result omits must not exist.
    private void checkRange(RecordedOperation o, OperationRequest.RangeRead r, OperationOutcome.RangeOutcome result) {
        Map<Bytes, @Nullable KeyValue> returned = new TreeMap<>();
        Bytes last = result.more() ? result.kvs().getLast().key() : null;
        for (KeyValue kv : model.range(r, Integer.MAX_VALUE)) {
            if (last == null || kv.key().compareTo(last) <= 0) {
                returned.put(kv.key(), null);
            }
        }
        result.kvs().forEach(kv -> returned.put(kv.key(), kv));
        returned.forEach((key, kv) -> compare(o, key, kv));
        if (result.kvs().size() > r.limit() || !inOrder(result.kvs()) || result.kvs().stream().anyMatch(kv -> !covers(r, kv.key()))) {
            findings.add("a range returns keys outside the request, or in the wrong order: [" + o + "]");
        }
    }

    private static boolean covers(OperationRequest.RangeRead r, Bytes key) {
        return key.startsWith(r.prefix()) && (r.after() == null || key.compareTo(r.after()) > 0);
    }

    private static boolean inOrder(List<KeyValue> kvs) {
        return IntStream.range(1, kvs.size()).allMatch(i -> kvs.get(i - 1).key().compareTo(kvs.get(i).key()) < 0);
    }

    private void compare(RecordedOperation o, Bytes key, @Nullable KeyValue found) {
        KeyValue expected = model.get(key);
        boolean matches = knowsAllWrites(key) ? Objects.equals(expected, found) : isPossibleValue(key, found);
        if (!matches) {
            findings.add("a read returns " + new OperationOutcome.GetOutcome(0, 0, found) + ", but according to the writes it should be "
                    + new OperationOutcome.GetOutcome(0, 0, expected)
                    + ": [" + o + "]");
        }
    }

    private void compareRevision(RecordedOperation o, long revision) {
        if (revision != OperationOutcome.NO_REVISION && !isPossibleRevision(revision)) {
            findings.add("a read returns store revision " + revision + ", but according to the writes it should be " + model.revision()
                    + ": [" + o
                    + "]");
        }
    }
}
