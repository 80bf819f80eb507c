package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;

/// A periodic call of the source by the leader. Confined to the thread of its link, except for [#trouble].
final class SourcePoll {
    /// A poll takes at most about 1/REST_FACTOR of the time, however many leases or bytes the source has.
    private static final int REST_FACTOR = 10;

    @FunctionalInterface
    interface PollBody {
        void run(UnwatchedState state) throws SourceException, NotApplied;
    }

    /// The shortest and the longest pause between two polls.
    record Rest(long millisMin, long millisMax) {}

    private final CopyContext context;
    private final SourceLink link;
    private final TaskFailure trouble;
    private final Rest rest;
    private final PollBody body;
    private long dueMillis;

    SourcePoll(CopyContext context, SourceLink link, String task, Rest rest, PollBody body) {
        this.context = context;
        this.link = link;
        this.rest = rest;
        this.body = body;
        trouble = context.failureOf(task);
        dueMillis = context.clock().now();
    }

    TaskFailure trouble() {
        return trouble;
    }

    void runIfDue() {
        long term = context.term();
        if (term == 0) {
            link.close();
            trouble.forget();
        } else if (context.clock().now() >= dueMillis) {
            try {
                run(new UnwatchedState(context, term, link.upToDate()));
            } catch (SourceException e) {
                // the monitor reports a source that cannot be reached
                dueMillis = context.clock().now() + rest.millisMin;
            }
        }
    }

    private void run(UnwatchedState state) {
        long startMillis = context.clock().now();
        try {
            body.run(state);
            trouble.succeeded();
        } catch (SourceException | NotApplied e) {
            link.close();
            trouble.failed(e);
        } catch (RuntimeException e) {
            trouble.crashed();
            throw e;
        } finally {
            long endMillis = context.clock().now();
            dueMillis = endMillis + Math.clamp(REST_FACTOR * (endMillis - startMillis), rest.millisMin, rest.millisMax);
        }
    }
}
