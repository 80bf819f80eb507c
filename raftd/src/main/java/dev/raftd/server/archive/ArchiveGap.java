package dev.raftd.server.archive;

import static dev.raftd.server.archive.ArchiveNames.decimal;

import dev.raftd.server.archive.ArchiveTarget.StoredFile;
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

    static @Nullable ArchiveGap parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches() ? new ArchiveGap(decimal(name, 1), decimal(name, 2), true) : null;
    }
}
