package dev.raftd.ctl.follow;

import dev.raftd.api.Advice;
import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.view.CopyReport;
import dev.raftd.why.CauseCode;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Waits for the end of one request for a switch. Only checks under a leader may take any time, because they hash the store.
public record SwitchWait(Invocation invocation, long request, boolean isDryRun, Duration maxPause) {
    /// The time for an election and for clearing the fence, in request timeouts.
    private static final int STALL_TIMEOUTS = 3;
    private static final String SEE_STATUS = "'raftctl follow status' shows its result";

    /// Returns the state after a dry run that has passed, or after a switch that is done.
    ///
    /// @throws CommandException for any other end
    public CopyReport await() throws CommandException {
        long stallNanos = invocation.cluster().timeout().multipliedBy(STALL_TIMEOUTS).plus(maxPause).toNanos();
        long startNanos = System.nanoTime();
        long checkingNanos = startNanos;
        try (CopyPoller poller = new CopyPoller(invocation);
                ProgressLine progress = new ProgressLine(invocation)) {
            do {
                CopyReport copy = poller.read();
                SwitchStatus own = own(copy);
                if (copy != null && own != null && !own.inProgress()) {
                    requireSuccess(own);
                    return copy;
                }
                long nowNanos = System.nanoTime();
                if (copy != null && copy.lag() != null && own != null && own.step().equals(SwitchStatus.CHECKING)) {
                    checkingNanos = nowNanos;
                } else if (nowNanos - checkingNanos > stallNanos) {
                    throw stalled(own);
                }
                progress.update(() -> activity(copy, own) + ", " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - startNanos) + " s");
            } while (poller.pause());
        }
        throw new CommandException(ExitCode.INTERRUPTED, "interrupted",
                isDryRun ? "the dry run continues in the cluster, and changes nothing" : "the switch continues in the cluster",
                isDryRun ? SEE_STATUS : SEE_STATUS + "; 'raftctl follow forward' cancels it while it still checks");
    }

    /// Null if the members that answer have not applied the request.
    private @Nullable SwitchStatus own(@Nullable CopyReport copy) throws CommandException {
        SwitchStatus last = copy == null ? null : copy.lastSwitch();
        if (last != null && last.request() > request) {
            throw replaced();
        }
        return last != null && last.request() == request ? last : null;
    }

    private void requireSuccess(SwitchStatus own) throws CommandException {
        switch (own.step()) {
            case SwitchStatus.REFUSED -> throw failure("switch_refused", "nothing was changed: ", own);
            case SwitchStatus.UNDONE -> throw failure("switch_undone", "the switch was undone, and the source accepts writes again: ", own);
            default -> {
                // a request with an unknown outcome can be mistaken for another user's
                if (!own.step().equals(isDryRun ? SwitchStatus.READY : SwitchStatus.DONE)) {
                    throw replaced();
                }
            }
        }
    }

    private static CommandException failure(String code, String outcome, SwitchStatus own) {
        Advice advice = Objects.requireNonNull(own.failure());
        return new CommandException(ExitCode.REFUSED, code, outcome + advice.fault(),
                Objects.requireNonNullElse(advice.next(), "see 'raftctl follow status', and repeat the switch"));
    }

    private static CommandException replaced() {
        return new CommandException(ExitCode.OUTCOME_UNKNOWN, "outcome_unknown", "another request for a switch has replaced this one",
                SEE_STATUS);
    }

    private CommandException stalled(@Nullable SwitchStatus own) {
        if (isDryRun) {
            return new CommandException(ExitCode.REFUSED, "switch_refused", "nothing was changed: no leader completes the checks",
                    "run 'raftctl why' for the reason");
        }
        CauseCode fenced = CauseCode.SOURCE_FENCED;
        if (own != null && own.step().equals(SwitchStatus.UNDOING)) {
            return new CommandException(ExitCode.REFUSED, fenced.toString(),
                    "the switch has failed, and the source may still be fenced: " + Objects.requireNonNull(own.failure()).fault(),
                    fenced.next());
        }
        // members that do not answer may have committed any later step
        return new CommandException(ExitCode.OUTCOME_UNKNOWN, fenced.toString(),
                "no leader reports the result of the switch, and the source may still be fenced", fenced.next());
    }

    private static String activity(@Nullable CopyReport copy, @Nullable SwitchStatus own) {
        if (copy == null || copy.lag() == null || own == null) {
            return CopyPoller.awaited(copy);
        }
        return switch (own.step()) {
            case SwitchStatus.PAUSING -> "fencing the source while writes wait";
            case SwitchStatus.UNDOING -> "undoing the switch";
            default -> "checking the copy and its source";
        };
    }
}
