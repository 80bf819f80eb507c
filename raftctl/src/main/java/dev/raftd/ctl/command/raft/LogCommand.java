package dev.raftd.ctl.command.raft;

import dev.raftd.api.LogResponse;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.PagedJson;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.LogPages;
import dev.raftd.ctl.survey.LogSurvey;
import dev.raftd.ctl.survey.OverwrittenSurvey;
import dev.raftd.ctl.view.LogView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "log", description = {"Shows the connected member's log entries and whether they are durable, committed and applied.",
        "Without --from, shows the last entries."})
public final class LogCommand implements Callable<Integer> {
    private static final int DEFAULT_LIMIT = 20;

    private final Invocation invocation;

    @Option(names = "--from", paramLabel = "INDEX", description = "First index to show.")
    private @Nullable Long from;

    @Option(names = "--to", paramLabel = "INDEX", description = "Last index to show.")
    private @Nullable Long to;

    @Option(names = "--limit", paramLabel = "N", //
            description = "Maximum number of entries (default: all with --from; otherwise 20, or 10 with --all).")
    private @Nullable Integer limit;

    @Option(names = "--all", description = "Show the logs of all members side by side, and mark where they differ.")
    private boolean all;

    public LogCommand(Invocation invocation) {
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
        LogPages pages = from != null
                ? new LogPages(cluster, from, to, limit)
                : lastEntries(cluster, limit != null ? limit : DEFAULT_LIMIT);
        LogResponse envelope = new LogResponse(pages.page().node(), pages.page().log(), List.of(), null);
        long first = pages.page().entries().isEmpty() ? Objects.requireNonNullElse(from, 0L) : pages.page().entries().getFirst().index();
        if (invocation.isJson()) {
            try (PagedJson json = new PagedJson(invocation.out(), "entries")) {
                do {
                    json.add(envelope, pages.page().entries());
                } while (!invocation.out().isBroken() && pages.advance());
                LogResponse last = new LogResponse(envelope.node(), envelope.log(), List.of(), pages.next());
                json.end(new OverwrittenSurvey.WithOverwritten<>(last, overwritten(cluster, first, pages)));
            }
            return status(envelope.log());
        }
        LogView view = LogView.begin(envelope, invocation.named(invocation.out()));
        do {
            view.print(pages.page().entries());
        } while (!invocation.out().isBroken() && pages.advance());
        // not on standard output, where programs read the table
        LineOutput notes = invocation.named(invocation.session().err());
        OverwrittenSurvey.print(overwritten(cluster, first, pages), notes);
        return status(envelope.log());
    }

    private int status(RaftLogStatus log) throws CommandException {
        String start = "the log begins at index " + log.firstIndex() + "; a snapshot has replaced the earlier entries";
        if ((from != null && from > 1 && from < log.firstIndex()) || (to != null && to > 0 && to < log.firstIndex())) {
            throw CommandException.incomplete(start, "'raftctl history KEY' may still have their changes");
        }
        // --from 1 asks for the whole log, wherever that begins
        if (from != null && from < log.firstIndex() && !invocation.isJson()) {
            invocation.session().err().message(Style.FAINT, start);
        }
        return ExitCode.OK;
    }

    /// Overwritten entries can lie beyond the end of the log.
    private List<OverwrittenRange> overwritten(Cluster cluster, long first, LogPages pages) {
        Long next = pages.next();
        long last = next == null ? Objects.requireNonNullElse(to, Long.MAX_VALUE) : next - 1;
        return OverwrittenSurvey.collect(cluster, List.of(cluster.connected()), first, last);
    }

    /// Fetches the last `count` entries up to `--to`, or up to the end of the log. An initial request finds out where the log ends.
    private LogPages lastEntries(Cluster cluster, int count) throws CommandException, RequestException {
        RaftLogStatus logStatus = new InspectClient(cluster).log(null, null, 1).log();
        long end = to != null ? Math.min(to, logStatus.lastIndex()) : logStatus.lastIndex();
        return new LogPages(cluster, Math.min(end, Math.max(logStatus.firstIndex(), end - count + 1)), end, count);
    }
}
