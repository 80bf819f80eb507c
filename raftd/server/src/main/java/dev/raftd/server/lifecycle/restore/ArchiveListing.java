package dev.raftd.server.lifecycle.restore;

import dev.raftd.api.ArchiveReport.ArchivePoint;
import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.ArchiveReport.ListedRange;
import dev.raftd.api.ArchiveReport.ListedSnapshot;
import dev.raftd.api.ArchiveReport.ListedTimeline;
import dev.raftd.server.lifecycle.archive.ArchiveCatalog;
import dev.raftd.server.lifecycle.archive.ArchiveGap;
import dev.raftd.server.lifecycle.archive.ArchivedSnapshot;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.RestorableRange;
import dev.raftd.server.store.log.Identity;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/// Describes the catalog of a timeline to users.
record ArchiveListing(String location, ArchivedTimeline timeline, ArchiveCatalog catalog) {
    static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    ListedTimeline summary() {
        return new ListedTimeline(timeline.label(), Identity.hex(timeline.clusterId()), timeline.cause().label(),
                timeline.isFirst() ? null : Identity.hex(timeline.parent()), timeline.branch().revision(), catalog.files(),
                catalog.sizeBytes(), catalog.ranges().stream().map(ArchiveListing::listed).toList());
    }

    List<ListedSnapshot> snapshots() {
        return catalog.snapshots().stream().map(each -> new ListedSnapshot(timeline.path(each.name()), point(each), each.sizeBytes()))
                .toList();
    }

    private static ListedRange listed(RestorableRange range) {
        return new ListedRange(point(range.snapshots().getFirst()),
                new ArchivePoint(range.lastIndex(), range.lastRevision(), time(range.completeMillis())));
    }

    private static ArchivePoint point(ArchivedSnapshot snapshot) {
        return new ArchivePoint(snapshot.index(), snapshot.revision(), time(snapshot.time().latestMillis()));
    }

    /// The faults that the names of the files show.
    List<ArchiveProblem> faults() {
        if (catalog.ranges().isEmpty()) {
            return List.of(new ArchiveProblem("no_snapshot", null, "the archive has neither a snapshot nor the cluster's first entry; "
                    + "if the cluster has just started to write it, wait until its first snapshot is copied"));
        }
        return catalog.gaps().stream().map(gap -> new ArchiveProblem("gap", null, describe(gap))).toList();
    }

    String describe(ArchiveGap gap) {
        if (gap.isAtStart()) {
            return gap.sentence(location) + ", because its oldest files were removed, or could not be written for too long";
        }
        RestorableRange before = catalog.ranges().stream().filter(range -> range.lastIndex() < gap.firstIndex()).toList().getLast();
        String end = catalog.ranges().stream().filter(range -> range.firstIndex() >= gap.firstIndex()).findFirst()
                .map(after -> ", up to the snapshot of revision " + after.firstRevision()).orElse("");
        String cause = gap.isRecorded()
                ? "because the cluster could not write to the archive for too long, or an older copy replaced the archive"
                : "because no file in " + location + "/changes has entry " + gap.firstIndex();
        return "the entries " + gap.firstIndex() + " to " + gap.lastIndex() + " form a gap after revision " + before.lastRevision() + end
                + ", " + cause;
    }

    /// The next step after a moment was not found.
    String choices() {
        if (catalog.ranges().isEmpty()) {
            return faults().getFirst().detail();
        }
        return "choose from " + catalog.ranges().stream().map(range -> listed(range).text()).collect(Collectors.joining(", or "));
    }
}
