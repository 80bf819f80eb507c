package dev.raftd.ctl.command.cluster;

import dev.raftd.api.FollowStatus;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.FollowClient;
import dev.raftd.ctl.follow.CopyChanges;
import dev.raftd.ctl.follow.CopySurvey;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "forward", description = {"Makes the copy send the writes of its clients to the source.",
        "Clients can then move to the copy one at a time, and back. The source still applies every write; the copy answers reads and "
                + "watches. Writes with a session or an Idempotency-Key are refused, so raftctl sends its own without them."})
final class FollowForwardCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Option(names = "--off", description = "Stop forwarding, and refuse writes again.")
    private boolean off;

    /// @param changed false if the copy was already in this state
    record ForwardingState(String state, boolean changed, long revision) {}

    FollowForwardCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        String wanted = off ? FollowStatus.STANDBY : FollowStatus.FORWARDING;
        FollowClient client = new FollowClient(invocation.cluster());
        // the status may be stale, so it only chooses the wording
        boolean changes = !CopySurvey.collect(invocation.cluster()).state().equals(wanted);
        long revision = new CopyChanges(invocation).send(() -> client.forward(!off),
                copy -> copy.state().equals(wanted) && copy.lag() != null ? copy.revision() : null, "the state is " + wanted);
        return invocation.show(new ForwardingState(wanted, changes, revision), this::print);
    }

    private void print(ForwardingState result, LineOutput out) {
        String state = (result.changed() ? "" : "already ") + result.state();
        if (off) {
            out.message(state + ": this copy refuses writes");
            out.message("next: point the clients that write at the source");
        } else {
            out.message(state + ": this copy sends the writes of its clients to the source");
            out.message("next: point the clients at this copy, and then run 'raftctl follow switch'");
        }
    }
}
