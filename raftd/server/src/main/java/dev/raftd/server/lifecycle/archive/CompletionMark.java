package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.decimal;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// States that the archive reached an index, and that no later entry was committed before a time.
public record CompletionMark(long index, long millis) {
    private static final Pattern NAME = ArchiveNames.pattern(ArchiveNames.COMPLETE + "/N-N");

    public String name() {
        return ArchiveNames.COMPLETE + "/" + decimal(index) + "-" + decimal(millis);
    }

    static @Nullable CompletionMark parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches() ? new CompletionMark(decimal(name, 1), decimal(name, 2)) : null;
    }
}
