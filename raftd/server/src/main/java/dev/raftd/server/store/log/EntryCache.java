package dev.raftd.server.store.log;

import dev.raftd.raftpb.Entry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Caches the newest log entries, without gaps, in a ring buffer with a byte limit.
final class EntryCache {
    /// Memory per entry in addition to its data: object, array header and slot.
    private static final int OVERHEAD_BYTES = 72;

    private final long bytesMax;
    private @Nullable Entry[] ring = new @Nullable Entry[64];
    /// The cached indexes are `first <= index < end`.
    private long first;
    private long end;
    private long bytes;

    /// @param nextIndex index of the first entry
    EntryCache(long bytesMax, long nextIndex) {
        this.bytesMax = bytesMax;
        first = nextIndex;
        end = nextIndex;
    }

    /// The lowest cached index, or the next index if the cache is empty.
    long first() {
        return first;
    }

    long bytes() {
        return bytes;
    }

    Entry entry(long index) {
        Entry entry = ring[slot(index)];
        if (entry == null || entry.index() != index) {
            throw new IllegalStateException("entry " + index + " is not cached");
        }
        return entry;
    }

    private int slot(long index) {
        return (int) (index & ring.length - 1);
    }

    /// Appends the next entry.
    void append(Entry entry) {
        if (end - first == ring.length) {
            grow();
        }
        ring[slot(end++)] = entry;
        bytes += sizeOf(entry);
        while (bytes > bytesMax) {
            removeFirst();
        }
    }

    private static long sizeOf(Entry entry) {
        return entry.data().length + OVERHEAD_BYTES;
    }

    private void grow() {
        @Nullable
        Entry[] old = ring;
        ring = new @Nullable Entry[2 * old.length];
        for (long index = first; index < end; index++) {
            ring[slot(index)] = old[(int) (index & old.length - 1)];
        }
    }

    private void removeFirst() {
        bytes -= sizeOf(entry(first));
        ring[slot(first++)] = null;
    }

    /// Removes the entries after `index`.
    void truncate(long index) {
        while (end > index + 1 && end > first) {
            end--;
            bytes -= sizeOf(entry(end));
            ring[slot(end)] = null;
        }
        if (end > index + 1) {
            reset(index + 1);
        }
    }

    /// Removes the entries up to `index`.
    void drop(long index) {
        while (first <= index && first < end) {
            removeFirst();
        }
    }

    /// Removes the entries up to `index`, oldest first, while the cache is larger than `keptBytes`.
    void shrink(long index, long keptBytes) {
        while (first <= index && bytes > keptBytes) {
            removeFirst();
        }
    }

    /// Empties the cache; the next entry has index `nextIndex`.
    void reset(long nextIndex) {
        Arrays.fill(ring, null);
        first = nextIndex;
        end = nextIndex;
        bytes = 0;
    }
}
