package dev.raftd.ctl.command;

import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.ReadyResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.JsonLines;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.view.ReadyView;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "ready", description = {"Shows the latest Readys from the connected member's Raft core, in etcd's text format.",
        "A Ready is a batch of work that the core produces: entries to store, messages to send and entries to apply.",
        "With --follow, also shows each new one until Ctrl-C; with -o json, one object per line.",
        "An idle cluster produces about ten heartbeats per second; --no-heartbeats hides them."})
final class ReadyCommand implements Callable<Integer> {
    private static final int DEFAULT_LAST = 10;
    /// The largest number of Readys that a member returns for one request.
    private static final int READYS_MAX = 1000;

    private final Invocation invocation;

    @Option(names = "--last", paramLabel = "N", description = "Number of past Readys to show (default: 10, or none with --follow).")
    private @Nullable Integer last;

    @Option(names = "--follow", description = "Keep printing new Readys as they occur.")
    private boolean follow;

    @Option(names = "--no-heartbeats", description = "Hide Readys that contain only heartbeats or their responses.")
    private boolean noHeartbeats;

    ReadyCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        int min = follow ? 0 : 1;
        if (last != null && last < min) {
            throw CommandException.usage("usage", "--last must be " + min + " or more", "see 'raftctl ready --help'");
        }
        Cluster cluster = invocation.member();
        if (follow) {
            return follow(cluster);
        }
        return invocation.show(fetchLast(cluster, last == null ? DEFAULT_LAST : last),
                (answer, out) -> answer.readys().forEach(trace -> print(trace, out)));
    }

    private void print(ReadyTrace trace, LineOutput out) {
        ReadyView.print(trace, invocation.session().isTerminal(), out);
    }

    private ReadyResponse fetchLast(Cluster cluster, int count) throws RequestException {
        if (!noHeartbeats) {
            return cluster.readys(count);
        }
        // Requests as many as possible, because there may be any number of heartbeats between the others.
        List<ReadyTrace> others = cluster.readys(READYS_MAX).readys().stream().filter(this::isShown).toList();
        return new ReadyResponse(others.subList(Math.max(0, others.size() - count), others.size()));
    }

    private boolean isShown(ReadyTrace trace) {
        return !(noHeartbeats && ReadyView.isHeartbeat(trace));
    }

    /// Opens the stream before it requests the past Readys, so that none is missed. Skips duplicates by their sequence number.
    private int follow(Cluster cluster) throws RequestException {
        try (JsonLines<ReadyTrace> stream = cluster.followReadys(); Registration _ = invocation.session().interrupts().on(stream::cancel)) {
            long lastSeq = last == null || last == 0 ? 0 : show(fetchLast(cluster, last));
            for (ReadyTrace trace = stream.next(); trace != null && !invocation.out().isBroken(); trace = stream.next()) {
                if (trace.seq() > lastSeq && isShown(trace)) {
                    invocation.show(trace, this::print);
                }
            }
        }
        return ExitCode.OK;
    }

    private long show(ReadyResponse answer) {
        answer.readys().forEach(trace -> invocation.show(trace, this::print));
        return answer.readys().isEmpty() ? 0 : answer.readys().getLast().seq();
    }
}
