package dev.raftd.server.restore;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.server.archive.CommitTime;
import dev.raftd.server.recovery.BackupRestore;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.recovery.TargetDirectory.RevisionBump;
import dev.raftd.server.recovery.TargetDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Creates a data directory of a new cluster from a moment in an archive.
public final class ArchiveRestore {
    private ArchiveRestore() {}

    /// @param mayRaiseBump whether to advance the revision further than `target` says if the archive shows more lost revisions
    /// @return the report, which is also written to the new directory
    public static List<String> run(ArchiveReader archive, RestoreTarget moment, TargetDirectory target, boolean mayRaiseBump,
            Consumer<ArchiveProgress> progress) throws RecoveryException {
        ArchiveReader.TimePosition position = moment instanceof RestoreTarget.AtTime(long millis) ? archive.locate(millis) : null;
        try (ArchiveReplay replay = position == null ? archive.replayTo(moment) : archive.replayTo(position)) {
            List<String> details = new ArrayList<>(describe(replay));
            if (moment instanceof RestoreTarget.AtRevision) {
                details.add("users and leases are those of that entry; they can change later without a new revision");
            }
            if (position != null && position.isUncertain()) {
                details.add("left out: entry " + (replay.index() + 1) + " may have been committed before the requested time; the archive "
                        + "does not know its exact time, because the leader changed or restarted");
            }
            long lostRevisions = archive.catalog().ranges().getLast().lastRevision() - replay.revision();
            return BackupRestore.run(
                    new BackupRestore.FormerStore(replay.store(), replay.term(), archive.catalog().clusterId(),
                            "the archive " + archive.files().location(), details),
                    mayRaiseBump ? beyond(lostRevisions, target) : target, progress);
        }
    }

    private static List<String> describe(ArchiveReplay replay) {
        CommitTime time = replay.time();
        String start = replay.base().isOrigin() ? "from the cluster's start" : "after " + replay.base().name();
        return List.of(
                "restored: revision " + replay.revision() + ", entry " + replay.index() + ", committed "
                        + (time.earliestMillis() == time.latestMillis() ? "at " : "by ") + ArchiveListing.time(time.latestMillis()),
                "replayed: " + (replay.index() - replay.base().index()) + " entries " + start);
    }

    /// Uses a multiple of the default, so that members that read a growing archive at different times almost always agree.
    static TargetDirectory beyond(long lostRevisions, TargetDirectory target) {
        long step = RevisionBump.DEFAULT.revisions();
        long revisions = (Math.max(0, lostRevisions) + step / 2) / step * step + step;
        return new TargetDirectory(target.path(), target.opener(), target.founders(),
                new RevisionBump(revisions, target.bump().markCompacted()), target.time());
    }
}
