package dev.raftd.server.replica;

import dev.raftd.api.Evidence;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Placement;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.node.Event;
import dev.raftd.node.Node;
import dev.raftd.node.NodeConfig;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.SnapshotStatus;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.recording.FlightRecorder;
import dev.raftd.recording.RecordingSink;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.insight.inspect.Instruments;
import dev.raftd.server.insight.inspect.Observation;
import dev.raftd.server.insight.inspect.ObservedMember;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.insight.journey.JourneyRecorder.DurableBatch;
import dev.raftd.server.insight.space.ExpiryCounter;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.replica.failover.LeaderMonitor;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.host.WakeUpBatch;
import dev.raftd.server.replica.loop.Inbox;
import dev.raftd.server.replica.loop.InjectedFaults;
import dev.raftd.server.replica.loop.PeerAlarms;
import dev.raftd.server.replica.loop.PreVoteHints;
import dev.raftd.server.replica.loop.RaftLoop;
import dev.raftd.server.replica.loop.ReplicaParts;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.replica.placement.Placements;
import dev.raftd.server.replica.requests.ClientRequests;
import dev.raftd.server.replica.requests.PeerCalls;
import dev.raftd.server.replica.requests.RepairRequests;
import dev.raftd.server.replica.requests.RequestLimiter;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import dev.raftd.server.replica.statecheck.HashRing;
import dev.raftd.server.replica.statecheck.LocalState;
import dev.raftd.server.replica.storage.Backups;
import dev.raftd.server.replica.storage.Compactor;
import dev.raftd.server.replica.storage.DiskMaintenance;
import dev.raftd.server.replica.storage.IndexWriter;
import dev.raftd.server.replica.storage.LogWriter;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.replica.storage.SnapshotGate;
import dev.raftd.server.replica.storage.StartingStore;
import dev.raftd.server.replica.storage.StoredValues;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A running member. It has no threads: [ReplicaThreads] provides two, and a simulation runs its turns.
///
/// Thread-safe, except for [#runOnce], which belongs to the raft loop, and [#writer], which belongs to the log writer.
public final class Replica implements Transport.MessageReceiver, ObservedMember {
    /// Configures the recording of the core's inputs and outputs.
    ///
    /// @param eventsMax   maximum number of events in memory; 0 disables recording
    /// @param memoryBytes maximum size of these events
    /// @param sink        additionally receives all events, null for none
    public record FlightRecording(int eventsMax, long memoryBytes, @Nullable RecordingSink sink) {
        public static final FlightRecording OFF = new FlightRecording(0, 0, null);

        boolean isOn() {
            return eventsMax > 0;
        }
    }

    /// The environment of a replica.
    ///
    /// @param transport  creates the transport for this replica; the transport must not call the replica until its members are set
    /// @param background runs long tasks: writing snapshots, preparing segments, reading old entries
    /// @param nanoTime   monotonic, for measuring syncs and uptime
    /// @param probe      checks a new member's URL
    /// @param removed    called once on the raft loop, when this member has been removed and may shut down
    /// @param recording  configures the recording of the core
    /// @param budgets    receives the limits on pending requests, and has the spare store for received snapshots; null for none
    public record ReplicaEnvironment(Function<Replica, Transport> transport, Executor background, FatalHandler fatal,
            LongSupplier nanoTime, PeerProbe probe, Runnable removed, FlightRecording recording, @Nullable Budgets budgets) {
        /// An environment without recording.
        public ReplicaEnvironment(Function<Replica, Transport> transport, Executor background, FatalHandler fatal, LongSupplier nanoTime,
                PeerProbe probe, Runnable removed) {
            this(transport, background, fatal, nanoTime, probe, removed, FlightRecording.OFF, null);
        }
    }

