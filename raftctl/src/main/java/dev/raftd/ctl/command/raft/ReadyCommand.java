package dev.raftd.ctl.command.raft;

import dev.raftd.MemberIds;
import dev.raftd.api.Problem;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.ReadyResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.JsonLines;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.survey.ReadySurvey;
import dev.raftd.ctl.view.ReadyView;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "ready", description = {"Shows the latest Readys from a member's Raft core, in etcd's text format.",
        "A Ready is a batch of work that the core produces: entries to store, messages to send and entries to apply.",
        "With --follow, also shows each new one until Ctrl-C; with -o json, one object per line.",
        "If the member has dropped Readys that were asked for, reports that and exits with status 8.",
        "An idle cluster produces about ten heartbeats per second; --no-heartbeats hides them."})
public final class ReadyCommand implements Callable<Integer> {
    private static final int DEFAULT_LAST = 10;
    /// The largest number of Readys that a member returns for one request.
    private static final int READYS_MAX = 1000;

    private final Invocation invocation;
    private int status;

    @Mixin
    private MemberOption member = new MemberOption();

    @Option(names = "--entry", paramLabel = "INDEX", //
            description = "Show the Readys that store, send, commit or apply this entry, on all members or on --member.")
    private @Nullable Long entry;

    @Option(names = "--last", paramLabel = "N", description = "Number of past Readys to show (default: 10, or none with --follow).")
    private @Nullable Integer last;

    @Option(names = "--follow", description = "Keep printing new Readys as they occur.")
    private boolean follow;

    @Option(names = "--no-heartbeats", description = "Hide Readys that contain only heartbeats or their responses.")
    private boolean noHeartbeats;

    public ReadyCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        int min = follow ? 0 : 1;
        if (last != null && last < min) {
            throw CommandException.usage("usage", "--last must be " + min + " or more", "see 'raftctl ready --help'");
        }
        status = ExitCode.OK;
        if (entry != null) {
            return showEntry(entry);
        }
        Cluster cluster = member.cluster(invocation);
        if (follow) {
            return follow(cluster);
        }
        invocation.show(fetchLast(cluster, last == null ? DEFAULT_LAST : last),
                (answer, out) -> answer.readys().forEach(trace -> print(trace, out)));
        return status;
    }

    private int showEntry(long index) throws CommandException, RequestException {
        if (index < 1) {
            throw CommandException.usage("usage", "--entry must be 1 or more", "find an index with 'raftctl log'");
        }
        if (follow || last != null) {
            throw CommandException.usage("usage", "--entry cannot be combined with --last or --follow", "see 'raftctl ready --help'");
        }
        MemberArgument chosen = member.argument();
        long only = chosen == null ? 0 : chosen.locate(invocation).id();
        ReadySurvey survey = ReadySurvey.collect(invocation.cluster(), index, id -> only == 0 || id == only);
        if (survey.readys().isEmpty() && survey.dropped().isEmpty() && survey.unread().isEmpty()) {
            throw new CommandException(ExitCode.NOT_FOUND, "not_found",
                    "entry " + index + " is not in the log of " + (only == 0 ? "any member" : MemberIds.member(only)),
                    "find an index with 'raftctl log --all'");
        }
        invocation.showNamed(new ReadyResponse(survey.readys()), (answer, out) -> answer.readys().forEach(trace -> print(trace, out)));
        if (!survey.dropped().isEmpty()) {
            reportMissing("not all Readys of entry " + index + " are still kept on " + MemberIds.members(survey.dropped()),
                    "use 'raftctl journey " + index + "', or 'raftctl record save' and 'raftctl replay'");
        }
        survey.unreadSentences().forEach(sentence -> reportMissing(sentence, "run 'raftctl why' for the reason"));
        return status;
    }

    private void print(ReadyTrace trace, LineOutput out) {
        ReadyView.print(trace, invocation.session().isTerminal(), out);
    }

    private ReadyResponse fetchLast(Cluster cluster, int count) throws RequestException {
        // Requests as many as possible, because there may be any number of heartbeats between the others.
        List<ReadyTrace> kept = new InspectClient(cluster).readys(noHeartbeats ? READYS_MAX : count).readys();
        List<ReadyTrace> shown = kept.stream().filter(this::isShown).toList();
        if (last != null && shown.size() < count && !kept.isEmpty() && kept.getFirst().seq() > 1) {
            reportMissing("only " + shown.size() + " of " + count + " Readys are available, because the member no longer has those before #"
                    + kept.getFirst().seq(), "use 'raftctl record save' and 'raftctl replay' for older ones");
        }
        return new ReadyResponse(shown.subList(Math.max(0, shown.size() - count), shown.size()));
    }

    private void reportMissing(String sentence, String next) {
        status = ExitCode.INCOMPLETE;
        invocation.warn(Problem.of(0, "incomplete", sentence, null, next));
    }

    private boolean isShown(ReadyTrace trace) {
        return !(noHeartbeats && ReadyView.isHeartbeat(trace));
    }

    /// Opens the stream before it requests the past Readys, so that none is missed. Skips duplicates by their sequence number.
    private int follow(Cluster cluster) throws RequestException {
        try (JsonLines<ReadyTrace> stream = new InspectClient(cluster).followReadys();
                Registration _ = invocation.session().interrupts().on(stream::cancel)) {
            long lastSeq = last == null || last == 0 ? 0 : show(fetchLast(cluster, last));
            long streamedSeq = 0;
            for (ReadyTrace trace = stream.next(); trace != null && !invocation.out().isBroken(); trace = stream.next()) {
                if (streamedSeq != 0 && trace.seq() > streamedSeq + 1) {
                    reportMissing("the member dropped the Readys #" + (streamedSeq + 1) + " to #" + (trace.seq() - 1)
                            + ", because they were not read in time", "write the output to a file, or start the member with --record");
                }
                streamedSeq = trace.seq();
                if (trace.seq() > lastSeq && isShown(trace)) {
                    invocation.show(trace, this::print);
                }
            }
        }
        return status;
    }

    private long show(ReadyResponse answer) {
        answer.readys().forEach(trace -> invocation.show(trace, this::print));
        return answer.readys().isEmpty() ? 0 : answer.readys().getLast().seq();
    }
}
