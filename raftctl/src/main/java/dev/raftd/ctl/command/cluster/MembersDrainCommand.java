package dev.raftd.ctl.command.cluster;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.membership.MemberDrain;
import dev.raftd.ctl.membership.StopCheck;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.Invocation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "drain", description = {"Prepares a member for a stop, and returns when it is safe to stop its process.",
        "Checks that the member can stop, moves the leadership away, and asks the clients to reconnect. The member fails /readyz, but "
                + "still votes and serves requests. The drain lasts until the member restarts or the drain is cancelled."})
final class MembersDrainCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "ID", converter = MemberArgument.Converter.class, description = MemberArgument.DESCRIPTION)
    private MemberArgument member = MemberArgument.LEADER;

    @Option(names = "--wait", paramLabel = "TIME", converter = DurationConverter.OrZero.class, //
            description = "Time to wait until the member can stop (default: 0s).")
    private Duration patience = Duration.ZERO;

    @Option(names = "--grace", paramLabel = "TIME", converter = DurationConverter.OrZero.class, //
            description = "Time that clients and load balancers get to leave the member (default: 1s).")
    private Duration grace = Duration.ofSeconds(1);

    @Option(names = "--cancel", description = "End the member's drain.")
    private boolean cancels;

    MembersDrainCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        try (StopCheck check = new StopCheck(invocation, List.of(member), patience)) {
            MemberDrain drain = new MemberDrain(invocation.cluster(), check, grace);
            return invocation.showNamed(cancels ? drain.cancel() : drain.run(), (result, out) -> out.message(result.sentence()));
        }
    }
}