    final ReplicaConfig config;
    private final long self;
    private final SegmentedLog log;
    private final LongSupplier nanoTime;
    private final Instruments instruments;
    private final Counters counters;
    private final Conditions conditions;
    private final JourneyRecorder journeys;
    private final HashRing hashes;
    private final Inspector inspector;
    private final Transport transport;
    private final PeerCalls peerCalls;
    final LogWriter writer;
    final StoredValues values;
    private final DiskMaintenance maintenance;
    final SnapshotGate gate;
    final RawNode raft;
    final RaftLoop loop;
    final Node node;
    private final Inbox inbox;
    private final Placements placements;
    private final LeaderMonitor monitor;
    private final StateComparison comparison;
    private final RequestLimiter limiter;
    final ClientRequests requests;
    private final RepairRequests repairs;
    private final ReplicaListeners listeners;
    private final SpareStore spare;
    private final FatalHandler fatal;
    private volatile long ignoredLeaderTick;
    /// Completed once there are no pending requests.
    private volatile @Nullable CompletableFuture<Void> allAnswered;
    private volatile @Nullable Thread loopThread;
    private final long committedAtStartup;
    private final CompletableFuture<Void> recovered = new CompletableFuture<>();

    /// Continues from the stored state. If nothing was ever stored, starts as `bootstrap` specifies.
    public Replica(ReplicaConfig config, CrashRecovery.Recovered stored, Bootstrap bootstrap, ReplicaEnvironment environment,
            ReplicaListeners listeners) {
        this(config, stored, bootstrap, environment, listeners, StartingStore.Preloaded.NONE);
    }

    public Replica(ReplicaConfig config, CrashRecovery.Recovered stored, Bootstrap bootstrap, ReplicaEnvironment environment,
            ReplicaListeners listeners, StartingStore.Preloaded preloaded) {
        this.listeners = listeners;
        this.config = config;
        self = config.self().id();
        log = stored.log();
        Executor background = environment.background;
        nanoTime = environment.nanoTime;
        CoreFactory core = new CoreFactory(config, nanoTime);
        instruments = core.instruments(environment.recording, log.initialState().hardState().commit());
        counters = instruments.counters();
        conditions = instruments.conditions();
        journeys = instruments.journeys();
        limiter = new RequestLimiter(config.limits(), counters);
        spare = environment.budgets == null ? new SpareStore(Long.MAX_VALUE) : environment.budgets.spareStore();
        if (environment.budgets != null) {
            limiter.addTo(environment.budgets);
        }
        fatal = environment.fatal;
        values = new StoredValues(log, stored.snapshots(), config.history().values(), counters.valueReads, background, fatal, nanoTime);
        SnapshotFiles files = new SnapshotFiles(stored.snapshots(), values);
        StartingStore start = StartingStore.load(stored, files, values, preloaded);
        KvStore store = start.store();
        hashes = new HashRing(store.appliedIndex(), store.hash());
        PeerAlarms peerAlarms = new PeerAlarms(self, config.timing().tickMillis(), conditions, stored.verdicts(), background, fatal);
        inbox = new Inbox(self, config.timing().electionTicks(), counters, peerAlarms, journeys);
        gate = new SnapshotGate(log, start.conf(), conditions);
        raft = core.rawNode(instruments.recorder(), gate, store.appliedIndex(), bootstrap.founders());
        committedAtStartup = raft.basicStatus().commit();
        transport = new CountingTransport(environment.transport.apply(this), instruments.traffic());
        placements = new Placements(self, config.site(), transport::announce);
        peerCalls = new PeerCalls(self, config.incarnation(), message -> {
            counters.messagesSent.increment();
            transport.send(message);
        });
        writer = new LogWriter(self, log, files, new LoopNotifier(), background, config.limits().compaction().pause(), nanoTime, counters,
                journeys);
        Compactor compactor = new Compactor(config.limits().compaction(), files, writer, background, this::runOnLoop,
                values::haltUnlessClosed, counters,
                start.snapshot().index());
        compactor.start(self, start.logBytes(), gate::firstIndex);
        IndexWriter index = new IndexWriter(stored.snapshots(), config.history().values(), background, fatal::halt, start);
        maintenance = new DiskMaintenance(stored, background, fatal, config.timing().clock());
        Backups backups = new Backups(files, compactor, background, config.limits().requestTimeoutTicks(),
                Long.parseUnsignedLong(config.self().clusterId(), 16), conditions);
        ReplicaParts parts = new ReplicaParts(config, raft,
                new ReplicaParts.DiskParts(gate, writer, compactor, index, backups, maintenance), transport, inbox, instruments, fatal,
                environment.removed, listeners, placements);
        loop = new RaftLoop(parts, store, hashes, start.conf(), bootstrap.peerUrls());
        comparison = new StateComparison(config.self(), this::view, hashes, conditions, stored.verdicts());
        repairs = new RepairRequests(config, loop, inbox);
        monitor = new LeaderMonitor(parts, loop, this::runOnLoop, this::isFitToLead);
        node = new Node(NodeConfig.of(config.timing().tickNanos()), raft, loop.handler(),
                () -> WakeUpBatch.atEnd(() -> LockSupport.unpark(loopThread)));
        inspector = new Inspector(
                new Inspector.MemberSettings(config.self(), config.timing().tickMillis(), config.timing().electionTicks(),
                        config.limits().flow().uncommittedBytes(),
                        config.limits().flow().inflightMessages()),
                this, instruments, log, background, nanoTime, config.timing().clock(), listeners.reports());
        requests = new ClientRequests(parts, loop, node, limiter,
                new ClientRequests.Services(files, peerCalls, inspector, monitor::expectsLeader, environment.probe, background, nanoTime));
        conditions.listen((effects, _, isActive) -> {
            if (isActive && (effects.refuses() || effects.handsOver())) {
                runOnLoop(() -> loop.conditionRaised(effects));
            }
        });
        // the transport may call this replica from now on
        loop.updatePeers();
    }

