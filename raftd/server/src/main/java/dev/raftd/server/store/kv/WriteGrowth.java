package dev.raftd.server.store.kv;

import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.View;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.function.Supplier;

/// Upper bounds for how much a write grows the current keys, whichever branches run. They need no compare and no value.
///
/// @param putBytes   the size of the keys that it puts, which holds whatever other writes do first
/// @param addedBytes the growth of the keys that grow
/// @param netBytes   the growth after the bytes that it frees; negative if the data shrinks
public record WriteGrowth(long putBytes, long addedBytes, long netBytes) {
    public static final WriteGrowth NONE = new WriteGrowth(0, 0, 0);
    /// What a version takes besides its key and value.
    private static final int VERSION_BYTES = KeyVersion.tombstone(KeyRange.ALL.from(), 1, 0).size() - KeyRange.ALL.from().size();

    public static WriteGrowth of(Write write, StoreView store) {
        return ofBranches(write, store.view(), KeyRangeSet::new);
    }

    /// The size of the keys that the write expects to overwrite. It adds these bytes too if another write deletes the keys first.
    public long replacedBytes() {
        return putBytes - addedBytes;
    }

    /// @param freed for each branch, the keys whose present size was already subtracted
    private static WriteGrowth ofBranches(Write write, View view, Supplier<KeyRangeSet> freed) {
        WriteGrowth first = ofOperations(write.operations(), view, freed.get());
        return write.compares().isEmpty() ? first : first.combine(ofOperations(write.otherwise(), view, freed.get()), Math::max);
    }

    private static WriteGrowth ofOperations(List<Operation> operations, View view, KeyRangeSet freed) {
        WriteGrowth sum = NONE;
        for (Operation operation : operations) {
            WriteGrowth growth = switch (operation) {
                case Operation.Put put -> ofPut(put, view, freed);
                case Operation.Delete delete -> new WriteGrowth(0, 0, -free(delete.keys(), view, freed));
                case RangeQuery _ -> NONE;
                // a key that either branch frees must not be subtracted again later
                case Write nested -> ofBranches(nested, view, () -> freed);
            };
            sum = sum.combine(growth, Long::sum);
        }
        return sum;
    }

    private static WriteGrowth ofPut(Operation.Put put, View view, KeyRangeSet freed) {
        if (put.value() == null) {
            return NONE;
        }
        long bytes = (long) VERSION_BYTES + put.key().size() + put.value().size();
        KeyVersion existing = view.get(put.key(), View.NEWEST);
        long growth = bytes - (existing == null ? 0 : existing.size());
        long netBytes = freed.contains(put.key()) ? bytes : growth;
        freed.add(KeyRange.of(put.key()));
        return new WriteGrowth(bytes, Math.max(0, growth), netBytes);
    }

    /// Adds a range to `freed`, and returns the size of the keys that are new to it.
    private static long free(KeyRange keys, View view, KeyRangeSet freed) {
        long[] bytes = {0};
        freed.visitGaps(keys, gap -> {
            bytes[0] += view.sizes().liveBytes(gap.from(), gap.to());
            return true;
        });
        freed.add(keys);
        return bytes[0];
    }

    private WriteGrowth combine(WriteGrowth other, LongBinaryOperator how) {
        return new WriteGrowth(how.applyAsLong(putBytes, other.putBytes), how.applyAsLong(addedBytes, other.addedBytes),
                how.applyAsLong(netBytes, other.netBytes));
    }
}
