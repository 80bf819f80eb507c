package dev.raftd.ctl.command.cluster;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus.VerifyResult;
import dev.raftd.api.FollowStatus;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.FollowClient;
import dev.raftd.ctl.follow.CopyPoller;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.view.CopyReport;
import dev.raftd.ctl.view.CopyView;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(name = "verify", description = {"Compares the copy's keys, leases and users with those of its source.",
        "The hash of the keys blocks the writes through the hashed member of the source while it runs. That member is a follower if "
                + "--follow lists one. A difference stops the copy.",
        "Waits through elections and restarts. Ctrl-C ends only the wait; 'raftctl follow status' shows the result later. "
                + "Exits with status 1 unless the result is 'equal'."})
final class FollowVerifyCommand implements Callable<Integer> {
    /// The states in which no verification can end.
    private static final Set<String> FINAL_STATES = Set.of(FollowStatus.STOPPED, FollowStatus.SWITCHED, FollowStatus.PROMOTED);

    private final Invocation invocation;

    FollowVerifyCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        VerifyResult result = await(new FollowClient(invocation.cluster()).requestVerification());
        invocation.show(result, CopyView::verification);
        return result.verdict().equals(VerifyResult.EQUAL) ? ExitCode.OK : ExitCode.REFUSED;
    }

    private VerifyResult await(long request) throws CommandException {
        long startNanos = System.nanoTime();
        try (CopyPoller poller = new CopyPoller(invocation);
                ProgressLine progress = new ProgressLine(invocation)) {
            do {
                CopyReport copy = poller.read();
                VerifyResult result = copy == null ? null : result(copy, request);
                if (result != null) {
                    return result;
                }
                progress.update(() -> activity(copy) + ", " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s");
            } while (poller.pause());
        }
        throw new CommandException(ExitCode.INTERRUPTED, "interrupted", "the verification continues in the cluster",
                "'raftctl follow status' shows its result");
    }

    /// Null while the request is open.
    private static @Nullable VerifyResult result(CopyReport copy, long request) throws CommandException {
        VerifyResult last = copy.verification();
        if (last != null && last.request() >= request) {
            return last;
        }
        if (FINAL_STATES.contains(copy.state())) {
            throw new CommandException(ExitCode.REFUSED, ErrorCode.NOT_FOLLOWING.toString(),
                    "the copy was " + copy.state() + " before the verification ended", ErrorCode.NOT_FOLLOWING.next());
        }
        return null;
    }

    private static String activity(@Nullable CopyReport copy) {
        return copy == null || copy.lag() == null ? CopyPoller.awaited(copy) : "comparing the copy with its source";
    }
}
