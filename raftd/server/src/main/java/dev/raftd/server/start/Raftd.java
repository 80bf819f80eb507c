package dev.raftd.server.start;

import static java.util.Objects.requireNonNull;

import dev.raftd.server.access.audit.AuditLog;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.RemovedException;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.insight.inspect.HistoryFiles;
import dev.raftd.server.insight.recording.RecordingWriter;
import dev.raftd.server.network.tls.CryptoWarmup;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.ReplicaThreads;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.storage.SnapshotPreload;
import dev.raftd.server.start.process.ProcessExit;
import dev.raftd.server.start.process.ResourceStack;
import dev.raftd.server.start.process.ServiceManager;
import dev.raftd.server.start.process.StopSignal;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.startup.MemberFiles;
import dev.raftd.server.start.startup.RealHost;
import dev.raftd.server.start.startup.RepairStart;
import dev.raftd.server.start.startup.StartHost;
import dev.raftd.server.start.startup.StartRun;
import dev.raftd.server.start.upkeep.TaskTable;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.OwnedDirectory;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a member. Each step of its start leaves its reverse on a stack, and a signal, a removal and a failed start all unwind that stack.
public final class Raftd implements StartHost.Attempt {
    private static final Logger LOG = LoggerFactory.getLogger(Raftd.class);

    private final RealHost host;
    private final MemberConfig config;
    private final @Nullable RepairStart repair;
    private final Consumer<String> onListening;
    private final ProcessExit exit;
    /// Guarded by this once the threads run, like the next field.
    private final ResourceStack started = new ResourceStack();
    /// Stores why the member stops, while it still owns the data directory. Null until then.
    private @Nullable Consumer<DataDir> stopReason;
    // the results of the steps
    private @Nullable Opened opened;
    private @Nullable Loaded loaded;
    private @Nullable TaskTable tasks;

    private record Opened(ComponentConfigs configs, OwnedDirectory owned, DataDir dir, boolean isNew, String previousExit,
            SnapshotPreload preload,
            CrashRecovery.Recovered recovered, MemberParts.Outputs outputs) {}

    private record Loaded(MemberFiles files, MemberParts parts, HistoryFiles history) {}

    private Raftd(RealHost host, ClusterConfig cluster, @Nullable RepairStart repair, Consumer<String> onListening) {
        this.host = host;
        this.repair = repair;
        this.onListening = onListening;
        config = host.config.with(cluster);
        exit = host.exitOf(cluster);
    }

    /// Runs until the process is stopped or a fatal error occurs; both terminate the process.
    ///
    /// @param onListening receives a status line to print once the ports are open
    public static int run(RealHost host, Consumer<String> onListening) throws Exception {
        if (!host.config.security().tls().equals(TlsSettings.BothPorts.NONE)) {
            CryptoWarmup.start();
        }
        new StartRun(host.settings(), host, (cluster, repair) -> new Raftd(host, cluster, repair, onListening)).run();
        new CountDownLatch(1).await();
        return ExitStatus.OK;
    }

