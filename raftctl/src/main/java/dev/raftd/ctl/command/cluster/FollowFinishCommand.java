package dev.raftd.ctl.command.cluster;

import dev.raftd.api.FollowStatus.SourceStatus;
import dev.raftd.api.FollowStatus;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.FollowClient;
import dev.raftd.ctl.follow.CopyChanges;
import dev.raftd.ctl.follow.CopySurvey;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.CopyReport;
import dev.raftd.ctl.view.CopyView;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "finish", description = {"Ends the observation of the source after a switch. This cannot be undone.",
        "Stop all members of the source for good first; the cluster refuses while one answers. Asks for confirmation. Without a "
                + "terminal, this requires --yes."})
final class FollowFinishCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--force", description = "Finish although something answers at a URL of the source, such as a load balancer. "
            + "The source itself must still not answer.")
    private boolean force;

    /// @param changed false if the cluster was already an ordinary one
    record FinishedSwitch(String state, boolean changed, long revision) {}

    FollowFinishCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        CopyReport copy = CopySurvey.collect(invocation.cluster());
        Long earlier = CopyChanges.promotedRevision(copy);
        long revision = earlier != null ? earlier : finish(copy);
        return invocation.show(new FinishedSwitch(FollowStatus.PROMOTED, earlier == null, revision), FollowFinishCommand::print);
    }

    private long finish(CopyReport copy) throws CommandException, RequestException {
        FollowClient client = new FollowClient(invocation.cluster());
        CopyChanges changes = new CopyChanges(invocation);
        client.checkFinish(force);
        SourceStatus source = CopyChanges.source(copy);
        changes.explain(yes, out -> CopyView.beforeFinish(source, copy.lastSwitch(), out));
        if (!yes) {
            changes.confirmStoppedSource();
        }
        return changes.send(() -> client.finish(force), CopyChanges::promotedRevision, "the state is promoted");
    }

    private static void print(FinishedSwitch result, LineOutput out) {
        out.message((result.changed() ? "" : "already ") + "finished: this cluster is no longer a copy, and does not contact the source");
        out.message("next: remove --follow from the options of its members");
    }
}
