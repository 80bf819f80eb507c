package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.ArchivedTimeline.BranchCause;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides which of two clusters that descend from one archive may write it, such as production and a staging copy. No IO.
///
/// Even an idle leader writes a [CompletionMark] every two seconds, so the marks show whether a cluster runs. A cluster that is down
/// looks like one that is lost, so a restored cluster may continue the archive. It stops again if the earlier cluster returns.
///
/// @param home     the timeline that this cluster writes, or from which it descends
/// @param takeover the latest one
record WriterRules(ArchivedTimeline home, Takeover takeover) {
    /// A leader that has written no mark for this long counts as stopped.
    static final long QUIET_MILLIS = 4_000;
    /// A cluster that has written alone for this long keeps the archive, even if the earlier one returns.
    static final long ESTABLISHED_MILLIS = 3_600_000;

    enum Activity {
        QUIET,
        /// It was written a moment ago, perhaps by this cluster's former leader, or by the cluster that this one replaces.
        RECENT,
        LIVE
    }

    /// The marks of a timeline since a leader began to watch them.
    ///
    /// @param seenMillis when the last one was first seen; monotonic
    record Heartbeat(long markMillis, int advances, long seenMillis) {
        Heartbeat next(long newMarkMillis, long monotonicMillis) {
            return newMarkMillis > markMillis ? new Heartbeat(newMarkMillis, advances + 1, monotonicMillis) : this;
        }

        /// @param ageMillis   the age of the timeline's newest file
        /// @param startMillis when the watch began
        /// @param mayBeOwn    whether a former leader of this cluster may have one more mark in flight
        Activity activity(long monotonicMillis, long ageMillis, long startMillis, boolean mayBeOwn) {
            if (monotonicMillis - seenMillis >= QUIET_MILLIS) {
                return Activity.QUIET;
            }
            if (advances >= (mayBeOwn ? 2 : 1) && markMillis > startMillis) {
                return Activity.LIVE;
            }
            return advances > 0 || ageMillis < QUIET_MILLIS ? Activity.RECENT : Activity.QUIET;
        }
    }

    /// What is known about the writer of a timeline.
    ///
    /// @param markMillis  the time of its last mark; 0 for none
    /// @param isElsewhere whether its cluster is known to share no peer URL with this one
    record Sighting(ArchivedTimeline timeline, long markMillis, Activity activity, boolean isElsewhere) {}

    /// The cluster that wants to write.
    ///
    /// @param branch        see [TimelineRules.Verdict#branch]
    /// @param lastMillis    when the home timeline began or was last written
    /// @param hasSeenWriter whether this process ran in the cluster that began the last tenure; a copied directory has not
    /// @param hasTakenOver  whether the latest takeover is this cluster's, which has no timeline since then
    record Claimant(@Nullable BranchCause branch, long lastMillis, boolean hasSeenWriter, boolean hasTakenOver) {}

    sealed interface Admission {
        /// @param ifQuiet the admission if no other cluster turns out to be running
        record Wait(Write ifQuiet) implements Admission {}

        /// @param reason for the log
        record StayOut(String reason) implements Admission {}

        /// @param needsTimeline whether the cluster must branch even if it could append
        /// @param foreign       timelines whose writes this cluster never had, so that lacking them is no rollback
        record Write(boolean needsTimeline, Set<ArchivedTimeline> foreign) implements Admission {}
    }

    /// For a leader that has not begun to write.
    ///
    /// @param all one for each timeline
    Admission admit(Claimant self, List<Sighting> all) {
        if (isDisplaced(home) && !self.hasTakenOver && self.branch != BranchCause.RESTORE) {
            return displaced();
        }
        boolean ownsHome = self.branch == null && self.hasSeenWriter;
        List<Sighting> rivals = all.stream().filter(each -> !isDisplaced(each.timeline) && !(ownsHome && each.timeline.equals(home)))
                .toList();
        // at other URLs, it may be a copy of a cluster that is only restarting, and that cluster must find its timeline unchanged
        boolean hasMoved = rivals.stream().anyMatch(each -> each.timeline.equals(home) && each.isElsewhere);
        boolean needsTimeline = self.branch != null || hasMoved || self.hasTakenOver;
        for (Sighting rival : rivals) {
            boolean isAhead = rival.activity == Activity.LIVE && (needsTimeline || !isLater(rival));
            if (isAhead || (self.branch == null && (hasReturned(rival, self.lastMillis) || isEstablished(rival, self.lastMillis)))) {
                return writtenBy(rival);
            }
        }
        Predicate<Sighting> isForeign = each -> isBeside(each) || isDisplaced(each.timeline);
        Admission.Write write = new Admission.Write(needsTimeline,
                all.stream().filter(isForeign).map(Sighting::timeline).collect(Collectors.toSet()));
        return rivals.stream().anyMatch(rival -> rival.activity == Activity.RECENT) ? new Admission.Wait(write) : write;
    }

    /// For a leader that writes the home timeline. Returns null if it may continue.
    ///
    /// @param sinceMillis when that timeline began or was last written before this leader
    /// @param markMillis  when this leader last reached the archive; a restored cluster may have earned it during a long outage
    Admission.@Nullable StayOut review(long sinceMillis, long markMillis, List<Sighting> others) {
        if (isDisplaced(home)) {
            return displaced();
        }
        return others.stream().filter(other -> !isDisplaced(other.timeline))
                .filter(other -> hasReturned(other, sinceMillis) || hasWrittenAlone(other, Math.max(sinceMillis, markMillis))).findFirst()
                .map(WriterRules::writtenBy).orElse(null);
    }

    private boolean isDisplaced(ArchivedTimeline timeline) {
        return timeline.startedMillis() < takeover.millis();
    }

    private boolean isLater(Sighting other) {
        return other.timeline.startedMillis() > home.startedMillis();
    }

    /// Old volumes return to the machines of the cluster that they roll back, and that cluster then no longer runs.
    private static boolean isBeside(Sighting other) {
        return other.activity == Activity.LIVE || other.isElsewhere;
    }

    private boolean hasReturned(Sighting other, long sinceMillis) {
        return other.timeline.startedMillis() < home.startedMillis() && other.markMillis > sinceMillis;
    }

    private boolean isEstablished(Sighting other, long sinceMillis) {
        return isBeside(other) && hasWrittenAlone(other, sinceMillis);
    }

    private boolean hasWrittenAlone(Sighting other, long sinceMillis) {
        return isLater(other) && other.markMillis - Math.max(sinceMillis, other.timeline.startedMillis()) > ESTABLISHED_MILLIS;
    }

    private static Admission.StayOut displaced() {
        return new Admission.StayOut("another cluster has taken it over");
    }

    private static Admission.StayOut writtenBy(Sighting rival) {
        return new Admission.StayOut("another cluster has written timeline " + rival.timeline.label());
    }
}
