package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.decimal;
import static dev.raftd.server.lifecycle.archive.ArchiveNames.hex;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A file of consecutive entries, as its name describes it.
///
/// @param revision the store's revision after the last entry; only a lower bound if `hash` is 0
/// @param hash     the store's hash after the last entry; 0 if the writer did not know it, which can happen while it catches up
/// @param time     from the earliest time of the first entry to the latest time of the last entry
public record ArchivedChunk(long firstIndex, long lastIndex, long revision, long hash, CommitTime time, long sizeBytes) {
    private static final Pattern NAME = ArchiveNames.pattern(ArchiveNames.CHANGES + "/N-N-N-H-N-N.chunk");

    public String name() {
        return ArchiveNames.CHANGES + "/" + String.join("-", decimal(lastIndex), decimal(firstIndex), decimal(revision), hex(hash),
                decimal(time.earliestMillis()), decimal(time.latestMillis())) + ".chunk";
    }

    boolean contains(ArchivedChunk other) {
        return firstIndex <= other.firstIndex && other.lastIndex <= lastIndex;
    }

    static @Nullable ArchivedChunk parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches()
                ? new ArchivedChunk(decimal(name, 2), decimal(name, 1), decimal(name, 3), hex(name, 4),
                        new CommitTime(decimal(name, 5), decimal(name, 6)), file.sizeBytes())
                : null;
    }
}
