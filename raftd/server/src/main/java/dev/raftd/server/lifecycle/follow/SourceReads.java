package dev.raftd.server.lifecycle.follow;

import dev.raftd.Invariant;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// Makes linearizable reads wait for the source's revision and users, which it asks for once per batch. Confined to one thread, except for [#add].
final class SourceReads {
    private static final int WAITING_MAX = 10_000;
    private static final long CATCH_UP_MILLIS = 3_000;
    private static final long IDLE_MILLIS = 100;

    private final CopyContext context;
    private final SourceLink link;
    private final BlockingQueue<Reply<StoreView>> waiting = new LinkedBlockingQueue<>(WAITING_MAX);
    /// The source's revision for the current batch.
    private long requiredRevision;

    SourceReads(CopyContext context) {
        this.context = context;
        link = new SourceLink(context);
    }

    void add(Reply<StoreView> reply) {
        if (!waiting.offer(reply)) {
            reply.failed(Failure.overloaded());
        }
    }

    /// Returns the longest pause before the next call.
    long run() {
        List<Reply<StoreView>> batch = new ArrayList<>();
        waiting.drainTo(batch);
        if (!context.follow().isReadOnly()) {
            link.close();
        }
        if (batch.isEmpty()) {
            return IDLE_MILLIS;
        }
        String obstacle = TaskFailure.CRASHED;
        try {
            obstacle = context.follow().isFollowing() ? catchUp() : null;
        } finally {
            answer(batch, obstacle);
        }
        return 0;
    }

    /// Returns why the copy may lack a change that the source has completed; null if it has all.
    private @Nullable String catchUp() {
        long copied = context.host().state().revision();
        long revision;
        try {
            SourceUsers.UserSample sample = link.call(member -> {
                SourceUsers.UserSample asked = context.users().ask(member);
                SourceLink.requireReached(asked.revision(), copied);
                return asked;
            });
            context.users().await(sample, CATCH_UP_MILLIS);
            revision = sample.revision();
        } catch (SourceException e) {
            return e.detail();
        }
        requiredRevision = revision;
        return context.awaitRevision(revision, CATCH_UP_MILLIS)
                ? null
                : "the source is at revision " + revision + ", but the copy has only " + context.host().state().revision();
    }

    private void answer(List<Reply<StoreView>> batch, @Nullable String obstacle) {
        FollowState follow = context.follow();
        String reason = switch (follow.phase()) {
            case STANDBY, FORWARDING, SWITCHING -> obstacle;
            case STOPPED -> "it has stopped: " + follow.stopReason();
            case PROMOTED, SWITCHED -> null;
        };
        long revision = context.host().state().revision();
        Invariant.check(reason != null || !follow.isReadOnly() || revision >= requiredRevision,
                "a read is served at revision %d, but the source has %d", revision, requiredRevision);
        for (Reply<StoreView> reply : batch) {
            if (reason == null) {
                reply.ok(context.host().store());
            } else {
                reply.failed(Failure.notApplied(ErrorCode.SOURCE_UNAVAILABLE, "this copy cannot confirm a linearizable read: " + reason));
            }
        }
    }
}
