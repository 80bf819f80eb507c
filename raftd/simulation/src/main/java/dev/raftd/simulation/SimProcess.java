package dev.raftd.simulation;

import dev.raftd.api.StatusResponse;
import dev.raftd.raft.LogState;
import dev.raftd.raft.StateType;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.archive.CommitListener;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.ReplicaTurns;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.start.startup.MemberFiles;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.simulation.disk.SimDisk;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of a member: a replica whose threads are simulated by events.
///
///     raft-loop    a turn shortly after an input arrives, and at each tick
///     log-writer   a turn shortly after there is work; its syncs take time, during which the loop continues
///     watches      one task at a time
///     background   one event per task
final class SimProcess {
    static final long CLUSTER = 42;
    private static final long IDLE_NANOS = 1_000_000_000L;
    private static final long BUSY_NANOS = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;
    private static final int TURNS_PER_INSPECTION = 64;

    private final World world;
    private final SimNode node;
    private final int run;
    private final SeededRandom random;
    private boolean alive = true;
    private boolean writing;
    private boolean wasReadCorrupted;
    private boolean wroteSinceIdle = true;
    private long loopTurns;
    private long writerTurns;
    /// When the log writer next checks whether the disk has free space again.
    private long fullUntilNanos;
    private long loopDueNanos = NEVER;
    private long writerDueNanos = NEVER;
    private CrashRecovery.@Nullable Recovered recovery;
    private @Nullable KnownPeers knownPeers;
    private @Nullable SimTransport transport;
    private @Nullable Replica replica;
    private @Nullable ReplicaTurns turns;
    private @Nullable Watches watches;
    /// The queued tasks of the watches thread.
    private final Queue<Runnable> watchTasks = new ArrayDeque<>();
    /// Number of background tasks that are queued or running.
    private int backgroundTasks;
    /// Number of views that clients received from [#read] and have not closed yet.
    private int clientViews;

    SimProcess(World world, SimNode node, int run) {
        this.world = world;
        this.node = node;
        this.run = run;
        random = world.random.fork("process", node.id() << 20 | run);
    }

    SimNode node() {
        return node;
    }

    long id() {
        return node.id();
    }

    boolean isAlive() {
        return alive;
    }

    /// Whether the process has finished starting, so that peers and clients can reach it.
    boolean isServing() {
        return alive && turns != null;
    }

    ReplicaTurns turns() {
        return Objects.requireNonNull(turns);
    }

    Replica replica() {
        return Objects.requireNonNull(replica);
    }

    Requests requests() {
        return replica().requests();
    }

    Watches watches() {
        return Objects.requireNonNull(watches);
    }

    SimTransport transport() {
        return Objects.requireNonNull(transport);
    }

    KnownPeers knownPeers() {
        return Objects.requireNonNull(knownPeers);
    }

    SegmentedLog log() {
        return Objects.requireNonNull(recovery).log();
    }

    boolean isLeader() {
        return turns().status().state() == StateType.LEADER;
    }

    long localNanos() {
        return node.localNanos(world.events.nowNanos());
    }

