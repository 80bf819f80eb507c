package dev.raftd.server;

import dev.raftd.api.BackupStatus.LostRevisions;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.server.admin.ArchiveEndpoint;
import dev.raftd.server.admin.RecoveryEndpoint;
import dev.raftd.server.archive.ArchiveMetrics;
import dev.raftd.server.archive.ArchiveSettings;
import dev.raftd.server.archive.Archiver;
import dev.raftd.server.audit.AuditLog;
import dev.raftd.server.etcd.EtcdServices;
import dev.raftd.server.gate.Gate;
import dev.raftd.server.gate.WorkloadGate;
import dev.raftd.server.http.ClientServer;
import dev.raftd.server.http.Route;
import dev.raftd.server.incarnation.Incarnation;
import dev.raftd.server.incarnation.IncarnationHistory;
import dev.raftd.server.incarnation.KnownPeers;
import dev.raftd.server.inspect.HistoryFiles;
import dev.raftd.server.inspect.Inspector;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.memory.Budgets;
import dev.raftd.server.memory.MemoryPlan;
import dev.raftd.server.net.EventLoops;
import dev.raftd.server.net.HttpConfig;
import dev.raftd.server.net.ReadPool;
import dev.raftd.server.process.CollectionTrigger;
import dev.raftd.server.process.ExitStatus;
import dev.raftd.server.process.HeapWarning;
import dev.raftd.server.process.LostDataException;
import dev.raftd.server.process.ProcessExit;
import dev.raftd.server.process.ProcessMetrics;
import dev.raftd.server.process.RemovedException;
import dev.raftd.server.process.RepeatedTask;
import dev.raftd.server.process.ServiceManager;
import dev.raftd.server.process.StateDiffersException;
import dev.raftd.server.process.StopSignal;
import dev.raftd.server.recording.RecordingWriter;
import dev.raftd.server.replica.ArchivedReplica;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.Replica.FlightRecording;
import dev.raftd.server.replica.ReplicaThreads;
import dev.raftd.server.replica.SnapshotFiles;
import dev.raftd.server.replica.SnapshotPreload;
import dev.raftd.server.restore.MemberArchive;
import dev.raftd.server.restore.RevisionTimes;
import dev.raftd.server.statecheck.StateCheck;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.storage.Recovery;
import dev.raftd.server.storage.SmallFile;
import dev.raftd.server.storage.StartRecord;
import dev.raftd.server.storage.StorageException;
import dev.raftd.server.tls.MemberTls;
import dev.raftd.server.tls.TlsMetrics;
import dev.raftd.server.tls.TlsSettings;
import dev.raftd.server.transport.HashClient;
import dev.raftd.server.transport.HttpTransport;
import dev.raftd.server.transport.PeerDialer;
import dev.raftd.server.transport.ProcessNotice;
import dev.raftd.server.transport.UrlProbe;
import dev.raftd.server.watch.Watches;
import dev.raftd.why.CauseCode;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a member: opens its components, starting with the disk, and closes them in reverse order.
public final class Raftd {
    private static final Logger LOG = LoggerFactory.getLogger(Raftd.class);
    private static final int FIRST_CHECK_MILLIS = 1_000;
    private static final int READY_CHECK_MILLIS = 20;
    private static final Duration NOTICE_TIMEOUT = Duration.ofMillis(300);

