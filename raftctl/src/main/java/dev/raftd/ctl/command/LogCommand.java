package dev.raftd.ctl.command;

import dev.raftd.api.LogResponse;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.view.LogView;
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
            description = "Maximum number of entries (default: 20 without --from). The member may return fewer.")
    private @Nullable Integer limit;

    LogCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (limit != null && limit < 1) {
            throw CommandException.usage("usage", "--limit must be 1 or more", "see 'raftctl log --help'");
        }
        Cluster cluster = invocation.cluster();
        return invocation.show(from != null ? cluster.log(from, to, limit) : lastEntries(cluster, limit != null ? limit : DEFAULT_LIMIT),
                LogView::print);
    }

    /// Fetches the last `count` entries up to `--to`, or up to the end of the log. An initial request finds out where the log ends.
    private LogResponse lastEntries(Cluster cluster, int count) throws RequestException {
        RaftLogStatus logStatus = cluster.log(null, null, 1).log();
        long end = to != null ? Math.min(to, logStatus.lastIndex()) : logStatus.lastIndex();
        return cluster.log(Math.max(logStatus.firstIndex(), end - count + 1), end, count);
    }
}
