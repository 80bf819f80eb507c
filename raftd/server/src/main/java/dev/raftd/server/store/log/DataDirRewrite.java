package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Creates or replaces the contents of a data directory in place. The directory itself is never renamed, and its parent is never written
/// to, so it may be a mount point or a symbolic link. Files that are not raftd's stay where they are.
///
///     create:   begin ─────────────────────────────────────────> create ── fill ── commit
///     replace:  beginReplacement ── keepFormer: move to KEPT/ ──> create ── fill ── commit
///
/// The file `unfinished` exists from the first step to the last, and no member opens a directory that has it. For a replacement, it
/// contains the name of the subdirectory with the former data. Every step can be repeated after a crash.
///
/// Holds the directory's lock until it is closed. Confined to one thread.
public final class DataDirRewrite implements AutoCloseable {
    /// The report of the command that created the directory.
    public static final String REPORT = "recovery.txt";
    static final String UNFINISHED = "unfinished";
    static final String FOUNDERS = "founders";
    private static final String RESERVE = "reserve";
    /// A member's files, apart from the lock and the subdirectories.
    private static final Set<String> FILES = Set.of(DataDir.IDENTITY, "incarnation", "epoch", "peers", "exit", "incidents", "samples",
            "leaders", "removed", RESERVE, FOUNDERS, REPORT, AddressFiles.ADDRESS, AddressFiles.MOVE, AddressFiles.DUPLICATE);
    private static final List<String> DIRECTORIES = List.of(DataDir.WAL, DataDir.SNAPSHOTS);

    private final Disk root;
    private final Closeable lock;

    private DataDirRewrite(Disk root, Closeable lock) {
        this.root = root;
        this.lock = lock;
    }

    /// @throws StorageException LOCKED
    public static DataDirRewrite lock(Disk root) throws IOException {
        return new DataDirRewrite(root, DataDir.lock(root));
    }

    /// Whether raftd creates a file or subdirectory with this name in a data directory.
    public static boolean isOwnName(String name) {
        return isMemberFile(name) || DIRECTORIES.contains(name) || name.equals(DataDir.LOCK) || name.startsWith(UNFINISHED)
                || RepairFiles.isRepairName(name) || isCopyName(name);
    }

    /// Whether a subdirectory with this name keeps a member's former data, which was set aside or replaced by a new cluster.
    public static boolean isCopyName(String name) {
        return name.matches("set-aside-.+|cluster-[0-9a-f]{16}.*");
    }

    private static boolean isMemberFile(String name) {
        return FILES.contains(name.replaceFirst("\\.tmp$", ""));
    }

