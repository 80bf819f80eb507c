package dev.raftd.server.restore;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.server.archive.ArchiveTail;
import dev.raftd.server.archive.ArchiveTarget;
import dev.raftd.server.archive.ArchivedTimeline;
import dev.raftd.server.archive.ArchivedTimeline.BranchCause;
import dev.raftd.server.archive.CommitTime;
import dev.raftd.server.kv.Ancestry.StorePoint;
import dev.raftd.server.kv.FoundingStore;
import dev.raftd.server.recovery.BackupRestore;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.recovery.RecoveryException.RecoveryFault;
import dev.raftd.server.recovery.TargetDirectory;
import dev.raftd.server.recovery.TargetDirectory.RevisionBump;
import java.io.IOException;
import java.util.ArrayList;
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
        boolean lacksAFounder = last.cause() == BranchCause.RESTORE
                && ArchiveFiles.call(() -> last.memberNames(archive.target())).size() < target.founders().all().size();
        if (!lacksAFounder || !ArchiveFiles.call(() -> isBeingWritten(last.filesIn(archive.target())))) {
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
        TimelineReader.TimePosition position = moment instanceof RestoreTarget.AtTime(long millis) ? archive.locate(millis) : null;
        try (ArchiveReplay replay = position == null ? archive.replayTo(moment) : position.replay()) {
            List<String> details = new ArrayList<>(describe(replay));
            if (moment instanceof RestoreTarget.AtRevision) {
                details.add("users and leases are those of that entry; they can change later without a new revision");
            }
            if (position != null && position.isUncertain()) {
                details.add("left out: entry " + (replay.index() + 1) + " may have been committed before the requested time; the archive "
                        + "does not know its exact time, because the leader changed or restarted");
            }
            details.addAll(timelines(archive, replay));
            // clients may have seen the revisions of any timeline
            long lastRevision = ArchiveFiles.call(() -> archive.tree().tails(archive.target())).values().stream()
                    .mapToLong(tail -> tail.last().revision()).max().orElseThrow();
            TargetDirectory bumped = mayRaiseBump ? beyond(lastRevision - replay.revision(), target) : target;
            FoundingStore.markReplayed(replay.store(), replay.timeline().id());
            BackupRestore.FormerStore former = new BackupRestore.FormerStore(replay.store(), replay.term(), replay.timeline().clusterId(),
                    "the archive " + archive.target().location(), details);
            return clusterId == null || clusterId == BackupRestore.clusterId(former, bumped)
                    ? BackupRestore.run(former, bumped, progress)
                    : null;
        }
    }

    private List<String> timelines(ArchiveReader archive, ArchiveReplay replay) throws RecoveryException {
        if (archive.tree().timelines().size() == 1) {
            return List.of();
        }
        List<ArchivedTimeline> others = archive.othersWith(moment, new StorePoint(replay.index(), replay.revision()));
        String difference = moment instanceof RestoreTarget.AtEnd ? "changes that this one lacks" : "another store at this moment";
        return List.of("timeline: " + replay.timeline().label()
                + (others.isEmpty() ? "" : "; --timeline " + ArchiveReader.labels(others) + " has " + difference)
                + (others.size() > 1 ? "; 'raftd backup list' shows their revisions and times" : ""));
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
