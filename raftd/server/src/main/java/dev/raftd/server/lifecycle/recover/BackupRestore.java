package dev.raftd.server.lifecycle.recover;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.bolt.BoltException;
import dev.raftd.server.lifecycle.bolt.BoltReader;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.log.SourceFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates a data directory of a new cluster from a backup.
public final class BackupRestore {
    /// When to verify the hash at the end of a file in etcd's format.
    public enum HashPolicy {
        REQUIRE,
        IF_PRESENT,
        SKIP
    }

    /// How to verify a file in etcd's format. The checksums of raftd's format are always verified.
    ///
    /// @param wal the log of the etcd member whose database the file is; null for a backup
    public record EtcdChecks(HashPolicy hash, @Nullable Disk wal) {}

    /// A store that was read from a backup.
    ///
    /// @param term      the term of its last entry
    /// @param clusterId 0 if it is unknown
    /// @param source    where it came from, for the report
    /// @param details   further lines of the report
    public record FormerStore(KvStore store, long term, long clusterId, String source, List<String> details) {}

    private BackupRestore() {}

    /// @param disk the directory that contains the backup
    /// @param name the file name of the backup
    /// @return the report, which is also written to the new directory
    /// @throws StorageException  NO_SPACE, NOT_WRITABLE, LOCKED, MISSING, IO; CORRUPT if the file changes meanwhile
    /// @throws RecoveryException MISSING, NOT_A_SNAPSHOT, NEWER_FORMAT, CORRUPT, UNUSABLE, REFUSED, EXISTS
    public static List<String> run(Disk disk, String name, EtcdChecks checks, TargetDirectory target, Consumer<ArchiveProgress> progress)
            throws RecoveryException {
        String path = disk.path(name);
        try (DiskFile file = disk.open(name, Disk.OpenMode.READ)) {
            if (isEtcdDatabase(file)) {
                return run(readEtcd(file, path, checks, progress), target, progress);
            }
            long sizeBytes = file.size();
            BackupReader.ByteSource source = (buffer, offset) -> {
                progress.accept(new ArchiveProgress("reading", offset, sizeBytes));
                return file.read(buffer, offset);
            };
            BackupReader backup = new BackupReader(source, sizeBytes);
            KvStore store = RecoveredStore.of(backup, SourceFile.snapshot(file, path));
            return run(new FormerStore(store, backup.metadata().term(), backup.clusterId(), "the snapshot " + path, List.of()), target,
                    progress);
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

    private static FormerStore readEtcd(DiskFile file, String path, EtcdChecks checks, Consumer<ArchiveProgress> progress)
            throws IOException, RecoveryException {
        progress.accept(new ArchiveProgress("reading", 0, 0));
        boolean hasNoHash = EtcdBackup.hasNoHash(file);
        if (hasNoHash && checks.hash() == HashPolicy.REQUIRE) {
            throw new RecoveryException(RecoveryFault.CORRUPT, path + " does not end with a hash, so it is truncated or was copied from "
                    + "a data directory; nothing was created; use another backup, or add --skip-hash-check for a copy of member/snap/db");
        }
        boolean isVerified = !hasNoHash && checks.hash() != HashPolicy.SKIP;
        if (isVerified) {
            EtcdBackup.verifyHash(file);
        }
        EtcdWal wal = checks.wal() == null || !hasNoHash ? null : new EtcdWal(checks.wal());
        if (wal != null && wal.isInUse()) {
            throw new RecoveryException(RecoveryFault.REFUSED,
                    "etcd is running on " + path + "; stop it first, or restore a file written by 'etcdctl snapshot save'");
        }
        EtcdBackup backup = EtcdBackup.read(file, path);
        int missing = wal == null ? 0 : wal.writesAfter(backup.appliedIndex());
        if (missing > 0) {
            throw new RecoveryException(RecoveryFault.REFUSED, path + " lacks the last " + missing + " of the writes in etcd's log; "
                    + "start etcd so that it applies them, then stop it with SIGTERM or use 'etcdctl snapshot save'; "
                    + "to do without them, restore a copy of the file");
        }
        List<String> details = new ArrayList<>();
        if (!isVerified) {
            details.add("the file was not verified with a hash");
        }
        return new FormerStore(backup.store(), 1, 0, "the etcd snapshot " + path, details);
    }

    /// @return the report, which is also written to the new directory
    public static List<String> run(FormerStore former, TargetDirectory given, Consumer<ArchiveProgress> progress)
            throws RecoveryException {
        TargetDirectory target = given.passing(former.store().revision());
        ClusterSeed seed = ClusterSeed.of(former.store(), former.term(), target);
        List<String> report = target.report(former.source(), former.clusterId(), seed, former.details());
        FoundersOrigin origin = target.founders().isSeed() ? FoundersOrigin.SURVIVOR : FoundersOrigin.of(former.store(), seed);
        NewCluster.make(target, seed, origin, report,
                bytes -> progress.accept(new ArchiveProgress("writing the data directory", bytes, 0)));
        return report;
    }

    /// The id that the new cluster would get.
    public static long clusterId(FormerStore former, TargetDirectory target) throws RecoveryException {
        return ClusterSeed.of(former.store(), former.term(), target).identity().clusterId();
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