    /// Handles the log writer's results.
    private final class LoopNotifier implements LogWriter.LogWriterListener {
        @Override
        public void durable(List<Message> responses) {
            node.post(new Event.StorageDone(responses));
        }

        @Override
        public void send(Message response) {
            counters.messagesSent.increment();
            transport.send(PreVoteHints.add(response, loop.view(), log::term));
        }

        @Override
        public void stored(DurableBatch stored) {
            runOnLoop(() -> journeys.stored(stored));
        }

        @Override
        public void installing() {
            spare.beginSnapshot();
        }

        @Override
        public void loaded(KvStore store) {
            ReplicaListeners.Forwarding copying = listeners.forwarding();
            FollowState follow = store.publish().follow();
            if (copying != null && follow != null) {
                copying.installing().accept(follow);
            }
        }

        @Override
        public void installed(KvStore store, SnapshotMetadata metadata) {
            runOnLoop(() -> {
                // first, because the views of the replaced store need the share next
                spare.endSnapshot();
                loop.installed(store, metadata);
            });
        }

        @Override
        public void full(boolean now) {
            if (now) {
                conditions.raise(new MemberCondition.DiskFull());
            } else {
                conditions.clear(Effects.DISK_FULL);
            }
            runOnLoop(() -> loop.diskFull(now));
        }

        @Override
        public boolean mayWrite() {
            return !conditions.any(Effects::isWithdrawn);
        }
    }

    private boolean isFitToLead() {
        return recovered.isDone() && loop.isOpen() && !conditions.any(Effects::handsOver);
    }

    void runOnLoop(Runnable action) {
        node.post(new Event.LoopAction(raft -> action.run()));
    }

    /// Changes the faults of `raftctl dev`, on the raft loop. No request may lead here.
    public void inject(Consumer<InjectedFaults> change) {
        runOnLoop(() -> change.accept(loop.faults()));
    }

    // the raft loop

    /// Runs one turn of the raft loop; see [Node#runOnce].
    boolean runOnce(long nowNanos) {
        instruments.loop().turnBegins(nowNanos, node.nextTickNanos());
        boolean more = turn(nowNanos);
        instruments.loop().turnEnds(nanoTime.getAsLong());
        CompletableFuture<Void> waiter = allAnswered;
        if (waiter != null && limiter.writesWaiting() == 0 && limiter.readsWaiting() == 0 && !loop.hasWaitingChange()) {
            waiter.complete(null);
        }
        return more;
    }

    /// When the next turn is due if no event arrives.
    long nextTurnNanos() {
        return monitor.dueNanos(node.nextTickNanos());
    }

