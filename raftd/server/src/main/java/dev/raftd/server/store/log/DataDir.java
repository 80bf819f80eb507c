package dev.raftd.server.store.log;

import dev.raftd.Invariant;
import dev.raftd.MemberIds;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.server.store.legacy.OldDirectories;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A member's data directory. Opening it takes the lock and verifies the owner.
///
///     LOCK        locked while raftd is running, like `peers`, which clean-up jobs do not take for an unused file
///     identity    member, cluster, format version, checksum; written last when the directory is created
///     incarnation the directory id, the start counter, and recent start ids; see also [OldDirectories#incarnationFile]
///     peers       the known incarnations of the other members
///     exit        why the last process exited, for display; missing while a process is running
///     incidents   recent incidents of this member, for display
///     samples     this member's measurements from the last hour, for display
///     leaders     when this member first saw each of the recent leaders, for display
///     removed     empty marker file: the member has been removed from the cluster and is no longer needed
///     reserve     space for essential writes on a full disk; see [SpaceReserve]
///     founders    the members with which `raftd restore` or `raftd recover` created the directory; read before the first start
///     unfinished  the directory is being created from a backup, or replaced; see [DataDirRewrite]
///     address     with `move` and `duplicate`: where the member runs; see [AddressFiles]
///     self-repair the progress of a repair; see [RepairFiles]
///     wal/        the segmented log, the [Verdicts] on this data, and its [PartingMarks]
///     snap/       snapshots
public final class DataDir implements AutoCloseable {
    static final String WAL = "wal";
    static final String SNAPSHOTS = "snap";
    static final String LOCK = "LOCK";
    static final String IDENTITY = "identity";
    static final String INCARNATION = "incarnation";
    static final String PEERS = "peers";
    private static final String EXIT = "exit";
    private static final int NOTE_BYTES_MAX = 4 << 20;
    private static final String REMOVED = "removed";
    /// The version of a new directory, until its store has a format level.
    private static final int VERSION_MIN = 1;
    /// The newest version; see [#raiseVersion].
    private static final int VERSION = 8;
    private static final int IDENTITY_BYTES_MAX = 4096;
    private static final Pattern IDENTITY_TEXT = Pattern
            .compile("(raftd data directory, format (\\d{1,9})\n(?:.*\n)*?)checksum ([0-9a-f]{8})\n");
    private static final Pattern VERSION_1_TEXT = Pattern.compile("[^\n]*\nnode (\\d{1,20})\ncluster ([0-9a-f]{16})\n");

    private final Disk root;
    private final Identity identity;
    private final Closeable lock;
    private Closeable peersLock = () -> {};
    private boolean isNew;

    DataDir(Disk root, Identity identity, Closeable lock, boolean isNew) {
        this.root = root;
        this.identity = identity;
        this.lock = lock;
        this.isNew = isNew;
    }

