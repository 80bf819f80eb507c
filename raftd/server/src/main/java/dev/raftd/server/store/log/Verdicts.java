package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.legacy.OldDirectories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Stores the faults of this member's data that only other processes can reveal, so that a restart does not forget them. Thread-safe.
///
/// A verdict holds iff its file exists, except for [OldDirectories#isFalseVerdict]. So a torn or unreadable file still counts. The files are in `wal/`,
/// because all of that directory is moved or deleted when the data is replaced.
public final class Verdicts {
    /// What is wrong with the data.
    public enum Kind {
        STATE_DIFFERS("state-differs", "the store of this member differs from that of the majority"),
        ROLLED_BACK("rolled-back", "the data directory is older than a state of this member that another member has seen"),
        ENTRIES_MISSING("entries-missing", "this member has lost entries that it had acknowledged"),
        FOUNDED_TWICE("founded-twice", "this member has founded a second cluster"),
        LACKS_USERS("lacks-users", "this copy is open, although its source has authentication");

        private final String file;
        private final String summary;

        Kind(String file, String summary) {
            this.file = file;
            this.summary = summary;
        }
    }

    private static final Pattern READABLE = Pattern.compile("[ -~]{1,2000}");

    private final Disk wal;
    private final SpaceReserve reserve;

    Verdicts(Disk wal, SpaceReserve reserve) {
        this.wal = wal;
        this.reserve = reserve;
    }

    public String path(Kind kind) {
        return wal.path(kind.file);
    }

    /// A sentence that names the file and its meaning.
    public String describe(Kind kind) {
        return path(kind) + " records that " + kind.summary;
    }

    /// @throws StorageException if the directory cannot be listed
    public boolean has(Kind kind) {
        return read(kind) != null;
    }

    public PartingMarks marks() {
        return new PartingMarks(wal);
    }

    private boolean exists(String name) {
        try {
            return DataDirRewrite.has(wal, name);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + wal.path(""));
        }
    }

    /// The text of a verdict, or a general one if the file is unreadable; null if there is no such verdict.
    ///
    /// @throws StorageException if the directory cannot be listed
    public @Nullable String read(Kind kind) {
        if (!exists(kind.file)) {
            return null;
        }
        try {
            String text = DataDir.readNote(wal, kind.file);
            if (text == null || !READABLE.matcher(text).matches()) {
                return describe(kind);
            }
            return OldDirectories.isFalseVerdict(text) ? null : text;
        } catch (StorageException e) {
            return describe(kind);
        }
    }

    /// Stores a verdict durably. On a full disk, it uses the reserve. After a failure, another call writes the whole file again.
    ///
    /// @throws StorageException NO_SPACE, IO
    public void store(Kind kind, String text) {
        store(kind.file, text);
    }

    /// Removes a verdict durably, if it exists.
    ///
    /// @throws StorageException IO
    public void lift(Kind kind) {
        try {
            if (exists(kind.file)) {
                wal.delete(kind.file);
            }
            wal.sync();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + path(kind));
        }
    }

    private void store(String name, String text) {
        try (DiskFile file = wal.open(name, Disk.OpenMode.CREATE)) {
            // the name comes first, because the text may not fit
            wal.sync();
            DiskIo.write(file, ByteBuffer.wrap((text + "\n").getBytes(StandardCharsets.UTF_8)), 0);
            file.sync();
        } catch (IOException e) {
            if (!DiskException.isNoSpace(e) || !reserve.release()) {
                throw StorageException.of(e, "cannot write " + wal.path(name));
            }
            store(name, text);
        }
    }
}
