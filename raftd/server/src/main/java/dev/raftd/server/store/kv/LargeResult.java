package dev.raftd.server.store.kv;

import dev.raftd.api.KeyValue;
import dev.raftd.server.store.mvcc.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/// The result of a transaction that is too large to keep in memory. Each [#read] evaluates the transaction again, against the revision
/// that it saw, and passes on the results one by one. Immutable; its view must stay open while it is in use.
public final class LargeResult {
    /// Receives the results of the operations in their order.
    public interface ResultReader {
        /// @param summary the result of a put, delete or range, without its key-values
        /// @param kvs     these key-values; valid only during the call
        void operation(OperationResult summary, KeyValueScan kvs);

        /// The results up to the matching [#endNested] belong to a nested transaction.
        void beginNested(boolean succeeded);

        void endNested();
    }

    private final View view;
    private final WriteResult.DeferredRead deferred;
    private final boolean succeeded;

    LargeResult(View view, WriteResult.DeferredRead deferred) {
        this.view = view;
        this.deferred = deferred;
        succeeded = evaluation().succeeds(deferred.write());
    }

    private Evaluation evaluation() {
        return new Evaluation(view, deferred.before(), view.position().compacted());
    }

    /// The store's revision after the transaction.
    public long revision() {
        return deferred.revision();
    }

    /// Whether the compares held.
    public boolean succeeded() {
        return succeeded;
    }

    /// The approximate memory that [#read] needs to sort keys.
    public long sortBytes() {
        return sortBytes(deferred.write());
    }

    private long sortBytes(Operation operation) {
        return switch (operation) {
            case Operation.Put _,Operation.Delete _ -> 0;
            case RangeQuery query -> KeyValueScan.sortBytes(evaluation().reader(query), query);
            case Write write ->
                Stream.concat(write.operations().stream(), write.otherwise().stream()).mapToLong(this::sortBytes).max().orElse(0);
        };
    }

    public void read(ResultReader reader) {
        read(evaluation(), deferred.write(), succeeded, reader);
    }

    private static void read(Evaluation state, Write write, boolean succeeds, ResultReader reader) {
        for (Operation operation : succeeds ? write.operations() : write.otherwise()) {
            switch (operation) {
                case Operation.Put put -> {
                    KeyValueScan previous = KeyValueScan.of(put.previous() ? state.get(put.key()) : null);
                    reader.operation(state.put(new Operation.Put(put.key(), put.value(), put.lease(), false)), previous);
                }
                case Operation.Delete delete -> delete(state, delete, reader);
                case RangeQuery query -> range(state.reader(query), query, state.revisionNow(), reader);
                case Write nested -> {
                    boolean nestedSucceeds = state.succeeds(nested);
                    reader.beginNested(nestedSucceeds);
                    read(state, nested, nestedSucceeds, reader);
                    reader.endNested();
                }
            }
        }
    }

    private static void delete(Evaluation state, Operation.Delete delete, ResultReader reader) {
        long count = state.count(delete.keys());
        if (count > 0) {
            state.markChanged();
        }
        reader.operation(new OperationResult.Deleted(state.revisionNow(), count, List.of()),
                delete.previous() ? KeyValueScan.of(state, RangeQuery.of(delete.keys())) : KeyValueScan.NONE);
        state.clear(delete.keys());
    }

    private static void range(RangeReader keys, RangeQuery query, long revision, ResultReader reader) {
        long count = keys.count(query.keys());
        boolean more = query.detail() != RangeQuery.Detail.COUNT_ONLY && query.limit() > 0 && count > query.limit()
                && (query.filter().equals(RangeQuery.Filter.NONE) || matchesExceedLimit(keys, query));
        reader.operation(new RangeResult(revision, List.of(), more, count), KeyValueScan.of(keys, query));
    }

    private static boolean matchesExceedLimit(RangeReader keys, RangeQuery query) {
        long[] matches = {0};
        keys.visit(query.keys(), version -> !RangeReader.matches(query.filter(), version) || ++matches[0] <= query.limit());
        return matches[0] > query.limit();
    }

    /// Copies the whole result into memory.
    public WriteResult.Applied collect() {
        Collector collector = new Collector();
        read(collector);
        return new WriteResult.Applied(revision(), succeeded, collector.results);
    }

    private static final class Collector implements ResultReader {
        private record Parent(List<OperationResult> results, boolean nestedSucceeded) {}

        private final Deque<Parent> parents = new ArrayDeque<>();
        private List<OperationResult> results = new ArrayList<>();

        @Override
        public void operation(OperationResult summary, KeyValueScan scan) {
            List<KeyValue> kvs = scan.toList();
            results.add(switch (summary) {
                case OperationResult.PutResult put -> new OperationResult.PutResult(put.revision(), put.createRevision(), put.version(),
                        kvs.isEmpty() ? null : kvs.getFirst());
                case OperationResult.Deleted deleted -> new OperationResult.Deleted(deleted.revision(), deleted.count(), kvs);
                case RangeResult range -> new RangeResult(range.revision(), kvs, range.more(), range.count());
                case OperationResult.NestedResult nested -> nested;
            });
        }

        @Override
        public void beginNested(boolean succeeded) {
            parents.push(new Parent(results, succeeded));
            results = new ArrayList<>();
        }

        @Override
        public void endNested() {
            Parent parent = parents.pop();
            parent.results.add(new OperationResult.NestedResult(parent.nestedSucceeded, results));
            results = parent.results;
        }
    }
}
