package dev.raftd.server.store.log;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.server.store.log.SnapshotFormat.SnapshotSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's snapshots. Each is a file of checksummed chunks that is written, synced and verified before it gets its final name.
/// Thread-safe.
public final class SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);

    /// A snapshot file.
    ///
    /// @param received whether it was received from a leader rather than taken by this member
    /// @param file     its name
    public record Info(SnapshotMetadata metadata, boolean received, String file, long sizeBytes) {}

    private final Disk disk;
    private final long clusterId;
    private final SpaceReserve reserve;
    /// Immutable and replaced as a whole, so that the raft loop and status requests can read it while another thread waits for the disk.
    private volatile List<Info> infos = List.of();
    private final List<String> unreadable = new ArrayList<>();
    /// Files that were opened for loading or sending, and may still be open.
    private final Set<String> everOpened = new HashSet<>();
    /// Files that are open for reading values, once for each reader.
    private final List<String> withReaders = new ArrayList<>();
    private volatile long indexFileBytes;
    private long nextTemporaryId;

    private SnapshotStore(Disk disk, long clusterId, SpaceReserve reserve) {
        this.disk = disk;
        this.clusterId = clusterId;
        this.reserve = reserve;
    }

    /// Opens the store without reserved space.
    static SnapshotStore open(Disk disk, long clusterId) throws IOException {
        return open(disk, clusterId, SpaceReserve.none(disk));
    }

    /// Opens the store: reads the headers of all snapshots, deletes unfinished files, and syncs the directory, in case a previous
    /// process failed to do so.
    ///
    /// @param reserve space to use when the disk is full
    static SnapshotStore open(Disk disk, long clusterId, SpaceReserve reserve) throws IOException {
        disk.sync();
        SnapshotStore store = new SnapshotStore(disk, clusterId, reserve);
        for (Disk.FileSize file : disk.list()) {
            if (file.name().endsWith(DiskIo.TEMPORARY_SUFFIX)) {
                disk.delete(file.name());
            } else if (file.name().endsWith(SnapshotFormat.SUFFIX)) {
                store.adopt(file);
            } else if (file.name().equals(SnapshotFormat.INDEX_NAME)) {
                store.indexFileBytes = file.sizeBytes();
            }
        }
        return store;
    }

    /// Opens a store that contains only the snapshot with the highest index. Changes nothing and logs nothing, so it may run during
    /// [CrashRecovery]. The store is empty if there is no snapshot, or if that snapshot's header is invalid.
    ///
    /// @param dataDir the data directory, opened read-only
    public static SnapshotStore openNewest(Disk dataDir, long clusterId) throws IOException {
        Disk disk = dataDir.directory(DataDir.SNAPSHOTS);
        SnapshotStore store = new SnapshotStore(disk, clusterId, SpaceReserve.none(disk));
        Optional<Disk.FileSize> newest = DiskIo.listIfExists(disk).stream().filter(file -> file.name().endsWith(SnapshotFormat.SUFFIX))
                .max(Comparator.comparingLong(file -> SnapshotFormat.index(file.name())));
        try {
            if (newest.isPresent()) {
                store.add(store.readHeader(newest.get()));
            }
        } catch (BadBytesException e) {
            // recovery reports it
        }
        return store;
    }

    private void adopt(Disk.FileSize file) throws IOException {
        try {
            add(readHeader(file));
        } catch (BadBytesException e) {
            LOG.warn("snapshot {} cannot be used: {}", disk.path(file.name()), e.getMessage());
            unreadable.add(file.name());
        }
    }

    private Info readHeader(Disk.FileSize file) throws IOException, BadBytesException {
        try (DiskFile opened = disk.open(file.name(), Disk.OpenMode.READ)) {
            SnapshotMetadata metadata = new SnapshotCursor(opened, clusterId).metadata();
            SnapshotSource source = SnapshotFormat.source(file.name());
            if (!file.name().equals(SnapshotFormat.name(metadata, source))) {
                throw new BadBytesException(0, "the file name does not match the snapshot's index " + metadata.index());
            }
            return new Info(metadata, source == SnapshotSource.RECEIVED, file.name(), file.sizeBytes());
        }
    }

    /// Starts a snapshot of the member's own state machine.
    ///
    /// @throws StorageException NO_SPACE, IO
    public SnapshotWriter begin(SnapshotMetadata metadata) {
        return begin(metadata, Pacer.none());
    }

    /// Like [#begin(SnapshotMetadata)], but writes and verifies the file in the pacer's steps.
    public SnapshotWriter begin(SnapshotMetadata metadata, Pacer pacer) {
        return begin(metadata, createUnfinished(pacer, false));
    }

    /// Starts the next index file. It replaces the previous one when it is committed, and never uses reserved space.
    ///
    /// @throws StorageException NO_SPACE, IO
    public SnapshotWriter beginIndex(SnapshotMetadata metadata) {
        return begin(metadata, createUnfinished(Pacer.none(), true));
    }

    private SnapshotWriter begin(SnapshotMetadata metadata, UnfinishedSnapshot target) {
        try {
            return new SnapshotWriter(target, clusterId, metadata);
        } catch (IOException e) {
            throw target.failed(e);
        }
    }

    /// Starts receiving the raw snapshot bytes that a peer reads with [#openRaw]. Several snapshots may be received concurrently.
    ///
    /// @throws StorageException NO_SPACE, IO
    public IncomingSnapshot receive() {
        return new IncomingSnapshot(createUnfinished(Pacer.forCatchUp(), false));
    }

    private synchronized UnfinishedSnapshot createUnfinished(Pacer pacer, boolean isIndex) {
        String name = nextTemporaryId++ + DiskIo.TEMPORARY_SUFFIX;
        try {
            return new UnfinishedSnapshot(name, create(name, isIndex), pacer, isIndex);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot create " + disk.path(name));
        }
    }

    private DiskFile create(String name, boolean isIndex) throws IOException {
        try {
            return disk.open(name, Disk.OpenMode.CREATE);
        } catch (DiskException e) {
            if (!DiskException.isNoSpace(e) || isIndex || !reserve.release()) {
                throw e;
            }
            return disk.open(name, Disk.OpenMode.CREATE);
        }
    }

    /// Opens a snapshot's content, which is verified chunk by chunk.
    ///
    /// @throws StorageException MISSING, CORRUPT, IO
    public SnapshotReader open(SnapshotMetadata metadata) {
        Info info = require(metadata);
        DiskFile file = openFile(info);
        try {
            return new SnapshotReader(this, info, file, new SnapshotCursor(file, clusterId));
        } catch (BadBytesException e) {
            closeUnused(file);
            throw corrupt(info, e);
        } catch (IOException e) {
            closeUnused(file);
            throw StorageException.of(e, "cannot read " + path(info.file()));
        }
    }

    /// Opens the content of the index file; null if there is none.
    ///
    /// @throws StorageException CORRUPT, OTHER_CLUSTER, NEWER_FORMAT, IO
    public @Nullable SnapshotReader openIndex() {
        DiskFile file = null;
        try {
            file = disk.open(SnapshotFormat.INDEX_NAME, Disk.OpenMode.READ);
            SnapshotCursor cursor = new SnapshotCursor(file, clusterId);
            SnapshotReader reader = new SnapshotReader(this, new Info(cursor.metadata(), false, SnapshotFormat.INDEX_NAME, file.size()),
                    file,
                    cursor);
            file = null;
            return reader;
        } catch (BadBytesException e) {
            throw corrupt(new Info(SnapshotMetadata.EMPTY, false, SnapshotFormat.INDEX_NAME, 0), e);
        } catch (IOException e) {
            if (DiskException.isMissing(e)) {
                return null;
            }
            throw StorageException.of(e, "cannot read " + path(SnapshotFormat.INDEX_NAME));
        } finally {
            if (file != null) {
                closeUnused(file);
            }
        }
    }

    /// Deletes the index file if there is one. A failure is only logged, because every start checks the file.
    public void deleteIndex() {
        try {
            DiskIo.discard(disk, SnapshotFormat.INDEX_NAME);
            indexFileBytes = 0;
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", path(SnapshotFormat.INDEX_NAME), e.getMessage());
        }
    }

    /// Tells snapshots with the same index and term apart, such as those before and after a recovery. Reads only the file's checksum.
    ///
    /// @throws StorageException MISSING, IO
    public int checksum(SnapshotMetadata metadata) {
        Info info = require(metadata);
        try (DiskFile file = openRead(info)) {
            ByteBuffer checksum = ByteBuffer.allocate(Integer.BYTES);
            DiskIo.read(file, checksum, info.sizeBytes() - Integer.BYTES);
            return checksum.getInt(0);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + path(info.file()));
        }
    }

    /// Opens a snapshot's content for reading values.
    ///
    /// @throws StorageException MISSING, IO
    public synchronized ValueFile openValues(SnapshotMetadata metadata) {
        Info info = require(metadata);
        try {
            ValueFile values = new SnapshotValues(this, info, openRead(info), SnapshotFormat.header(clusterId, info.metadata()).limit());
            withReaders.add(info.file());
            return values;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open " + path(info.file()));
        }
    }

    void closeValues(Info info, DiskFile file) {
        closeUnused(file);
        synchronized (this) {
            withReaders.remove(info.file());
        }
    }

    /// Opens the raw file for sending, after verifying it completely.
    ///
    /// @throws StorageException MISSING, CORRUPT, IO
    public RawSnapshot openRaw(SnapshotMetadata metadata) {
        Info info = require(metadata);
        DiskFile file = openFile(info);
        try {
            SnapshotCursor cursor = new SnapshotCursor(file, clusterId);
            cursor.drain();
            return new RawSnapshot(info, file, cursor.checksum());
        } catch (BadBytesException e) {
            closeUnused(file);
            throw corrupt(info, e);
        } catch (IOException e) {
            closeUnused(file);
            throw StorageException.of(e, "cannot read " + path(info.file()));
        }
    }

    /// Opens a file that may shrink once it is no longer in [#list].
    DiskFile openRead(Info info) throws IOException {
        return disk.open(info.file(), Disk.OpenMode.READ);
    }

    SnapshotCursor cursor(DiskFile file) throws IOException, BadBytesException {
        return new SnapshotCursor(file, clusterId);
    }

    /// Opens a file that stays readable after it is deleted.
    private synchronized DiskFile openFile(Info info) {
        try {
            DiskFile file = openRead(info);
            everOpened.add(info.file());
            return file;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open " + disk.path(info.file()));
        }
    }

    private static void closeUnused(DiskFile file) {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("cannot close a snapshot: {}", e.getMessage());
        }
    }

    private Info require(SnapshotMetadata metadata) {
        return list().stream().filter(i -> i.metadata().index() == metadata.index() && i.metadata().term() == metadata.term()).findFirst()
                .orElseThrow(() -> new StorageException(StorageFault.MISSING, "there is no snapshot of index " + metadata.index(),
                        "Use the newest one."));
    }

    /// Verifies the whole file; returns the problem, null if there is none.
    @Nullable
    BadBytesException problem(Info info) throws IOException {
        try (DiskFile file = disk.open(info.file(), Disk.OpenMode.READ)) {
            new SnapshotCursor(file, clusterId).drain();
            return null;
        } catch (BadBytesException e) {
            return e;
        }
    }

    StorageException corrupt(Info info, BadBytesException e) {
        return StorageException.corruptSnapshot(new Damage(path(info.file()), e.offset(), 1, info.metadata().index()),
                String.valueOf(e.getMessage()));
    }

    /// All snapshots with valid headers, newest first.
    public List<Info> list() {
        return infos;
    }

    /// The size of the complete snapshots and the index file.
    public long fileBytes() {
        return infos.stream().mapToLong(Info::sizeBytes).sum() + indexFileBytes;
    }

    /// Files with invalid headers.
    synchronized List<String> unreadable() {
        return List.copyOf(unreadable);
    }

    String path(String file) {
        return disk.path(file);
    }

    private synchronized void add(Info info) {
        unreadable.remove(info.file());
        infos = Stream.concat(without(info.file()), Stream.of(info))
                .sorted(Comparator.comparingLong((Info i) -> i.metadata().index()).thenComparingLong(i -> i.metadata().term()).reversed())
                .toList();
    }

    private Stream<Info> without(String file) {
        return infos.stream().filter(i -> !i.file().equals(file));
    }

    /// Excludes a snapshot from use. The file is kept for analysis until it is old enough for [#retain] to delete it.
    synchronized void exclude(Info info) {
        infos = without(info.file()).toList();
        unreadable.add(info.file());
    }

    /// Keeps the `count` newest snapshots up to an index, and deletes older ones. Open files stay readable.
    ///
    /// @param upTo  index of the newest snapshot recorded in the log; later snapshots came from a leader and may never be installed, so
    ///              they do not count
    /// @param pacer divides the work into steps, because freeing a large file at once can stall the whole disk
    /// @throws StorageException IO
    public void retain(int count, long upTo, Pacer pacer) {
        List<DiskFile> deleted = new ArrayList<>();
        try {
            synchronized (this) {
                List<String> old = olderFiles(count, upTo);
                old.forEach(name -> openToShrink(name, pacer).ifPresent(deleted::add));
                delete(old);
            }
            deleted.forEach(file -> shrink(file, pacer));
        } finally {
            deleted.forEach(SnapshotStore::closeUnused);
        }
    }

    private List<String> olderFiles(int count, long upTo) {
        List<Info> known = infos.stream().filter(i -> i.metadata().index() <= upTo).toList();
        if (known.size() < count || count < 1) {
            return List.of();
        }
        long oldest = known.get(count - 1).metadata().index();
        List<String> old = new ArrayList<>(unreadable.stream().filter(f -> SnapshotFormat.index(f) < oldest).toList());
        infos.stream().filter(i -> i.metadata().index() < oldest).map(Info::file).forEach(old::add);
        return old;
    }

    /// An open file keeps its space after it is deleted. Empty if a transfer or a hard link may still need the contents.
    private Optional<DiskFile> openToShrink(String name, Pacer pacer) {
        boolean isLarge = infos.stream().anyMatch(i -> i.file().equals(name) && i.sizeBytes() > pacer.largeStepBytes());
        try {
            boolean mayShrink = isLarge && pacer.isPacing() && !everOpened.contains(name) && !withReaders.contains(name)
                    && !disk.hasHardLinks(name);
            return mayShrink ? Optional.of(disk.open(name, Disk.OpenMode.WRITE)) : Optional.empty();
        } catch (IOException e) {
            LOG.debug("cannot free the space of {} in steps: {}", disk.path(name), e.getMessage());
            return Optional.empty();
        }
    }

    /// Closing the file frees whatever is left.
    private static void shrink(DiskFile deleted, Pacer pacer) {
        try {
            long sizeBytes = deleted.size();
            for (long stepBytes = pacer.freeStepBytes(sizeBytes); sizeBytes > 0 && pacer.isPacing(); pacer.pause()) {
                sizeBytes = Math.max(0, sizeBytes - stepBytes);
                deleted.truncate(sizeBytes);
            }
        } catch (IOException e) {
            LOG.debug("cannot free the space of a deleted snapshot in steps: {}", e.getMessage());
        }
    }

    /// Deletes a snapshot.
    synchronized void delete(Info info) {
        delete(List.of(info.file()));
    }

    private void delete(List<String> files) {
        try {
            for (String file : files) {
                // the scrub reports a listed file that is missing as damage
                infos = without(file).toList();
                disk.delete(file);
                unreadable.remove(file);
                everOpened.remove(file);
            }
            if (!files.isEmpty()) {
                disk.sync();
                LOG.debug("deleted snapshots {}", files);
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete old snapshots");
        }
    }

    /// A leader can send a snapshot again after this member has installed it. Replacing the file would not free its space while the
    /// store reads values from it, and would hide those values from the scrub.
    private synchronized boolean renameUnlessInUse(String temporary, Info info) throws IOException {
        boolean isInUse = withReaders.contains(info.file()) && infos.stream().anyMatch(i -> i.file().equals(info.file()));
        if (!isInUse) {
            disk.rename(temporary, info.file());
        }
        return !isInUse;
    }

    /// A snapshot file that has no final name yet.
    final class UnfinishedSnapshot implements SnapshotWriter.Target {
        private final String name;
        private final DiskFile file;
        private final Pacer pacer;
        private final boolean isIndex;
        private long syncedOffset;
        private DiskFile.PendingSync pendingSync = DiskFile.PendingSync.NONE;
        private boolean done;

        UnfinishedSnapshot(String name, DiskFile file, Pacer pacer, boolean isIndex) {
            this.isIndex = isIndex;
            this.name = name;
            this.file = file;
            this.pacer = pacer;
        }

        /// Writes the remaining bytes, using reserved space if necessary, because a snapshot allows old segments to be released.
        ///
        /// @return the position after them
        @Override
        public long write(ByteBuffer bytes, long offset) throws IOException {
            stopIfCancelled();
            if (offset - syncedOffset >= pacer.stepBytes()) {
                syncStep();
                syncedOffset = offset;
                pacer.pause();
            }
            int start = bytes.position();
            try {
                return DiskIo.write(file, bytes, offset);
            } catch (DiskException e) {
                if (!DiskException.isNoSpace(e) || isIndex || !reserve.release()) {
                    throw e;
                }
                return DiskIo.write(file, bytes, offset + bytes.position() - start);
            }
        }

        private void syncStep() throws IOException {
            pendingSync.await();
            if (pacer.overlapsSyncs()) {
                pendingSync = file.startSync();
            } else {
                file.sync();
            }
        }

        private void stopIfCancelled() {
            if (pacer.isCancelled()) {
                shrink(file, pacer);
                close();
                throw new CancellationException("the snapshot in " + disk.path(name) + " is no longer needed");
            }
        }

        @Override
        public void complete() {
            var _ = commit(SnapshotSource.OWN);
        }

        @Override
        public StorageException failed(IOException e) {
            close();
            return StorageException.of(e, "cannot write a snapshot to " + disk.path(name));
        }

        /// Syncs the file, verifies it, renames it, and syncs the directory, in this order.
        SnapshotMetadata commit(SnapshotSource source) {
            try {
                pendingSync.await();
                file.sync();
                SnapshotMetadata metadata = verify();
                Info info = new Info(metadata, source == SnapshotSource.RECEIVED,
                        isIndex ? SnapshotFormat.INDEX_NAME : SnapshotFormat.name(metadata, source), file.size());
                if (!renameUnlessInUse(name, info)) {
                    close();
                    return metadata;
                }
                DiskIo.syncDirectory(disk);
                done = true;
                file.close();
                if (isIndex) {
                    indexFileBytes = info.sizeBytes();
                } else {
                    add(info);
                }
                return metadata;
            } catch (BadBytesException e) {
                close();
                throw StorageException.corrupt(new Damage(disk.path(name), e.offset(), 1, Damage.UNKNOWN), String.valueOf(e.getMessage()));
            } catch (IOException e) {
                throw failed(e);
            }
        }

        private SnapshotMetadata verify() throws IOException, BadBytesException {
            SnapshotCursor cursor = new SnapshotCursor(file, clusterId);
            long bytesSincePause = 0;
            for (ByteBuffer chunk = cursor.next(); chunk != null; chunk = cursor.next()) {
                stopIfCancelled();
                bytesSincePause += chunk.remaining();
                if (bytesSincePause >= pacer.largeStepBytes()) {
                    bytesSincePause = 0;
                    pacer.pause();
                }
            }
            return cursor.metadata();
        }

        /// Deletes the file unless it was committed.
        @Override
        public void close() {
            if (done) {
                return;
            }
            done = true;
            try {
                file.close();
                disk.delete(name);
            } catch (IOException e) {
                LOG.warn("cannot delete the unfinished file {}: {}", disk.path(name), e.getMessage());
            }
        }
    }
}
