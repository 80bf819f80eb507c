package dev.raftd.server.access.gate;

import dev.raftd.api.ClientId;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.replica.watch.LargeRevision;
import dev.raftd.server.replica.watch.Watch;
import dev.raftd.server.replica.watch.WatchEvent;
import dev.raftd.server.replica.watch.WatchMemory;
import dev.raftd.server.replica.watch.WatchReceiver;
import dev.raftd.server.replica.watch.WatchRequest;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.KeyRange;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Watches. A caller first gets a [Permit] for a range, and can then watch that range or parts of it. Thread-safe.
public final class WatchGate {
    /// The permission and the memory to watch a range. A watch reports nothing once its caller has lost the permission.
    public final class Permit implements Limiter.LimitedWatch {
        private final Caller caller;
        private final KeyRange keys;
        private final Runnable releaseMemory;
        private volatile Consumer<Failure> onRevoked = _ -> {};
        private final AtomicReference<Runnable> onRelease = new AtomicReference<>(() -> {});
        private volatile AuthState checked;
        private volatile @Nullable Failure exceededLimit;
        /// Confined to tasks run by [#execute].
        private boolean revoked;

        private Permit(Caller caller, KeyRange keys, Runnable releaseMemory, AuthState checked) {
            this.caller = caller;
            this.keys = keys;
            this.releaseMemory = releaseMemory;
            this.checked = checked;
        }

        /// Sets the task that ends the watch if its caller loses the permission. It runs at most once, like a task of [#execute], and
        /// not if the permit was released before. Call this before the first watch starts.
        public void onRevoked(Consumer<Failure> task) {
            onRevoked = task;
            permits.add(this);
            if (isOlderThan(guard.auth()) || guard.withholdsData() != null) {
                watches.execute(this::holds);
            }
            Failure exceeded = exceededLimit;
            if (exceeded != null) {
                end(exceeded);
            }
        }

        @Override
        public ClientId client() {
            return caller.client();
        }

        @Override
        public KeyRange keys() {
            return keys;
        }

        @Override
        public void end(Failure refusal) {
            exceededLimit = refusal;
            watches.execute(() -> {
                if (permits.remove(this)) {
                    onRevoked.accept(refusal);
                }
            });
        }

        @SuppressWarnings("ReferenceEquality") // every change creates a new state
        private boolean isOlderThan(AuthState state) {
            return checked != state;
        }

        /// Checks the permission again if users or roles have changed. They are never older than the changes that a watch is about to report.
        private boolean holds() {
            Failure withheld = guard.withholdsData();
            if (withheld != null) {
                revoked = true;
                end(withheld);
            }
            AuthState state = guard.auth();
            if (!revoked && (isOlderThan(state) || Credential.isRevoked(caller.credential()))) {
                checked = state;
                Action action = new Action.ReadKeys(keys);
                Failure refusal = Policy.checkRunning(caller, action, state);
                revoked = refusal != null;
                if (refusal != null) {
                    watches.execute(() -> revoke(action, refusal));
                }
            }
            return !revoked;
        }

        private void revoke(Action action, Failure refusal) {
            if (permits.remove(this)) {
                guard.refuses(caller, action, refusal, _ -> onRevoked.accept(refusal));
            }
        }

        private WatchRequest require(WatchRequest request) {
            if (!keys.encloses(request.keys())) {
                throw new IllegalArgumentException("a call watches keys outside the range that it named");
            }
            return request;
        }

        /// Returns the memory. Only the first call has an effect.
        public void release() {
            permits.remove(this);
            guard.limiter().release(this);
            releaseMemory.run();
            onRelease.getAndSet(() -> {}).run();
        }
    }

    /// Passes on changes only while the permit holds.
    private record PermittedReceiver(Permit permit, WatchReceiver receiver) implements WatchReceiver {
        @Override
        public void started(long revision) {
            receiver.started(revision);
        }

        @Override
        public void changed(long revision, List<WatchEvent> events) {
            receiver.changed(revision, events);
        }

