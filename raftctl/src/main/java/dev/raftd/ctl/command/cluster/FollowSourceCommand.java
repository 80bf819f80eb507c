package dev.raftd.ctl.command.cluster;

import dev.raftd.ctl.follow.CopySurvey;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.CopyReport;
import dev.raftd.ctl.view.CopyView;
import dev.raftd.why.CauseCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine;

@Command(name = "follow", description = {"Manages a cluster that copies another one, and switches to it.",
        "'raftd start --follow URLS' creates a read-only live copy of an etcd or a raftd, its source. Send these commands to the copy.",
        "To replace a running source, use forward, move the clients, switch, stop the source, and finish. To replace a lost source, "
                + "use promote."})
public final class FollowSourceCommand implements Configured {
    private final Invocation invocation;

    public FollowSourceCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("status", new ShowCopy(invocation));
        self.addSubcommand("verify", new FollowVerifyCommand(invocation));
        self.addSubcommand("forward", new FollowForwardCommand(invocation));
        self.addSubcommand("switch", new FollowSwitchCommand(invocation));
        self.addSubcommand("finish", new FollowFinishCommand(invocation));
        self.addSubcommand("promote", new FollowPromoteCommand(invocation));
    }

    @Command(name = "status", description = {"Shows the state of the copy, its source, its lag, and its last verification and switch.",
            "The warnings say what would break if the source's clients used the copy. Exits with status 1 if the copy has stopped, has no "
                    + "leader or lags by more than 10 seconds, if a member cannot use the source, or if the source is still "
                    + "in use after a switch."})
    private record ShowCopy(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException {
            CopyReport report = report();
            invocation.show(report, (copy, out) -> CopyView.print(copy, System.currentTimeMillis(), out));
            return report.needsAttention() ? ExitCode.REFUSED : ExitCode.OK;
        }

        private CopyReport report() throws CommandException {
            try {
                return CopySurvey.collect(invocation.cluster());
            } catch (CommandException e) {
                if (e.code().equals(CauseCode.IMPORTING.toString())) {
                    return CopyReport.importing(e.sentence());
                }
                throw e;
            }
        }
    }
}
