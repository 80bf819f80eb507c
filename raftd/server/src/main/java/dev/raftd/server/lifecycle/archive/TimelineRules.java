package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.ArchivedTimeline.BranchCause;
import dev.raftd.server.lifecycle.archive.TimelineTree.Ancestor;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides from which timeline a cluster descends, and how much of it is the cluster's own past. Writers and readers share these rules.
///
/// A leader commits a [Tenure] and writes a [TenureMark] before it appends, and appends only entries up to the end of its term. The store
/// notes where that term ended. So if the last mark is one of the store's tenures, and the timeline ends no later than that tenure, the
/// timeline holds only the cluster's own entries, even if the log no longer has them.
record TimelineRules(long clusterId, Ancestry ancestry) {
    /// Whether the end of a timeline is a state that the member has gone through.
    enum Agreement {
        SAME,
        DIFFERENT,
        /// The member's log and hashes do not reach back that far.
        UNKNOWN
    }

    /// What was read from a timeline.
    ///
    /// @param end    the last entry that any file mentions
    /// @param marks  those from the term of the store's oldest tenure in the timeline on
    /// @param agreed the last point at which the member and the timeline are known to have the same hash or entries
    record Findings(StorePoint end, List<TenureMark> marks, Agreement agreement, StorePoint agreed) {}

    /// @param branch why the cluster needs a new timeline; null if it may append
    /// @param shared no entry of the timeline up to this point is another history's
    record Verdict(@Nullable BranchCause branch, StorePoint shared) {}

    /// @param losses     the rest of the home timeline, and the timelines that have superseded it, oldest first
    record Branching(BranchCause cause, StorePoint point, List<LostChanges> losses) {}

    /// Returns null if the cluster descends from no timeline. Its id proves nothing, because founding it again gives the same id.
    ///
    /// @param registered the ids of the timelines that name a data directory of the cluster's members
    @Nullable
    ArchivedTimeline home(List<ArchivedTimeline> timelines, Set<Long> registered) {
        for (Tenure tenure : ancestry.tenures().reversed()) {
            for (ArchivedTimeline timeline : timelines) {
                if (timeline.id() == tenure.timeline()) {
                    return timeline;
                }
            }
        }
        return timelines.reversed().stream().filter(each -> each.clusterId() == clusterId && registered.contains(each.id())).findFirst()
                .orElse(null);
    }

    /// Null if this cluster has written no timeline, or only in archive format 1.
    @Nullable
    Tenure lastOwnTenure() {
        return ancestry.tenures().reversed().stream().filter(tenure -> !tenure.isInherited() && !TenureIds.isExclusion(tenure)).findFirst()
                .orElse(null);
    }

    /// The tenure with which the cluster has recorded that it stays out of a target; null if it has not, or has written since.
    @Nullable
    Tenure exclusion(String location) {
        Tenure last = ancestry.tenures().isEmpty() ? null : ancestry.tenures().getLast();
        return last != null && !last.isInherited() && TenureIds.isExclusion(last) && TenureIds.isAt(location, last) ? last : null;
    }

    /// The timeline that the cluster wrote last, if the target lacks it; otherwise 0.
    ///
    /// @param tree          null for an empty target
    /// @param knownTimeline the one that this process wrote last, or 0; it counts only while the store records none
    long missingTimeline(@Nullable TimelineTree tree, long knownTimeline) {
        Tenure last = lastOwnTenure();
        long written = last == null ? knownTimeline : last.timeline();
        return tree != null && tree.timelines().stream().anyMatch(each -> each.id() == written) ? 0 : written;
    }

    Verdict judge(ArchivedTimeline home, Findings found) {
        List<Tenure> tenures = ancestry.tenuresIn(home.id());
        if (!tenures.isEmpty() && tenures.getLast().id() == 0) {
            return new Verdict(BranchCause.RESTORE, tenures.getLast().end());
        }
        Verdict verdict = compare(tenures, found);
        // After the loss of the file 'owner', no file may name the first timeline's cluster. That does not prove a restore.
        boolean isClusterKnown = home.clusterId() != 0;
        boolean isInherited = !tenures.isEmpty() && tenures.getLast().isInherited();
        boolean isNewCluster = isInherited || (isClusterKnown && home.clusterId() != clusterId);
        BranchCause cause = isNewCluster ? BranchCause.RESTORE : verdict.branch;
        if (cause == null && !isClusterKnown) {
            cause = BranchCause.UNPROVEN;
        }
        return cause == null ? verdict : new Verdict(cause, verdict.shared.min(found.end));
    }