    /// Starts up in the same order as the daemon: data directory, log, replica.
    void open(SimDisk disk) {
        DataDir dir = DataDir.open(disk, new Identity(id(), CLUSTER));
        CrashRecovery.Recovered recovered = CrashRecovery.open(dir, world.parameters.disk().log());
        recovery = recovered;
        knownPeers = MemberFiles.start(dir, recovered, random.fork("names")::nextLong, () -> false).knownPeers();
        world.rules.recovered(this);
        String url = url(id());
        StatusResponse.MemberIdentity self = new StatusResponse.MemberIdentity(id(), "member-" + id(), Identity.hex(CLUSTER), "sim",
                new StatusResponse.Urls(url, "http://client" + id()), "memory");
        SeededRandom timeouts = random.fork("timeouts");
        ReplicaConfig config = new ReplicaConfig(self,
                new ReplicaConfig.ReplicaTiming(world.parameters.tickMillis(), world.parameters.electionTicks(),
                        ticks -> ticks + timeouts.below(ticks), () -> Instant.ofEpochMilli(world.events.nowNanos() / 1_000_000)),
                world.parameters.limits(), random.fork("incarnation").nextLong(), world.trace.logger(id()),
                ReplicaConfig.JourneyConfig.MINIMAL,
                world.values.limits(random.fork("values")))
                .with(world.features);
        SnapshotFiles files = new SnapshotFiles(recovered.snapshots());
        watches = new Watches(() -> replica().store(), this::queueWatchTask);
        Replica created = new Replica(config, recovered, node.bootstrap(),
                new Replica.ReplicaEnvironment(receiver -> transport(receiver, files),
                        this::background, this::fatal, this::localNanos, PeerProbe.NONE, this::removed),
                new ReplicaListeners(watches, List.of(new CommitObserver()), null));
        replica = created;
        turns = new ReplicaTurns(created);
        if (turns.store().appliedIndex() > recovered.snapshot().index()) {
            world.coverage.hit("started from the index file");
        }
        observe(() -> world.rules.started(this));
        wakeLoop();
        wakeWriter();
    }

    /// Shows commits to the rules before the member acts on them. It can answer a client and then stop, all within one turn.
    private final class CommitObserver implements CommitListener {
        @Override
        public void committed(long index, long earliestMillis, long latestMillis) {
            if (turns != null && index > world.rules.logs.committed().last()) {
                observe(() -> world.rules.logs.check(SimProcess.this));
            }
        }

        @Override
        public void applied(long index, long revision, long hash) {
            // the stores are compared after the turn
        }
    }

    static String url(long id) {
        return "http://peer" + id;
    }

    private Transport transport(Replica receiver, SnapshotFiles files) {
        SimTransport created = new SimTransport(world, this, receiver, files);
        transport = created;
        return created;
    }

    // views of the store

    /// Reads for a client, which must pass the view that it receives to [#close].
    void read(boolean serializable, Consumer<Result<StoreView>> client) {
        requests().read(serializable, answer -> {
            if (answer instanceof Result.Ok<StoreView>) {
                clientViews++;
            }
            client.accept(answer);
        });
    }

    /// Opens the last published store for a client, which must pass it to [#close].
    StoreView openView() {
        clientViews++;
        return turns().openStore();
    }

    /// Runs a client's reads from views of this process. If one of them meets a fault, the process must stop.
    ///
    /// @return false if the process has ended
    boolean readValues(Runnable reads) {
        if (!alive) {
            return false;
        }
        int faults = node.device().readFaults();
        try {
            reads.run();
            world.check(node.device().readFaults() == faults, Rule.VALUE, "member %d returns a value from a faulty read", id());
            return true;
        } catch (SimDisk.Crash gone) {
            world.coverage.hit("member stops instead of returning a value");
        } catch (StorageException e) {
            world.violated(Rule.VALUE, "member " + id() + " continues after " + e);
        }
        return false;
    }

    /// Runs checks that read from this process. They leave read faults to the clients and to the process itself, but they can meet damaged
    /// data, which stops the process.
    void observe(Runnable checks) {
        node.device().spareReads(true);
        try {
            checks.run();
        } catch (SimDisk.Crash gone) {
            world.coverage.hit("member stops instead of returning a value");
        } finally {
            node.device().spareReads(false);
        }
    }

    /// Records that a read returned wrong bytes, which may end this process.
    void markReadCorrupted() {
        wasReadCorrupted = true;
    }

    boolean wasReadCorrupted() {
        return wasReadCorrupted;
    }

    void close(StoreView view) {
        clientViews--;
        view.close();
    }

    /// Maximum number of views that may be open between two turns of the loop. A background task holds at most one: it may write a
    /// snapshot or read the ranges of a transaction.
    int openViewsMax() {
        return clientViews + backgroundTasks + watches().retainedViews();
    }

