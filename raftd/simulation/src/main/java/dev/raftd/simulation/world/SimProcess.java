package dev.raftd.simulation.world;

import dev.raftd.api.StatusResponse;
import dev.raftd.raft.Logger;
import dev.raftd.raft.StateType;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.lifecycle.archive.CommitListener;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.ReplicaTurns;
import dev.raftd.server.replica.host.Bootstrap;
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
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a member: a [SimDaemon] around a replica whose threads are simulated by events.
///
///     raft-loop    a turn shortly after an input arrives, and at each tick
///     log-writer   a turn shortly after there is work; its syncs take time, during which the loop continues
///     watches      one task at a time
///     background   one event per task
public final class SimProcess {
    private static final long IDLE_NANOS = 1_000_000_000L;
    private static final long BUSY_NANOS = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;
    private static final int TURNS_PER_INSPECTION = 64;

    private final World world;
    private final SimNode node;
    private final int run;
    private final SeededRandom random;
    private final SimDaemon daemon;
    private final SeededRandom names;
    private @Nullable Identity identity;
    private boolean alive = true;
    private boolean isStopping;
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
    private final Watches watches = new Watches(() -> replica().store(), this::queueWatchTask);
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
        names = random.fork("names");
        daemon = node.program().launch(this);
    }

    public SimNode node() {
        return node;
    }

    /// The member's id. It is the machine's number until the process has read its volume.
    public long id() {
        return identity == null ? node.id() : identity.memberId();
    }

    public SimDaemon daemon() {
        return daemon;
    }

    public Identity identity() {
        return Objects.requireNonNull(identity);
    }

    /// A generator for one purpose in this process.
    public SeededRandom random(String name) {
        return random.fork(name);
    }

    public boolean isAlive() {
        return alive;
    }

    /// Whether the process has finished starting, so that peers and clients can reach it.
    public boolean isServing() {
        return alive && turns != null;
    }

    public ReplicaTurns turns() {
        return Objects.requireNonNull(turns);
    }

    public Replica replica() {
        return Objects.requireNonNull(replica);
    }

    public Requests requests() {
        return replica().requests();
    }

    public Watches watches() {
        return watches;
    }

    public SimTransport transport() {
        return Objects.requireNonNull(transport);
    }

    public KnownPeers knownPeers() {
        return Objects.requireNonNull(knownPeers);
    }

    /// Whether this member has stored the other one's current incarnation.
    public boolean knows(SimProcess other) {
        return knownPeers().isStored(other.id(), other.knownPeers().self().current());
    }

    public SegmentedLog log() {
        return Objects.requireNonNull(recovery).log();
    }

    public boolean isLeader() {
        return turns().status().state() == StateType.LEADER;
    }

    public long localNanos() {
        return node.localNanos(world.events.nowNanos());
    }

    void start() {
        var _ = tryRun(this::start, daemon::start);
    }

    /// Begins a new incarnation on the recovered files.
    public MemberFiles open(DataDir dir, CrashRecovery.Recovered recovered, BooleanSupplier missesChange) {
        identity = dir.identity();
        recovery = recovered;
        MemberFiles files = MemberFiles.start(dir, recovered, names::nextLong, missesChange);
        knownPeers = files.knownPeers();
        return files;
    }

    /// Creates the replica, whose threads do not run yet.
    public void load(ReplicaConfig settings, Bootstrap bootstrap, ReplicaListeners listeners) {
        CrashRecovery.Recovered recovered = Objects.requireNonNull(recovery);
        SnapshotFiles snapshots = new SnapshotFiles(recovered.snapshots());
        replica = new Replica(settings, recovered, bootstrap, new Replica.ReplicaEnvironment(receiver -> transport(receiver, snapshots),
                this::background, this::fatal, this::localNanos, PeerProbe.NONE, this::removed), listeners);
    }

    /// The settings that follow from the machine and from the run's parameters.
    public ReplicaConfig configure(String name, Logger logger, ReplicaConfig.StoreLimits store) {
        StatusResponse.MemberIdentity self = new StatusResponse.MemberIdentity(id(), name, Identity.hex(identity().clusterId()), "sim",
                new StatusResponse.Urls(node.url(), "http://client" + node.id()), "memory");
        SeededRandom timeouts = random.fork("timeouts");
        return new ReplicaConfig(self,
                new ReplicaConfig.ReplicaTiming(world.parameters.tickMillis(), world.parameters.electionTicks(),
                        ticks -> ticks + timeouts.below(ticks), world::wallClock),
                world.parameters.limits(), random.fork("incarnation").nextLong(), logger, ReplicaConfig.JourneyConfig.MINIMAL, store)
                .with(world.sites.apply(node.id()));
    }

    /// Starts the threads of the loaded replica, and opens the peer port.
    public void serve() {
        transport().start();
        turns = new ReplicaTurns(replica());
        node.markUp();
        if (turns.store().appliedIndex() > Objects.requireNonNull(recovery).snapshot().index()) {
            world.coverage.hit("started from the index file");
        }
        observe(() -> world.observer.started(this));
        wakeLoop();
        wakeWriter();
    }

    public List<CommitListener> commitObservers() {
        return List.of(new CommitObserver());
    }

    /// Shows commits to the rules before the member acts on them. It can answer a client and then stop, all within one turn.
    private final class CommitObserver implements CommitListener {
        @Override
        public void committed(long index, long earliestMillis, long latestMillis) {
            if (turns != null) {
                world.observer.committed(SimProcess.this, index);
            }
        }

        @Override
        public void applied(long index, long revision, long hash) {
            // the stores are compared after the turn
        }
    }

    private Transport transport(Replica receiver, SnapshotFiles files) {
        SimTransport created = new SimTransport(world, this, receiver, files);
        transport = created;
        return created;
    }

    // views of the store

    /// Reads for a client, which must pass the view that it receives to [#close].
    public void read(boolean serializable, Consumer<Result<StoreView>> client) {
        requests().read(serializable, answer -> {
            if (answer instanceof Result.Ok<StoreView>) {
                clientViews++;
            }
            client.accept(answer);
        });
    }

    /// Opens the last published store for a client, which must pass it to [#close].
    public StoreView openView() {
        clientViews++;
        return turns().openStore();
    }

    /// Runs a client's reads from views of this process. If one of them meets a fault, the process must stop.
    ///
    /// @return false if the process has ended
    public boolean readValues(Runnable reads) {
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
    public void observe(Runnable checks) {
        node.device().spareReads(true);
        try {
            checks.run();
        } catch (SimDisk.Crash gone) {
            world.coverage.hit("member stops instead of returning a value");
        } catch (BrokenInvariant broken) {
            failed(broken);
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

    public void close(StoreView view) {
        clientViews--;
        view.close();
    }

    /// Maximum number of views that may be open between two turns of the loop. A background task holds at most one: it may write a
    /// snapshot or read the ranges of a transaction.
    public int openViewsMax() {
        return clientViews + backgroundTasks + watches().retainedViews();
    }

    // the raft loop

    /// Schedules a turn of the loop if there may be work.
    public void wakeLoop() {
        loopAt(world.events.nowNanos() + 1_000 + random.below(20_000));
    }

    /// Like [#wakeLoop], but draws no random number, so that a turn without work leaves the rest of the run unchanged.
    void nudgeLoop() {
        loopAt(world.events.nowNanos() + 21_000);
    }

    /// Runs a turn of the loop at once, for a caller that cannot wait in virtual time.
    public void loopNow() {
        loopDueNanos = world.events.nowNanos();
        loopTurn(loopDueNanos);
    }

    private void loopAt(long nanos) {
        if (nanos < loopDueNanos && isServing()) {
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
            more = world.observer.turn(this, () -> turns().loop(localNanos()));
            inspectIfDue();
        } catch (Throwable cause) {
            failed(cause);
            return;
        }
        observe(() -> world.observer.afterLoop(this));
        wakeWriter();
        loopAt(more ? world.events.nowNanos() + 1_000 : node.worldNanos(turns.nextTurnNanos()));
    }

    /// Inspects the member after its first turn and then regularly, to find crashes in the status and in the diagnosis.
    private void inspectIfDue() {
        if (loopTurns++ % TURNS_PER_INSPECTION == 0) {
            // over time, this selects compacted, stored and absent entries
            turns().inspect(loopTurns % (turns().log().lastIndex() + 2));
            world.coverage.hit("member inspected");
            world.observer.inspected();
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
            case IDLE -> {
                if (turns.isWriterDue()) {
                    // the member holds back its writes, and the thread sleeps until the next tick wakes it
                    fullUntilNanos = world.events.nowNanos() + IDLE_NANOS;
                }
            }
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
        } catch (Throwable cause) {
            failed(cause);
            return null;
        } finally {
            writing = false;
        }
    }

    private void afterWriting() {
        if (alive) {
            world.observer.afterWriting(this);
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
    public void run(Runnable task) {
        if (tryRun(() -> run(task), task)) {
            wakeLoop();
            wakeWriter();
        }
    }

    /// Runs a task later, unless the process has ended by then. Unlike [#run], it does not wake the loop.
    public void after(long nanos, Runnable task) {
        world.events.after(nanos, () -> {
            var _ = tryRun(() -> after(0, task), task);
        });
    }

    /// Runs a task, or postpones it until the end of a pause.
    ///
    /// @return whether the task ran
    private boolean tryRun(Runnable retry, Runnable task) {
        if (alive && node.isPaused()) {
            world.events.at(node.pausedUntilNanos(), retry);
            return false;
        }
        return call(task);
    }

    /// Runs a task at once, even during a pause.
    ///
    /// @return whether the task has completed
    public boolean call(Runnable task) {
        if (!alive) {
            return false;
        }
        try {
            task.run();
            return true;
        } catch (Throwable cause) {
            failed(cause);
            return false;
        }
    }

    /// The daemon's handler of fatal errors. It returns only if the daemon outlives the error.
    private void fatal(Throwable cause) {
        failed(cause);
        if (!alive || world.events.isStopped()) {
            throw new SimDisk.Crash();
        }
    }

    /// Called when one of the process's threads ends with an error.
    public void failed(Throwable cause) {
        if (!alive || world.events.isStopped()) {
            return;
        }
        switch (cause) {
            case SimDisk.Crash _ -> node.restartIfPowerFailed();
            case BrokenInvariant _ -> world.violated("on " + node.name() + ": ", cause);
            default -> daemon.halt(cause);
        }
    }

    /// Ends the process because of an error, which an injected fault must explain.
    public void exit(Throwable cause) {
        announceExit();
        node.failed(cause);
    }

    /// Begins the shutdown that follows a SIGTERM.
    public void stop() {
        if (!isStopping) {
            isStopping = true;
            node.trace("begins to stop");
            continueStop(turns().stopSteps().iterator());
        }
    }

    private void continueStop(Iterator<Supplier<CompletableFuture<Void>>> steps) {
        run(() -> {
            if (steps.hasNext()) {
                CompletableFuture<Void> done = steps.next().get();
                after(2 * world.parameters.electionNanos(), () -> done.complete(null));
                Uncaught.watch(done.thenRun(() -> after(0, () -> continueStop(steps))));
            } else {
                announceExit();
                node.kill();
            }
        });
    }

    public boolean isStopping() {
        return isStopping;
    }

    public void announceExit() {
        notifyPeers(peer -> peer.replica().exitAnnounced(id()));
    }

    /// Sends a notice to each peer, outside of the links.
    public void notifyPeers(Consumer<SimProcess> arrival) {
        if (transport != null) {
            transport.notifyPeers(arrival);
        }
    }

    private void removed() {
        world.events.after(1_000_000, () -> {
            var _ = call(daemon::stopAfterRemoval);
        });
    }

    /// Whether the process's disk is missing data from earlier runs.
    public boolean hasLostData() {
        return run >= node.firstRunAfterDataLoss();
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
            world.net.holdPort(node.id(),
                    random.percent(50) ? 0 : random.between(0, world.parameters.tickMillis() * RunParameters.MILLIS / 4));
        }
    }
}
