package dev.raftd.server.lifecycle.restore;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.store.log.SourceFile;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.ValueFiles;
import dev.raftd.server.store.mvcc.ValuePlace;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Keeps the large values of a replayed store in a temporary file: first the content of the snapshot, then the entries that have such
/// values.
final class ScratchValues implements ValueFiles, AutoCloseable {
    static final long FILE = 0;
    private static final long SPACE_CHECK_BYTES = 16 << 20;

    private final ScratchSpace space;
    private final Disk directory;
    private final SourceFile file;
    private long sizeBytes;
    private long checkedBytes;
    private byte[] entry = {};
    private @Nullable EntryPlace entryPlace;

    ScratchValues(ScratchSpace space) throws RecoveryException {
        this.space = space;
        String name = ".replay-" + UUID.randomUUID();
        try {
            directory = space.directory().get();
            file = SourceFile.temporary(directory, name);
        } catch (IOException | StorageException e) {
            throw new RecoveryException(RecoveryFault.NO_ROOM, "cannot create a temporary file: " + e.getMessage() + "; " + space.advice());
        }
    }

    /// @throws StorageException NO_SPACE, IO
    void append(byte[] bytes) {
        sizeBytes += file.write(bytes, sizeBytes);
    }

    /// Ends the replay before it fills a disk or a heap that a member needs.
    void requireRoom(long indexBytes) throws RecoveryException {
        space.requireHeap(indexBytes);
        if (sizeBytes - checkedBytes < SPACE_CHECK_BYTES) {
            return;
        }
        checkedBytes = sizeBytes;
        long freeBytes = directory.freeBytes();
        if (freeBytes >= 0 && freeBytes < space.reservedBytes() + SPACE_CHECK_BYTES) {
            throw new RecoveryException(RecoveryFault.NO_ROOM,
                    "only " + (freeBytes >> 20) + " MiB are left for the temporary file " + file.path() + "; " + space.advice());
        }
    }

    /// Sets the data of the entry that is applied next. It is written only if the store keeps one of its values.
    void nextEntry(byte[] data) {
        entry = data;
        entryPlace = null;
    }

    @Override
    public EntryPlace placeOfEntry(long index) {
        if (entryPlace == null) {
            entryPlace = new EntryPlace(FILE, sizeBytes);
            append(entry);
        }
        return entryPlace;
    }

    @Override
    public int inlineBytesMax() {
        return KeyVersion.INLINE_BYTES_MAX;
    }

    @Override
    public void read(ValuePlace place, byte[] into, int at) {
        file.read(place.offset(), into, at, place.size());
        if (ValuePlace.checksum(into, at, place.size()) != place.checksum()) {
            throw file.changed(place.offset(), "a value of " + place.size() + " bytes does not match its checksum");
        }
    }

    @Override
    public void close() {
        space.heap().endReplay();
        file.closeTemporary();
    }
}