    private Verdict compare(List<Tenure> tenures, Findings found) {
        Tenure last = null;
        for (TenureMark mark : found.marks) {
            Tenure own = tenures.stream().filter(tenure -> tenure.id() == mark.id()).findFirst().orElse(null);
            if (own == null && last != null) {
                return new Verdict(BranchCause.ROLLBACK, last.end().min(mark.shared()));
            }
            if (own == null) {
                boolean mayBeForgotten = tenures.isEmpty() && ancestry.tenures().size() == Ancestry.ROWS_MAX;
                return new Verdict(mayBeForgotten ? BranchCause.UNPROVEN : BranchCause.ROLLBACK, found.agreed);
            }
            last = own;
        }
        if (last == null) {
            return new Verdict(switch (found.agreement) {
                case SAME -> null;
                case DIFFERENT -> BranchCause.ROLLBACK;
                case UNKNOWN -> BranchCause.UNPROVEN;
            }, found.agreed);
        }
        if (found.end.index() > last.end().index()) {
            return new Verdict(BranchCause.ROLLBACK, last.end());
        }
        // the same entries with another hash: the store of this leader or of an earlier one is wrong
        boolean differs = found.agreement == Agreement.DIFFERENT && !last.isInherited();
        return differs ? new Verdict(BranchCause.UNPROVEN, found.agreed) : new Verdict(null, last.end());
    }

    /// Decides on a branch, given the other timelines, too. Returns null if the leader may append.
    @Nullable
    Branching branching(TimelineTree tree, Map<ArchivedTimeline, ArchiveTail> tails, ArchivedTimeline home, Verdict verdict,
            WriterRules.Admission.Write admission) {
        ArchiveTail own = Objects.requireNonNull(tails.get(home));
        boolean isRestored = verdict.branch == BranchCause.RESTORE;
        long leftMillis = isRestored ? firstStartMillis(tree, home) - 1 : Math.max(home.startedMillis(), own.lastMillis());
        List<ArchivedTimeline> successors = tree.timelines().stream()
                .filter(other -> supersedes(other, leftMillis) && !other.equals(home) && !admission.foreign().contains(other)).toList();
        StorePoint end = new StorePoint(own.reachedIndex(), own.last().revision());
        StorePoint shared = verdict.branch == null ? verdict.shared.min(end) : verdict.shared;
        // an earlier leader has found the rollback while its log still showed it
        StorePoint recorded = successors.stream().filter(child -> child.parent() == home.id() && child.cause() == BranchCause.ROLLBACK)
                .map(ArchivedTimeline::branch)
                .findFirst().orElse(null);
        List<LostChanges> losses = new ArrayList<>();
        if (verdict.branch == BranchCause.ROLLBACK && ancestry.tenures().isEmpty()) {
            // Such a store takes the last timeline for its home. If that began with a rollback, too, an earlier one has later revisions.
            for (ArchivedTimeline other : tree.timelines()) {
                ArchiveTail tail = Objects.requireNonNull(tails.get(other));
                boolean isAhead = tail.restorable().revision() > end.revision();
                if (!supersedes(other, leftMillis) && isAhead && !admission.foreign().contains(other)) {
                    addLoss(losses, other, tail, new StorePoint(0, other.branch().revision()));
                }
            }
        }
        if (verdict.branch == BranchCause.ROLLBACK) {
            addLoss(losses, home, own, shared);
        } else if (verdict.branch == BranchCause.UNPROVEN && recorded != null) {
            addLoss(losses, home, own, recorded);
        }
        for (ArchivedTimeline other : successors) {
            StorePoint kept = tree.lineage(home, shared).stream().filter(ancestor -> ancestor.timeline().equals(other)).map(Ancestor::limit)
                    .findFirst().orElse(new StorePoint(0, other.branch().revision()));
            addLoss(losses, other, Objects.requireNonNull(tails.get(other)), kept);
        }
        BranchCause cause = losses.isEmpty() || isRestored ? verdict.branch : BranchCause.ROLLBACK;
        if (cause == null && admission.needsTimeline()) {
            cause = BranchCause.RESTORE;
        }
        return cause == null ? null : new Branching(cause, shared, List.copyOf(losses));
    }

    /// When a restored cluster first branched from its home; the maximum if it never has. The restore gave up all earlier timelines.
    private long firstStartMillis(TimelineTree tree, ArchivedTimeline home) {
        return tree.timelines().stream().filter(child -> !child.isFirst() && child.parent() == home.id() && child.clusterId() == clusterId)
                .mapToLong(ArchivedTimeline::startedMillis).min().orElse(Long.MAX_VALUE);
    }

    /// Whether a timeline, wherever it is in the tree, began after the cluster's last write to the archive. One that began earlier belongs
    /// to a second cluster beside this one.
    private static boolean supersedes(ArchivedTimeline other, long leftMillis) {
        return other.startedMillis() > leftMillis;
    }

    private static void addLoss(List<LostChanges> losses, ArchivedTimeline timeline, ArchiveTail tail, StorePoint kept) {
        if (tail.reachedIndex() > kept.index()) {
            losses.add(new LostChanges(timeline.id(), kept.revision(), tail.restorable().revision(),
                    tail.reachedIndex() > tail.restorable().index()));
        }
    }
}
