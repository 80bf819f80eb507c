package dev.raftd.server.lifecycle.recover;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.DataDirRewrite;
import java.nio.file.Path;
import java.util.List;

/// A revision that clients may have seen, according to earlier data. Data that cannot be read is no evidence.
///
/// @param place       names that data
/// @param isUnwritten whether the data stems from a restore, and no key has changed since
public record SeenRevision(long revision, String place, boolean isUnwritten) {
    public static final SeenRevision NONE = new SeenRevision(0, "", false);

    /// Replays the data of a stopped member. Changes nothing.
    public static SeenRevision inDirectory(Disk root) {
        try {
            if (!DataDirRewrite.hasData(root) || DataDirRewrite.foundersIfUnstarted(root) != null) {
                return NONE;
            }
            try (Survivor member = Survivor.open(root.path(""), root)) {
                if (!member.isUsable()) {
                    return NONE;
                }
                StoreState store = RecoveredStore.of(member, member.lastIndex()).publish();
                return new SeenRevision(store.revision(), "the data in " + root.path(""), store.revision() == store.position().compacted());
            }
        } catch (RecoveryException | StorageException e) {
            return NONE;
        }
    }

    /// The highest of the data that was set aside in a data directory.
    public static SeenRevision setAsideIn(Path dir) {
        return RealDisk.names(dir).stream().filter(DataDirRewrite::isCopyName).map(dir::resolve)
                .filter(copy -> RealDisk.exists(copy.resolve("identity"))).map(copy -> inDirectory(RealDisk.openReadOnly(copy)))
                .reduce(NONE, SeenRevision::max);
    }

    public SeenRevision max(SeenRevision other) {
        return other.revision > revision ? other : this;
    }

    /// Counts only an archive that a cluster at one of these peer URLs has written.
    public static SeenRevision inArchive(ArchiveFinding archive, List<String> peerUrls) {
        return archive instanceof ArchiveFinding.Present present && present.sites().hasDataOf(0, peerUrls)
                ? new SeenRevision(present.sites().lastRevision(), "the archive " + present.location(), false)
                : NONE;
    }

    /// A watch resumes with the next revision, and ends only if that is below the compaction. Repeating a restore reuses no revision.
    boolean isPassed(long base, long step) {
        return revision <= base || base + step > revision + 1 || (isUnwritten && base + step == revision);
    }
}
