package dev.raftd.ctl.follow;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus.SourceStatus;
import dev.raftd.api.FollowStatus;
import dev.raftd.ctl.client.RequestException.RequestFailure;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.view.CopyReport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The steps that the commands which change the state of a copy have in common.
public record CopyChanges(Invocation invocation) {
    @FunctionalInterface
    public interface CopyRequest {
        long send() throws RequestException;
    }

    @FunctionalInterface
    public interface OutcomeLookup {
        /// The request's answer; null unless the status shows that it was applied.
        @Nullable
        Long find(CopyReport copy);
    }

    /// Sends the request once. If its outcome is unknown, looks for it in the status until the timeout.
    ///
    /// @param applied how the user recognizes success in the status, such as `the copy is promoted`
    public long send(CopyRequest request, OutcomeLookup lookup, String applied) throws CommandException, RequestException {
        try (ProgressLine _ = ProgressLine.during(invocation, "waiting for the copy")) {
            return request.send();
        } catch (RequestException e) {
            boolean isUnknown = e.kind() == RequestFailure.OUTCOME_UNKNOWN;
            Long answer = isUnknown ? await(lookup) : null;
            if (answer != null) {
                return answer;
            }
            throw isUnknown || e.kind() == RequestFailure.INTERRUPTED
                    ? e.reworded(e.problem().detail(), "see 'raftctl follow status', and repeat this command unless " + applied)
                    : e;
        }
    }

    private @Nullable Long await(OutcomeLookup lookup) throws CommandException {
        long deadlineNanos = System.nanoTime() + invocation.cluster().timeout().toNanos();
        try (CopyPoller poller = new CopyPoller(invocation); ProgressLine _ = ProgressLine.during(invocation, "looking for the outcome")) {
            do {
                CopyReport copy = poller.read();
                Long answer = copy == null ? null : lookup.find(copy);
                if (answer != null) {
                    return answer;
                }
            } while (System.nanoTime() - deadlineNanos < 0 && poller.pause());
        }
        return null;
    }

    /// Null unless the cluster is promoted.
    public static @Nullable Long promotedRevision(CopyReport copy) {
        return copy.state().equals(FollowStatus.PROMOTED) ? copy.revision() : null;
    }

    /// Call it after a member has accepted a request that only a copy accepts.
    public static SourceStatus source(CopyReport copy) throws CommandException {
        SourceStatus source = copy.source();
        if (source == null) {
            throw new CommandException(ExitCode.REFUSED, ErrorCode.NOT_FOLLOWING.toString(),
                    "some of the endpoints are not members of a copy", "list only the copy's members in -e");
        }
        return source;
    }

    /// Prints what the user needs for the decision. With JSON output, it goes to standard error, and only before a question.
    public void explain(boolean yes, Consumer<LineOutput> facts) {
        Session session = invocation.session();
        if (!invocation.isJson() || (session.isTerminal() && !yes)) {
            facts.accept(invocation.isJson() ? session.err() : session.out());
        }
    }

    /// @param condition when `--yes` is right
    /// @param next      the next step after a no
    public void confirm(String question, String condition, String next) throws CommandException {
        Session session = invocation.session();
        if (!session.isTerminal()) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed, because there is no terminal to ask on",
                    "use --yes " + condition);
        }
        if (!session.confirm(question)) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed", next);
        }
    }

    public void confirmStoppedSource() throws CommandException {
        confirm("Are all members of the source stopped for good?", "if all members of the source are stopped for good",
                "stop them, and then answer y");
    }
}
