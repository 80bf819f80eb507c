package dev.raftd.server.recovery;

import dev.raftd.raftpb.HardState;
import dev.raftd.server.kv.SnapshotEncoder;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.LogConfig;
import dev.raftd.server.storage.Recovery;
import dev.raftd.server.storage.SnapshotWriter;
import dev.raftd.server.storage.StorageException;
import java.io.IOException;
import java.util.List;

/// Creates a data directory whose log starts after a snapshot of the store.
///
///     NEW.tmp: snapshot, log, report, all synced ──> parent directory synced ──> renamed to NEW ──> parent directory synced
///
/// A NEW.tmp from an earlier attempt is overwritten unless another process is still writing it.
final class NewCluster {
    /// The name of the report file.
    static final String REPORT = "recovery.txt";
    private static final String TEMPORARY_SUFFIX = ".tmp";
    /// The initial log is small; later segments get the size configured for raftd.
    private static final LogConfig SIZES = new LogConfig(64 << 10, 0, 0);

    private NewCluster() {}

    /// The name of a new directory until it is complete.
    static String incomplete(String name) {
        return name + TEMPORARY_SUFFIX;
    }

    /// @param parent the parent directory
    /// @param name   name of the new directory, which must be empty if it exists
    /// @throws StorageException NO_SPACE, NOT_WRITABLE, LOCKED (by a concurrent attempt), IO
    static void make(Disk parent, String name, ClusterSeed seed) {
        String temporary = incomplete(name);
        try {
            Disk dir = parent.directory(temporary);
            // keep the lock until the directory has its final name, so that a concurrent attempt fails
            try (DataDir data = DataDir.recreate(dir, seed.identity())) {
                fill(data, seed);
                ReportFile.write(dir, REPORT, seed.report());
                parent.sync();
                parent.rename(temporary, name);
                parent.sync();
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot create " + parent.path(name));
        }
    }

    private static void fill(DataDir data, ClusterSeed seed) {
        Recovery.Recovered fresh = Recovery.open(data, SIZES);
        try (var log = fresh.log(); SnapshotWriter writer = fresh.snapshots().begin(seed.metadata())) {
            try (StoreView store = seed.store().view()) {
                SnapshotEncoder.encode(store, writer);
            }
            writer.commit();
            log.installSnapshot(seed.metadata());
            log.append(new HardState(seed.term(), 0, seed.metadata().index()), List.of());
            log.sync();
        }
    }
}
