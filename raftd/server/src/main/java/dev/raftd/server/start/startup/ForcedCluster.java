package dev.raftd.server.start.startup;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.archive.ArchiveProbe;
import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.recover.ArchiveComparison;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.SeenRevision;
import dev.raftd.server.lifecycle.recover.SingleMemberCluster;
import dev.raftd.server.lifecycle.recover.Survivor;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.store.legacy.OldDirectories;
import dev.raftd.server.store.log.DataDirRewrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out `--force-new-cluster` on a real data directory.
record ForcedCluster(Path dir, @Nullable ArchiveSettings archive) {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedCluster.class);

    boolean hasUnfinishedSwap() {
        return dir.getParent() != null
                && RealDisk.exists(dir.resolveSibling(OldDirectories.swapName(String.valueOf(dir.getFileName()))));
    }

    void finish() throws RecoveryException {
        if (hasUnfinishedSwap()) {
            finishSwap(RealDisk.open(Objects.requireNonNull(dir.getParent())));
        } else {
            log(SingleMemberCluster.finish(RealDisk.open(dir), Founders.newClusterId(), TargetDirectory.now(), earlierRevision()));
        }
    }

    /// Completes the swap of [OldDirectories#swapName]. If the data directory still holds the member, which may have kept using it, the
    /// swap had not begun, and the new cluster is discarded.
    private void finishSwap(Disk parent) {
        String name = String.valueOf(dir.getFileName());
        String prepared = OldDirectories.swapName(name);
        boolean hasMember = RealDisk.exists(dir.resolve("identity"));
        String target = hasMember ? prepared + ".tmp" : name;
        try {
            parent.rename(prepared, target);
            parent.sync();
            if (hasMember) {
                DataDirRewrite.clear(parent.directory(target));
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot rename " + parent.path(prepared) + " to " + parent.path(target));
        }
    }

    void make() throws RecoveryException {
        if (archive != null) {
            compareWith(archive.target());
        }
        log(SingleMemberCluster.make(RealDisk.open(dir), Founders.newClusterId(), TargetDirectory.now(), this::earlierRevision));
    }

    private SeenRevision earlierRevision() {
        long archived = archive == null ? 0 : ArchiveProbe.probe(archive.target()).sites().lastRevision();
        return SeenRevision.setAsideIn(dir).max(new SeenRevision(archived, "the archive", false));
    }

    /// Only warns: scripts rely on the flag, and the archive keeps the writes that the log lacks.
    private void compareWith(ArchiveTarget target) throws RecoveryException {
        try (Survivor member = Survivor.open(dir.toString(), RealDisk.openReadOnly(dir))) {
            if (member.isUsable() && !SingleMemberCluster.isAlone(member)) {
                ArchiveComparison comparison = ArchiveComparison.of(member, false, target);
                LOG.warn("--force-new-cluster: {}{}", comparison.text(), comparison.mayLoseWrites()
                        ? "; the new cluster may lack acknowledged writes; " + ArchiveComparison.next(comparison, "")
                        : "");
            }
        }
    }

    private static void log(@Nullable String formerData) {
        if (formerData != null) {
            LOG.warn("created a new cluster with this member only; the old cluster's data is in {}; to delete it: {}", formerData,
                    KeptCopies.deleteCommand(formerData));
        }
    }
}
