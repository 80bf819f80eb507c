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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "promote", description = {"Makes the copy an ordinary cluster that accepts writes. This cannot be undone.",
        "Stop all members of the source for good first; the copy refuses while one answers. Shows what is lost, and asks for "
                + "confirmation. Without a terminal, this requires --yes.",
        "Advances the revision and compacts there, so that watchers read their keys again."})
final class FollowPromoteCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--force", description = "Promote although something answers at a URL of the source, such as a load balancer. "
            + "The source itself must still not answer.")
    private boolean force;

    @Option(names = "--bump-revision", paramLabel = "N", description = "Advance the revision by N beyond the last known one of the source "
            + "(default: 1000000000). N must exceed the number of writes that the source accepted after the last contact.")
    private @Nullable Long bumpRevision;

    /// @param revision       the revision after the promotion
    /// @param copiedRevision the last revision of the source that the copy has
    /// @param lostRevisions  the revisions that the source had at the last contact, and that the copy lacks
    record PromotedCopy(long revision, long copiedRevision, long lostRevisions, SourceStatus source) {}

    FollowPromoteCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (bumpRevision != null && bumpRevision < 1) {
            throw CommandException.usage("usage", "--bump-revision must be 1 or more", "see 'raftctl follow promote --help'");
        }
        FollowClient client = new FollowClient(invocation.cluster());
        long copied = client.checkPromotion(bumpRevision, force);
        CopyReport copy = CopySurvey.collect(invocation.cluster());
        SourceStatus source = CopyChanges.source(copy);
        CopyChanges changes = new CopyChanges(invocation);
        boolean isStopped = copy.state().equals(FollowStatus.STOPPED);
        changes.explain(yes, out -> CopyView.loss(source, copied, isStopped, System.currentTimeMillis(), out));
        if (!yes) {
            changes.confirmStoppedSource();
        }
        long revision = changes.send(() -> client.promote(bumpRevision, force), CopyChanges::promotedRevision, "the copy is promoted");
        return invocation.show(new PromotedCopy(revision, copied, Math.max(0, source.revision() - copied), source),
                FollowPromoteCommand::print);
    }

    private static void print(PromotedCopy promoted, LineOutput out) {
        out.message("promoted: this cluster accepts writes, and is at revision " + promoted.revision());
        out.message("next: remove --follow from the options of its members, and point the clients at it");
    }
}
