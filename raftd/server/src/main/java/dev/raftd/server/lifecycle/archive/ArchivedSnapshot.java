package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.decimal;
import static dev.raftd.server.lifecycle.archive.ArchiveNames.hex;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A snapshot file, as its name describes it.
///
/// @param hash the store's hash at the index
/// @param time when the entry at the index was committed
public record ArchivedSnapshot(long index, long term, long revision, long hash, CommitTime time, long sizeBytes) {
    private static final Pattern NAME = ArchiveNames.pattern(ArchiveNames.SNAPSHOTS + "/N-N-N-H-N-N.snap");

    /// Whether this stands for the empty store before the first entry of a cluster. It has no file, and no members.
    public boolean isOrigin() {
        return index == 0;
    }

    public String name() {
        return ArchiveNames.SNAPSHOTS + "/" + String.join("-", decimal(index), decimal(term), decimal(revision), hex(hash),
                decimal(time.earliestMillis()), decimal(time.latestMillis())) + ".snap";
    }

    static @Nullable ArchivedSnapshot parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches()
                ? new ArchivedSnapshot(decimal(name, 1), decimal(name, 2), decimal(name, 3), hex(name, 4),
                        new CommitTime(decimal(name, 5), decimal(name, 6)), file.sizeBytes())
                : null;
    }
}
