package dev.raftd.server.command;

import dev.raftd.server.process.UsageException;
import dev.raftd.server.restore.RestoreTarget;
import dev.raftd.text.TimeText;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `raftd restore` that choose a moment in an archive.
final class MomentOptions {
    @Option(names = "--to-revision", paramLabel = "REVISION", description = {
            "Restore an archive up to the write that created this revision (default: up to its end)."})
    private @Nullable String revision;

    @Option(names = "--to-time", paramLabel = "TIME", description = {
            "Restore an archive up to a time such as 2026-03-05T14:30:00Z, 14:30, or 10m for ten minutes ago (default: up to its end)."})
    private @Nullable String time;

    boolean isGiven() {
        return revision != null || time != null;
    }

    RestoreTarget target() throws UsageException {
        if (revision != null && time != null) {
            throw new UsageException("--to-revision and --to-time are mutually exclusive; use one of them");
        }
        if (revision != null) {
            if (!revision.matches("0*[1-9]\\d{0,17}")) {
                throw new UsageException("--to-revision: '" + revision + "' is not a revision; use one that 'raftd backup list' shows");
            }
            return new RestoreTarget.AtRevision(Long.parseLong(revision));
        }
        if (time == null) {
            return new RestoreTarget.AtEnd();
        }
        Long millis = TimeText.millis(time, ZonedDateTime.now(ZoneId.systemDefault()));
        if (millis == null) {
            throw new UsageException("--to-time: " + TimeText.notATime(time));
        }
        return new RestoreTarget.AtTime(millis);
    }
}
