package dev.raftd.tracker;

import dev.raftd.Invariant;
import java.util.Arrays;

/// The unacknowledged appends to one peer: a ring buffer of (last index, bytes), ascending by index.
///
/// Both the number of appends and their total size are limited. The byte limit is soft: the append that exceeds it is still accepted, so
/// that one large entry cannot stop replication. The ring grows on demand up to `countMax`.
public final class Inflights {
    private static final int INITIAL_CAPACITY = 4;

    private final int countMax;
    private final long bytesMax;
    private int start;
    private int count;
    private long bytes;
    private long[] lastIndexes;
    private long[] sizes;

    /// @param countMax maximum number of appends in flight, at least 1
    /// @param bytesMax maximum number of bytes in flight, 0 for no limit
    public Inflights(int countMax, long bytesMax) {
        this(countMax, bytesMax, 0, 0, 0, new long[0], new long[0]);
        Invariant.check(countMax > 0, "the maximum number of appends in flight must be at least 1, but is %d", countMax);
    }

    private Inflights(int countMax, long bytesMax, int start, int count, long bytes, long[] lastIndexes, long[] sizes) {
        this.countMax = countMax;
        this.bytesMax = bytesMax;
        this.start = start;
        this.count = count;
        this.bytes = bytes;
        this.lastIndexes = lastIndexes;
        this.sizes = sizes;
    }

    /// A deep copy.
    public Inflights copy() {
        return new Inflights(countMax, bytesMax, start, count, bytes, lastIndexes.clone(), sizes.clone());
    }

    /// Adds an append. Must not be called when full.
    ///
    /// @param lastIndex index of the append's last entry; must be higher than that of all earlier appends
    /// @param sizeBytes total size of the append's entries
    public void add(long lastIndex, long sizeBytes) {
        Invariant.check(!full(), "append up to index %d sent although the limit of %d in flight is reached", lastIndex, count);
        if (count == lastIndexes.length) {
            grow();
        }
        int slot = slot(count);
        lastIndexes[slot] = lastIndex;
        sizes[slot] = sizeBytes;
        count++;
        bytes += sizeBytes;
    }

    private int slot(int nth) {
        int slot = start + nth;
        return slot < lastIndexes.length ? slot : slot - lastIndexes.length;
    }

    private void grow() {
        int capacity = (int) Math.min(countMax, Math.max(INITIAL_CAPACITY, 2L * lastIndexes.length));
        lastIndexes = unrolled(lastIndexes, capacity);
        sizes = unrolled(sizes, capacity);
        start = 0;
    }

    /// Copies a full ring into a longer array, oldest value first.
    private long[] unrolled(long[] ring, int capacity) {
        long[] longer = Arrays.copyOfRange(ring, start, start + capacity);
        System.arraycopy(ring, 0, longer, ring.length - start, start);
        return longer;
    }

    /// Removes the acknowledged appends: those whose last index is at most `index`.
    public void freeLE(long index) {
        while (count > 0 && lastIndexes[start] <= index) {
            bytes -= sizes[start];
            start = slot(1);
            count--;
        }
    }

    /// Whether the limit is reached, so that no append may be sent.
    public boolean full() {
        return count >= countMax || (bytesMax != 0 && bytes >= bytesMax);
    }

    /// Number of appends in flight.
    public int count() {
        return count;
    }

    /// Number of bytes in flight.
    public long bytes() {
        return bytes;
    }

    /// The last index of an append in flight.
    ///
    /// @param nth position in sending order, starting at 0
    public long lastIndex(int nth) {
        return lastIndexes[slot(nth)];
    }

    /// The size of an append in flight.
    ///
    /// @param nth position in sending order, starting at 0
    public long sizeBytes(int nth) {
        return sizes[slot(nth)];
    }

    void clear() {
        start = 0;
        count = 0;
        bytes = 0;
    }
}
