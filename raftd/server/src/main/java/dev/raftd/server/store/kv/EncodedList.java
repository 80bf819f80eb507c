package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A sorted list that keeps the concatenated encodings of its items, for a row that holds a long list. A change encodes only the items
/// that it replaces, and copies the bytes of the others. Immutable.
public final class EncodedList<T> extends AbstractList<T> implements RandomAccess {
    record ItemFormat<T>(Comparator<T> order, Function<T, Bytes> encoder) {}

    private final ItemFormat<T> format;
    private final List<T> items;
    private final byte[] bytes;
    /// The start of each item in [#bytes], followed by the end of the last one.
    private final int[] offsets;
    /// False if an item may occur twice.
    private final boolean isDistinct;

    private EncodedList(ItemFormat<T> format, List<T> items, byte[] bytes, int[] offsets, boolean isDistinct) {
        this.format = format;
        this.items = items;
        this.bytes = bytes;
        this.offsets = offsets;
        this.isDistinct = isDistinct;
    }

    /// Items that rank equally keep their order.
    static <T> EncodedList<T> of(ItemFormat<T> format, List<T> items) {
        boolean isDistinct = items.stream().distinct().count() == items.size();
        EncodedList<T> empty = new EncodedList<>(format, List.of(), new byte[0], new int[1], isDistinct);
        return empty.splice(0, 0, items.stream().sorted(format.order).toList());
    }

    @Override
    public T get(int index) {
        return items.get(index);
    }

    @Override
    public int size() {
        return items.size();
    }

    Bytes encoded() {
        return Bytes.of(bytes);
    }

    /// Whether an item ranks equally with the probe.
    boolean hasRank(T probe) {
        int first = bound(probe, false);
        return first < size() && format.order.compare(get(first), probe) == 0;
    }

    /// Replaces the items that rank equally with the probe.
    ///
    /// @param change must return items of that rank, and must not add duplicates
    EncodedList<T> withRank(T probe, UnaryOperator<List<T>> change) {
        int from = bound(probe, false);
        int to = bound(probe, true);
        return splice(from, to, change.apply(subList(from, to)));
    }

    /// Keeps the first of each set of equal items.
    EncodedList<T> distinct() {
        return isDistinct ? this : of(format, items.stream().distinct().toList());
    }

    /// The index of the first item that ranks above the probe, or else of the first one that does not rank below it.
    private int bound(T probe, boolean isUpper) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = format.order.compare(get(middle), probe);
            if (order < 0 || (isUpper && order == 0)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private EncodedList<T> splice(int from, int to, List<T> added) {
        int end = from + added.size();
        int[] newOffsets = Arrays.copyOf(offsets, end + offsets.length - to);
        ByteArrayOutputStream middle = new ByteArrayOutputStream();
        for (int i = 0; i < added.size(); i++) {
            middle.writeBytes(format.encoder.apply(added.get(i)).array());
            newOffsets[from + i + 1] = offsets[from] + middle.size();
        }
        int growth = newOffsets[end] - offsets[to];
        for (int i = to + 1; i < offsets.length; i++) {
            newOffsets[end + i - to] = offsets[i] + growth;
        }

        byte[] newBytes = Arrays.copyOf(bytes, bytes.length + growth);
        System.arraycopy(middle.toByteArray(), 0, newBytes, offsets[from], middle.size());
        System.arraycopy(bytes, offsets[to], newBytes, newOffsets[end], bytes.length - offsets[to]);

        List<T> newItems = new ArrayList<>(items);
        newItems.subList(from, to).clear();
        newItems.addAll(from, added);
        return new EncodedList<>(format, newItems, newBytes, newOffsets, isDistinct);
    }
}
