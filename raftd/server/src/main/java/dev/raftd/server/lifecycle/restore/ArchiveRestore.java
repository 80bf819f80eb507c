package dev.raftd.server.lifecycle.restore;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.server.lifecycle.archive.ArchiveTail;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline.BranchCause;
import dev.raftd.server.lifecycle.recover.BackupRestore;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.lifecycle.recover.SeenRevision;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates a data directory of a new cluster from a moment in an archive.
public final class ArchiveRestore {
    /// A running cluster writes a mark every two seconds.
    private static final int ACTIVITY_POLLS = 12;
    private static final long POLL_MILLIS = 500;

    private final RestoreTarget moment;
    private final TargetDirectory target;
    private final boolean mayRaiseBump;
    private final Consumer<ArchiveProgress> progress;

    private ArchiveRestore(RestoreTarget moment, TargetDirectory target, boolean mayRaiseBump, Consumer<ArchiveProgress> progress) {
        this.moment = moment;
        this.target = target;
        this.mayRaiseBump = mayRaiseBump;
        this.progress = progress;
    }

    /// @param mayRaiseBump whether to advance the revision further than `target` says if the archive shows more lost revisions
    /// @return the report, which is also written to the new directory
    public static List<String> run(ArchiveReader archive, RestoreTarget moment, TargetDirectory target, boolean mayRaiseBump,
            Consumer<ArchiveProgress> progress) throws RecoveryException {
        ArchiveRestore restore = new ArchiveRestore(moment, target, mayRaiseBump, progress);
        List<String> report = restore.joinRunning(archive);
        return report != null ? report : Objects.requireNonNull(restore.create(archive, null));
    }

    /// Members that were restored and started before this one may already write their timeline. The same command must still give their
    /// cluster, so it reads the archive as they found it. Returns null if this is another restore.
    private @Nullable List<String> joinRunning(ArchiveReader archive) throws RecoveryException {
        ArchivedTimeline last = archive.tree().timelines().getLast();
        if (last.cause() != BranchCause.RESTORE || !ArchiveFiles.call(() -> awaitsFounder(archive.target(), last, target))) {
            return null;
        }
        try {
            return create(archive.without(last), last.clusterId());
        } catch (RecoveryException e) {
            if (e.code() == RecoveryFault.NOT_IN_ARCHIVE || e.code() == RecoveryFault.GAP) {
                return null;
            }
            throw e;
        }
    }

    /// Whether a running cluster with fewer members than the target's founders writes the timeline. Can take a few seconds.
    public static boolean awaitsFounder(ArchiveTarget archive, ArchivedTimeline timeline, TargetDirectory target) throws IOException {
        return timeline.memberNames(archive).size() < target.founders().all().size() && isBeingWritten(timeline.filesIn(archive));
    }

    private static boolean isBeingWritten(ArchiveTarget timeline) throws IOException {
        long before = ArchiveTail.read(timeline).lastMillis();
        for (int i = 0; i < ACTIVITY_POLLS; i++) {
            timeline.pause(POLL_MILLIS);
            if (ArchiveTail.read(timeline).lastMillis() != before) {
                return true;
            }
        }
        return false;
    }

    /// Returns null, and creates nothing, if a cluster id is required and the restore would give another one.
    private @Nullable List<String> create(ArchiveReader archive, @Nullable Long clusterId) throws RecoveryException {
        try (RestoredMoment restored = RestoredMoment.of(archive, moment, target.founders().peerUrls())) {
            ArchiveReplay replay = restored.replay();
            String source = "the archive " + archive.target().location();
            TargetDirectory bumped = (mayRaiseBump ? target.bumpedBeyond(restored.lostRevisions()) : target)
                    .knowing(new SeenRevision(replay.revision() + restored.lostRevisions(), source, false));
            BackupRestore.FormerStore former = new BackupRestore.FormerStore(replay.store(), replay.term(), replay.timeline().clusterId(),
                    source, restored.details());
            return clusterId == null || clusterId == BackupRestore.clusterId(former, bumped)
                    ? BackupRestore.run(former, bumped, progress)
                    : null;
        }
    }
}