    // the raft loop

    /// Schedules a turn of the loop if there may be work.
    void wakeLoop() {
        loopAt(world.events.nowNanos() + 1_000 + random.below(20_000));
    }

    private void loopAt(long nanos) {
        if (nanos < loopDueNanos && alive) {
            loopDueNanos = nanos;
            world.events.at(nanos, () -> loopTurn(nanos));
        }
    }

    private void loopTurn(long dueNanos) {
        if (!alive || dueNanos != loopDueNanos || turns == null) {
            return;
        }
        loopDueNanos = NEVER;
        if (node.isPaused()) {
            loopAt(node.pausedUntilNanos());
            return;
        }
        boolean more;
        try {
            more = loop();
            inspectIfDue();
        } catch (SimDisk.Crash gone) {
            return;
        } catch (Throwable cause) {
            failed(cause);
            return;
        }
        observe(() -> world.rules.afterLoop(this));
        wakeWriter();
        loopAt(more ? world.events.nowNanos() + 1_000 : node.worldNanos(turns.nextTurnNanos()));
    }

    private boolean loop() {
        CatchUpCheck check = world.rules.catchUp;
        if (check == null) {
            return turns().loop(localNanos());
        }
        LogState before = turns().log();
        long readBytes = turns().readLogBytes();
        boolean more = turns().loop(localNanos());
        if (turns().log().applied() == before.applied() && turns().log().lastIndex() == before.lastIndex()) {
            check.readInTurn(this, turns().readLogBytes() - readBytes);
        }
        return more;
    }

    /// Inspects the member after its first turn and then regularly, to find crashes in the status and in the diagnosis.
    private void inspectIfDue() {
        if (loopTurns++ % TURNS_PER_INSPECTION == 0) {
            // over time, this selects compacted, stored and absent entries
            turns().inspect(loopTurns % (turns().log().lastIndex() + 2));
            world.coverage.hit("member inspected");
            new HealthRules(world).check();
        }
    }

    // the log writer

    private void wakeWriter() {
        if (turns != null && !writing && (fullUntilNanos <= world.events.nowNanos() || turns.isWriterWoken()) && turns.isWriterDue()) {
            writerAt(world.events.nowNanos() + 1_000 + random.below(20_000));
        }
    }

    private void writerAt(long nanos) {
        if (nanos < writerDueNanos && alive) {
            writerDueNanos = nanos;
            world.events.at(nanos, () -> writerTurn(nanos));
        }
    }

    private void writerTurn(long dueNanos) {
        if (!alive || dueNanos != writerDueNanos || turns == null) {
            return;
        }
        writerDueNanos = NEVER;
        if (writing) {
            // the thread is still busy with its idle work
            writerAt(world.events.nowNanos() + BUSY_NANOS);
            return;
        }
        // a sync nested in another sleep cannot outlast that sleep, so it would end too early for a stalled disk
        long notBefore = world.events.isNested() && node.device().isStalled() ? world.events.outerEndNanos() : 0;
        if (node.isPaused() || notBefore > 0) {
            writerAt(Math.max(notBefore, node.pausedUntilNanos()));
            return;
        }
        ReplicaTurns.WriterTurn written = write();
        if (written == null) {
            return;
        }
        switch (written) {
            case WORKED -> {
                fullUntilNanos = 0;
                wroteSinceIdle = true;
                long turn = ++writerTurns;
                world.events.after(IDLE_NANOS, () -> idle(turn));
            }
            case IDLE -> {}
            case DISK_FULL -> {
                world.coverage.hit("writes wait for space");
                fullUntilNanos = world.events.nowNanos() + IDLE_NANOS;
                writerAt(fullUntilNanos);
            }
        }
        wakeWriter();
    }

