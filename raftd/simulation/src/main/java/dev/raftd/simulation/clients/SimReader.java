package dev.raftd.simulation.clients;

import dev.raftd.api.Bytes;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.check.OperationRequest;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.Comparator;
import java.util.List;

/// Sends reads that are likely to expose bugs. They go to a deposed leader that still believes it leads, right after the new leader has
/// acknowledged a write. Ordinary clients rarely hit this short window. Occasionally, this class also reads from other members.
public final class SimReader {
    private static final int READS_PER_ELECTION = 8;
    /// The first process id under which the reader's writes are recorded. It is higher than any client's id.
    private static final long PROCESS_ID_MIN = 1L << 40;

    private final SimClients workload;
    private final World world;
    private final SeededRandom random;
    private int writes;

    public SimReader(SimClients workload) {
        this.workload = workload;
        world = workload.world;
        random = world.random.fork("reader");
    }

    public void begin() {
        world.events.after(1 + random.exponential(world.parameters.electionNanos() / READS_PER_ELECTION), this::act);
    }

    private void act() {
        if (world.events.nowNanos() > world.options.faultMillis() * RunParameters.MILLIS) {
            return;
        }
        List<SimProcess> running = world.running();
        List<SimProcess> leaders = running.stream().filter(SimProcess::isLeader)
                .sorted(Comparator.comparingLong(leader -> leader.turns().status().term())).toList();
        if (leaders.size() > 1) {
            world.coverage.hit("two members believe that they lead");
            write(leaders.getLast(), () -> read(leaders.getFirst()));
        } else if (!running.isEmpty() && random.percent(10)) {
            read(random.pick(running));
        }
        begin();
    }

    private Bytes key() {
        return Bytes.utf8("k" + random.below(world.parameters.workload().keys()));
    }

    /// @param acknowledged called when the write is acknowledged
    private void write(SimProcess leader, Runnable acknowledged) {
        if (leader.node().isPaused()) {
            return;
        }
        long before = workload.rules.stores.acknowledged();
        KeyWrite put = KeyWrite.put(key(), Bytes.utf8("reader" + writes++), KeyWrite.UNCONDITIONAL);
        int operation = workload.rules.records.begin(PROCESS_ID_MIN + writes, new OperationRequest.WriteRequest(put, null));
        leader.requests().write(workload.users.root(), put, null, (Result<WriteResponse> answer) -> {
            if (answer instanceof Result.Ok<WriteResponse> ok) {
                afterThisTurn(() -> {
                    workload.rules.stores.written(leader, ok.value(), before);
                    workload.rules.records.writeCompleted(operation, ok.value());
                    acknowledged.run();
                });
            }
        });
        leader.wakeLoop();
    }

    public void read(SimProcess process) {
        if (!process.isServing()) {
            return;
        }
        if (process.node().isPaused()) {
            // the read is the first thing that the process handles after the pause
            world.events.at(process.node().pausedUntilNanos(), () -> read(process));
            return;
        }
        long before = workload.rules.stores.acknowledged();
        List<Bytes> keys = List.of(key());
        process.read(false, answer -> {
            if (answer instanceof Result.Ok<StoreView>(StoreView store)) {
                afterThisTurn(() -> {
                    process.readValues(() -> workload.rules.stores.read(store, before, false, keys));
                    process.close(store);
                });
            }
        });
        process.wakeLoop();
    }

    /// Runs an action after the current turn, when the rules have seen the entries that the turn committed.
    private void afterThisTurn(Runnable action) {
        world.events.after(1_000, action);
    }
}