    /// If the turn fails, saves the recording, whose last event shows the cause.
    private boolean turn(long nowNanos) {
        try {
            boolean more = node.runOnce(nowNanos);
            more |= loop.maintainLeases();
            more |= endRecovery();
            more |= loop.continueSending();
            return monitor.run(nowNanos) || more;
        } catch (RuntimeException | Error failure) {
            recordCrash(failure);
            throw failure;
        }
    }

    /// Completes [#recovered]. If this member is the only voter, it then campaigns at once.
    ///
    /// @return whether this member started a campaign, which leaves more work to do
    private boolean endRecovery() {
        MemberView now = loop.view();
        if (recovered.isDone()) {
            return false;
        }
        boolean isComplete = now.store().appliedIndex() >= committedAtStartup;
        if (loop.tick() > 0) {
            // Do not campaign during a long replay: each campaign makes the core search all unapplied entries for configuration changes.
            ReplicaConfig.ReplicaTiming timing = config.timing();
            raft.setRandomizedElectionTimeout(isComplete ? timing.electionTimeouts().next(timing.electionTicks()) : Integer.MAX_VALUE);
        }
        if (!isComplete) {
            return false;
        }
        if (comparison.isStored()) {
            // the alarm's steps depend on the members, which are known now
            comparison.keepVerdict();
        }
        // a start from a snapshot may have applied no entry, and clients can arrive before the first tick
        loop.reportOutdated(now.store());
        recovered.complete(null);
        boolean isOnlyVoter = now.isVoter(self) && now.conf().voters().size() == 1 && now.conf().votersOutgoing().isEmpty();
        if (isOnlyVoter) {
            raft.campaign();
        }
        return isOnlyVoter;
    }

    /// Lets most of the first election timeout pass at once, as etcd does. Only for the founders of a new cluster, which have no leader
    /// to wait for. The random part of the timeout remains, so that they do not all campaign together.
    public void advanceElectionTicks() {
        node.post(new Event.LoopAction(core -> {
            monitor.expectFirstElection(config.timing());
            for (int tick = 2; tick < config.timing().electionTicks(); tick++) {
                core.tick();
            }
        }));
    }

    /// Completes once all entries committed before startup are applied. Until then, the store and the list of members are older
    /// than what clients have already seen.
    public CompletableFuture<Void> recovered() {
        return recovered;
    }

    private void recordCrash(Throwable failure) {
        FlightRecorder recorder = instruments.recorder();
        try {
            if (recorder != null) {
                recorder.crashed();
            }
        } catch (RuntimeException | Error recordingFailure) {
            failure.addSuppressed(recordingFailure);
        }
    }

    /// Sets the thread that runs the turns, which is woken when there is work.
    void setLoopThread(Thread thread) {
        loopThread = thread;
    }

    /// The last published state. Thread-safe.
    public MemberView view() {
        return loop.view();
    }

