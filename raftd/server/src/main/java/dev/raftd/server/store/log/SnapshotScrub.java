package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.store.log.SnapshotStore.Info;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Verifies the store's snapshot files in small steps. Skips files that are deleted meanwhile. Confined to one thread.
final class SnapshotScrub {
    /// A partially read file.
    private record OpenFile(Info info, DiskFile file, SnapshotCursor cursor) {}

    private final SnapshotStore store;
    private final ArrayDeque<Info> waiting = new ArrayDeque<>();
    private @Nullable OpenFile open;

    SnapshotScrub(SnapshotStore store) {
        this.store = store;
    }

    /// Starts over with the files that exist now.
    void rewind() {
        waiting.clear();
        waiting.addAll(store.list());
    }

    /// An open file keeps its disk space.
    void closeIfDeleted() throws IOException {
        if (open != null && !store.list().contains(open.info)) {
            close();
        }
    }

    /// Reads approximately the given number of bytes; returns the number of bytes read, 0 once all files are verified.
    ///
    /// @throws StorageException CORRUPT
    long step(long bytesMax) throws IOException {
        closeIfDeleted();
        long bytes = 0;
        while (bytes < bytesMax && (open != null || !waiting.isEmpty())) {
            Info info = open != null ? open.info : waiting.remove();
            try {
                bytes += read(info, bytesMax - bytes);
            } catch (BadBytesException e) {
                close();
                if (store.list().contains(info)) {
                    throw store.corrupt(info, e);
                }
            } catch (DiskException e) {
                ignoreIfDeleted(e, info);
            }
        }
        return bytes;
    }

    private void ignoreIfDeleted(DiskException e, Info info) throws DiskException {
        if (e.kind() != DiskException.DiskFaultKind.MISSING) {
            throw e;
        }
        if (store.list().contains(info)) {
            throw store.corrupt(info, new BadBytesException(0, "the file is missing"));
        }
    }

    private long read(Info info, long bytesMax) throws IOException, BadBytesException {
        OpenFile current = open != null ? open : open(info);
        open = current;
        long bytes = 0;
        while (bytes < bytesMax) {
            ByteBuffer chunk = current.cursor.next();
            if (chunk == null) {
                close();
                return bytes + SnapshotFormat.TRAILER_BYTES;
            }
            bytes += chunk.remaining() + SnapshotFormat.CHUNK_HEADER_BYTES;
        }
        return bytes;
    }

    private OpenFile open(Info info) throws IOException, BadBytesException {
        DiskFile file = store.openRead(info);
        try {
            return new OpenFile(info, file, store.cursor(file));
        } catch (IOException | BadBytesException e) {
            file.close();
            throw e;
        }
    }

    private void close() throws IOException {
        OpenFile closing = open;
        open = null;
        if (closing != null) {
            closing.file.close();
        }
    }
}
