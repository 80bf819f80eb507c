package dev.raftd.server.gate;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.SpaceResponse;
import dev.raftd.server.kv.AuthRole;
import dev.raftd.server.kv.AuthState;
import dev.raftd.server.kv.AuthUser;
import dev.raftd.server.kv.KeyPermission;
import dev.raftd.server.kv.KeyRange;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import dev.raftd.server.space.SpaceQuery;
import dev.raftd.server.space.SpaceTracker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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
            response = tracker.report(view, query, readable(caller, guard.forReports(view.auth())));
        } catch (RuntimeException e) {
            LOG.error("measuring the space failed", e);
            reply.failed(Failure.notApplied(ErrorCode.INTERNAL, "measuring the space failed; the member's log has the reason"));
            return;
        }
        reply.ok(response);
    }

    /// Sorted, and without overlaps.
    private static List<KeyRange> readable(Caller caller, AuthState state) {
        if (mayRead(caller, KeyRange.ALL, state)) {
            return List.of(KeyRange.ALL);
        }
        String name = caller.user();
        AuthUser user = name == null ? null : state.user(name);
        if (user == null) {
            return List.of();
        }
        List<KeyRange> granted = user.roles().stream().map(state::role).filter(Objects::nonNull).map(AuthRole::permissions)
                .flatMap(List::stream).map(KeyPermission::keys).filter(keys -> mayRead(caller, keys, state))
                .sorted(Comparator.comparing(KeyRange::from)).toList();
        List<KeyRange> merged = new ArrayList<>();
        for (KeyRange keys : granted) {
            if (merged.isEmpty() || !merged.getLast().contains(keys.from())) {
                merged.add(keys);
            } else if (!merged.getLast().encloses(keys)) {
                merged.add(new KeyRange(merged.removeLast().from(), keys.to()));
            }
        }
        return List.copyOf(merged);
    }

    private static boolean mayRead(Caller caller, KeyRange keys, AuthState state) {
        return Policy.check(caller, new Action.ReadKeys(keys), state) == null;
    }
}
