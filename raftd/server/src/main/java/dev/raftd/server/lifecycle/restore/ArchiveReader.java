package dev.raftd.server.lifecycle.restore;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.ArchiveReport.ListedTimeline;
import dev.raftd.api.ArchiveReport.Verification;
import dev.raftd.server.lifecycle.archive.ArchiveGap;
import dev.raftd.server.lifecycle.archive.ArchiveOwner;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.RestorableRange;
import dev.raftd.server.lifecycle.archive.TimelineTree;
import dev.raftd.server.lifecycle.archive.TimelineTree.Ancestor;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads an archive along one timeline and its ancestors.
public final class ArchiveReader {
    private final ArchiveTarget target;
    private final TimelineTree tree;
    /// The timeline that is followed comes first.
    private final List<Ancestor> lineage;
    private final ScratchSpace space;
    private final Consumer<ArchiveProgress> progress;
    private final Map<ArchivedTimeline, TimelineReader> readers = new HashMap<>();
    /// Whether the timeline is the newest one only because none was named.
    private final boolean isGuessed;

    ArchiveReader(ArchiveTarget target, TimelineTree tree, Ancestor followed, ScratchSpace space, Consumer<ArchiveProgress> progress) {
        this(target, tree, followed, false, space, progress);
    }

    private ArchiveReader(ArchiveTarget target, TimelineTree tree, Ancestor followed, boolean isGuessed, ScratchSpace space,
            Consumer<ArchiveProgress> progress) {
        this.isGuessed = isGuessed;
        this.target = target;
        this.tree = tree;
        this.space = space;
        this.progress = progress;
        lineage = tree.lineage(followed.timeline(), followed.limit());
    }

    /// Follows the newest timeline.
    ///
    /// @param progress may throw an unchecked exception to cancel the work
    public static ArchiveReader open(ArchiveTarget target, ScratchSpace space, Consumer<ArchiveProgress> progress)
            throws RecoveryException {
        return open(target, null, space, progress);
    }

    /// @param timeline the id of the timeline to follow, or its first digits; null for the newest
    public static ArchiveReader open(ArchiveTarget target, @Nullable String timeline, ScratchSpace space,
            Consumer<ArchiveProgress> progress) throws RecoveryException {
        progress.accept(new ArchiveProgress("listing the archive", 0, 0));
        TimelineTree tree = ArchiveFiles.call(() -> TimelineTree.read(target));
        ArchivedTimeline chosen = timeline == null ? ArchiveFiles.call(() -> tree.newest(target)) : named(tree, timeline);
        return new ArchiveReader(target, tree, new Ancestor(chosen, StorePoint.UNBOUNDED), timeline == null, space, progress);
    }

    private static ArchivedTimeline named(TimelineTree tree, String id) throws RecoveryException {
        List<ArchivedTimeline> matches = tree.timelines().stream()
                .filter(each -> !id.isEmpty() && each.label().startsWith(id.toLowerCase(Locale.ROOT))).toList();
        if (matches.size() != 1) {
            throw new RecoveryException(RecoveryFault.NOT_IN_ARCHIVE, "--timeline: '" + id + "' matches "
                    + (matches.isEmpty() ? "no timeline" : "several timelines") + " of the archive; choose " + labels(tree.timelines()));
        }
        return matches.getFirst();
    }

    static String labels(List<ArchivedTimeline> timelines) {
        return timelines.stream().map(ArchivedTimeline::label).collect(Collectors.joining(" or "));
    }

    /// The archive as it was before a timeline began.
    ArchiveReader without(ArchivedTimeline later) throws RecoveryException {
        TimelineTree earlier = new TimelineTree(tree.timelines().stream().filter(each -> !each.equals(later)).toList(), tree.ownerText(),
                tree.ownerFault());
        ArchivedTimeline chosen = timeline().equals(later) ? ArchiveFiles.call(() -> earlier.newest(target)) : timeline();
        return new ArchiveReader(target, earlier, new Ancestor(chosen, StorePoint.UNBOUNDED), isGuessed, space, progress);
    }

    ArchiveTarget target() {
        return target;
    }

    TimelineTree tree() {
        return tree;
    }

    /// The timeline that is followed, and then its ancestors.
    List<Ancestor> lineage() {
        return lineage;
    }

    /// The timeline that is followed.
    ArchivedTimeline timeline() {
        return lineage.getFirst().timeline();
    }

    /// Lists a timeline's files at the first call.
    TimelineReader reader(ArchivedTimeline timeline) throws RecoveryException {
        TimelineReader reader = readers.get(timeline);
        if (reader == null) {
            reader = new TimelineReader(new ArchiveFiles(target, timeline, progress), space);
            readers.put(timeline, reader);
        }
        return reader;
    }

    /// The last range of the timeline that is followed; null if it has none, or if it ends in another history.
    @Nullable
    RestorableRange lastRange() throws RecoveryException {
        RestorableRange last = reader(timeline()).lastRange();
        return last != null && last.lastIndex() <= lineage.getFirst().limit().index() ? last : null;
    }

    public ArchiveReport list() throws RecoveryException {
        return report(faults(), null);
    }

    /// The faults that the names of the files show. In a timeline that the cluster has left, only missing files count.
    List<ArchiveProblem> faults() throws RecoveryException {
        List<ArchiveProblem> faults = new ArrayList<>(reader(timeline()).listing().faults());
        for (ArchivedTimeline other : tree.timelines()) {
            for (ArchiveGap gap : reader(other).catalog().gaps()) {
                if (!gap.isRecorded() && !other.equals(timeline())) {
                    faults.add(new ArchiveProblem("gap", null, reader(other).listing().describe(gap)));
                }
            }
        }
        if (tree.ownerFault() != null) {
            faults.add(new ArchiveProblem("damaged", ArchiveOwner.NAME, tree.ownerFault()));
        }
        return faults;
    }

