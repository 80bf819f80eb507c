package dev.raftd.ctl.command;

import dev.raftd.ctl.view.ClusterStatus;
import dev.raftd.ctl.view.StatusView;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(name = "status", description = {"Shows the role, term and log of every member, and what the leader knows about its peers.",
        "STABLE is the last durable index. UNSTABLE shows the entries that are not durable yet. LAG is how far "
                + "APPLIED is behind the leader's COMMITTED."})
final class StatusCommand implements Callable<Integer> {
    /// Keeps the whole command, including JVM startup, under two seconds.
    private static final Duration SURVEY_TIMEOUT = Duration.ofMillis(1_600);

    private final Invocation invocation;

    StatusCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException {
        return invocation.show(ClusterStatus.of(ClusterSurvey.within(SURVEY_TIMEOUT, invocation.cluster()).collect()), StatusView::print);
    }
}
