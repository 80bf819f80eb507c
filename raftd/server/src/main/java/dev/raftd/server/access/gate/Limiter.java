package dev.raftd.server.access.gate;

import dev.raftd.api.ClientId;
import dev.raftd.api.Limit;
import dev.raftd.api.Outcome;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Requirement;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteGrowth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Enforces the limits that operators set, for the requests that this member receives. Only reads, writes and watches of keys, and grants of
/// leases count. So a limit never ends a lease, and an operator can always remove it. Thread-safe; a request that no limit covers takes
/// no lock.
final class Limiter {
    /// An open watch.
    interface LimitedWatch {
        ClientId client();

        KeyRange keys();

        /// Ends a watch that exceeds a new limit. Must not block.
        void end(Failure refusal);
    }

    /// @param settings the list from which the uses were built
    private record ActiveLimits(List<Limit> settings, List<LimitUse> uses) {}

    /// This many watches are counted in less than a millisecond, so a new limit on them is exact from its first request.
    private static final int COUNTED_INLINE_MAX = 500;

    private final Supplier<List<Limit>> settings;
    private final Supplier<StoreView> store;
    private final LongSupplier nanoTime;
    private final Executor background;
    /// All watches, because a limit also applies to those that were opened before it.
    private final Set<LimitedWatch> open = ConcurrentHashMap.newKeySet();
    private volatile ActiveLimits active = new ActiveLimits(List.of(), List.of());

    /// @param settings   returns the same list until a limit changes
    /// @param background counts many open watches for a new limit
    Limiter(Supplier<List<Limit>> settings, Supplier<StoreView> store, LongSupplier nanoTime, Executor background) {
        this.settings = settings;
        this.store = store;
        this.nanoTime = nanoTime;
        this.background = background;
    }

    /// Applies a changed limit to the open watches, even if no request arrives.
    void tick() {
        var _ = uses();
    }

    /// Whether any limit is set.
    boolean isActive() {
        return !uses().isEmpty();
    }

    @SuppressWarnings("ReferenceEquality") // every change creates a new list
    private List<LimitUse> uses() {
        ActiveLimits current = active;
        return current.settings == settings.get() ? current.uses : reload();
    }

    @SuppressWarnings("ReferenceEquality") // every change creates a new list
    private synchronized List<LimitUse> reload() {
        List<Limit> wanted = settings.get();
        ActiveLimits before = active;
        if (before.settings == wanted) {
            return before.uses;
        }
        Map<Limit, LimitUse> known = new HashMap<>();
        before.uses.forEach(use -> known.put(use.selector(), use));
        List<LimitUse> uses = new ArrayList<>();
        List<LimitUse> changed = new ArrayList<>();
        for (Limit limit : wanted) {
            LimitUse use = known.computeIfAbsent(limit.selector(), _ -> new LimitUse(limit, nanoTime.getAsLong()));
            use.change(limit);
            uses.add(use);
            if (limit.watches() != null && !before.settings.contains(limit)) {
                changed.add(use);
            }
        }
        // publish first, so that a watch that opens or closes during the count sees the new limits
        active = new ActiveLimits(wanted, List.copyOf(uses));
        if (!changed.isEmpty()) {
            Executor counter = open.size() <= COUNTED_INLINE_MAX ? Runnable::run : background;
            counter.execute(() -> changed.forEach(this::recountWatches));
        }
        return uses;
    }

    /// Ends the watches beyond the limit. Otherwise, a client that leaked watches would keep their memory from the others. Takes the lock
    /// for one watch at a time, because the raft loop needs it too.
    private void recountWatches(LimitUse use) {
        for (LimitedWatch watch : open) {
            Failure refusal = use.covers(watch.client(), List.of(watch.keys())) ? recount(use, watch) : null;
            if (refusal != null) {
                watch.end(refusal);
            }
        }
    }

    private synchronized @Nullable Failure recount(LimitUse use, LimitedWatch watch) {
        if (!open.contains(watch) || !active.uses.contains(use)) {
            return null;
        }
        use.watches.remove(watch);
        Failure refusal = use.checkWatches();
        if (refusal != null) {
            release(watch);
        } else if (use.limitsWatches()) {
            use.watches.add(watch);
        }
        return refusal;
    }

    private List<LimitUse> covering(ClientId client, List<KeyRange> ranges) {
        return uses().stream().filter(use -> use.covers(client, ranges)).toList();
    }

