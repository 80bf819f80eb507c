package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Notices that the data directory of a running member was deleted, moved or replaced, and refuses every access by name until it is back.
/// Open files cannot reveal that, because they stay usable without a name. Thread-safe.
public final class OwnedDirectory {
    private final Disk root;
    /// The file of peers and the segments. They are open, so the file system cannot give their keys to other files.
    private final Map<String, PinnedFile> openFiles = new ConcurrentSkipListMap<>();
    private final Map<String, PinnedFile> snapshots = new ConcurrentSkipListMap<>();
    /// Null until [#pin].
    private volatile @Nullable String incarnation;
    private volatile @Nullable String loss;
    /// The log may then differ anywhere, so the loss is final.
    private volatile boolean wasOverwritten;
    private volatile boolean hasMissedChange;
    private @Nullable Object rootKey;
    private @Nullable LogSample endOfLog;

    private record PinnedFile(Disk directory, String name, Object key) {}

    public OwnedDirectory(Disk root) {
        this.root = root;
    }

    /// The member must make all its changes through this.
    public Disk disk() {
        return new GuardedDisk(root, true);
    }

    /// Remembers the member's files. Call it once the start is counted, and before the member's threads run.
    public void pin(CrashRecovery.Recovered files) {
        pin(files.scrub()::durableEnd);
    }

    void pin(Supplier<LogPosition> end) {
        try {
            rootKey = root.fileKey("");
            endOfLog = new LogSample(root.directory(DataDir.WAL), end);
            for (Disk directory : List.of(root, root.directory(DataDir.WAL), root.directory(DataDir.SNAPSHOTS))) {
                for (Disk.FileSize file : directory.list()) {
                    if (!directory.equals(root) || file.name().equals(DataDir.PEERS)) {
                        remember(directory, file.name());
                    }
                }
            }
            incarnation = readIncarnation();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(""));
        }
    }

    /// Does not list the directory, as [DataDir#readNote] would.
    private String readIncarnation() throws IOException {
        if (root.fileKey(DataDir.INCARNATION) == null) {
            return "";
        }
        try (DiskFile file = root.open(DataDir.INCARNATION, Disk.OpenMode.READ)) {
            return DataDir.readNote(file);
        }
    }

    private void remember(Disk directory, String name) throws IOException {
        boolean isSnapshot = name.endsWith(SnapshotFormat.SUFFIX);
        Object key = isSnapshot || name.equals(DataDir.PEERS) || name.endsWith(SegmentFormat.SEGMENT_SUFFIX)
                ? directory.fileKey(name)
                : null;
        if (key != null) {
            (isSnapshot ? snapshots : openFiles).put(directory.path(name), new PinnedFile(directory, name, key));
        }
    }

    private void forget(String path) {
        openFiles.remove(path);
        snapshots.remove(path);
    }

    /// Whether the directory is known to be lost. If so, the caller leaves a change undone, and the member cannot continue in place.
    public synchronized boolean missesChange() {
        hasMissedChange |= loss != null;
        return loss != null;
    }

    public boolean hasMissedChange() {
        return hasMissedChange;
    }

    /// Looks at the directory, and returns what has happened to it; null if no loss shows. Only [#check] ends a loss.
    public synchronized @Nullable String findLoss() {
        return loss == null ? check() : loss;
    }

    /// Like [#findLoss], but also notices that the member's files are back in their place.
    public synchronized @Nullable String check() {
        try {
            if (incarnation != null && !wasOverwritten) {
                loss = compare();
            }
        } catch (IOException | StorageException e) {
            // a failing disk stops the member at its next write, and a lack of file descriptors passes
        }
        return loss;
    }

    private @Nullable String compare() throws IOException {
        // first, because this member may have no permission to look into another directory
        if (!Objects.equals(rootKey, root.fileKey(""))) {
            return root.path("") + " was deleted, moved or replaced";
        }
        for (String path : openFiles.keySet()) {
            if (isGone(path)) {
                return path + " was deleted, moved or replaced";
            }
        }
        wasOverwritten = Objects.requireNonNull(endOfLog).isOverwritten();
        if (wasOverwritten || root.fileKey(DataDir.IDENTITY) == null || !readIncarnation().equals(incarnation)) {
            return "the files in " + root.path("") + " were deleted or overwritten";
        }
        // one missing snapshot is no loss, because a start can use the other
        List<PinnedFile> known = List.copyOf(snapshots.values());
        for (PinnedFile snapshot : known) {
            if (snapshot.directory.fileKey(snapshot.name) != null || !snapshots.containsValue(snapshot)) {
                return null;
            }
        }
        if (!known.isEmpty()) {
            return "the snapshots in " + root.path(DataDir.SNAPSHOTS) + " were deleted or moved";
        }
        if (rootKey != null && root.fileKey(DataDir.SNAPSHOTS) == null) {
            // clean-up jobs delete empty directories
            root.directory(DataDir.SNAPSHOTS);
            root.sync();
        }
        return null;
    }

    /// Looks the file up again at the end, because the member itself may have deleted it meanwhile.
    private boolean isGone(String path) throws IOException {
        PinnedFile file = openFiles.get(path);
        return file != null && !file.key.equals(file.directory.fileKey(file.name)) && file.equals(openFiles.get(path));
    }

    private final class GuardedDisk implements Disk {
        private final Disk directory;
        private final boolean isRoot;

        GuardedDisk(Disk directory, boolean isRoot) {
            this.directory = directory;
            this.isRoot = isRoot;
        }

        private Disk owned() throws IOException {
            if (loss != null || (isGone(root.path(DataDir.PEERS)) && findLoss() != null)) {
                throw new IOException("the member has lost its data directory: " + loss);
            }
            return directory;
        }

        @Override
        public DiskFile open(String name, OpenMode mode) throws IOException {
            return owned().open(name, mode);
        }

        @Override
        public void rename(String from, String to) throws IOException {
            Disk owned = owned();
            forget(path(from));
            forget(path(to));
            owned.rename(from, to);
            if (!isRoot) {
                remember(directory, to);
            }
        }

        @Override
        public void delete(String name) throws IOException {
            Disk owned = owned();
            forget(path(name));
            owned.delete(name);
        }

        @Override
        public boolean hasHardLinks(String name) throws IOException {
            return owned().hasHardLinks(name);
        }

        @Override
        public @Nullable Object fileKey(String name) throws IOException {
            return directory.fileKey(name);
        }

        @Override
        public List<FileSize> list() throws IOException {
            return owned().list();
        }

        @Override
        public void sync() throws IOException {
            owned().sync();
        }

        @Override
        public Disk directory(String name) throws IOException {
            return new GuardedDisk(owned().directory(name), false);
        }

        @Override
        public long freeBytes() {
            return directory.freeBytes();
        }

        @Override
        public @Nullable Closeable lock(String name) throws IOException {
            return owned().lock(name);
        }

        @Override
        public String path(String name) {
            return directory.path(name);
        }
    }
}