    /// Whether the directory holds data that [#begin] would destroy. What an interrupted creation left behind does not count.
    ///
    /// @throws StorageException NOT_WRITABLE (unreadable), IO
    public static boolean hasData(Disk root) {
        String unfinished = DataDir.readNote(root, UNFINISHED);
        if (unfinished != null) {
            return !unfinished.isEmpty();
        }
        try {
            return has(root, DataDir.IDENTITY) || !DiskIo.listIfExists(root.directory(DataDir.WAL)).isEmpty()
                    || !DiskIo.listIfExists(root.directory(DataDir.SNAPSHOTS)).isEmpty();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(""));
        }
    }

    /// The subdirectory for the former data if a replacement has begun, otherwise null.
    ///
    /// @throws StorageException NOT_WRITABLE (unreadable), IO
    public static @Nullable String pendingReplacement(Disk root) {
        String unfinished = DataDir.readNote(root, UNFINISHED);
        return unfinished == null || unfinished.isEmpty() ? null : unfinished;
    }

    /// The text of [#writeFounders] until the member has started for the first time, otherwise null.
    ///
    /// @throws StorageException NOT_WRITABLE (unreadable), IO
    public static @Nullable String foundersIfUnstarted(Disk root) {
        try {
            return has(root, DataDir.INCARNATION) ? null : DataDir.readNote(root, FOUNDERS);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(""));
        }
    }

    /// Whether a creation has begun, and has not finished.
    public static boolean isCreating(Disk root) {
        return "".equals(DataDir.readNote(root, UNFINISHED));
    }

    /// Deletes what an interrupted creation left behind, if anything.
    ///
    /// @throws StorageException LOCKED, NOT_WRITABLE, IO
    public static void discardUnfinished(Disk root) {
        if (!isCreating(root)) {
            return;
        }
        try (DataDirRewrite rewrite = lock(root)) {
            if (!hasData(root)) {
                rewrite.clear();
                root.sync();
                rewrite.commit();
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot empty " + root.path(""));
        }
    }

    /// @throws StorageException UNFINISHED
    static void requireFinished(Disk root) throws IOException {
        if (has(root, UNFINISHED)) {
            throw pendingReplacement(root) == null
                    ? new StorageException(StorageFault.UNFINISHED,
                            "'raftd restore' or 'raftd recover' has not finished writing " + root.path(""), "Run that command again.")
                    : new StorageException(StorageFault.UNFINISHED, "--force-new-cluster has not finished in " + root.path(""),
                            "Start the member to complete it.");
        }
    }

    static boolean has(Disk directory, String name) throws IOException {
        return DiskIo.listIfExists(directory).stream().anyMatch(file -> file.name().equals(name));
    }

    /// Begins a creation. The caller has checked [#hasData] while holding the lock.
    public void begin() throws IOException {
        write(UNFINISHED, "");
    }

    /// Begins a creation with the files of another data directory. If it is interrupted, neither directory is usable.
    public void beginWith(Disk source) throws IOException {
        if (hasData(root)) {
            throw new IOException(root.path("") + " holds data");
        }
        begin();
        clear();
        write(source, UNFINISHED, "");
        keepAllButIdentity(source, root);
        source.move(DataDir.IDENTITY, root);
        root.sync();
    }

    /// Decides that the data will be replaced. From then on, only a completed replacement makes the directory usable again.
    ///
    /// @param name name for the subdirectory that keeps the former data; gets a number if it is taken
    public void beginReplacement(String name) throws IOException {
        String kept = name;
        for (int number = 2; has(root, kept) || hasData(root.directory(kept)); number++) {
            kept = name + "-" + number;
        }
        write(UNFINISHED, kept + "\n");
    }

    /// Moves the former data into the subdirectory, which becomes a complete data directory. Its `identity` arrives last, and so shows
    /// that nothing is left to move.
    public Disk keepFormer(String name) throws IOException {
        Disk kept = root.directory(name);
        root.sync();
        if (!has(kept, DataDir.IDENTITY)) {
            keepAllButIdentity(root, kept);
            root.move(DataDir.IDENTITY, kept);
        }
        kept.sync();
        return kept;
    }

    static void keepAllButIdentity(Disk root, Disk kept) throws IOException {
        for (String directory : DIRECTORIES) {
            Disk from = root.directory(directory);
            Disk to = kept.directory(directory);
            kept.sync();
            for (Disk.FileSize file : from.list()) {
                keep(from, file.name(), to);
            }
            to.sync();
        }
        for (Disk.FileSize file : root.list()) {
            if (isMemberFile(file.name()) && !file.name().equals(DataDir.IDENTITY)) {
                keep(root, file.name(), kept);
            }
        }
        kept.sync();
    }

    /// Files that only reserve space are deleted, which makes room for the new data.
    private static void keep(Disk from, String name, Disk to) throws IOException {
        if (name.equals(RESERVE) || name.endsWith(SegmentFormat.SPARE_SUFFIX) || name.endsWith(DiskIo.TEMPORARY_SUFFIX)) {
            from.delete(name);
        } else {
            from.move(name, to);
        }
    }

    /// Deletes what an earlier attempt left behind, and returns the directory for [CrashRecovery#open].
    public DataDir create(Identity identity) throws IOException {
        clear();
        return new DataDir(root, identity, () -> {}, true);
    }

    /// Deletes the member's files. Call it only between the beginning and the commit, and after [#keepFormer] in a replacement.
    public void clear() throws IOException {
        clear(root);
    }

    /// Deletes a member's files, except the lock file: a new file with the same name would be a different lock.
    public static void clear(Disk root) throws IOException {
        for (Disk.FileSize file : root.list()) {
            if (isMemberFile(file.name())) {
                root.delete(file.name());
            }
        }
        for (String name : DIRECTORIES) {
            Disk directory = root.directory(name);
            for (Disk.FileSize file : directory.list()) {
                directory.delete(file.name());
            }
            directory.sync();
        }
    }

    /// Records the members of the new cluster, so that the first start can compare them with its options.
    public void writeFounders(String text) throws IOException {
        write(FOUNDERS, text);
    }

    private void write(String name, String text) throws IOException {
        write(root, name, text);
    }

    static void write(Disk root, String name, String text) throws IOException {
        String temporary = name + DiskIo.TEMPORARY_SUFFIX;
        try (DiskFile file = root.open(temporary, Disk.OpenMode.CREATE)) {
            DiskIo.write(file, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
            file.sync();
        }
        root.rename(temporary, name);
        root.sync();
    }

    /// Makes the directory usable. The new files must be durable.
    public void commit() throws IOException {
        root.delete(UNFINISHED);
        root.sync();
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
