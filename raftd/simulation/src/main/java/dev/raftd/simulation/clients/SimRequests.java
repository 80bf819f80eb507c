package dev.raftd.simulation.clients;

import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.simulation.rules.StoreRules;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends requests to any member. Each request gets a response or times out.
final class SimRequests {
    private final StoreRules stores;
    private final Requester root;
    private final World world;
    private final SeededRandom random;

    SimRequests(World world, StoreRules stores, Requester root, SeededRandom random) {
        this.world = world;
        this.stores = stores;
        this.root = root;
        this.random = random;
    }

    /// Receives the result of a write.
    interface WriteCallback {
        /// @param response null if the outcome is unknown or the write was not applied
        void completed(@Nullable CommandResult response);
    }

    private @Nullable SimProcess pickMember() {
        SimProcess process = world.node(random.pick(List.copyOf(world.nodes.keySet()))).process();
        return process == null || !process.isServing() || process.node().isPaused() ? null : process;
    }

    private static boolean isDenied(CommandResult done) {
        return done.result() instanceof WriteResult.WriteRefused refused && refused.auth() != null;
    }

    /// Reads the deferred part of a result, and checks the result. Returns null if the process has ended.
    private @Nullable CommandResult complete(SimProcess process, CommandResult done) {
        CommandResult[] whole = {done};
        if (!process.readValues(() -> whole[0] = done.complete(process.requests()::store))) {
            return null;
        }
        if (done.result() instanceof WriteResult.DeferredRead) {
            world.coverage.hit("deferred result read");
        }
        stores.answered(process, whole[0]);
        return whole[0];
    }

    /// Reads from any member, even if it lags behind. The compares of a later write detect stale data.
    void read(Consumer<StoreView> reader) {
        SimProcess process = pickMember();
        if (process != null) {
            try (StoreView store = process.turns().openStore()) {
                process.readValues(() -> reader.accept(store));
            }
        }
    }

    void write(Command command, @Nullable RequestId id, WriteCallback callback) {
        write(root, command, id, callback);
    }

    void write(Requester requester, Command command, @Nullable RequestId id, WriteCallback callback) {
        SimProcess process = pickMember();
        if (process == null) {
            callback.completed(null);
            return;
        }
        boolean[] isCompleted = new boolean[1];
        WriteCallback once = response -> {
            if (!isCompleted[0]) {
                isCompleted[0] = true;
                callback.completed(response);
            }
        };
        process.requests().write(requester, command, id, (Result<CommandResult> response) -> {
            CommandResult done = response instanceof Result.Ok<CommandResult>(CommandResult value) && !isDenied(value) ? value : null;
            world.events.after(1_000, () -> once.completed(done == null ? null : complete(process, done)));
        });
        process.wakeLoop();
        // a process that ends sends no response
        long timeout = 2 * world.parameters.limits().requestTimeoutTicks() * world.parameters.tickMillis() * RunParameters.MILLIS;
        world.events.after(timeout, () -> once.completed(null));
    }
}
