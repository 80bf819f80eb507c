package dev.raftd.simulation.scenarios;

import dev.raftd.raft.LogState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.world.Observer;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.function.BooleanSupplier;

/// Lets a follower miss writes, and return slowly while the leader serves many reads. Checks what the catch-up costs the leader.
final class CatchUpCheck implements Observer {
    enum Absence {
        KILLED,
        PAUSED,
        PARTITIONED
    }

    enum Slowness {
        DISK,
        LINKS
    }

    private static final long FOREVER = Long.MAX_VALUE / 4;
    /// The entries may be sent to the absent member, again when it returns, and once more if its old connection breaks only then.
    /// A fourth copy follows if the member answers the start of the second one with its commit index, as in etcd: the leader takes that
    /// for the answer to its probe, and then receives the rejections of the rest.
    private static final int COPIES_MAX = 4;
    private static final int VALUE_BYTES_MAX = 1_000;
    private static final int READS_PER_TICK = 16;
    /// Limits the cost of a run. The follower is slow only for as long as the reads last.
    private static final int READS_MAX = 400;

    private final SimClients workload;
    private final World world;
    private final SimProcess leader;
    private final SimNode follower;
    private final SeededRandom random;
    private long lastIndex;
    private long backlogBytes;
    private long entryBytesMax;
    private long sentBytes;
    private long readBytes;
    /// What the last turn has read, and the next one has not sent to another follower yet.
    private long unsentBytes;
    private long turnBytesMax;
    private int writesLeft;
    private int readsLeft = READS_MAX;

    /// @param follower has the whole log, and is not needed for a quorum
    CatchUpCheck(SimClients workload, SimProcess leader, SimNode follower) {
        this.workload = workload;
        world = workload.world;
        this.leader = leader;
        this.follower = follower;
        random = world.random.fork("catch-up");
        lastIndex = leader.turns().store().appliedIndex();
    }

    /// @param phase waits for the writes and for the follower
    void run(RecoveryPhase phase, Absence absence, Slowness slowness, int writes) {
        world.coverage.hit("catch-up " + absence + " " + slowness);
        world.trace.line(follower.id(), "is " + absence + " during " + writes + " writes, and returns with slow " + slowness);
        long term = leader.turns().status().term();
        workload.rules.probe = this;
        leave(absence);
        writesLeft = writes;
        write();
        String problem = phase.awaitWhileCatchingUp(() -> writesLeft, () -> writesLeft == 0 ? "" : "the writes make no progress");
        if (problem.isEmpty()) {
            long target = leader.turns().store().appliedIndex();
            comeBack(slowness);
            read(target);
            problem = phase.awaitWhileCatchingUp(() -> lag(target), () -> lag(target) == 0 ? "" : lag(target) + " entries stay unapplied");
        }
        workload.rules.probe = Observer.NONE;
        require(problem.isEmpty(), problem);
        require(leader.isLeader() && leader.turns().status().term() == term, "the leader loses term " + term);
        require(Math.max(sentBytes, readBytes) <= COPIES_MAX * backlogBytes,
                "the leader reads " + readBytes + " and sends " + sentBytes + " bytes for a backlog of " + backlogBytes);
        // only now, because the size of an entry is known once it is sent, a turn after it was read
        require(turnBytesMax <= Math.max(entryBytesMax, world.parameters.limits().flow().backlogStepBytes()),
                "the leader reads " + turnBytesMax + " bytes in one turn");
    }

    private void require(boolean holds, String problem) {
        world.check(holds, Rule.CATCH_UP, "while member %d catches up with member %d, %s", follower.id(), leader.id(), problem);
    }

    private void leave(Absence absence) {
        switch (absence) {
            case KILLED -> follower.kill();
            case PAUSED -> keepPaused();
            case PARTITIONED -> world.net.isolate(follower.id(), FOREVER);
        }
    }

    /// Events wait for the end of a pause that they have met, so a pause cannot be shortened.
    private void keepPaused() {
        follower.pause(world.parameters.electionNanos());
        world.events.after(world.parameters.electionNanos() - 1, () -> {
            if (writesLeft > 0) {
                keepPaused();
            }
        });
    }

    private void comeBack(Slowness slowness) {
        world.net.heal();
        follower.start();
        long slowNanos = READS_MAX * readPauseNanos();
        switch (slowness) {
            case DISK -> follower.device().slow(slowNanos);
            case LINKS -> {
                world.net.path(leader.id(), follower.id()).slow(slowNanos);
                world.net.path(follower.id(), leader.id()).slow(slowNanos);
            }
        }
    }

    private long lag(long target) {
        SimProcess process = follower.process();
        return process == null || !process.isServing() ? target : Math.max(0, target - process.turns().store().appliedIndex());
    }

    private void write() {
        Write write = RecoveryPhase.uncheckedPut("backlog", "x".repeat(random.below(VALUE_BYTES_MAX)));
        leader.requests().write(workload.users.root(), write, null, (Result<CommandResult> _) -> {
            if (--writesLeft > 0) {
                world.events.after(1, this::write);
            }
        });
        leader.wakeLoop();
    }

    private long readPauseNanos() {
        return world.parameters.tickMillis() * RunParameters.MILLIS / READS_PER_TICK;
    }

    private void read(long target) {
        if (lag(target) == 0 || readsLeft-- == 0) {
            return;
        }
        leader.read(false, answer -> {
            if (answer instanceof Result.Ok<StoreView>(StoreView store)) {
                leader.close(store);
            }
        });
        leader.wakeLoop();
        world.events.after(readPauseNanos(), () -> read(target));
    }

    @Override
    public void sending(SimProcess process, Message m) {
        if (m.type() != MessageType.MSG_APP) {
            return;
        }
        for (Entry entry : m.entries()) {
            int bytes = entry.data().length;
            entryBytesMax = Math.max(entryBytesMax, bytes);
            sentBytes += m.to() == follower.id() ? bytes : 0;
            // other followers may lag by a step, and what is read for them is no cost of this catch-up
            long forOtherBytes = m.to() == follower.id() ? 0 : Math.min(bytes, unsentBytes);
            unsentBytes -= forOtherBytes;
            readBytes -= forOtherBytes;
            backlogBytes += entry.index() > lastIndex ? bytes : 0;
            lastIndex = Math.max(lastIndex, entry.index());
        }
    }

    /// Counts what the leader reads from its log in a turn that neither appends nor applies.
    @Override
    public boolean turn(SimProcess process, BooleanSupplier loop) {
        LogState before = process.turns().log();
        long readBefore = process.turns().readLogBytes();
        boolean more = loop.getAsBoolean();
        LogState after = process.turns().log();
        if (process.id() == leader.id() && after.applied() == before.applied() && after.lastIndex() == before.lastIndex()) {
            long bytes = process.turns().readLogBytes() - readBefore;
            readBytes += bytes;
            unsentBytes = bytes;
            turnBytesMax = Math.max(turnBytesMax, bytes);
        }
        return more;
    }
}
