package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The files of `--self-repair` in a data directory. All methods may throw [StorageException].
///
///     self-repair   the progress of a founding or a repair
///     set-aside-N/  the member's files from before a repair
public final class RepairFiles {
    /// Maximum number of subdirectories with old data.
    public static final int COPIES = 2;
    private static final String NOTE = "self-repair";
    private static final String COPY = "set-aside-";
    private static final Pattern FORMAT = Pattern.compile("raftd self-repair, format ([2-9]|\\d{2,9})\\b");

    private final Disk root;

    public RepairFiles(Disk root) {
        this.root = root;
    }

    /// Whether a repair creates a file or subdirectory with this name.
    public static boolean isRepairName(String name) {
        return name.startsWith(NOTE) || name.startsWith(COPY);
    }

    /// Returns null if there is no note.
    public @Nullable String readNote() {
        String text = DataDir.readNote(root, NOTE);
        Matcher newer = FORMAT.matcher(text == null ? "" : text);
        if (newer.lookingAt()) {
            throw new StorageException(StorageException.StorageFault.NEWER_FORMAT,
                    root.path(NOTE) + " has format version " + newer.group(1) + ", but this raftd supports version 1",
                    "Use the raftd version that wrote it, or a newer one.");
        }
        return text;
    }

    /// Replaces the note atomically and durably.
    public void writeNote(String text) {
        try {
            DataDirRewrite.write(root, NOTE, text);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write " + root.path(NOTE));
        }
    }

    public void deleteNote() {
        try {
            if (DataDirRewrite.has(root, NOTE)) {
                root.delete(NOTE);
                root.sync();
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + root.path(NOTE));
        }
    }

    public String copyPath(int copy) {
        return root.path(COPY + copy);
    }

    /// Whether the subdirectory contains data.
    public boolean hasCopy(int copy) {
        try {
            return DataDirRewrite.hasData(root.directory(COPY + copy));
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + copyPath(copy));
        }
    }

    /// Empties a directory on which no member has started and which stores nothing. It can be repeated after a crash.
    ///
    /// @return false if the directory may hold data; it is unchanged then
    public boolean releaseIfUnused() {
        try (Closeable _ = DataDir.lock(root)) {
            if (DataDir.identityOf(root) == null || DataDirRewrite.has(root, DataDir.INCARNATION)) {
                return false;
            }
            DataDir.requireNothingStored(root);
            // the segment names its owner too, and would make the directory look damaged to the next one
            Disk wal = root.directory(DataDir.WAL);
            for (Disk.FileSize file : wal.list()) {
                wal.delete(file.name());
            }
            wal.sync();
            root.delete(DataDir.IDENTITY);
            root.sync();
            return true;
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.CORRUPT) {
                throw e;
            }
            return false;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + root.path(DataDir.IDENTITY));
        }
    }

    public void deleteCopy(int copy) {
        try (Closeable _ = DataDir.lock(root)) {
            Disk kept = root.directory(COPY + copy);
            DataDirRewrite.clear(kept);
            kept.sync();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + copyPath(copy));
        }
    }

    /// Moves the member's files out of the subdirectory. The identity arrives last, so that no member starts on a part of the data.
    public void moveFromCopy(int copy) {
        try (Closeable _ = DataDir.lock(root); Closeable _ = DataDir.lock(root.directory(COPY + copy))) {
            Disk kept = root.directory(COPY + copy);
            DataDirRewrite.keepAllButIdentity(/* root= */ kept, /* kept= */ root);
            kept.directory(DataDir.WAL).sync();
            kept.directory(DataDir.SNAPSHOTS).sync();
            kept.sync();
            if (DataDirRewrite.has(kept, DataDir.IDENTITY)) {
                kept.move(DataDir.IDENTITY, root);
                kept.sync();
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot move the data out of " + copyPath(copy));
        }
    }

    /// Moves the member's files into the subdirectory. The identity goes first, so that no member starts on a part of the data.
    public void moveToCopy(int copy) {
        try (Closeable _ = DataDir.lock(root)) {
            Disk kept = root.directory(COPY + copy);
            root.sync();
            if (DataDirRewrite.has(root, DataDir.IDENTITY)) {
                root.move(DataDir.IDENTITY, kept);
                root.sync();
            }
            DataDirRewrite.keepAllButIdentity(root, kept);
            root.directory(DataDir.WAL).sync();
            root.directory(DataDir.SNAPSHOTS).sync();
            root.sync();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot move the old data to " + copyPath(copy));
        }
    }
}
