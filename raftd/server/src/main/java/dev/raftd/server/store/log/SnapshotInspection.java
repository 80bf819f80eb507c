package dev.raftd.server.store.log;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.server.store.log.LogInspection.LogProblem;
import dev.raftd.server.store.log.SnapshotFormat.SnapshotSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Inspects the snapshot files of a stopped or running member without locking or changing them. Skips files that are deleted meanwhile.
/// Confined to one thread.
final class SnapshotInspection {
    /// A file and its problem, null if there is none.
    record CheckedSnapshot(LogInspection.SnapshotInfo info, @Nullable LogProblem problem) {
        boolean isValid() {
            return problem == null;
        }
    }

    private final Disk disk;
    private final long clusterId;

    SnapshotInspection(Disk disk, long clusterId) {
        this.disk = disk;
        this.clusterId = clusterId;
    }

    /// The snapshots in ascending order of index.
    List<CheckedSnapshot> check() throws IOException {
        List<CheckedSnapshot> checked = new ArrayList<>();
        for (Disk.FileSize file : files()) {
            CheckedSnapshot snapshot = check(file);
            if (snapshot != null) {
                checked.add(snapshot);
            }
        }
        return checked;
    }

    private List<Disk.FileSize> files() throws IOException {
        return DiskIo.listIfExists(disk).stream().filter(f -> f.name().endsWith(SnapshotFormat.SUFFIX)).toList();
    }

    /// Returns null if the file was deleted meanwhile.
    private @Nullable CheckedSnapshot check(Disk.FileSize file) throws IOException {
        long index = SnapshotFormat.index(file.name());
        boolean received = SnapshotFormat.source(file.name()) == SnapshotSource.RECEIVED;
        try (DiskFile opened = disk.open(file.name(), Disk.OpenMode.READ)) {
            SnapshotCursor cursor = new SnapshotCursor(opened, clusterId);
            SnapshotMetadata metadata = cursor.metadata();
            requireName(file.name(), metadata);
            cursor.drain();
            return new CheckedSnapshot(
                    new LogInspection.SnapshotInfo(file.name(), metadata.index(), metadata.term(), received, file.sizeBytes(),
                            false),
                    null);
        } catch (BadBytesException e) {
            // a running member truncates a snapshot after deleting it
            boolean exists = files().stream().anyMatch(other -> other.name().equals(file.name()));
            return exists ? damaged(file, received, index, e.offset(), String.valueOf(e.getMessage())) : null;
        } catch (DiskException e) {
            if (e.kind() == DiskException.DiskFaultKind.MISSING) {
                return null;
            }
            throw e;
        } catch (StorageException e) {
            if (e.code() != StorageFault.OTHER_CLUSTER) {
                throw e;
            }
            return damaged(file, received, index, 0, String.valueOf(e.getMessage()));
        }
    }

    private static void requireName(String name, SnapshotMetadata metadata) throws BadBytesException {
        if (!name.equals(SnapshotFormat.name(metadata, SnapshotFormat.source(name)))) {
            throw new BadBytesException(0, "the file name does not match the snapshot's index " + metadata.index());
        }
    }

    private CheckedSnapshot damaged(Disk.FileSize file, boolean received, long index, long offset, String problem) {
        return new CheckedSnapshot(new LogInspection.SnapshotInfo(file.name(), index, 0, received, file.sizeBytes(), true),
                new LogProblem(disk.path(file.name()), offset, 1, Math.max(1, index), problem));
    }
}
