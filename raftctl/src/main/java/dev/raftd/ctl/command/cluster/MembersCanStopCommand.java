package dev.raftd.ctl.command.cluster;

import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.membership.StopCheck;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.why.StopAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "can-stop", description = {"Checks whether members can stop together while the cluster keeps accepting writes.",
        "Exits with 0 if they can, 1 if they cannot, and 3 if it cannot find out. A voter that is unreachable, lags, is catching up, "
                + "is drained or has a full disk counts as absent. Changes nothing."})
final class MembersCanStopCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(arity = "1..*", paramLabel = "ID", converter = MemberArgument.Converter.class, description = MemberArgument.DESCRIPTION)
    private List<MemberArgument> members = new ArrayList<>();

    @Option(names = "--wait", paramLabel = "TIME", converter = DurationConverter.OrZero.class, //
            description = "Time to wait until the members can stop (default: 0s).")
    private Duration patience = Duration.ZERO;

    MembersCanStopCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException {
        try (StopCheck check = new StopCheck(invocation, members, patience)) {
            StopCheck.Checked checked = check.await();
            invocation.showNamed(checked.answer(), checked.survey().evidence(), MembersCanStopCommand::print);
            return StopCheck.exitCode(checked.answer());
        }
    }

    private static void print(StopAnswer answer, LineOutput out) {
        out.message(answer.allowsStop() ? Style.GOOD : Style.BAD, Printable.line(answer.sentence()));
        if (!answer.allowsStop()) {
            out.message("next: " + StopCheck.next(answer));
        }
    }
}
