package dev.raftd.raftpb;

import java.util.Arrays;

/// An entry of the replicated log.
///
/// @param term  the term of the leader that created it
/// @param index its position, starting at 1
/// @param data  payload; may be empty
public record Entry(long term, long index, EntryType type, byte[] data) {
    private static final byte[] NO_DATA = {};

    /// A normal entry without data.
    public Entry(long term, long index) {
        this(term, index, EntryType.NORMAL, NO_DATA);
    }

    /// A proposal. The leader that appends it assigns term and index.
    public static Entry proposal(EntryType type, byte[] data) {
        return new Entry(0, 0, type, data);
    }

    /// A copy with a different term and index.
    public Entry at(long newTerm, long newIndex) {
        return new Entry(newTerm, newIndex, type, data);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Entry e && e.term == term && e.index == index && e.type == type && Arrays.equals(e.data, data);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * Long.hashCode(term) + Long.hashCode(index)) + Arrays.hashCode(data);
    }
}
