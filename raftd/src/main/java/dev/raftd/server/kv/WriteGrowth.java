package dev.raftd.server.kv;

import dev.raftd.server.mvcc.KeyVersion;
import dev.raftd.server.mvcc.View;
import java.util.List;

/// Estimates how much a write changes the size of the current keys, without evaluating its compares or reading a value.
///
/// @param ifSucceeded the growth in bytes if the compares hold; negative if the data shrinks
/// @param otherwise   the growth if they do not
public record WriteGrowth(long ifSucceeded, long otherwise) {
    /// What a version takes besides its key and value.
    private static final int VERSION_BYTES = KeyVersion.tombstone(KeyRange.ALL.from(), 1, 0).size() - KeyRange.ALL.from().size();

    public static WriteGrowth of(Write write, StoreView store) {
        return new WriteGrowth(growth(write.operations(), store.view()), growth(write.otherwise(), store.view()));
    }

    public long max() {
        return Math.max(ifSucceeded, otherwise);
    }

    private static long growth(List<Operation> operations, View view) {
        long growth = 0;
        for (Operation operation : operations) {
            growth += switch (operation) {
                case Operation.Put put -> growth(put, view);
                case Operation.Delete(KeyRange keys, boolean _) -> keys.isEmpty() ? 0 : -view.sizes().liveBytes(keys.from(), keys.to());
                case RangeQuery _ -> 0;
                case Write nested -> nested.compares().isEmpty()
                        ? growth(nested.operations(), view)
                        : Math.max(growth(nested.operations(), view), growth(nested.otherwise(), view));
            };
        }
        return growth;
    }

    private static long growth(Operation.Put put, View view) {
        if (put.value() == null) {
            return 0;
        }
        KeyVersion existing = view.get(put.key(), View.NEWEST);
        return (long) VERSION_BYTES + put.key().size() + put.value().size() - (existing == null ? 0 : existing.size());
    }
}
