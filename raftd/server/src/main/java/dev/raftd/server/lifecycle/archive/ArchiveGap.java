package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.decimal;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Entries that the archive cannot replay.
///
/// @param isRecorded true if the cluster reported that its log lost them during an outage of the target; otherwise files are missing
public record ArchiveGap(long firstIndex, long lastIndex, boolean isRecorded) {
    private static final Pattern NAME = ArchiveNames.pattern(ArchiveNames.GAPS + "/N-N");

    /// The name of the file that records the gap.
    public String name() {
        return ArchiveNames.GAPS + "/" + decimal(firstIndex) + "-" + decimal(lastIndex);
    }

    /// Whether the timeline has lost its oldest files, so that no range precedes the gap.
    public boolean isAtStart() {
        return firstIndex == 1;
    }

    /// Names both ends, so that an acceptance does not cover a gap that has grown.
    String acceptanceName() {
        return ArchiveNames.ACCEPTED + "/gap-" + decimal(firstIndex) + "-" + decimal(lastIndex);
    }

    public String sentence(String location) {
        return "the archive " + location + " lacks the entries " + (isAtStart() ? "up" : Long.toString(firstIndex)) + " to " + lastIndex;
    }

    static List<ArchiveGap> recorded(ArchiveTarget files) throws IOException {
        return ArchiveNames.list(files, ArchiveNames.GAPS, ArchiveGap::parse);
    }

    static @Nullable ArchiveGap parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches() ? new ArchiveGap(decimal(name, 1), decimal(name, 2), true) : null;
    }
}