    /// Locks the directory and verifies its owner. If the directory is empty, [CrashRecovery#open] initializes it for this member.
    ///
    /// @throws StorageException LOCKED, OTHER_MEMBER, OTHER_CLUSTER, NEWER_FORMAT, NOT_WRITABLE, CORRUPT, IO
    public static DataDir open(Disk root, Identity identity) {
        try {
            Closeable lock = lock(root);
            try {
                Identity found = read(root);
                if (found != null) {
                    requireSameOwner(root, identity, found);
                }
                return new DataDir(root, identity, lock, found == null);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open the data directory " + root.path(""));
        }
    }

    static Closeable lock(Disk root) throws IOException {
        Closeable lock = lockIfFree(root);
        if (lock == null) {
            throw new StorageException(StorageFault.LOCKED, "another raftd process is using the data directory " + root.path(""),
                    "Stop it, or use another directory for this member.");
        }
        return lock;
    }

    private static void requireSameOwner(Disk root, Identity expected, Identity found) {
        if (found.clusterId() != expected.clusterId()) {
            throw new StorageException(StorageFault.OTHER_CLUSTER,
                    root.path("") + " belongs to cluster " + Identity.hex(found.clusterId()) + ", not "
                            + Identity.hex(expected.clusterId()),
                    "Check --data-dir and --peers.");
        }
        if (found.memberId() != expected.memberId()) {
            throw new StorageException(StorageFault.OTHER_MEMBER,
                    root.path("") + " belongs to " + MemberIds.member(found.memberId()) + ", not "
                            + Long.toUnsignedString(expected.memberId()),
                    "Check --data-dir and --id.");
        }
    }

    /// Keeps other processes from opening the directory. Returns null if one already has.
    public static @Nullable Closeable lockIfFree(Disk root) throws IOException {
        Closeable lock = root.lock(LOCK);
        if (lock == null || !DataDirRewrite.has(root, PEERS)) {
            return lock;
        }
        boolean isFree = false;
        try (Closeable peers = root.lock(PEERS)) {
            isFree = peers != null;
        } finally {
            if (!isFree) {
                lock.close();
            }
        }
        return isFree ? lock : null;
    }

    /// Whether a running member uses the directory.
    ///
    /// @throws StorageException IO
    public static boolean isLocked(Disk root) {
        try (Closeable lock = lockIfFree(root)) {
            return lock == null;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot check " + root.path(LOCK));
        }
    }

    /// The directory's owner, null if it has none yet. Takes no lock.
    ///
    /// @throws StorageException NEWER_FORMAT, CORRUPT, NOT_WRITABLE (unreadable), IO
    public static @Nullable Identity identityOf(Disk root) {
        try {
            return read(root);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(IDENTITY));
        }
    }

    /// Like [#identityOf], but also returns null if the file is damaged.
    public static @Nullable Identity identityUnlessDamaged(Disk root) {
        try {
            return identityOf(root);
        } catch (StorageException e) {
            if (e.code() != StorageFault.CORRUPT) {
                throw e;
            }
            return null;
        }
    }

