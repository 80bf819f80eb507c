package dev.raftd.ctl.command.raft;

import dev.raftd.MemberIds;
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
import dev.raftd.ctl.survey.LogFollower;
import dev.raftd.ctl.survey.LogPages;
import dev.raftd.ctl.survey.LogSurvey;
import dev.raftd.ctl.survey.OverwrittenSurvey;
import dev.raftd.ctl.view.LogView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "log", description = {"Shows a member's log entries and whether they are durable, committed and applied.",
        "Without INDEX or --from, shows the last entries.",
        "With --follow, shows each entry when it is committed, until Ctrl-C; with -o json, one object per line."})
public final class LogCommand implements Callable<Integer> {
    private static final int DEFAULT_LIMIT = 20;

    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "INDEX", description = "Show only this entry.")
    private @Nullable Long index;

    @Mixin
    private MemberOption member = new MemberOption();

    @Option(names = "--from", paramLabel = "INDEX", description = "First index to show.")
    private @Nullable Long from;

    @Option(names = "--to", paramLabel = "INDEX", description = "Last index to show.")
    private @Nullable Long to;

    @Option(names = "--limit", paramLabel = "N", //
            description = "Maximum number of entries (default: all with --from; otherwise 20, or 10 with --all).")
    private @Nullable Integer limit;

    @Option(names = "--all", description = "Show the logs of all members side by side, and mark where they differ.")
    private boolean all;

    @Option(names = "--follow", description = "Keep printing entries as they are committed.")
    private boolean follow;

    public LogCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        checkOptions();
        if (index != null) {
            from = index;
            to = index;
        }
        if (all) {
            return new LogSurvey(from, to, limit).show(invocation);
        }
        Cluster cluster = member.cluster(invocation);
        if (follow) {
            return new LogFollower(invocation, cluster).follow(from, limit != null ? limit : DEFAULT_LIMIT);
        }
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
            return status(envelope);
        }
        LogView view = LogView.begin(envelope, invocation.named(invocation.out()), index == null);
        do {
            view.print(pages.page().entries());
        } while (!invocation.out().isBroken() && pages.advance());
        // not on standard output, where programs read the table
        LineOutput notes = invocation.named(invocation.session().err());
        OverwrittenSurvey.print(overwritten(cluster, first, pages), notes);
        return status(envelope);
    }

    private void checkOptions() throws CommandException {
        if (limit != null && limit < 1) {
            throw usage("--limit must be 1 or more");
        }
        if (index != null && index < 1) {
            throw usage("INDEX must be 1 or more");
        }
        if (index != null && (from != null || to != null || limit != null || follow)) {
            throw usage("INDEX cannot be combined with --from, --to, --limit or --follow");
        }
        if (all && (follow || member.argument() != null)) {
            throw usage("--all cannot be combined with --follow or --member");
        }
        if (follow && (to != null || (from != null && limit != null))) {
            throw usage("--follow has no end, so it takes no --to, and no --limit with --from");
        }
    }

    private static CommandException usage(String sentence) {
        return CommandException.usage("usage", sentence, "see 'raftctl log --help'");
    }

    private int status(LogResponse answer) throws CommandException {
        RaftLogStatus log = answer.log();
        if (index != null && index > log.lastIndex()) {
            throw new CommandException(ExitCode.NOT_FOUND, "not_found",
                    "the log of " + MemberIds.member(answer.node()) + " ends at index " + log.lastIndex() + ", before " + index,
                    "'raftctl log --all' shows the logs of all members");
        }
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
