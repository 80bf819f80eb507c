package dev.raftd.server.recovery;

import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.server.bolt.BoltException;
import dev.raftd.server.bolt.BoltReader;
import dev.raftd.server.kv.KvStore;
import dev.raftd.server.recovery.RecoveryException.RecoveryFault;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.DiskException;
import dev.raftd.server.storage.DiskFile;
import dev.raftd.server.storage.StorageException;
import java.io.IOException;
import java.util.List;

/// Creates the first data directory of a new cluster from a backup.
public final class BackupRestore {
    private BackupRestore() {}

    /// @param disk the directory that contains the backup
    /// @param name the file name of the backup
    /// @return the report, which is also written to the new directory
    /// @throws StorageException  NO_SPACE, NOT_WRITABLE, LOCKED, MISSING, IO
    /// @throws RecoveryException MISSING, NOT_A_SNAPSHOT, NEWER_FORMAT, CORRUPT, UNUSABLE
    public static List<String> run(Disk disk, String name, TargetDirectory target) throws RecoveryException {
        String path = disk.path(name);
        try (DiskFile file = disk.open(name, Disk.OpenMode.READ)) {
            if (isEtcdDatabase(file)) {
                return createCluster(EtcdBackup.read(file), 1, target, "the etcd snapshot " + path, 0);
            }
            BackupReader backup = new BackupReader(file::read, file.size());
            return createCluster(RecoveredStore.of(backup, path), backup.metadata().term(), target, "the snapshot " + path,
                    backup.clusterId());
        } catch (BoltException e) {
            throw new RecoveryException(RecoveryFault.CORRUPT,
                    path + " cannot be restored: " + e.getMessage() + "; nothing was created; use another backup");
        } catch (BackupException e) {
            throw refusal(path, e);
        } catch (IOException e) {
            if (e instanceof DiskException d && d.kind() == DiskException.DiskFaultKind.MISSING) {
                throw new RecoveryException(RecoveryFault.MISSING, "the file " + path + " does not exist; check the path");
            }
            throw StorageException.of(e, "cannot read " + path);
        }
    }

    private static boolean isEtcdDatabase(DiskFile file) throws IOException {
        try {
            new BoltReader(file::read, file.size());
            return true;
        } catch (BoltException e) {
            return false;
        }
    }

    private static List<String> createCluster(KvStore store, long term, TargetDirectory target, String source, long formerCluster)
            throws RecoveryException {
        store.startNewCluster(RecoveredStore.onlyMember(store, target.identity().memberId(), target.peerUrl()), target.revisions());
        ClusterSeed withoutReport = new ClusterSeed(target.identity(), store, term, List.of());
        List<String> report = target.report(source, formerCluster, withoutReport, List.of());
        NewCluster.make(target.parent(), target.name(), new ClusterSeed(target.identity(), store, term, report));
        return report;
    }

    private static RecoveryException refusal(String path, BackupException e) {
        return switch (e.kind()) {
            case NOT_A_SNAPSHOT -> new RecoveryException(RecoveryFault.NOT_A_SNAPSHOT,
                    path + ": " + e.getMessage() + "; use a file written by 'raftctl snapshot save' or 'etcdctl snapshot save'");
            case NEWER_FORMAT -> new RecoveryException(RecoveryFault.NEWER_FORMAT, path + ": " + e.getMessage() + "; use a newer raftd");
            case DAMAGED ->
                new RecoveryException(RecoveryFault.CORRUPT, path + " is " + e.sentence() + "; nothing was created; use another backup");
        };
    }
}