    ArchiveReport report(List<ArchiveProblem> faults, @Nullable Verification verification) throws RecoveryException {
        List<ListedTimeline> timelines = new ArrayList<>();
        for (ArchivedTimeline each : tree.timelines()) {
            boolean isParent = tree.timelines().stream().anyMatch(other -> other.parent() == each.id());
            if (isParent || each.equals(timeline()) || reader(each).catalog().files() > 0) {
                timelines.add(reader(each).listing().summary());
            }
        }
        ArchiveListing followed = reader(timeline()).listing();
        return new ArchiveReport(target.location(), Identity.hex(timeline().clusterId()),
                timelines.stream().mapToLong(ListedTimeline::files).sum(), timelines.stream().mapToLong(ListedTimeline::sizeBytes).sum(),
                followed.summary().ranges(), followed.snapshots(), faults, verification, timeline().label(), timelines);
    }

    /// The store at a moment. The caller must close the result.
    public ArchiveReplay replayTo(RestoreTarget moment) throws RecoveryException {
        return switch (moment) {
            case RestoreTarget.AtRevision revision -> replayToRevision(revision);
            case RestoreTarget.AtTime(long millis) -> locate(millis).replay();
            case RestoreTarget.AtEnd() -> {
                RestorableRange range = reader(timeline()).rangeOf(moment);
                if (range == null) {
                    throw outside(moment);
                }
                yield reader(timeline()).replayToIndex(range, range.lastIndex());
            }
        };
    }

    private ArchiveReplay replayToRevision(RestoreTarget.AtRevision moment) throws RecoveryException {
        for (Ancestor each : lineage) {
            RestorableRange range = moment.revision() > each.limit().revision() ? null : reader(each.timeline()).rangeOf(moment);
            if (range != null && range.firstIndex() <= each.limit().index()) {
                ArchiveReplay replay = reader(each.timeline()).replayToRevision(range, moment.revision());
                if (replay.revision() == moment.revision()) {
                    return replay;
                }
                replay.close();
            }
        }
        throw outside(moment);
    }

    TimelineReader.TimePosition locate(long millis) throws RecoveryException {
        RestoreTarget moment = new RestoreTarget.AtTime(millis);
        for (Ancestor each : lineage) {
            RestorableRange range = reader(each.timeline()).rangeOf(moment);
            TimelineReader.TimePosition position = range == null ? null : reader(each.timeline()).locate(range, millis);
            if (position != null && position.index() <= each.limit().index()) {
                return position;
            }
        }
        throw outside(moment);
    }

    /// The other timelines that have the moment, except those that share it with the timeline that is followed.
    ///
    /// @param found where the followed timeline has the moment; null if it lacks it
    List<ArchivedTimeline> othersWith(RestoreTarget moment, @Nullable StorePoint found) throws RecoveryException {
        List<ArchivedTimeline> others = new ArrayList<>();
        for (ArchivedTimeline other : tree.timelines()) {
            RestorableRange range = moment instanceof RestoreTarget.AtEnd ? reader(other).lastRange() : reader(other).rangeOf(moment);
            long sharedIndex = shared(other).index();
            if (range != null && range.lastIndex() > sharedIndex
                    && (found == null || found.index() > sharedIndex || moment instanceof RestoreTarget.AtEnd)) {
                others.add(other);
            }
        }
        return others;
    }

    boolean isGuessed() {
        return isGuessed;
    }

    /// Whether another timeline would give another store for the moment, or has ended before it.
    boolean differsAt(ArchivedTimeline other, RestoreTarget moment) throws RecoveryException {
        RestorableRange last = reader(other).lastRange();
        return last != null && switch (moment) {
            case RestoreTarget.AtRevision(long revision) -> revision > shared(other).revision() && reader(other).rangeOf(moment) != null;
            case RestoreTarget.AtTime(long millis) -> millis >= Math.min(last.completeMillis() + 1, timeline().startedMillis());
            case RestoreTarget.AtEnd() -> true;
        };
    }

    private StorePoint shared(ArchivedTimeline other) {
        for (Ancestor theirs : tree.lineage(other, StorePoint.UNBOUNDED)) {
            for (Ancestor ours : lineage) {
                if (ours.timeline().equals(theirs.timeline())) {
                    return ours.limit().min(theirs.limit());
                }
            }
        }
        return StorePoint.ORIGIN;
    }

    private RecoveryException outside(RestoreTarget moment) throws RecoveryException {
        String text = switch (moment) {
            case RestoreTarget.AtRevision(long revision) -> "revision " + revision;
            case RestoreTarget.AtTime(long millis) -> "the time " + ArchiveListing.time(millis);
            case RestoreTarget.AtEnd() -> "its last entry";
        };
        String archive = "the archive " + target.location();
        TimelineReader reader = reader(timeline());
        String choices = reader.listing().choices()
                + (tree.timelines().size() == 1 ? "" : ", or from another timeline that 'raftd backup list' shows");
        RestorableRange before = reader.startedBy(moment);
        ArchiveGap gap = before == null ? null : reader.gapAfter(before);
        if (gap != null) {
            return new RecoveryException(RecoveryFault.GAP,
                    archive + " cannot restore " + text + ": " + reader.listing().describe(gap) + "; " + choices);
        }
        List<ArchivedTimeline> others = othersWith(moment, null);
        return new RecoveryException(RecoveryFault.NOT_IN_ARCHIVE, others.isEmpty()
                ? archive + " does not reach " + (before == null ? "back to " : "") + text + "; " + choices
                : archive + " has " + text + " only in another history, from which this one has branched; use 'raftd restore' with "
                        + "--timeline " + labels(others));
    }
}