        @Override
        public boolean changed(LargeRevision large) {
            return receiver.changed(large);
        }

        @Override
        public void compacted(long compacted) {
            receiver.compacted(compacted);
        }

        @Override
        public boolean isReady() {
            return permit.holds() && receiver.isReady();
        }

        @Override
        public int historyBatchBytes() {
            return receiver.historyBatchBytes();
        }

        @Override
        public boolean reserve(List<WatchEvent> events) {
            return receiver.reserve(events);
        }
    }

    private final Set<Permit> permits = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private final Watches watches;
    private final Guard guard;
    private final WatchMemory memory;
    private final HeldViews views;

    WatchGate(Watches watches, Guard guard, WatchMemory memory, HeldViews views) {
        this.views = views;
        this.watches = watches;
        this.guard = guard;
        this.memory = memory;
    }

    public Result<Permit> admit(Caller caller, KeyRange keys) {
        return admit(caller, keys, (long) keys.from().size() + keys.to().size());
    }

    /// @param heldBytes size of the keys and values that the call keeps in memory while it watches
    public Result<Permit> admit(Caller caller, KeyRange keys, long heldBytes) {
        Meter.MeteredCall call = guard.meter().read(caller, keys.from());
        Result<Permit> result = admit(caller, keys, heldBytes, call);
        if (result instanceof Result.Failed<Permit>(Failure refusal)) {
            call.book(refusal.code());
        }
        return result;
    }

    private Result<Permit> admit(Caller caller, KeyRange keys, long heldBytes, Meter.MeteredCall call) {
        Action action = new Action.ReadKeys(keys);
        AuthState state = guard.auth();
        Failure refusal = Policy.check(caller, action, state);
        if (refusal != null) {
            guard.refuses(caller, action, refusal, _ -> {});
            return new Result.Failed<>(refusal);
        }
        Failure withheld = guard.withholdsData();
        if (withheld != null) {
            return new Result.Failed<>(withheld);
        }
        Result<Runnable> reserved = memory.reserve(caller.client(), caller.connection(), heldBytes);
        if (!(reserved instanceof Result.Ok<Runnable>(Runnable releaseMemory))) {
            return new Result.Failed<>(((Result.Failed<Runnable>) reserved).failure());
        }
        Permit permit = new Permit(caller, keys, releaseMemory, state);
        Failure limited = guard.limiter().acquire(permit);
        if (limited != null) {
            permit.release();
            return new Result.Failed<>(limited);
        }
        permit.onRelease.set(call.endWatch(keys.from()));
        return new Result.Ok<>(permit);
    }

    /// Revokes the permits that have lost their permission, or all if the store is wrong, also those of idle watches.
    public void checkPermits() {
        if (!checkScheduled.getAndSet(true)) {
            watches.execute(() -> {
                checkScheduled.set(false);
                permits.forEach(Permit::holds);
            });
        }
    }

    /// Starts a watch in a later task.
    public Watch watch(Permit permit, WatchRequest request, WatchReceiver receiver) {
        return watches.watch(permit.require(request), new PermittedReceiver(permit, receiver));
    }

    /// See [Watches#start].
    public Watch start(Permit permit, WatchRequest request, WatchReceiver receiver) {
        return watches.start(permit.require(request), new PermittedReceiver(permit, receiver));
    }

    /// A body that may read a large revision, and closes its view.
    public StreamedResponse.Body body(LargeRevision large, StreamedResponse.Body writer) {
        return views.holding(large.view(), writer);
    }

    /// See [Watches#execute].
    public void execute(Runnable task) {
        watches.execute(task);
    }

    /// See [Watches#end].
    public void end(Watch watch) {
        watches.end(watch);
    }

    /// See [Watches#progress].
    public void progress(Collection<? extends Watch> running, LongConsumer reached) {
        watches.progress(running, reached);
    }

    /// See [Watches#progressNow].
    public void progressNow(Collection<? extends Watch> running, LongConsumer reached) {
        watches.progressNow(running, reached);
    }
}
