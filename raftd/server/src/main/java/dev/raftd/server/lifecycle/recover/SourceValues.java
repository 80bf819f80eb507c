package dev.raftd.server.lifecycle.recover;

import dev.raftd.server.store.log.SourceFile;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.ValueFiles;
import dev.raftd.server.store.mvcc.ValuePlace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a recovered store's large values from the backup or the data directory that they came from, so that only the index is in the heap.
/// The files must stay open while the store is used. Confined to one thread.
final class SourceValues implements ValueFiles {
    /// The identifier of the file that the constructor takes.
    static final long FIRST = 0;

    private final List<SourceFile> files = new ArrayList<>();
    private @Nullable EntryPlace entry;

    SourceValues() {}

    SourceValues(SourceFile first) {
        files.add(first);
    }

    /// Sets the place of the data of the entry that is applied next.
    void nextEntryAt(SourceFile segment, long offset) {
        if (files.isEmpty() || !files.getLast().equals(segment)) {
            files.add(segment);
        }
        entry = new EntryPlace(files.size() - 1, offset);
    }

    @Override
    public @Nullable EntryPlace placeOfEntry(long index) {
        return entry;
    }

    @Override
    public int inlineBytesMax() {
        return KeyVersion.INLINE_BYTES_MAX;
    }

    @Override
    public void read(ValuePlace place, byte[] into, int at) {
        SourceFile file = files.get(Math.toIntExact(place.file()));
        file.read(place.offset(), into, at, place.size());
        if (ValuePlace.checksum(into, at, place.size()) != place.checksum()) {
            throw file.changed(place.offset(), "a value of " + place.size() + " bytes does not match its checksum");
        }
    }
}
