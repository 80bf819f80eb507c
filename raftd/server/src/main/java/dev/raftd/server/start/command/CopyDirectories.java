package dev.raftd.server.start.command;

import dev.raftd.api.ByteSizes;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.EtcdWal;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.lifecycle.repair.CopyStatus;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lists and deletes the subdirectories of a data directory that hold former data. [CopyStatus] decides what may be deleted.
final class CopyDirectories {
    /// A copy is renamed first, so that an interrupted deletion leaves nothing that looks like a complete data directory.
    private static final String DELETING = ".deleting-";
    private static final Pattern OTHER_NAME = Pattern.compile("member|(member|wal)\\.etcd|" + Pattern.quote(DELETING) + ".+");

    private final Path dir;

    CopyDirectories(Path dir) {
        this.dir = RealDisk.resolve(dir);
    }

    List<String> names() {
        return RealDisk.names(dir).stream().filter(name -> DataDirRewrite.isCopyName(name) || OTHER_NAME.matcher(name).matches())
                .filter(name -> RealDisk.isDirectory(dir.resolve(name)) && !RealDisk.isSymbolicLink(dir.resolve(name))).toList();
    }

    String describe(String name) throws IOException {
        Path copy = dir.resolve(name);
        Instant changed = Instant.ofEpochMilli(RealDisk.modifiedMillis(copy)).truncatedTo(ChronoUnit.SECONDS);
        return name + "  " + ByteSizes.rounded(RealDisk.treeBytes(copy)) + "  " + changed + "  " + status(name).reason();
    }

    private CopyStatus status(String name) throws IOException {
        return CopyStatus.of(isInUse(name), KeptCopies.surroundings(RealDisk.openReadOnly(dir), name));
    }

    private boolean isInUse(String name) throws IOException {
        Path copy = dir.resolve(name);
        boolean isLinked = Stream.of("wal", "snap").anyMatch(live -> RealDisk.resolve(dir.resolve(live)).startsWith(copy));
        boolean isEtcdsOwn = (name.equals(EtcdDataDir.MEMBER) || name.equals("wal.etcd")) && EtcdDataDir.isCurrent(dir);
        Path wal = RealDisk.isDirectory(copy.resolve("wal")) ? copy.resolve("wal") : copy;
        return isLinked || isEtcdsOwn || DataDir.isLocked(RealDisk.openReadOnly(copy)) || new EtcdWal(RealDisk.openReadOnly(wal)).isInUse();
    }

    void delete(String name, CopyStatus.Confirmed confirmed) throws IOException, RecoveryException {
        List<String> names = names();
        if (!names.contains(name)) {
            throw new RecoveryException(RecoveryFault.MISSING, "'" + name + "' is not a copy in " + dir + "; "
                    + (names.isEmpty() ? "it has none, so check the path" : "choose one of: " + String.join(", ", names)));
        }
        String doomed = name.startsWith(DELETING) ? name : DELETING + name;
        Disk root = RealDisk.open(dir);
        try (Closeable _ = DataDir.lockIfFree(RealDisk.openReadOnly(dir))) {
            CopyStatus status = status(name);
            if (!status.permitsDeletion(confirmed)) {
                throw new RecoveryException(RecoveryFault.REFUSED,
                        dir.resolve(name) + " was not deleted: " + status.reason() + "; " + next(status));
            }
            if (!doomed.equals(name) && names.contains(doomed)) {
                RealDisk.deleteTree(dir.resolve(doomed));
            }
            root.rename(name, doomed);
        }
        root.sync();
        RealDisk.deleteTree(dir.resolve(doomed));
        root.sync();
    }

    private static String next(CopyStatus status) {
        return switch (status) {
            case IN_USE -> "check which raftd or etcd uses it";
            case UNFINISHED -> "start the member, or repeat the interrupted command";
            case ONLY_DATA -> "restore or repair the member first, or add --i-accept-losing-writes";
            case REPLACED -> "check that the cluster is healthy and has your data, then add --yes";
        };
    }
}
