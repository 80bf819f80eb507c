package dev.raftd.server.replica.storage;

import dev.raftd.server.store.log.ValueFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The files that values are read from. A file is closed once the store has moved its values away, and all views that were open at that
/// moment are closed. Thread-safe; no lock is held during IO.
///
///     in use ── a snapshot contains its values ──> retired ── the earlier views are closed ──> closed
final class OpenValueFiles {
    private static final class OpenFile {
        final ValueFile file;
        /// A snapshot of this index makes the file unnecessary.
        long neededUntil;
        /// The last generation of views that may read the file; null while it is in use.
        @Nullable
        Generation retiredIn;

        OpenFile(ValueFile file) {
            this.file = file;
        }
    }

    /// The views that were opened between two retirements.
    private static final class Generation {
        int views;
    }

    private final Executor background;
    private final Map<Long, OpenFile> files = new ConcurrentSkipListMap<>();
    /// Oldest first; new views join the last one.
    private final ArrayDeque<Generation> generations = new ArrayDeque<>(List.of(new Generation()));
    private long snapshotIndex;
    private volatile long retiredBytes;

    OpenValueFiles(Executor background) {
        this.background = background;
    }

    @Nullable
    ValueFile get(long id) {
        OpenFile open = files.get(id);
        return open == null ? null : open.file;
    }

    /// Keeps a file open at least until there is a snapshot of an index. Returns false if it is not open and cannot be opened.
    ///
    /// @param opener must not wait for the disk
    synchronized boolean use(long id, long until, Supplier<@Nullable ValueFile> opener) {
        OpenFile open = files.get(id);
        if (open == null) {
            ValueFile file = opener.get();
            if (file == null) {
                return false;
            }
            open = new OpenFile(file);
            files.put(id, open);
        }
        open.neededUntil = Math.max(open.neededUntil, until);
        open.retiredIn = null;
        return true;
    }

    /// Like [#use], for a file that the caller has opened.
    void add(long id, long until, ValueFile file) {
        boolean[] isAdded = {false};
        use(id, until, () -> {
            isAdded[0] = true;
            return file;
        });
        if (!isAdded[0]) {
            file.close();
        }
    }

    /// Keeps all files open until the returned action runs, which it must do once.
    synchronized Runnable pin() {
        Generation generation = generations.getLast();
        generation.views++;
        return () -> closeLater(unpin(generation));
    }

    private synchronized List<ValueFile> unpin(Generation generation) {
        generation.views--;
        return takeUnread();
    }

    /// Retires the files that a snapshot makes unnecessary. Views that are opened from now on must not need them.
    void retire(long index) {
        closeLater(startGeneration(index));
    }

    private synchronized List<ValueFile> startGeneration(long index) {
        snapshotIndex = Math.max(snapshotIndex, index);
        long bytes = retiredBytes;
        for (OpenFile open : files.values()) {
            if (open.retiredIn == null && open.neededUntil <= snapshotIndex) {
                open.retiredIn = generations.getLast();
                bytes += open.file.sizeBytes();
            }
        }
        retiredBytes = bytes;
        generations.add(new Generation());
        return takeUnread();
    }

    /// The total size of all files that were ever retired.
    long retiredBytes() {
        return retiredBytes;
    }

    private List<ValueFile> takeUnread() {
        if (generations.size() == 1) {
            return List.of();
        }
        List<ValueFile> unread = new ArrayList<>();
        while (generations.size() > 1 && generations.getFirst().views == 0) {
            Generation ended = generations.removeFirst();
            files.values().removeIf(open -> ended.equals(open.retiredIn) && unread.add(open.file));
        }
        return List.copyOf(unread);
    }

    /// Closing a deleted file frees its space, which takes long.
    private void closeLater(List<ValueFile> unread) {
        if (!unread.isEmpty()) {
            background.execute(() -> unread.forEach(ValueFile::close));
        }
    }

    /// Closes all files, even if views are open.
    synchronized void close() {
        files.values().forEach(open -> open.file.close());
        files.clear();
    }
}
