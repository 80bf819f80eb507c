package dev.raftd.server.start.command;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.text.TimeText;
import java.io.PrintWriter;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options that choose a moment in an archive.
final class MomentOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--to-revision", paramLabel = "REVISION", description = {
            "Restore an archive up to the write that created this revision (default: up to its end)."})
    private @Nullable String revision;

    @Option(names = "--to-time", paramLabel = "TIME", description = {
            "Restore an archive up to a time such as 2026-03-05T14:30:00Z, 7:35, '20 minutes ago', or the output of date "
                    + "(default: up to its end)."})
    private @Nullable String time;

    @Option(names = "--timeline", paramLabel = "ID", description = {
            "Restore this timeline of an archive, as 'raftd backup list' shows it (default: the one that was written last, unless it "
                    + "may be a rehearsal's)."})
    private @Nullable String timeline;

    /// Parses the options that the advice for a restore prints.
    static MomentOptions of(List<String> options) {
        MomentOptions moment = new MomentOptions();
        new CommandLine(CommandSpec.create()).addMixin("moment", moment).parseArgs(options.toArray(String[]::new));
        return moment;
    }

    boolean isGiven() {
        return revision != null || time != null || timeline != null;
    }

    @Nullable
    String timeline() {
        return timeline;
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
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        ZonedDateTime moment;
        try {
            moment = TimeText.moment(time, now);
        } catch (DateTimeException e) {
            throw new UsageException("--to-time: " + e.getMessage());
        }
        PrintWriter err = command.commandLine().getErr();
        err.println("--to-time is " + TimeText.describe(moment, now));
        err.flush();
        return new RestoreTarget.AtTime(moment.toInstant().toEpochMilli());
    }
}
