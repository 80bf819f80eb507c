package dev.raftd.server.start.command;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.FoundersOrigin;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.SeenRevision;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.lifecycle.recover.TargetDirectory.RevisionBump;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.store.log.DataDirRewrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of commands that create a data directory for a new cluster.
final class NewClusterOptions {
    private static final long REVISIONS_MAX = 1L << 53;
    /// A member creates the certificates of `--auto-tls` here, even while it waits without data.
    private static final String SELF_SIGNED = "fixtures";

    @Option(names = "--bump-revision", paramLabel = "N", description = {
            "Amount by which to advance the store's revision; must exceed the number of lost writes. With 0, the revisions and the "
                    + "history stay as they are (default: 1000000000, or more if an archive shows more lost writes)."})
    private @Nullable Long bump;

    @Option(names = "--mark-compacted", description = {
            "Compact the history at the new revision, so that watchers read their keys again (default: true unless --bump-revision is 0)."})
    private @Nullable Boolean markCompacted;

    boolean hasDefaultBump() {
        return bump == null;
    }

    /// Checks the directory without creating or changing it.
    ///
    /// @param sources the files and directories that are read, with symbolic links resolved; they may lie inside the directory
    /// @param cluster describes the new cluster in the commands that are printed if the directory holds etcd's data
    TargetDirectory target(Path path, Founders founders, List<Path> sources, EtcdDataDir.RestoreOptions cluster)
            throws UsageException, RecoveryException {
        return target(path, founders, sources, cluster, null);
    }

    /// @param onSetAside receives the new path of the directory's data, which moves once the source is verified; null to refuse data
    TargetDirectory target(Path path, Founders founders, List<Path> sources, EtcdDataDir.RestoreOptions cluster,
            @Nullable Consumer<String> onSetAside) throws UsageException, RecoveryException {
        long revisions = bump == null ? RevisionBump.DEFAULT.revisions() : bump;
        if (revisions < 0 || revisions > REVISIONS_MAX) {
            throw new UsageException("--bump-revision: must be between 0 and 2^53");
        }
        if (RealDisk.isDirectory(path)) {
            requireUnused(path, sources, cluster, onSetAside != null);
        } else if (RealDisk.exists(path) && !RealDisk.isSymbolicLink(RealDisk.resolve(path))) {
            throw RecoveryException.exists("--data-dir: " + path + " is not a directory; use a new path or an empty directory");
        }
        TargetDirectory target = new TargetDirectory(path.toString(), () -> open(path, onSetAside), founders,
                new RevisionBump(revisions, markCompacted == null ? revisions > 0 : markCompacted), TargetDirectory.now());
        return knowingDirectory(target, path);
    }

    /// Adds the revisions of the data in a directory, and of the data that was set aside there.
    static TargetDirectory knowingDirectory(TargetDirectory target, Path dir) {
        if (target.bump().revisions() == 0 || !RealDisk.isDirectory(dir)) {
            return target;
        }
        return target.knowing(SeenRevision.inDirectory(RealDisk.openReadOnly(dir))).knowing(SeenRevision.setAsideIn(dir));
    }

    private static Disk open(Path path, @Nullable Consumer<String> onSetAside) throws IOException {
        Disk dir = RealDisk.open(path);
        if (onSetAside != null) {
            Optional.ofNullable(KeptCopies.setAside(dir, name -> RealDisk.exists(Path.of(name)))).ifPresent(onSetAside);
        }
        return dir;
    }

    private static void requireUnused(Path path, List<Path> sources, EtcdDataDir.RestoreOptions cluster, boolean mayHaveData)
            throws RecoveryException {
        boolean hasData = DataDirRewrite.hasData(RealDisk.openReadOnly(path));
        EtcdDataDir etcd = hasData && RealDisk.exists(path.resolve("identity")) ? null : EtcdDataDir.find(path, null);
        if (etcd != null && !etcd.allowsRestoreOf(sources.getFirst())) {
            throw etcd.refusal(cluster);
        }
        if (hasData && !mayHaveData) {
            throw RecoveryException.holdsData(path.toString());
        }
        if (etcd != null) {
            // the path is no mistake, so the operator's other files may stay
            return;
        }
        for (String name : RealDisk.names(path)) {
            Path entry = RealDisk.resolve(path.resolve(name));
            // file systems and volume drivers create lost+found and hidden entries
            boolean isExpected = DataDirRewrite.isOwnName(name) || name.equals("lost+found") || name.startsWith(".")
                    || name.equals(SELF_SIGNED) || name.startsWith(FoundersOrigin.FILE)
                    || sources.stream().anyMatch(source -> source.startsWith(entry));
            if (!isExpected) {
                throw RecoveryException
                        .exists("--data-dir: " + path + " is not empty: it contains '" + name + "'; use a new path or an empty directory");
            }
        }
    }
}
