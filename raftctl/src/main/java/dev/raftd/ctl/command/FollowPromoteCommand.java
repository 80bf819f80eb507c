package dev.raftd.ctl.command;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.FollowStatus.SourceStatus;
import dev.raftd.ctl.client.FollowClient;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.view.CopyReport;
import dev.raftd.ctl.view.CopyView;
import java.util.Objects;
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
            + "(default: 1000000). N must exceed the number of writes that the source accepted after the last contact.")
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
        CopyReport copy = FollowSourceCommand.survey(invocation.cluster());
        SourceStatus source = copy.source();
        if (source == null) {
            throw new CommandException(ExitCode.REFUSED, ErrorCode.NOT_FOLLOWING.toString(),
                    "some of the endpoints are not members of a copy",
                    "list only the copy's members in -e");
        }
        confirm(source, copied, copy.state().equals(FollowStatus.STOPPED));
        return invocation.show(new PromotedCopy(promote(client), copied, Math.max(0, source.revision() - copied), source),
                FollowPromoteCommand::print);
    }

    private void confirm(SourceStatus source, long copied, boolean isStopped) throws CommandException {
        Session session = invocation.session();
        if (!invocation.isJson() || (session.isTerminal() && !yes)) {
            CopyView.loss(source, copied, isStopped, System.currentTimeMillis(), invocation.isJson() ? session.err() : session.out());
        }
        if (!yes && !session.isTerminal()) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed, because there is no terminal to ask on",
                    "use --yes if all members of the source are stopped for good");
        }
        if (!yes && !session.confirm("Are all members of the source stopped for good?")) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed", "stop them, and then answer y");
        }
    }

    private long promote(FollowClient client) throws CommandException, RequestException {
        try {
            return client.promote(bumpRevision, force);
        } catch (RequestException e) {
            boolean isUnknown = e.kind() == RequestException.RequestFailure.OUTCOME_UNKNOWN;
            CopyReport promoted = isUnknown ? awaitPromotion() : null;
            if (promoted != null) {
                return Objects.requireNonNull(promoted.revision());
            }
            throw isUnknown || e.kind() == RequestException.RequestFailure.INTERRUPTED
                    ? e.reworded(e.problem().detail(), "see 'raftctl follow status', and repeat this command unless the copy is promoted")
                    : e;
        }
    }

    /// Null if the status does not show the promotion within the timeout.
    private @Nullable CopyReport awaitPromotion() throws CommandException {
        long deadlineNanos = System.nanoTime() + invocation.cluster().timeout().toNanos();
        try (CopyPoller poller = new CopyPoller(invocation)) {
            do {
                CopyReport copy = poller.read();
                if (copy != null && copy.state().equals(FollowStatus.PROMOTED)) {
                    return copy;
                }
            } while (System.nanoTime() - deadlineNanos < 0 && poller.pause());
        }
        return null;
    }

    private static void print(PromotedCopy promoted, LineOutput out) {
        out.line("promoted: this cluster accepts writes, and is at revision " + promoted.revision());
        out.line("next: remove --follow from the options of its members, and point the clients at it");
    }
}
