package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.MILLIS;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;

/// Small writes and linearizable reads, without retries. Like a real client, it leaves a member that has begun to stop.
final class SteadyCalls {
    private static final long PAUSE_NANOS = 40 * MILLIS;
    /// More than the request timeout.
    private static final long ANSWER_NANOS = 10 * SECOND;

    private final SimClients workload;
    private final World world;
    private final SeededRandom random;
    private final List<SimNode> endpoints;
    private boolean isCounting;
    private boolean hasEnded;
    private int pending;
    private String firstFailure = "";

    /// Begins to call.
    SteadyCalls(SimClients workload, SeededRandom random, List<SimNode> endpoints) {
        this.workload = workload;
        world = workload.world;
        this.random = random;
        this.endpoints = List.copyOf(endpoints);
        next();
    }

    /// The calls that begin from now on must succeed.
    SteadyCalls mustSucceed() {
        isCounting = true;
        return this;
    }

    private void next() {
        if (hasEnded) {
            return;
        }
        SimProcess member = random.pick(endpoints).member();
        if (member != null && !member.isStopping()) {
            member.run(() -> call(member, isCounting));
        }
        world.events.after(1 + random.exponential(PAUSE_NANOS), this::next);
    }

    private void call(SimProcess member, boolean counts) {
        pending += counts ? 1 : 0;
        String origin = " through " + member.node().name() + " at " + world.events.nowNanos() / MILLIS + " ms";
        if (random.percent(75)) {
            member.requests().write(workload.users.root(), RecoveryPhase.uncheckedPut("steady", ""), null,
                    (Result<CommandResult> answer) -> answered(counts, "a write" + origin, answer));
        } else {
            member.read(false, answer -> {
                if (answer instanceof Result.Ok<StoreView>(StoreView view)) {
                    member.close(view);
                }
                answered(counts, "a read" + origin, answer);
            });
        }
    }

    private void answered(boolean counts, String call, Result<?> answer) {
        pending -= counts ? 1 : 0;
        if (counts && firstFailure.isEmpty() && answer instanceof Result.Failed<?> failed) {
            firstFailure = call + " fails: " + failed.failure();
        }
    }

    void end() {
        hasEnded = true;
    }

    /// Ends the calls, and checks their answers.
    void verify(String invariant, String situation) {
        end();
        world.pass(ANSWER_NANOS, () -> pending > 0 && firstFailure.isEmpty());
        check(firstFailure.isEmpty(), invariant, situation + ", " + firstFailure);
        check(pending == 0, invariant, situation + ", " + pending + " calls get no answer");
    }
}
