package dev.raftd.server.store.log;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.store.log.SnapshotStore.Info;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Finds the newest valid snapshot that is consistent with the log.
///
///     base <= index <= last, same term      usable
///     index < base                          ignored; if no snapshot is usable, the entries up to base are lost: damage
///     otherwise, if received                the member crashed before recording the snapshot in the log: deleted
///     otherwise, if taken by this member    the log lost durable data: damage
///
/// Here `base` is the index before the first entry of the log, and `last` is its last index.
final class SnapshotChoice {
    private final SnapshotStore store;
    private final TermIndex log;
    private final Predicate<Info> isVerified;
    private final List<String> notes;
    private final List<Info> notInstalled = new ArrayList<>();

    SnapshotChoice(SnapshotStore store, TermIndex log, Predicate<Info> isVerified, List<String> notes) {
        this.store = store;
        this.log = log;
        this.isVerified = isVerified;
        this.notes = notes;
    }

    /// Returns [SnapshotMetadata#EMPTY] if there is none and the log needs none.
    ///
    /// @throws StorageException CORRUPT
    SnapshotMetadata choose(String logPath) throws IOException {
        SnapshotMetadata chosen = newestUsable(logPath);
        notInstalled.forEach(store::delete);
        return chosen;
    }

    private SnapshotMetadata newestUsable(String logPath) throws IOException {
        store.unreadable().forEach(file -> notes.add("snapshot " + store.path(file) + " has an invalid header and is ignored"));
        for (Info info : store.list()) {
            if (log.of(info.metadata().index()) != info.metadata().term()) {
                skip(info);
            } else if (isVerified.test(info) || isValid(info)) {
                return info.metadata();
            }
        }
        if (log.base() > 0) {
            throw StorageException.corrupt(new Damage(logPath, 0, 1, log.base()),
                    "the log starts at index " + (log.base() + 1) + ", but no usable snapshot covers the earlier entries");
        }
        return SnapshotMetadata.EMPTY;
    }

    private void skip(Info info) {
        long index = info.metadata().index();
        if (index < log.base()) {
            return;
        }
        if (!info.received()) {
            throw StorageException.corrupt(new Damage(store.path(info.file()), 0, log.last() + 1, Math.max(index, log.last() + 1)),
                    "this member took a snapshot of index " + index + " in term " + info.metadata().term() + ", but its log ends at "
                            + log.last());
        }
        notes.add("deleted the snapshot " + store.path(info.file()) + ", which was received but not installed");
        notInstalled.add(info);
    }

    private boolean isValid(Info info) throws IOException {
        BadBytesException problem = store.problem(info);
        if (problem == null) {
            return true;
        }
        notes.add("snapshot " + store.path(info.file()) + " is damaged at offset " + problem.offset() + " and is ignored: "
                + problem.getMessage());
        store.exclude(info);
        return false;
    }
}
