package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;

/// Copies the users as soon as a task waits for them. It runs on any member, because only that member knows of its waiting clients. The
/// store ignores users that are older than its own. Confined to one thread.
final class UserDownload {
    private static final long REST_MILLIS_MIN = 100;
    private static final long RETRY_MILLIS_MIN = 1_000;

    private final CopyContext context;
    private final SourceLink link;
    private long dueMillis;

    UserDownload(CopyContext context) {
        this.context = context;
        link = new SourceLink(context);
        dueMillis = context.clock().now();
    }

    void runIfWanted() {
        long startMillis = context.clock().now();
        if (startMillis < dueMillis) {
            return;
        }
        if (!context.users().takeDemand() || !context.follow().isFollowing()) {
            context.users().downloading().forget();
            return;
        }
        try {
            new UnwatchedState(context, context.host().state().position().term(), link.upToDate()).copyUsers(false);
            context.users().downloading().succeeded();
            dueMillis = context.clock().now() + REST_MILLIS_MIN;
        } catch (SourceException | NotApplied e) {
            context.users().downloading().failed(e);
            dueMillis = context.clock().now() + Math.max(RETRY_MILLIS_MIN, context.clock().now() - startMillis);
        } finally {
            // the next download uses another member, in case this one reports other users
            link.close();
        }
    }
}