    @Override
    public CrashRecovery.Recovered open(Identity identity) throws UsageException {
        Uncaught.install(exit::halt);
        // otherwise, an Error would leave a member that never serves clients
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> exit.halt(failure));
        StopSignal.onSignal(exit::reportStoppedWhileStarting);
        Path path = config.storage().dataDir();
        RecordingWriter recordings = recordings();
        ComponentConfigs configs = new ComponentConfigs(config, config.memoryPlan(), identity.clusterId());
        ServiceManager.status("reading the data in " + path);
        Path given = config.storage().dataDirAsGiven();
        OwnedDirectory owned = new OwnedDirectory(config.storage().fsync() ? RealDisk.open(given) : RealDisk.openUnsynced(given));
        AuditLog audit = started.add(AuditLog.open(config.security().audit()));
        DataDir dir = started.add(DataDir.open(owned.disk(), identity));
        boolean isNew = dir.isNew();
        String previousExit = exit.onDataDirOpened(dir);
        atStop(() -> Optional.ofNullable(stopReason).ifPresent(reason -> reason.accept(dir)));
        SnapshotPreload preload = started.add(new SnapshotPreload(RealDisk.openReadOnly(path), identity.clusterId()));
        CrashRecovery.Recovered recovered = CrashRecovery.open(dir, configs.log(), preload::isVerified);
        started.add(recovered.log());
        if (repair != null) {
            exit.onHalt(RepairStart::exitReason, repair::noteFault);
        } else {
            exit.storeRollbackIn(recovered.verdicts());
        }
        MemberParts.Outputs outputs = new MemberParts.Outputs(owned, audit, recordings, exit,
                () -> Thread.ofPlatform().name("removed").start(this::stopAfterRemoval), level -> markFormatLevel(dir, level));
        opened = new Opened(configs, owned, dir, isNew, previousExit, preload, recovered, outputs);
        return recovered;
    }

    @Override
    public StoreState load(Bootstrap bootstrap) {
        Opened data = requireNonNull(opened);
        MemberFiles files = MemberFiles.start(data.dir, data.recovered, new SecureRandom()::nextLong, data.owned::missesChange);
        started.add(files.peerFile());
        data.owned.pin(data.recovered);
        MemberParts parts = new MemberParts(data.configs, files, data.preload, bootstrap, host, data.outputs);
        HistoryFiles history = new HistoryFiles(data.dir, parts.replica.inspection().savedRecords());
        history.restore();
        atStop(history::save);
        started.add(parts.transport());
        loaded = new Loaded(files, parts, history);
        return parts.replica.view().store();
    }

    @Override
    public StoreState replay() throws UsageException, UnavailableException {
        Replica replica = requireNonNull(loaded).parts.replica;
        startPortsAndThreads(requireNonNull(opened), loaded);
        replica.recovered().join();
        host.requireProtection(replica.view().store().follow());
        DevControl.startIfEnabled(replica);
        return replica.view().store();
    }

    /// Clients wait until [#serve].
    private synchronized void startPortsAndThreads(Opened data, Loaded member) throws UsageException, UnavailableException {
        MemberParts parts = member.parts;
        Replica replica = parts.replica;
        ClientServer clients = started.add(parts.clientPort(data.owned.disk(), host.tls));
        clients.onDeparture(replica.placements()::setDrained);
        atStop(clients::awaitQuiet);
        host.addresses.selfSign(data.owned.disk());
        host.addresses.listen(parts.transport(), clients);
        host.tls.warnAboutOptions();
        replica.inspection().started(repair == null ? data.previousExit : repair.describeStart(data.previousExit));
        // this process may end before the next regular save, and the previous exit reason is stored nowhere else
        member.history.save();

        if (data.isNew && config.cluster().peers().size() > 1) {
            replica.advanceElectionTicks();
        }
        if (data.outputs.recordings() != null) {
            started.add(data.outputs.recordings()).start();
        }
        started.add(new ReplicaThreads(replica, data.recovered.log(), exit, config.timing().election().toMillis() * 2)).start();
        // the log writer closes the log, and a late handshake may write to the file of peers
        started.release(data.recovered.log());
        started.release(member.files.peerFile());
        Identity identity = data.dir.identity();
        tasks = started.add(new TaskTable(config, parts.tasks,
                new TaskTable.Subjects(replica, parts.gate, parts.etcd, parts.copy, parts.archiver, member.history, parts.directory,
                        parts.addresses()),
                new TaskTable.Ports(clients, parts.transport(), host.tls, host.dialer),
                repair == null ? null : () -> repair.acknowledgedIndex(host, identity), exit));
        tasks.start(parts.registry);

        atStop(clients::drain);
        StopSignal.onSignal(() -> stopAfterSignal(replica, parts.transport().peerUrls()));
        onListening.accept("raftd " + config.id() + " ready: cluster " + Identity.hex(identity.clusterId()) + ", clients "
                + config.listeners().advertised().getFirst().url() + ", peers " + config.listeners().peers().getFirst().url() + ", data "
                + config.storage().dataDir());
    }

    @Override
    public synchronized void serve() {
        if (stopReason == null) {
            requireNonNull(tasks).ports().clients().acceptHttp();
            LOG.info("serving HTTP requests; gRPC clients wait until this member has caught up");
            tasks.startServing();
        }
    }

    /// A member whose threads run halts, because an orderly stop would write to the archive.
    @Override
    public void abort(Exception cause) {
        if (tasks != null) {
            exit.halt(cause);
        }
        started.close();
        exit.reportStartFailure(cause);
        StopSignal.onSignal(() -> {});
    }

    private void atStop(AutoCloseable step) {
        started.add(step);
    }

    /// Returns false if the member has stopped before.
    private synchronized boolean stop(Consumer<DataDir> reason) {
        if (stopReason != null) {
            return false;
        }
        stopReason = reason;
        try {
            started.closeOrThrow();
        } catch (Throwable e) {
            exit.halt(e);
        }
        return true;
    }

    /// Handles SIGTERM and SIGINT: transfers leadership, answers pending requests and flushes the log.
    private void stopAfterSignal(Replica replica, Collection<String> peerUrls) {
        LOG.info("stopping");
        StopWarning.log(replica.inspection());
        ServiceManager.notify("STOPPING=1");
        ServiceManager.finalStatus("stopping");
        stop(_ -> exit.reportStopped(peerUrls));
        LOG.info("stopped");
        ServiceManager.finalStatus("stopped");
    }

    /// Stops a removed member. By now, it has reported the removal to its clients for a while, and the others can work without it.
    private synchronized void stopAfterRemoval() {
        if (!stop(Raftd::markRemoved)) {
            return;
        }
        try {
            if (config.cluster().repair() == null || !config.cluster().repair().rejoins()) {
                throw new RemovedException(config.id());
            }
            host.waitAfterRemoval();
        } catch (Throwable e) {
            exit.halt(e);
        }
    }

    private @Nullable RecordingWriter recordings() {
        Path directory = config.recording().directory();
        if (directory == null) {
            return null;
        }
        return new RecordingWriter(RealDisk.open(directory), config.id(), config.recording().sizeBytes());
    }

    /// The mark is optional: without it, an older release stops later, at the first entry or snapshot that it cannot read.
    private void markFormatLevel(DataDir dir, int level) {
        try {
            dir.raiseVersion(FormatLevel.directoryVersion(level));
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.NO_SPACE) {
                requireNonNull(loaded).parts.directory.halt(e);
            }
            LOG.warn("{}", e.getMessage());
        }
    }

    /// The marker is optional: without it, the member learns of its removal from the other members when it restarts.
    private static void markRemoved(DataDir dir) {
        try {
            dir.markRemoved();
        } catch (StorageException e) {
            LOG.warn("{}", e.getMessage());
        }
    }
}
