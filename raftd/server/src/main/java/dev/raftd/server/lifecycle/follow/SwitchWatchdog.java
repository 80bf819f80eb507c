package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.SwitchAttempt;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import org.jspecify.annotations.Nullable;

/// Gives up a switch that cannot finish. It never calls the source, so a source that hangs cannot delay it. Confined to one thread.
final class SwitchWatchdog {
    private static final long IDLE_MILLIS = 100;
    private static final long TICK_MILLIS = 10;

    private final CopyContext context;
    private long pausedRequest;
    private long pausedMillis;

    SwitchWatchdog(CopyContext context) {
        this.context = context;
    }

    /// Returns the pause before the next call.
    long run() {
        long term = context.host().leadingTerm();
        FollowState follow = context.follow();
        SwitchAttempt attempt = follow.attempt();
        if (term == 0 || attempt == null || (attempt.step() != SwitchStep.CHECKING && attempt.step() != SwitchStep.PAUSING)) {
            return IDLE_MILLIS;
        }
        String reason = reason(follow, attempt, term);
        try {
            if (reason != null) {
                context.advance(term, attempt, attempt.step() == SwitchStep.PAUSING ? SwitchStep.UNDOING : SwitchStep.REFUSED, reason);
            }
            return TICK_MILLIS;
        } catch (NotApplied e) {
            // the next call sees whether the switch has ended in another way
            return IDLE_MILLIS;
        }
    }

    private @Nullable String reason(FollowState follow, SwitchAttempt attempt, long term) {
        if (!follow.isFollowing()) {
            return "the copy no longer follows its source; see 'raftctl follow status'";
        }
        if (attempt.term() != term) {
            return "the copy's leader has changed; repeat the switch";
        }
        if (attempt.step() == SwitchStep.CHECKING) {
            return null;
        }
        if (pausedRequest != attempt.request()) {
            pausedRequest = attempt.request();
            pausedMillis = context.clock().now();
        }
        return context.clock().now() - pausedMillis < attempt.options().pauseMillis()
                ? null
                : "the switch did not finish within " + attempt.options().pauseMillis()
                        + " ms; check the source's health and the lag, or repeat the switch with a longer --max-pause";
    }
}
