package dev.raftd.server.lifecycle.recover;

import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SnapshotWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.LongConsumer;

/// Fills a data directory with a log that starts after a snapshot of the store. [DataDirRewrite] makes this safe against crashes.
final class NewCluster {
    /// The initial log is small; later segments get the size configured for raftd.
    private static final LogConfig SIZES = new LogConfig(64 << 10, 0, 0);

    private NewCluster() {}

    /// Overwrites what an interrupted attempt left behind, unless another process is still writing it.
    ///
    /// @param written receives the size of the snapshot while it grows
    /// @throws StorageException  NO_SPACE, NOT_WRITABLE, LOCKED (by a concurrent attempt), IO
    /// @throws RecoveryException EXISTS
    static void make(TargetDirectory target, ClusterSeed seed, FoundersOrigin origin, List<String> report, LongConsumer written)
            throws RecoveryException {
        try {
            Disk dir = target.opener().open();
            try (DataDirRewrite rewrite = DataDirRewrite.lock(dir)) {
                if (DataDirRewrite.hasData(dir)) {
                    throw RecoveryException.holdsData(target.path());
                }
                rewrite.begin();
                write(rewrite, dir, seed, report, written);
                origin.write(dir);
                rewrite.writeFounders(target.founders().text());
                rewrite.commit();
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot create " + target.path());
        }
    }

    /// Writes the snapshot, the log and the report durably. Frees their space again if that fails.
    static void write(DataDirRewrite rewrite, Disk dir, ClusterSeed seed, List<String> report, LongConsumer written) throws IOException {
        try (DataDir data = rewrite.create(seed.identity())) {
            fill(data, seed, written);
            ReportFile.write(dir, DataDirRewrite.REPORT, report);
        } catch (StorageException e) {
            try {
                rewrite.clear();
            } catch (IOException cleanup) {
                e.addSuppressed(cleanup);
            }
            throw e;
        }
    }

    private static OutputStream counting(SnapshotWriter writer, LongConsumer written) {
        return new OutputStream() {
            private long count;

            @Override
            public void write(int b) {
                write(new byte[]{(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                writer.write(bytes, from, length);
                count += length;
                written.accept(count);
            }
        };
    }

    private static void fill(DataDir data, ClusterSeed seed, LongConsumer written) {
        SnapshotMetadata metadata = seed.metadata();
        CrashRecovery.Recovered fresh = CrashRecovery.open(data, SIZES);
        try (var log = fresh.log(); SnapshotWriter writer = fresh.snapshots().begin(metadata)) {
            try (StoreView store = seed.store().view()) {
                SnapshotEncoder.encode(store, counting(writer, written));
            }
            writer.commit();
            log.installSnapshot(metadata);
            log.append(new HardState(seed.term(), 0, metadata.index()), List.of());
            log.sync();
        }
        data.raiseVersion(FormatLevel.directoryVersion(FormatLevel.toWrite(seed.state().level())));
    }
}