    private final RaftdConfig config;
    private final PeerDialer dialer;
    private final MemoryPlan plan;
    private final ProcessExit exit;
    private final Identity identity;
    private final DataDir dir;
    private final HttpTransport transport;
    private final @Nullable RecordingWriter recordings;
    private final AuditLog audit;
    private final ClientServer clients;
    private final ReplicaThreads threads;
    private final HistoryFiles historyFiles;
    private final @Nullable ArchiveThreads archiving;
    private final ExecutorService watchExecutor = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().daemon().name("watches").factory());
    private final ScheduledExecutorService timer = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("timer").factory());
    private final ScheduledExecutorService reloads = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("certificates").factory());
    private final ScheduledExecutorService checks = Executors
            .newSingleThreadScheduledExecutor(Thread.ofVirtual().name("hash-check").factory());
    /// Separate from `checks`, so that a stalled disk does not stop the recording of incidents. At most one save waits.
    private final ExecutorService saves = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1),
            Thread.ofPlatform().daemon().name("history").factory(), new ThreadPoolExecutor.DiscardPolicy());
    /// Whether the process outlives its removed member. Guarded by this.
    private boolean isClosed;

    /// Runs until the process is stopped or a fatal error occurs; both terminate the process.
    ///
    /// @param onListening receives a status line to print once the ports are open
    public static int run(RaftdConfig config, Consumer<String> onListening) throws Exception {
        ReadPool.reserveCarriers();
        MemberTls tls = RaftdConfig.openTls(config.tls());
        PeerDialer dialer = new PeerDialer(tls.peer());
        Raftd raftd = start(config, tls, dialer);
        StopSignal.onSignal(raftd::stop);
        onListening.accept(raftd.readyLine());
        new CountDownLatch(1).await();
        return ExitStatus.OK;
    }

    /// With `--self-repair`, waits until the member may run, and starts again after it has found its data unusable.
    private static Raftd start(RaftdConfig given, MemberTls tls, PeerDialer dialer) throws Exception {
        RaftdConfig.RepairSettings settings = given.cluster().repair();
        SelfRepairStart repair = settings == null ? null : new SelfRepairStart(given, settings, tls, dialer);
        while (true) {
            RaftdConfig config = repair == null ? given : repair.await();
            ProcessExit exit = new ProcessExit(config.id(), config.storage().dataDir(), config.clients().etcd().process().removedStatus(),
                    config.otherPeerUrls(), dialer);
            if (repair != null) {
                exit.onHalt(SelfRepairStart::exitReason, repair::noteFault);
            }
            StopSignal.onSignal(exit::reportStoppedWhileStarting);
            try {
                return new Raftd(config, tls, dialer, exit, repair);
            } catch (Exception e) {
                exit.reportStartFailure(e);
                StopSignal.onSignal(() -> {});
                if (repair == null || !repair.isRepairable(e)) {
                    throw e;
                }
            }
        }
    }

    private Raftd(RaftdConfig config, MemberTls tls, PeerDialer dialer, ProcessExit exit, @Nullable SelfRepairStart repair)
            throws Exception {
        this.config = config;
        this.dialer = dialer;
        plan = config.memoryPlan();
        this.exit = exit;
        ClusterEntry entry = new ClusterEntry(config, dialer);
        Identity stored = RealDisk.exists(config.storage().dataDir())
                ? entry.storedIdentity(RealDisk.openReadOnly(config.storage().dataDir()))
                : null;
        if (stored == null) {
            config.requireSelfInPeers();
        }
        ListenAddresses addresses = new ListenAddresses(config, tls);
        addresses.requireUsable();
        // opened before the start counter is incremented, because an invalid recording directory aborts startup
        recordings = recordings();
        identity = stored == null ? entry.initialIdentity() : new Identity(config.id(), stored.clusterId());
        ComponentConfigs configs = new ComponentConfigs(config, plan, clusterId());
        Disk disk = config.clients().etcd().fsync()
                ? RealDisk.open(config.storage().dataDir())
                : RealDisk.openUnsynced(config.storage().dataDir());
        try (ResourceStack opened = new ResourceStack()) {
            audit = AuditLog.open(config.clients().users().audit());
            opened.add((AutoCloseable) audit::close);
            dir = opened.add(DataDir.open(disk, identity));
            String previousExit = exit.onDataDirOpened(dir);
            SnapshotPreload preload = opened
                    .add(new SnapshotPreload(RealDisk.openReadOnly(config.storage().dataDir()), identity.clusterId()));
            Recovery.Recovered recovered = Recovery.open(dir, configs.log(), preload::isVerified);
            opened.add(recovered.log());
            LostDataException.throwIfRolledBack(config.id(), recovered.verdicts());
            if (repair != null) {
                repair.opened(recovered.log().lastIndex());
            } else {
                exit.storeRollbackIn(recovered.verdicts());
            }
            SecureRandom random = new SecureRandom();
            StartRecord start = dir.start(random.nextLong(), random.nextLong());
            IncarnationHistory history = new IncarnationHistory(new Incarnation(start.directoryId(), start.startCount(), start.startId()),
                    start.previous());
            SmallFile peerFile = opened.add(dir.peers(KnownPeers.BYTES_MAX));
            KnownPeers knownPeers = new KnownPeers(history, peerFile.content(), peerFile::replace);
            PrometheusRegistry registry = new PrometheusRegistry();
            ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();
            TransportHolder holder = new TransportHolder(config, exit, (receiver, view) -> new HttpTransport(configs.transport(), dialer,
                    receiver, new SnapshotFiles(recovered.snapshots()), view, knownPeers, registry));
            Replica replica = new Replica(configs.replica(), recovered, entry.bootstrap(identity, recovered),
                    new Replica.ReplicaEnvironment(holder::make, background, exit, System::nanoTime, new UrlProbe(dialer),
                            () -> Thread.ofPlatform().name("removed").start(() -> stopAfterRemoval(repair)),
                            new FlightRecording(config.recording().events(), plan.bytes(MemoryPlan.Share.RECORDING), recordings)),
                    preload);
            preload.close();
            holder.connect(replica);
            transport = opened.add(holder.transport());
            exit.onTransportCreated(transport::peerUrls, transport::disconnect);
            Watches watches = new Watches(replica::store, watchExecutor, replica.instruments().journeys()::reported,
                    plan.bytes(MemoryPlan.Share.WATCH_HISTORY), plan.watchedRevisionBytes());
            replica.listen(watches);
            Budgets budgets = new Budgets(plan);
            replica.addLimitsTo(budgets);
            HttpConfig http = configs.http();
            Gate gate = new Gate(http, config.clients().etcd().requests(), new Gate.Security(config.clients().users().auth(), audit),
                    replica.requests(), watches, dialer, budgets);
            EtcdServices etcd = new EtcdServices(
                    new EtcdServices.LocalMember(identity.clusterId(), config.id(), config.timing().election().toMillis(),
                            replica::term, replica::revision, this::connectedMillis),
                    config.clients().etcd().limits(), gate, background);
            replica.onStateDiffers(gate.watches()::checkPermits);
            replica.beforeCompactions(etcd::compacting);
            replica.onLevel(level -> background.execute(() -> markFormatLevel(level)));
            timer.scheduleWithFixedDelay(new RepeatedTask("the watch progress report", etcd::tick), EtcdServices.TICK.toMillis(),
                    EtcdServices.TICK.toMillis(), TimeUnit.MILLISECONDS);
            ArchivedReplica archived = new ArchivedReplica(identity.clusterId(), replica, recovered, knownPeers, CompletableFuture::join);
            RecoveryAdvisor advisor = new RecoveryAdvisor(config, dialer);
            holder.reportSite(() -> advisor.site(archived));
            List<Route> routes = Stream.of(etcd.routes(), archiveRoutes(gate, archived, disk),
                    List.of(RecoveryEndpoint.route(() -> advisor.advice(holder, lostRevisions())))).flatMap(List::stream).toList();
            clients = opened.add(ClientPort.create(http, gate, etcd.methods(), etcd.jsonPaths(), routes, registry));
            budgets.exportTo(registry);
            audit.exportTo(registry);
            ProcessMetrics.register(registry);
            warnAboutTheEnvironment(indexBytes(replica));
            replica.inspection().exportTo(registry);
            ArchiveSettings archive = config.storage().archive();
            archiving = archive == null ? null : archiving(archive, archived, registry);
            transport.serve(clients);
            addresses.selfSign(disk);
            addresses.listen(transport, clients);
            monitor(tls, addresses.isPeerPortSecure(), replica, registry);
            replica.recovered().thenRunAsync(() -> {
                clients.accept();
                LOG.info("serving client traffic");
                reportReady(replica, System.nanoTime());
            }, background);
            historyFiles = new HistoryFiles(dir, replica.inspection().savedRecords());
            historyFiles.restore();
            replica.inspection().started(repair == null ? previousExit : repair.describeStart(previousExit));
            // this process may end before the next regular save, and the previous exit reason is stored nowhere else
            historyFiles.save();
            threads = new ReplicaThreads(replica, recovered.log(), exit, config.timing().election().toMillis() * 2);
            if (stored == null && config.cluster().peers().size() > 1) {
                replica.advanceElectionTicks();
            }
            threads.start();
            if (recordings != null) {
                recordings.start();
            }
            if (archiving != null) {
                archiving.start();
            }
            scheduleHashChecks(replica);
            if (repair != null) {
                scheduleReplacement(replica);
                checks.scheduleWithFixedDelay(new RepeatedTask("the check of the log", () -> repair.checkLog(replica, identity, exit)), 1,
                        1,
                        TimeUnit.SECONDS);
            }
            SpaceSampler space = new SpaceSampler(replica, gate.space().tracker(), configs.replica().history().fullStore());
            space.exportTo(registry);
            checks.scheduleWithFixedDelay(new RepeatedTask("the check of the store's size", space), 0, 1, TimeUnit.SECONDS);
            scheduleIncidentTasks(replica.inspection(), gate.workload());
            timer.scheduleWithFixedDelay(
                    new RepeatedTask("the connection check",
                            () -> clients.reportConnectionLimit(replica.instruments().alarms(), System.nanoTime())),
                    1, 1, TimeUnit.SECONDS);
            CollectionTrigger.forThisProcess().ifPresent(CollectionTrigger::start);
            HeapWarning.start(() -> indexBytes(replica), sentence -> notifyPeers(CauseCode.MEMORY_SHORT.toString(), sentence));
            opened.keep();
        }
    }

    private ArchiveThreads archiving(ArchiveSettings settings, ArchivedReplica archived, PrometheusRegistry registry) {
        Archiver archiver = archived.archiver(settings,
                new Archiver.Environment(InstantSource.system(), () -> System.nanoTime() / 1_000_000,
                        new SecureRandom()::nextLong));
        ArchiveMetrics.register(archiver::status, registry);
        archived.replica().inspection().reportBackup(archiver::status);
        return new ArchiveThreads(archiver);
    }

    private List<LostRevisions> lostRevisions() {
        return archiving == null ? List.of() : archiving.status().lost();
    }

    private List<Route> archiveRoutes(Gate gate, ArchivedReplica archived, Disk disk) {
        ArchiveSettings archive = config.storage().archive();
        RevisionTimes times = new RevisionTimes();
        archived.replica().listen(times);
        if (archive == null) {
            return ArchiveEndpoint.routes(gate, null, times);
        }
        MemberArchive.ReadingMember member = new MemberArchive.ReadingMember(archived, disk,
                plan.bytes(MemoryPlan.Share.SPARE_STORE));
        return ArchiveEndpoint.routes(gate, new MemberArchive(archive.target(), member, MemberArchive.LAG_MAX), times);
    }

    private void monitor(MemberTls tls, boolean isPeerPortSecure, Replica replica, PrometheusRegistry registry) {
        tls.warnAboutOptions();
        TlsMetrics.register(tls, registry);
        replica.inspection().reportTls(tls::evidence);
        timer.scheduleWithFixedDelay(new RepeatedTask("the check of the peer port", () -> {
            if (replica.requests().auth().isEnabled()) {
                tls.usersEnabled(isPeerPortSecure);
            }
        }), 1, 1, TimeUnit.SECONDS);
        if (!config.tls().equals(TlsSettings.BothPorts.NONE)) {
            // on a thread of its own, because the files may be on a slow file system
            reloads.scheduleWithFixedDelay(
                    new RepeatedTask("the check of the certificates", () -> tls.check(replica.instruments().alarms(), config.id())),
                    0, 1, TimeUnit.SECONDS);
        }
    }

    /// The mark is optional: without it, an older release stops later, at the first entry or snapshot that it cannot read.
    private void markFormatLevel(int level) {
        try {
            dir.raiseVersion(FormatLevel.directoryVersion(level));
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.NO_SPACE) {
                exit.halt(e);
            }
            LOG.warn("{}", e.getMessage());
        }
    }

    private void warnAboutTheEnvironment(long indexBytes) {
        if (indexBytes > config.storage().history().indexBytesMax()) {
            LOG.warn(
                    "the index of the store has {} bytes, but the limit in this member's heap is {}, so puts are rejected; delete keys and "
                            + "compact, or set a larger heap with RAFTD_JAVA_OPTS=-Xmx..., and a larger --index-limit if it is set",
                    indexBytes, config.storage().history().indexBytesMax());
        }
        String memory = plan.warning();
        if (memory != null) {
            LOG.warn("{}", memory);
        }
        String disk = config.quotaWarning(RealDisk.totalBytes(config.storage().dataDir()));
        if (disk != null) {
            LOG.warn("{}", disk);
        }
        String notNative = EventLoops.whyNotNative();
        if (notNative != null) {
            LOG.warn("using Java's slower network transport, because Netty's epoll library cannot be loaded: {}", notNative);
        }
    }

    private static long indexBytes(Replica replica) {
        try (StoreView store = replica.store()) {
            return store.usage().indexBytes();
        }
    }

    /// Logs once that this member can serve all requests. Programs that start members wait for this line.
    ///
    /// @param startNanos when the member began to serve clients
    private void reportReady(Replica replica, long startNanos) {
        long timeoutNanos = config.clients().etcd().process().readyTimeout().toNanos();
        boolean timedOut = timeoutNanos > 0 && System.nanoTime() - startNanos > timeoutNanos;
        if (!replica.isReady() && !timedOut) {
            timer.schedule(() -> reportReady(replica, startNanos), READY_CHECK_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        if (!replica.isReady()) {
            // the text up to the semicolon is etcd's; test suites look for it
            LOG.warn("startEtcd: timed out waiting for the ready notification; until there is a leader, only serializable reads succeed");
        }
        LOG.info("ready to serve client requests");
        ServiceManager.notify("READY=1");
    }

    private void scheduleIncidentTasks(Inspector inspector, WorkloadGate workload) {
        Runnable save = new RepeatedTask("saving the history", historyFiles::saveDue);
        checks.scheduleWithFixedDelay(new RepeatedTask("the incident check", () -> {
            sample(inspector);
            inspector.sampleClients(workload.sample(), WorkloadGate::withoutKeys);
            saves.execute(save);
        }), 1, 1, TimeUnit.SECONDS);
    }

    /// Notifies the other members of a memory or CPU shortage, because this member may be too slow to answer `raftctl why` itself.
    private void sample(Inspector inspector) {
        inspector.sample();
        Incident shortage = inspector.shortage();
        if (shortage != null) {
            notifyPeers(shortage.code(), shortage.detail());
        }
    }

    private void notifyPeers(String code, String sentence) {
        new ProcessNotice(null, code, sentence).send(dialer, config.id(), transport.peerUrls(), NOTICE_TIMEOUT);
    }

    private @Nullable RecordingWriter recordings() {
        Path directory = config.recording().directory();
        if (directory == null) {
            return null;
        }
        return new RecordingWriter(RealDisk.open(directory), config.id(), config.recording().sizeBytes());
    }

    /// The first comparison runs soon after startup, because a member with a corrupt store serves wrong data until then.
    private void scheduleHashChecks(Replica replica) {
        checks.scheduleWithFixedDelay(new RepeatedTask("keeping the verdict on the store", replica::keepVerdict), 1, 1, TimeUnit.SECONDS);
        long periodMillis = config.timing().hashCheck().toMillis();
        if (periodMillis == 0) {
            return;
        }
        StateCheck check = new StateCheck(replica.comparison(), new HashClient(dialer));
        checks.scheduleWithFixedDelay(new RepeatedTask("the store hash check", check::run),
                Math.min(FIRST_CHECK_MILLIS, periodMillis), periodMillis, TimeUnit.MILLISECONDS);
    }

    /// Ends the process once a member whose store differs may be replaced. Its next start then repairs it like a damaged member.
    private void scheduleReplacement(Replica replica) {
        StateCheck check = new StateCheck(replica.comparison(), new HashClient(dialer));
        var _ = checks.scheduleWithFixedDelay(new RepeatedTask("the check for a replacement", () -> {
            if (check.mayBeReplaced(replica.leader()) && replica.isVerdictStored() && !replica.view().removed()) {
                exit.halt(new StateDiffersException(config.id()));
            }
        }), 1, 1, TimeUnit.SECONDS);
    }

    private long connectedMillis(long peer) {
        return transport.links().stream().filter(link -> link.peer() == peer && link.connected()).mapToLong(Evidence.Link::sinceMillis)
                .findFirst().orElse(-1);
    }

    private String clusterId() {
        return Identity.hex(identity.clusterId());
    }

    /// The startup message, with the member's id, addresses and data directory.
    private String readyLine() {
        return "raftd " + config.id() + " ready: cluster " + clusterId() + ", clients " + config.addresses().advertiseClient().url()
                + ", peers "
                + config.addresses().listenPeer().url() + ", data " + config.storage().dataDir();
    }

    /// Handles SIGTERM and SIGINT: transfers leadership, answers pending requests and flushes the log. Then terminates the process
    /// explicitly, because its exit status would not be 0 otherwise.
    private synchronized void stop() {
        if (isClosed) {
            return;
        }
        try {
            LOG.info("stopping");
            ServiceManager.notify("STOPPING=1");
            clients.drain();
            checks.shutdownNow();
            saves.shutdown();
            timer.shutdownNow();
            if (archiving != null) {
                archiving.close();
            }
            threads.close();
            if (recordings != null) {
                recordings.close();
            }
            clients.awaitQuiet();
            Collection<String> peerUrls = transport.peerUrls();
            closePorts();
            historyFiles.save();
            exit.reportStopped(peerUrls);
            dir.close();
            LOG.info("stopped");
            Runtime.getRuntime().halt(ExitStatus.OK);
        } catch (Throwable e) {
            exit.halt(e);
        }
    }

    /// Stops a removed member. By now, it has reported the removal to its clients for a while, and the others can work without it.
    private synchronized void stopAfterRemoval(@Nullable SelfRepairStart repair) {
        try {
            List.of(checks, timer, reloads).forEach(ExecutorService::shutdownNow);
            if (archiving != null) {
                archiving.close();
            }
            threads.close();
            closePorts();
            saves.shutdown();
            historyFiles.save();
            markRemoved();
            dir.close();
            if (repair != null && repair.rejoins()) {
                isClosed = true;
                repair.waitAfterRemoval();
            } else {
                exit.halt(new RemovedException(config.id()));
            }
        } catch (Throwable e) {
            exit.halt(e);
        }
    }

    /// The marker is optional: without it, the member learns of its removal from the other members when it restarts.
    private void markRemoved() {
        try {
            dir.markRemoved();
        } catch (StorageException e) {
            LOG.warn("{}", e.getMessage());
        }
    }

    private void closePorts() {
        clients.close();
        transport.close();
        audit.close();
    }
}