    private List<LimitUse> covering(ClientId client, Action action) {
        boolean counts = action instanceof Action.ReadKeys
                || (action instanceof Action.Run(Command command) && (command instanceof Write || command instanceof Command.GrantLease));
        if (!counts) {
            return List.of();
        }
        List<KeyRange> ranges = new ArrayList<>();
        for (Requirement requirement : action.requirements()) {
            if (requirement instanceof Requirement.Keys named) {
                ranges.add(named.keys());
            }
        }
        return covering(client, ranges);
    }

    /// Counts a read, or returns why it is refused.
    @Nullable
    Failure admitRead(ClientId client, Action action) {
        List<LimitUse> uses = covering(client, action);
        return uses.isEmpty() ? null : admit(uses, true, WriteGrowth.NONE);
    }

    /// Counts a command.
    ///
    /// @param usesRate false if only quotas apply
    /// @return the reply for the command's result; null if the command is refused and `reply` has failed
    @Nullable
    Reply<CommandResult> admitWrite(ClientId client, Action.Run action, boolean usesRate, Reply<CommandResult> reply) {
        List<LimitUse> uses = covering(client, action);
        if (uses.isEmpty()) {
            return reply;
        }
        List<LimitUse> quotas;
        WriteGrowth growth;
        Failure refusal;
        // a deletion that is settled between the estimate and the reservation would count twice
        synchronized (this) {
            quotas = uses.stream().filter(LimitUse::limitsGrowth).toList();
            growth = !quotas.isEmpty() && action.command() instanceof Write write ? estimate(write) : WriteGrowth.NONE;
            refusal = admit(uses, usesRate, growth);
            if (refusal == null) {
                quotas.forEach(use -> use.growth.reserve(growth));
            }
        }
        if (refusal != null) {
            reply.failed(refusal);
            return null;
        }
        return quotas.isEmpty() ? reply : result -> {
            settle(quotas, growth, result);
            reply.answer(result);
        };
    }

    private WriteGrowth estimate(Write write) {
        try (StoreView view = store.get()) {
            return WriteGrowth.of(write, view);
        }
    }

    private synchronized void settle(List<LimitUse> quotas, WriteGrowth growth, Result<CommandResult> result) {
        long bytes = switch (result) {
            case Result.Failed<CommandResult>(Failure failure) -> failure.outcome() == Outcome.NOT_APPLIED ? 0 : growth.addedBytes();
            case Result.Ok<CommandResult>(CommandResult done) -> done.grownBytes();
        };
        quotas.forEach(use -> use.growth.settle(growth, bytes));
    }

    /// A request that one limit refuses uses nothing of the others.
    private synchronized @Nullable Failure admit(List<LimitUse> uses, boolean usesRate, WriteGrowth growth) {
        long now = nanoTime.getAsLong();
        for (LimitUse use : uses) {
            Failure refusal = usesRate ? use.checkRate(now) : null;
            refusal = refusal != null ? refusal : use.checkGrowth(growth, now);
            if (refusal != null) {
                return refusal;
            }
        }
        if (usesRate) {
            uses.forEach(LimitUse::countRequest);
        }
        return null;
    }

    /// Counts a new watch until [#release], or returns why it is refused.
    @Nullable
    Failure acquire(LimitedWatch watch) {
        if (!isActive()) {
            open.add(watch);
            if (!isActive()) {
                return null;
            }
        }
        return acquireWithLimits(watch);
    }

    private synchronized @Nullable Failure acquireWithLimits(LimitedWatch watch) {
        // a limit that was set at the same time may have counted the watch already
        release(watch);
        List<LimitUse> uses = covering(watch.client(), List.of(watch.keys()));
        for (LimitUse use : uses) {
            Failure refusal = use.checkWatches();
            if (refusal != null) {
                return refusal;
            }
        }
        Failure refusal = admit(uses, true, WriteGrowth.NONE);
        if (refusal == null) {
            open.add(watch);
            uses.stream().filter(LimitUse::limitsWatches).forEach(use -> use.watches.add(watch));
        }
        return refusal;
    }

    /// May be called more than once.
    void release(LimitedWatch watch) {
        open.remove(watch);
        if (!active.uses.isEmpty()) {
            synchronized (this) {
                active.uses.forEach(use -> use.watches.remove(watch));
            }
        }
    }
}
