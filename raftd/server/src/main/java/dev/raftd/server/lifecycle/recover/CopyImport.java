package dev.raftd.server.lifecycle.recover;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ByteSizes;
import dev.raftd.raftpb.CodecException;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.bolt.BoltException;
import dev.raftd.server.lifecycle.bolt.BoltReader;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.SnapshotDecoder;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.SourceFile;
import dev.raftd.server.store.log.StoppedMember;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Reads the snapshots that a copy downloads from its source, and creates its first data directory.
public final class CopyImport {
    private CopyImport() {}

    /// The snapshot's store, which reads its large values from the file.
    ///
    /// @param url where it came from
    public static KvStore store(SourceFile file, String url, long indexBytesMax, long heapBytes) throws RecoveryException {
        try {
            EtcdBackup.verifyHash(file.file());
            return EtcdBackup.read(file.file(), file.path(), true, store -> store.exceeds(indexBytesMax, heapBytes)).store();
        } catch (EtcdBackup.IndexTooLargeException e) {
            throw new RecoveryException(RecoveryFault.NO_ROOM, "the keys and the history of " + url + " need more than the index limit of "
                    + ByteSizes.rounded(indexBytesMax) + "; set a larger heap (RAFTD_JAVA_OPTS=-Xmx...), and a larger --index-limit if "
                    + "it is set, or compact the source");
        } catch (IOException e) {
            throw unreadable(url, e);
        }
    }

    public static ImportedUsers users(SourceFile file, String url) throws RecoveryException {
        try {
            EtcdBackup.verifyHash(file.file());
            return EtcdUsers.read(new BoltReader(file.file()::read, file.file().size()));
        } catch (IOException e) {
            throw unreadable(url, e);
        }
    }

    private static RecoveryException unreadable(String url, IOException e) {
        if (!(e instanceof BoltException)) {
            throw StorageException.of(e, "cannot read the downloaded snapshot");
        }
        return new RecoveryException(RecoveryFault.CORRUPT,
                "the snapshot of " + url + " cannot be read: " + e.getMessage() + "; check that member, or remove it from --follow");
    }

    /// Whether a data directory certainly holds a cluster that never was a copy. Changes nothing. A member of a copy has a snapshot that
    /// names the source, or no entries yet, so its start reads only the first part of that snapshot here.
    public static boolean holdsOrdinaryCluster(Disk root) {
        SnapshotDecoder decoder = new SnapshotDecoder();
        try {
            StoppedMember.readNewestSnapshot(root, decoder::add, decoder::hasAllRows);
            if (decoder.namesSource()) {
                return false;
            }
            try (StoppedMember member = StoppedMember.open(root)) {
                return member.lastIndex() > 0;
            }
        } catch (StorageException | CodecException e) {
            // the start reports or repairs the damage, and then checks the store itself
            return false;
        }
    }

    /// Creates the data directory of a copy's first member.
    ///
    /// @param target must keep the revisions
    public static void found(KvStore imported, FollowState.Contact source, TargetDirectory target, Consumer<ArchiveProgress> progress)
            throws RecoveryException {
        ClusterSeed seed = ClusterSeed.of(imported, 1, target);
        seed.store().follow(source);
        List<String> report = List.of("raftd import report, " + target.time(),
                "a copy of cluster " + Identity.hex(source.clusterId()) + " at " + String.join(",", source.urls()),
                "store: revision " + seed.state().revision() + ", " + seed.state().usage().keys() + " keys");
        NewCluster.make(target, seed, FoundersOrigin.SURVIVOR, report,
                bytes -> progress.accept(new ArchiveProgress("writing the data directory", bytes, 0)));
    }
}
