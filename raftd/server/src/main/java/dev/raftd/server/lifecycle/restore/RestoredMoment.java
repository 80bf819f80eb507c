package dev.raftd.server.lifecycle.restore;

import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.CommitTime;
import dev.raftd.server.lifecycle.archive.TimelineSites;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.FoundingStore;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayList;
import java.util.List;

/// The store of a moment in an archive, from which a new cluster or a snapshot file can be made.
///
/// @param details       lines for the report
/// @param lostRevisions how many later revisions the archive shows
public record RestoredMoment(ArchiveReplay replay, List<String> details, long lostRevisions) implements AutoCloseable {
    /// @param peerUrls those of the new cluster, as far as they are known
    public static RestoredMoment of(ArchiveReader archive, RestoreTarget moment, List<String> peerUrls) throws RecoveryException {
        TimelineSites sites = ArchiveFiles.call(() -> TimelineSites.read(archive.target(), archive.tree()));
        if (archive.isGuessed()) {
            requireEvident(archive, moment, sites.alternativesTo(archive.timeline().label(), peerUrls));
        }
        TimelineReader.TimePosition position = moment instanceof RestoreTarget.AtTime(long millis) ? archive.locate(millis) : null;
        ArchiveReplay replay = position == null ? archive.replayTo(moment) : position.replay();
        try {
            if (archive.isGuessed() && moment instanceof RestoreTarget.AtEnd) {
                requireNoOpenLoss(archive, replay.store().publish());
            }
            List<String> details = new ArrayList<>(describe(replay));
            if (moment instanceof RestoreTarget.AtRevision) {
                details.add("users and leases are those of that entry; they can change later without a new revision");
            }
            if (position != null && position.isUncertain()) {
                details.add("left out: entry " + (replay.index() + 1) + " may have been committed before the requested time; the archive "
                        + "does not know its exact time, because the leader changed or restarted");
            }
            details.addAll(timelines(archive, moment, replay));
            FoundingStore.markReplayed(replay.store(), replay.timeline().id());
            return new RestoredMoment(replay, details, sites.lastRevision() - replay.revision());
        } catch (RecoveryException | RuntimeException e) {
            replay.close();
            throw e;
        }
    }

    private static void requireEvident(ArchiveReader archive, RestoreTarget moment, List<ArchivedTimeline> alternatives)
            throws RecoveryException {
        List<ArchivedTimeline> others = new ArrayList<>();
        for (ArchivedTimeline other : alternatives) {
            if (archive.differsAt(other, moment)) {
                others.add(other);
            }
        }
        if (!others.isEmpty()) {
            throw notEvident(archive, "ran at other peer URLs than this restore, so one of them may be a rehearsal",
                    ArchiveReader.labels(others), "an earlier cluster");
        }
    }

    private static void requireNoOpenLoss(ArchiveReader archive, StoreState store) throws RecoveryException {
        LostChanges loss = store.lacks(store.ancestry().losses());
        if (loss != null) {
            throw notEvident(archive, "began with a rollback that no operator has accepted", Identity.hex(loss.timeline()),
                    "the lost writes");
        }
    }

    private static RecoveryException notEvident(ArchiveReader archive, String doubt, String others, String purpose) {
        String newest = archive.timeline().label();
        return new RecoveryException(RecoveryFault.NOT_IN_ARCHIVE, "the last timeline of the archive " + archive.target().location() + " "
                + doubt + "; nothing was created; add --timeline " + others + " for " + purpose + ", or --timeline " + newest
                + " for the last one; 'raftd backup list' shows their revisions and times");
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

    @Override
    public void close() {
        replay.close();
    }
}