    /// Transfers leadership if this member leads. Completes when another member leads, or after an election timeout without a new leader.
    CompletableFuture<Void> transferLeadership() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        runOnLoop(() -> {
            long to = loop.view().leads() ? loop.successor() : 0;
            if (to == 0) {
                done.complete(null);
                return;
            }
            loop.transfer(to, _ -> done.complete(null));
        });
        return done;
    }

    /// Rejects requests from now on.
    void refuseRequests() {
        conditions.raise(new MemberCondition.Stopping(true));
    }

    /// Completes once there are no pending requests. Call [#refuseRequests] first.
    CompletableFuture<Void> requestsAnswered() {
        CompletableFuture<Void> waiter = new CompletableFuture<>();
        allAnswered = waiter;
        runOnLoop(() -> {});
        return waiter;
    }

    /// Fails all pending requests.
    CompletableFuture<Void> failRequests() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        conditions.raise(new MemberCondition.Stopping(false));
        runOnLoop(() -> done.complete(null));
        return done;
    }

    // called by the transport

    @Override
    public boolean received(Message message) {
        counters.messagesReceived.increment();
        instruments.traffic().received(message);
        if (loop.isWithdrawn()) {
            if (message.type() == MessageType.MSG_HEARTBEAT) {
                ignoredLeaderTick = loop.tick();
            }
            return true;
        }
        if (message.type() == MessageType.MSG_PRE_VOTE && !monitor.admitsPreVote(message, nanoTime.getAsLong())) {
            LockSupport.unpark(loopThread);
            return true;
        }
        if (message.type() == MessageType.MSG_READ_INDEX && loop.archiveWait().isOn() && loop.view().leads()) {
            return onLoop(_ -> loop.archiveWait().then(() -> deliver(message)));
        }
        return deliver(message);
    }

    private boolean deliver(Message message) {
        // the followers do not know of that rollback, so the leader must not serve their clients
        if ((message.type() == MessageType.MSG_PROP || message.type() == MessageType.MSG_READ_INDEX)
                && loop.hasUnstoredLoss()) {
            return true;
        }
        return peerCalls.received(message) || inbox.received(message, loop.view(), loop.tick(), node);
    }

    @Override
    public void streamOpened(long peer) {
        placements.streamOpened(peer);
        runOnLoop(() -> monitor.streamOpened(peer));
    }

    @Override
    public Placement placement() {
        return placements.own();
    }

    @Override
    public void peerAnnounced(Placement placement) {
        if (placements.announced(placement)) {
            onLoop(_ -> monitor.placementsChanged());
        }
    }

    @Override
    public void peerMeasured() {
        onLoop(_ -> monitor.placementsChanged());
    }

    @Override
    public void streamEnded(long peer) {
        placements.streamEnded(peer);
        runOnLoop(() -> monitor.streamEnded(peer));
    }

    @Override
    public void exitAnnounced(long peer) {
        long nowNanos = nanoTime.getAsLong();
        // any client of the peer port can send notices, so they must not fill an unbounded queue
        onLoop(_ -> monitor.exitAnnounced(peer, nowNanos));
    }

    @Override
    public void unreachable(long peer) {
        node.offer(new Event.PeerUnreachable(peer));
        peerCalls.unreachable(peer);
    }

    @Override
    public void snapshotSent(long peer, boolean ok) {
        node.post(new Event.SnapshotSent(peer, ok ? SnapshotStatus.FINISH : SnapshotStatus.FAILURE));
    }

    @Override
    public int supportedLevel() {
        return config.features().levelMax();
    }

    @Override
    public void peerSupports(long peer, int level) {
        loop.peerSupports(peer, level);
    }

    /// Another member reports that this one was removed.
    public void removalConfirmedBy(long reportedBy) {
        runOnLoop(() -> loop.removalConfirmedBy(reportedBy));
    }

    /// Reports the last committed entry that a member has acknowledged, or 0 if this member does not lead. May reply on the raft loop.
    public void acknowledgedIndex(long member, LongConsumer reply) {
        if (!loop.view().leads() || !onLoop(raft -> reply.accept(RepairRequests.acknowledgedIndex(raft, member)))) {
            reply.accept(0);
        }
    }

    /// Handles the request of a member that lost its data or wants to join. The answer may arrive on the raft loop.
    public void repair(RepairRequest request, RepairRules.RepairPolicy policy, Consumer<RepairAnswer> reply) {
        if (!onLoop(_ -> reply.accept(repairs.answer(request, policy)))) {
            reply.accept(RepairAnswer.waiting("the leader is overloaded"));
        }
    }

    /// Whether the id belongs to a removed member, according to this member's applied entries.
    public boolean isRemoved(long id) {
        return loop.view().store().wasRemoved(id);
    }

    /// Whether this member will still know of the removal after a crash. A removed member shuts down as soon as others confirm its removal,
    /// but they might need its vote again if a crash made them forget the removal.
    public boolean isRemovedDurably(long id) {
        long index = loop.view().store().removedAt(id);
        return index > 0 && index <= log.initialState().hardState().commit();
    }

    /// The entry point for the requests of clients.
    public Requests requests() {
        return requests;
    }

    public Placements placements() {
        return placements;
    }

    public Conditions conditions() {
        return conditions;
    }

    /// The members in this member's store.
    public MembersResponse membersNow() {
        return loop.view().members(config.self().clusterId());
    }

    /// Whether this member can serve all requests: it has a leader, its client URL is in the store, and no promotion is pending.
    public boolean isReady() {
        MemberView now = loop.view();
        MemberInfo me = now.store().members().get(config.self().id());
        return now.leader() != 0 && me != null && isPublished() && !me.plannedRole().willBePromoted();
    }

    public boolean refusesRequests() {
        return requests.notServingReason() != null;
    }

    /// Answers with the applied index once this member has all entries that are committed now, as a linearizable read does.
    public void awaitCommitted(Reply<Long> reply) {
        requests.read(false, reply.after((StoreView view) -> {
            try (view) {
                reply.ok(view.appliedIndex());
            }
        }));
    }

    /// Whether the store has the client URLs of this process.
    public boolean isPublished() {
        MemberInfo me = loop.view().store().members().get(self);
        return me != null && config.clientUrls().equals(me.clientUrls());
    }

    public long leader() {
        return loop.view().leader();
    }

    /// Whether old versions are compacted before they make puts fail.
    public boolean historyGivesWay() {
        return loop.historyGivesWay(view().store());
    }

    public ExpiryCounter expiries() {
        return loop.expiries();
    }

    /// Counters, alarms and other measurements.
    public Instruments instruments() {
        return instruments;
    }

    // for the checks of the directory, the address and lost data

    public ReplicaConfig config() {
        return config;
    }

    /// Ticks since startup.
    public long tick() {
        return loop.tick();
    }

    /// Whether this member has lost its directory and no longer exchanges messages.
    public boolean isWithdrawn() {
        return loop.isWithdrawn();
    }

    /// When a leader's heartbeat last arrived after this member had lost its directory.
    public long ignoredLeaderTick() {
        return ignoredLeaderTick;
    }

    public FatalHandler fatal() {
        return fatal;
    }

    // store comparison

    /// This replica's side of the store comparison.
    public LocalState comparison() {
        return comparison;
    }

    /// See [StateComparison#keepVerdict]. Call it periodically on the thread that compares the stores.
    public void keepVerdict() {
        comparison.keepVerdict();
    }

    /// Whether the next process will know that this member's store is wrong.
    public boolean isVerdictStored() {
        return comparison.isStored();
    }

    /// Answers another member's request for hashes.
    public HashResponse answer(HashRequest request) {
        return hashes.answer(request, config.self().clusterId(), self, StoreState.HASH_FORMAT);
    }

    public Inspector inspection() {
        return inspector;
    }

    @Override
    public Observation observe() {
        Failure reason = requests.notServingReason();
        long now = nanoTime.getAsLong();
        Evidence.Loop turns = instruments.loop().evidence(node.queued(), node.isFull(), now);
        return new Observation(loop.view(), reason == null ? null : reason.code(), comparison.agreedIndex(),
                new Observation.ClientsView(limiter.writesWaiting(), limiter.readsWaiting(), loop.watches()), turns,
                instruments.stalls().evidence(instruments.loop(), now),
                new Observation.DiskView(maintenance.status(conditions.has(Effects.DISK_FULL)), log.stats(), writer.queued(),
                        loop.stalledMillis(),
                        new Observation.SpaceView(maintenance.fileBytes(), config.history().values().indexBytesMax(),
                                values.cache().bytes())),
                new Observation.PeersView(inbox.heard(loop.tick(), config.timing().tickMillis()), transport.links(),
                        supportedLevel(), placements.all()));
    }

    @Override
    public Evidence.WaitingRequests waiting() {
        return loop.waiting();
    }

    /// The last published state of the store. Thread-safe; the caller must close the view.
    public StoreView store() {
        return loop.view().reader().get();
    }

    /// The revision of the last published store. Thread-safe.
    public long revision() {
        return loop.view().store().revision();
    }

    /// This member's current term. Thread-safe.
    public long term() {
        return loop.view().term();
    }

    @Override
    public boolean onLoop(Consumer<RawNode> action) {
        return node.offer(new Event.LoopAction(action));
    }
}