    /// Verifies that a directory without an owner contains no data: it is new, or its creation was interrupted. Takes no lock.
    ///
    /// @throws StorageException CORRUPT (it has data, but the identity is missing), NOT_WRITABLE (unreadable), IO
    public static void requireNothingStored(Disk root) {
        try {
            CrashRecovery.requireNothingStored(root.directory(WAL), root.directory(SNAPSHOTS));
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(""));
        }
    }

    private static @Nullable Identity read(Disk root) throws IOException {
        DataDirRewrite.requireFinished(root);
        if (root.list().stream().noneMatch(f -> f.name().equals(IDENTITY))) {
            return null;
        }
        return parse(root, identityText(root));
    }

    private static String identityText(Disk root) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(IDENTITY_BYTES_MAX);
        try (DiskFile file = root.open(IDENTITY, Disk.OpenMode.READ)) {
            DiskIo.read(file, bytes, 0);
        }
        return StandardCharsets.ISO_8859_1.decode(bytes.flip()).toString();
    }

    private static Identity parse(Disk root, String text) {
        Matcher envelope = IDENTITY_TEXT.matcher(text);
        if (!envelope.matches() || !envelope.group(3).equals(checksum(envelope.group(1)))) {
            throw corrupt(root, "its checksum does not match");
        }
        int version = Integer.parseInt(envelope.group(2));
        if (version > VERSION) {
            throw new StorageException(StorageFault.NEWER_FORMAT,
                    root.path("") + " has format version " + version + ", but this raftd supports version " + VERSION,
                    "Use the raftd version that wrote it, or a newer one.");
        }
        Matcher fields = VERSION_1_TEXT.matcher(envelope.group(1));
        if (!fields.matches()) {
            throw corrupt(root, "its contents are invalid");
        }
        return new Identity(Long.parseUnsignedLong(fields.group(1)), Long.parseUnsignedLong(fields.group(2), 16));
    }

    private static StorageException corrupt(Disk root, String problem) {
        return StorageException.corrupt(new Damage(root.path(IDENTITY), 0, 0, Damage.UNKNOWN), problem);
    }

    private static String checksum(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return String.format(Locale.ROOT, "%08x", PositionChecksum.plain(ByteBuffer.wrap(bytes), 0, bytes.length));
    }

    public Identity identity() {
        return identity;
    }

    /// Whether a restore or an import has created the directory, and no member has started on it.
    public boolean isUnstarted() {
        return DataDirRewrite.foundersIfUnstarted(root) != null;
    }

    /// True if nothing has ever been stored here, so the member must be bootstrapped. False after [CrashRecovery#open].
    public boolean isNew() {
        return isNew;
    }

    Disk wal() throws IOException {
        return root.directory(WAL);
    }

    Disk snapshots() throws IOException {
        return root.directory(SNAPSHOTS);
    }

    /// The space reserved for a full disk.
    ///
    /// @param sizeBytes 0 for none
    SpaceReserve reserve(long sizeBytes) throws IOException {
        return SpaceReserve.open(root, sizeBytes);
    }

    /// Makes the subdirectories durable.
    void sync() throws IOException {
        root.sync();
    }

    /// Called once the first segment is durable: from now on, a directory without a segment is damaged.
    void writeIdentity() throws IOException {
        writeIdentity(VERSION_MIN);
    }

    /// Makes releases that support only earlier versions refuse the directory before they change anything in it. Does nothing if the
    /// directory already has this version or a later one.
    ///
    /// @throws StorageException NO_SPACE, IO
    public synchronized void raiseVersion(int version) {
        Invariant.check(version <= VERSION, "unknown version %d of the data directory", version);
        try {
            Matcher stored = IDENTITY_TEXT.matcher(identityText(root));
            if (stored.matches() && Integer.parseInt(stored.group(2)) < version) {
                writeIdentity(version);
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write " + root.path(IDENTITY));
        }
    }

    private void writeIdentity(int version) throws IOException {
        String text = "raftd data directory, format " + version + "\nnode " + Long.toUnsignedString(identity.memberId()) + "\ncluster "
                + Identity.hex(identity.clusterId()) + "\n";
        String temporary = IDENTITY + DiskIo.TEMPORARY_SUFFIX;
        try (DiskFile file = root.open(temporary, Disk.OpenMode.CREATE)) {
            byte[] bytes = (text + "checksum " + checksum(text) + "\n").getBytes(StandardCharsets.ISO_8859_1);
            DiskIo.write(file, ByteBuffer.wrap(bytes), 0);
            file.sync();
        }
        root.rename(temporary, IDENTITY);
        root.sync();
        isNew = false;
    }

    /// Increments the start counter durably, before other members can learn of this incarnation. Call it once, after [CrashRecovery#open].
    ///
    /// @param newDirectoryId random id for the directory, used only if it has none yet
    /// @param startId        random id that identifies this run of the process
    /// @throws StorageException CORRUPT, NO_SPACE, IO
    public StartRecord start(long newDirectoryId, long startId) {
        try (SmallFile file = SmallFile.open(root, incarnationFile(), identity.clusterId(), StartRecord.BYTES_MAX,
                StartRecord.none(newDirectoryId).encode())) {
            StartRecord start = StartRecord.decode(file.content()).next(startId);
            file.replace(start.encode());
            return start;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open " + root.path(INCARNATION));
        }
    }

    /// What [#start] would return, with the start id 0. Null if the member has never started on this directory.
    ///
    /// @throws StorageException CORRUPT, NO_SPACE, IO
    public @Nullable StartRecord nextStart() {
        try {
            if (!DataDirRewrite.has(root, incarnationFile())) {
                return null;
            }
            try (SmallFile file = SmallFile.open(root, incarnationFile(), identity.clusterId(), StartRecord.BYTES_MAX, new byte[0])) {
                return StartRecord.decode(file.content()).next(0);
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open " + root.path(INCARNATION));
        }
    }

    private String incarnationFile() throws IOException {
        return OldDirectories.incarnationFile(root.list().stream().map(Disk.FileSize::name).toList(), INCARNATION);
    }

    /// Opens the file that stores the known incarnations of the other members. The file is initially empty.
    ///
    /// @param bytesMax maximum size of its content
    /// @throws StorageException CORRUPT, NO_SPACE, IO
    public SmallFile peers(int bytesMax) {
        try {
            SmallFile file = SmallFile.open(root, PEERS, identity.clusterId(), bytesMax, new byte[0]);
            // last, because closing any descriptor of a file releases its lock
            peersLock = Objects.requireNonNullElse(root.lock(PEERS), peersLock);
            return file;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open " + root.path(PEERS));
        }
    }

    /// The content of [#peers] in the directory of a stopped member. Changes nothing.
    ///
    /// @throws StorageException CORRUPT
    public static byte[] readPeers(Disk root, long clusterId, int bytesMax) throws IOException {
        return SmallFile.contentOf(root, PEERS, clusterId, bytesMax);
    }

    /// Returns and deletes the exit reason of the previous process; null if it stored none.
    ///
    /// @throws StorageException IO
    public @Nullable String takeExitReason() {
        String reason = readNote(EXIT);
        try {
            if (reason != null) {
                root.delete(EXIT);
            }
            return reason;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + root.path(EXIT));
        }
    }

    /// Reads the exit reason without opening the data directory; null if there is none.
    ///
    /// @throws StorageException IO
    static @Nullable String readExitReason(Disk root) {
        return readNote(root, EXIT);
    }

    /// Stores the exit reason of this process.
    ///
    /// @throws StorageException NO_SPACE, IO
    public void writeExitReason(String reason) {
        writeNote(EXIT, reason + "\n");
    }

    /// Reads a note, which is text used only for display; null if there is none. After a crash, it may be outdated.
    ///
    /// @throws StorageException IO
    public @Nullable String readNote(String name) {
        return readNote(root, name);
    }

    public static @Nullable String readNote(Disk root, String name) {
        try {
            if (root.list().stream().noneMatch(f -> f.name().equals(name))) {
                return null;
            }
            try (DiskFile file = root.open(name, Disk.OpenMode.READ)) {
                return readNote(file);
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(name));
        }
    }

    static String readNote(DiskFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), NOTE_BYTES_MAX));
        DiskIo.read(file, bytes, 0);
        return StandardCharsets.UTF_8.decode(bytes.flip()).toString().strip();
    }

    /// Writes a note, which is text used only for display. The file is not synced, because a sync would delay the log.
    ///
    /// @throws StorageException NO_SPACE, IO
    public void writeNote(String name, String text) {

        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        String temporary = name + DiskIo.TEMPORARY_SUFFIX;
        try {
            try (DiskFile file = root.open(temporary, Disk.OpenMode.CREATE)) {
                DiskIo.write(file, ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, NOTE_BYTES_MAX)), 0);
            }
            root.rename(temporary, name);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write " + root.path(name));
        }
    }

    /// Records that the member was removed and the cluster no longer needs it. This prevents the member from starting again.
    ///
    /// @throws StorageException NO_SPACE, IO
    public void markRemoved() {
        try (DiskFile file = root.open(REMOVED, Disk.OpenMode.CREATE)) {
            file.sync();
            root.sync();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write " + root.path(REMOVED));
        }
    }

    /// Whether the directory belongs to a removed member. Takes no lock.
    ///
    /// @throws StorageException NOT_WRITABLE (unreadable), IO
    public static boolean isMarkedRemoved(Disk root) {
        return hasFile(root, REMOVED);
    }

    /// @throws StorageException NOT_WRITABLE (unreadable), IO
    public static boolean hasFile(Disk root, String name) {
        try {
            return root.list().stream().anyMatch(f -> f.name().equals(name));
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(""));
        }
    }

    /// Releases the lock. Close the log first.
    @Override
    public void close() {
        try (lock) {
            peersLock.close();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot unlock " + root.path(LOCK));
        }
    }
}
