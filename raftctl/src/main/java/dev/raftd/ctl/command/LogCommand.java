package dev.raftd.ctl.command;

import dev.raftd.api.LogResponse;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.view.LogView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "log", description = {"Shows the connected member's log entries and whether they are durable, committed and applied.",
        "Without --from, shows the last entries."})
final class LogCommand implements Callable<Integer> {
    private static final int DEFAULT_LIMIT = 20;

    private final Invocation invocation;

    @Option(names = "--from", paramLabel = "INDEX", description = "First index to show.")
    private @Nullable Long from;

    @Option(names = "--to", paramLabel = "INDEX", description = "Last index to show.")
    private @Nullable Long to;

    @Option(names = "--limit", paramLabel = "N", //
            description = "Maximum number of entries (default without --from: 20, or 10 with --all). The member may return fewer.")
    private @Nullable Integer limit;

    @Option(names = "--all", description = "Show the logs of all members side by side, and mark where they differ.")
    private boolean all;

    LogCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (limit != null && limit < 1) {
            throw CommandException.usage("usage", "--limit must be 1 or more", "see 'raftctl log --help'");
        }
        if (all) {
            return new LogSurvey(from, to, limit).show(invocation);
        }
        Cluster cluster = invocation.member();
        LogResponse log = from != null ? cluster.log(from, to, limit) : lastEntries(cluster, limit != null ? limit : DEFAULT_LIMIT);
        List<OverwrittenRange> overwritten = overwritten(cluster, log);
        // not on standard output, where programs read the table
        LineOutput notes = invocation.named(invocation.session().err());
        return invocation.showNamed(new OverwrittenSurvey.WithOverwritten<>(log, overwritten), (_, out) -> {
            LogView.print(log, out);
            OverwrittenSurvey.print(overwritten, notes);
        });
    }

    /// Overwritten entries can lie beyond the end of the log.
    private List<OverwrittenRange> overwritten(Cluster cluster, LogResponse log) {
        long first = log.entries().isEmpty() ? Objects.requireNonNullElse(from, 0L) : log.entries().getFirst().index();
        boolean showsEnd = log.entries().isEmpty() || log.entries().getLast().index() == log.log().lastIndex();
        long last = showsEnd ? Objects.requireNonNullElse(to, Long.MAX_VALUE) : log.entries().getLast().index();
        return OverwrittenSurvey.collect(cluster, List.of(cluster.connected()), first, last);
    }

    /// Fetches the last `count` entries up to `--to`, or up to the end of the log. An initial request finds out where the log ends.
    private LogResponse lastEntries(Cluster cluster, int count) throws RequestException {
        RaftLogStatus logStatus = cluster.log(null, null, 1).log();
        long end = to != null ? Math.min(to, logStatus.lastIndex()) : logStatus.lastIndex();
        return cluster.log(Math.max(logStatus.firstIndex(), end - count + 1), end, count);
    }
}
