package dev.raftd.server.store.mvcc;

import org.jspecify.annotations.Nullable;

/// The files in which a store's large values are. Thread-safe, except for [#placeOfEntry] and [#shared], which only the writer calls.
public interface ValueFiles {
    /// For a store that keeps all values in the heap.
    ValueFiles NONE = (place, _, _) -> {
        throw new IllegalStateException("the store has no files, but a value is at " + place);
    };

    /// The start of an entry's data in a file.
    record EntryPlace(long file, long offset) {}

    /// Copies a value to `into[at…]`. May wait for the disk. Never returns bytes that do not match the place's checksum.
    void read(ValuePlace place, byte[] into, int at);

    /// Values up to this size stay in the heap.
    default int inlineBytesMax() {
        return Integer.MAX_VALUE;
    }

    /// Where the data of the entry that is being applied is; null to keep its values in the heap. The file stays readable until a snapshot
    /// contains the entry.
    default @Nullable EntryPlace placeOfEntry(long index) {
        return null;
    }

    /// A new version has the value, and therefore the place, of the version that it replaces.
    default void shared(KeyVersion earlier, KeyVersion later) {}

    /// Keeps all files readable, including those added later, until the returned action runs.
    default Runnable pin() {
        return () -> {};
    }

    /// The total size of the files that the store has stopped using so far.
    default long retiredBytes() {
        return 0;
    }

    default ValueCache cache() {
        return ValueCache.NONE;
    }
}
