package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.decimal;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A period in which the times of entries are unreliable. A leader's clock showed its start when the archive had already reached its end,
/// and times never decrease, so the entries of the period all carry its end.
public record ClockJump(long fromMillis, long toMillis) {
    private static final Pattern NAME = ArchiveNames.pattern(ArchiveNames.CLOCK + "/N-N");

    String name() {
        return ArchiveNames.CLOCK + "/" + decimal(fromMillis) + "-" + decimal(toMillis);
    }

    public boolean contains(long millis) {
        return fromMillis <= millis && millis < toMillis;
    }

    public static List<ClockJump> list(ArchiveTarget target) throws IOException {
        return ArchiveNames.list(target, ArchiveNames.CLOCK, ClockJump::parse);
    }

    private static @Nullable ClockJump parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches() ? new ClockJump(decimal(name, 1), decimal(name, 2)) : null;
    }
}
