package dev.raftd.server.access.gate;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.SpaceResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.space.SpaceQuery;
import dev.raftd.server.insight.space.SpaceTracker;
import dev.raftd.server.store.kv.StoreView;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What takes the space in this member's store. Only the keys that the caller may read count. Thread-safe.
public final class SpaceGate {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceGate.class);
    private static final int WAITING_MAX = 32;

    private final Guard guard;
    private final SpaceTracker tracker;
    /// One report at a time. It does not wait behind large reads, because an operator needs it most under load.
    private final Executor reports = new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX),
            Thread.ofPlatform().daemon().name("space").factory());

    SpaceGate(long member, Guard guard) {
        this.guard = guard;
        tracker = new SpaceTracker(member);
    }

    /// Names any key, so it is only for the member's own use.
    public SpaceTracker tracker() {
        return tracker;
    }

    public void report(Caller caller, SpaceQuery query, Reply<SpaceResponse> reply) {
        guard.run(caller, Action.Administration.DIAGNOSE, reply, _ -> {
            try {
                reports.execute(() -> answer(caller, query, reply));
            } catch (RejectedExecutionException e) {
                reply.failed(Failure.notApplied(ErrorCode.OVERLOADED,
                        WAITING_MAX + " requests for the space by prefix are already waiting, which is the limit"));
            }
        });
    }

    private void answer(Caller caller, SpaceQuery query, Reply<SpaceResponse> reply) {
        SpaceResponse response;
        try (StoreView view = guard.store()) {
            response = tracker.report(view, query, Policy.readable(caller, guard.forReports(view.auth())));
        } catch (RuntimeException e) {
            LOG.error("measuring the space failed", e);
            reply.failed(Failure.notApplied(ErrorCode.INTERNAL, "measuring the space failed; the member's log has the reason"));
            return;
        }
        reply.ok(response);
    }
}