    private ReplicaTurns.@Nullable WriterTurn write() {
        writing = true;
        try {
            ReplicaTurns.WriterTurn written = turns().write();
            afterWriting();
            return alive ? written : null;
        } catch (SimDisk.Crash gone) {
            return null;
        } catch (Throwable cause) {
            failed(cause);
            return null;
        } finally {
            writing = false;
        }
    }

    private void afterWriting() {
        if (alive) {
            world.rules.afterWriting(this);
            wakeLoop();
        }
    }

    private void idle(long turn) {
        if (!alive || turn != writerTurns || writing || !wroteSinceIdle || turns().isWriterDue() || node.isPaused()) {
            return;
        }
        writing = true;
        try {
            turns().writerIdle();
            wroteSinceIdle = false;
            afterWriting();
        } catch (SimDisk.Crash gone) {
            return;
        } catch (Throwable cause) {
            failed(cause);
        } finally {
            writing = false;
        }
        wakeWriter();
    }

    // other threads

    private void background(Runnable task) {
        backgroundTasks++;
        // a real snapshot takes long enough for further entries and snapshots to arrive
        boolean isSlow = !world.haveFaultsEnded() && random.percent(25);
        world.events.after(1_000 + random.between(0, isSlow ? world.parameters.electionNanos() / 2 : 200_000), () -> run(() -> {
            task.run();
            backgroundTasks--;
        }));
    }

    private void queueWatchTask(Runnable task) {
        watchTasks.add(task);
        if (watchTasks.size() == 1) {
            scheduleWatchTask();
        }
    }

    private void scheduleWatchTask() {
        world.events.after(1_000 + random.below(50_000), this::runWatchTask);
    }

    private void runWatchTask() {
        if (tryRun(this::runWatchTask, () -> watchTasks.element().run())) {
            watchTasks.remove();
            if (!watchTasks.isEmpty()) {
                scheduleWatchTask();
            }
        }
    }

    /// Runs a task on one of the process's threads.
    void run(Runnable task) {
        if (tryRun(() -> run(task), task)) {
            wakeLoop();
            wakeWriter();
        }
    }

    /// Runs a task, or postpones it until the end of a pause.
    ///
    /// @return whether the task ran
    private boolean tryRun(Runnable retry, Runnable task) {
        if (alive && node.isPaused()) {
            world.events.at(node.pausedUntilNanos(), retry);
            return false;
        }
        if (!alive) {
            return false;
        }
        try {
            task.run();
            return true;
        } catch (SimDisk.Crash gone) {
            return false;
        } catch (Throwable cause) {
            failed(cause);
            return false;
        }
    }

    /// Ends the process, as the daemon does on a fatal error. Never returns.
    private void fatal(Throwable cause) {
        failed(cause);
        throw new SimDisk.Crash();
    }

    /// Called when one of the process's threads ends with an error.
    void failed(Throwable cause) {
        if (alive && !world.events.isStopped() && !(cause instanceof SimDisk.Crash)) {
            if (transport != null) {
                transport.announceExit();
            }
            node.failed(cause);
        }
    }

    /// Called when the member has been removed. The process shuts down, as the daemon does.
    private void removed() {
        world.events.after(1_000_000, () -> {
            if (alive) {
                world.coverage.hit("removed member stops");
                node.halt("it was removed");
            }
        });
    }

    /// Whether the process's disk is missing data from earlier runs.
    boolean hasLostData() {
        return run >= node.firstRunAfterDataLoss();
    }

    /// Called when another member reports that this member lost data. The process stops, as the daemon does.
    void onDataLossReported(long reporter) {
        if (alive) {
            node.onDataLossReported(reporter);
        }
    }

    void powerCut() {
        if (transport != null) {
            transport.silence();
        }
    }

    /// Discards the process; messages that it sent can still arrive.
    void discard() {
        alive = false;
        if (transport != null) {
            transport.ended();
            // the kernel closes the sockets of a process in any order
            world.net.holdPort(id(), random.percent(50) ? 0 : random.between(0, world.parameters.tickMillis() * RunParameters.MILLIS / 4));
        }
    }
}
