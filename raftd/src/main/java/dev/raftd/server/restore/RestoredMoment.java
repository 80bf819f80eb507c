package dev.raftd.server.restore;

import dev.raftd.server.archive.ArchivedTimeline;
import dev.raftd.server.archive.CommitTime;
import dev.raftd.server.kv.Ancestry.StorePoint;
import dev.raftd.server.kv.FoundingStore;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.recovery.TargetDirectory.RevisionBump;
import java.util.ArrayList;
import java.util.List;

/// The store of a moment in an archive, from which a new cluster or a snapshot file can be made.
///
/// @param details       lines for the report
/// @param lostRevisions how many later revisions the archive shows
public record RestoredMoment(ArchiveReplay replay, List<String> details, long lostRevisions) implements AutoCloseable {
    public static RestoredMoment of(ArchiveReader archive, RestoreTarget moment) throws RecoveryException {
        TimelineReader.TimePosition position = moment instanceof RestoreTarget.AtTime(long millis) ? archive.locate(millis) : null;
        ArchiveReplay replay = position == null ? archive.replayTo(moment) : position.replay();
        try {
            List<String> details = new ArrayList<>(describe(replay));
            if (moment instanceof RestoreTarget.AtRevision) {
                details.add("users and leases are those of that entry; they can change later without a new revision");
            }
            if (position != null && position.isUncertain()) {
                details.add("left out: entry " + (replay.index() + 1) + " may have been committed before the requested time; the archive "
                        + "does not know its exact time, because the leader changed or restarted");
            }
            details.addAll(timelines(archive, moment, replay));
            // clients may have seen the revisions of any timeline
            long lastRevision = ArchiveFiles.call(() -> archive.tree().tails(archive.target())).values().stream()
                    .mapToLong(tail -> tail.last().revision()).max().orElseThrow();
            FoundingStore.markReplayed(replay.store(), replay.timeline().id());
            return new RestoredMoment(replay, details, lastRevision - replay.revision());
        } catch (RecoveryException | RuntimeException e) {
            replay.close();
            throw e;
        }
    }

    private static List<String> timelines(ArchiveReader archive, RestoreTarget moment, ArchiveReplay replay) throws RecoveryException {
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

    /// How far a new cluster must advance the revision. A multiple of the default, so that members that read a growing archive at
    /// different times almost always agree.
    public static long bumpBeyond(long lostRevisions) {
        long step = RevisionBump.DEFAULT.revisions();
        return (Math.max(0, lostRevisions) + step / 2) / step * step + step;
    }

    @Override
    public void close() {
        replay.close();
    }
}
