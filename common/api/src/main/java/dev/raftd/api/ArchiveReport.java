package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What an archive can restore, and what is wrong with it.
///
/// @param clusterId    16 hex digits
/// @param ranges       every state within one of these can be restored; oldest first
/// @param faults       gaps, and files that cannot be used
/// @param verification null if the files were only listed
/// @param timeline     the one that the ranges and snapshots describe: the cluster's own, or else the newest
/// @param timelines    oldest first
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ArchiveReport(String location, String clusterId, long files, long sizeBytes, List<ListedRange> ranges,
        List<ListedSnapshot> snapshots, List<ArchiveProblem> faults, @Nullable Verification verification, String timeline,
        List<ListedTimeline> timelines) {
    public ArchiveReport {
        timelines = List.copyOf(timelines);
    }

    /// One unbranched history.
    ///
    /// @param cause          why it began: `first`, `restore`, `rollback` or `unproven`
    /// @param parent         null for the first timeline
    /// @param branchRevision the last revision that it is known to share with its parent
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ListedTimeline(String id, String clusterId, String cause, @Nullable String parent, long branchRevision, long files,
            long sizeBytes, List<ListedRange> ranges) {}

    /// The state of the store after a log entry.
    ///
    /// @param time RFC 3339, in UTC
    public record ArchivePoint(long index, long revision, String time) {}

    public record ListedRange(ArchivePoint from, ArchivePoint to) {
        public String text() {
            return "revisions " + from.revision + " to " + to.revision + ", from " + from.time + " to " + to.time;
        }
    }

    public record ListedSnapshot(String file, ArchivePoint at, long sizeBytes) {}

    /// @param code `gap`, `no_snapshot`, `damaged`, `missing`, `hash_differs` or `not_compared`
    /// @param file null unless the fault lies in one file
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ArchiveProblem(String code, @Nullable String file, String detail) {}

    /// The result of a replay.
    ///
    /// @param index         the last entry that was replayed
    /// @param hash          the hash of the store after that entry, 16 hex digits
    /// @param comparedIndex the entry after which the hash was compared with the cluster's; null if it was not
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Verification(boolean ok, long entries, long index, long revision, String hash, @Nullable Long comparedIndex) {}

    /// The report as text, for both programs.
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("archive " + location + "  cluster " + clusterId + "  " + files + " files  " + size(sizeBytes));
        for (ListedRange range : ranges) {
            lines.add("restorable: " + range.text());
        }
        if (ranges.isEmpty()) {
            lines.add("restorable: nothing");
        }
        for (ListedSnapshot snapshot : snapshots) {
            lines.add("snapshot: revision " + snapshot.at.revision + "  " + snapshot.at.time + "  " + size(snapshot.sizeBytes) + "  "
                    + snapshot.file);
        }
        if (timelines.size() > 1) {
            timelines.stream().filter(each -> timelines.stream().noneMatch(other -> other.id.equals(each.parent)))
                    .forEach(root -> addTree(root, "", lines));
        }
        faults.forEach(fault -> lines.add(fault.code + ": " + fault.detail));
        if (verification != null) {
            lines.add("replayed " + verification.entries + " entries, up to revision " + verification.revision + " (index "
                    + verification.index + "), hash " + verification.hash);
            lines.add(!verification.ok
                    ? "NOT verified: " + faults.size() + (faults.size() == 1 ? " fault" : " faults")
                    : verification.comparedIndex == null
                            ? "verified: all files are intact; the hash was not compared with a running cluster"
                            : "verified: all files are intact, and the hash equals the cluster's at index " + verification.comparedIndex);
        }
        return lines;
    }

    private void addTree(ListedTimeline root, String indent, List<String> lines) {
        lines.add(indent + "timeline " + root.id + "  " + root.cause + (root.parent == null ? "" : " at revision " + root.branchRevision)
                + "  cluster " + root.clusterId + "  " + size(root.sizeBytes) + (root.id.equals(timeline) ? "  (current)" : ""));
        root.ranges.forEach(range -> lines.add(indent + "  " + range.text()));
        timelines.stream().filter(child -> root.id.equals(child.parent)).forEach(child -> addTree(child, indent + "  ", lines));
    }

    private static String size(long bytes) {
        return bytes < 1 << 20 ? Math.ceilDiv(bytes, 1 << 10) + " KiB" : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
    }
}
