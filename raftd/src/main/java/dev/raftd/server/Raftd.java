package dev.raftd.server;

import dev.raftd.server.audit.AuditLog;
import dev.raftd.server.http.ClientServer;
import dev.raftd.server.inspect.HistoryFiles;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.net.ReadPool;
import dev.raftd.server.process.ExitReason;
import dev.raftd.server.process.ExitStatus;
import dev.raftd.server.process.ProcessExit;
import dev.raftd.server.process.RemovedException;
import dev.raftd.server.process.ResourceStack;
import dev.raftd.server.process.ServiceManager;
import dev.raftd.server.process.StopSignal;
import dev.raftd.server.process.UnavailableException;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recording.RecordingWriter;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.ReplicaThreads;
import dev.raftd.server.reply.Uncaught;
import dev.raftd.server.settings.ClusterConfig;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.startup.ClusterEntry;
import dev.raftd.server.startup.CopyStart;
import dev.raftd.server.startup.ListenAddresses;
import dev.raftd.server.startup.MemberFiles;
import dev.raftd.server.startup.SelfRepairStart;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.storage.StorageException;
import dev.raftd.server.tls.MemberTls;
import dev.raftd.server.transport.PeerDialer;
import dev.raftd.server.upkeep.TaskTable;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a member. Each step of [#start] leaves its reverse on a stack, and a signal, a removal and a failed start all unwind that stack.
public final class Raftd {
    private static final Logger LOG = LoggerFactory.getLogger(Raftd.class);

    private final MemberConfig config;
    private final MemberTls tls;
    private final PeerDialer dialer;
    private final CopyStart copy;
    private final @Nullable SelfRepairStart repair;
    private final ProcessExit exit;
    /// Guarded by this, like the next field.
    private final ResourceStack started = new ResourceStack();
    /// Stores why the member stops, while it still owns the data directory. Null until then.
    private @Nullable Consumer<DataDir> stopReason;

    private Raftd(MemberConfig config, MemberTls tls, PeerDialer dialer, CopyStart copy, @Nullable SelfRepairStart repair) {
        this.config = config;
        this.tls = tls;
        this.dialer = dialer;
        this.copy = copy;
        this.repair = repair;
        exit = processExit(config, dialer);
        if (repair != null) {
            exit.onHalt(SelfRepairStart::exitReason, repair::noteFault);
        }
    }

    private static ProcessExit processExit(MemberConfig config, PeerDialer dialer) {
        return new ProcessExit(config.id(), config.storage().dataDir(), config.process().removedStatus(), config.cluster().otherPeerUrls(),
                dialer);
    }

    /// Runs a step that precedes the start. If it fails, tells the other members why, as the start itself does.
    public static <T> T beforeStart(MemberConfig config, Callable<T> step) throws Exception {
        try {
            return step.call();
        } catch (Exception e) {
            reportUnlessRunning(config, e);
            throw e;
        }
    }

    /// Ports that are in use suggest that the member runs in another process, whose lock this one may have no permission to check.
    private static void reportUnlessRunning(MemberConfig config, Exception cause) {
        try {
            MemberTls tls = config.security().openTls();
            if (!ExitReason.of(cause).code().equals("address_in_use")) {
                new ListenAddresses(config, tls).requireUsable();
            }
            processExit(config, new PeerDialer(tls.peer())).reportStartFailure(cause);
        } catch (UsageException | UnavailableException | RuntimeException e) {
            cause.addSuppressed(e);
        }
    }

    /// Runs until the process is stopped or a fatal error occurs; both terminate the process. With `--self-repair`, waits until the
    /// member may run, and starts again after it has found its data unusable.
    ///
    /// @param onListening receives a status line to print once the ports are open
    public static int run(MemberConfig given, Consumer<String> onListening) throws Exception {
        ReadPool.reserveCarriers();
        MemberTls tls = given.security().openTls();
        PeerDialer dialer = new PeerDialer(tls.peer());
        CopyStart copy = beforeStart(given, () -> {
            CopyStart checked = new CopyStart(given, tls);
            checked.requireNoOtherData();
            checked.importIfEmpty();
            return checked;
        });
        ClusterConfig.RepairSettings settings = given.cluster().repair();
        SelfRepairStart repair = settings == null
                ? null
                : beforeStart(given, () -> new SelfRepairStart(given, settings, tls, dialer, copy));
        boolean isRunning = false;
        while (!isRunning) {
            MemberConfig config = repair == null ? given : beforeStart(given, repair::await);
            isRunning = new Raftd(config, tls, dialer, copy, repair).tryStart(onListening);
        }
        new CountDownLatch(1).await();
        return ExitStatus.OK;
    }

    /// Returns false after a failure that self-repair can deal with.
    private synchronized boolean tryStart(Consumer<String> onListening) throws Exception {
        Uncaught.install(exit::halt);
        StopSignal.onSignal(exit::reportStoppedWhileStarting);
        try {
            onListening.accept(start());
            return true;
        } catch (Exception e) {
            started.close();
            exit.reportStartFailure(e);
            StopSignal.onSignal(() -> {});
            if (repair == null || !repair.isRepairable(e)) {
                throw e;
            }
            return false;
        }
    }

    /// Returns the startup message.
    private String start() throws Exception {
        // 1. The checks that leave the data directory as it is.
        ClusterEntry entry = new ClusterEntry(config, dialer);
        Identity stored = entry.storedIdentity();
        ListenAddresses addresses = new ListenAddresses(config, tls);
        addresses.requireUsable();
        RecordingWriter recordings = recordings();
        Identity identity = stored == null ? entry.initialIdentity() : new Identity(config.id(), stored.clusterId());
        ComponentConfigs configs = new ComponentConfigs(config, config.memoryPlan(), identity.clusterId());

        // 2. The files.
        ServiceManager.status("reading the data in " + config.storage().dataDir());
        Disk disk = config.storage().fsync()
                ? RealDisk.open(config.storage().dataDir())
                : RealDisk.openUnsynced(config.storage().dataDir());
        AuditLog audit = started.add(AuditLog.open(config.security().audit()));
        DataDir dir = started.add(DataDir.open(disk, identity));
        String previousExit = exit.onDataDirOpened(dir);
        atStop(() -> Optional.ofNullable(stopReason).ifPresent(reason -> reason.accept(dir)));
        MemberFiles files = MemberFiles.open(config, dir, configs.log(), exit, repair, started);

        // 3. The components.
        MemberParts parts = new MemberParts(configs, files, entry.bootstrap(identity, files.recovered()), tls, dialer, copy.dialer(),
                new MemberParts.Outputs(audit, recordings, exit, () -> Thread.ofPlatform().name("removed").start(this::stopAfterRemoval), level -> markFormatLevel(dir, level)));
        Replica replica = parts.replica;
        exit.onTransportCreated(parts.transport()::peerUrls, parts.transport()::disconnect);
        HistoryFiles history = new HistoryFiles(dir, replica.inspection().savedRecords());
        history.restore();
        atStop(history::save);

        // 4. The ports. Clients wait until the last step.
        started.add(parts.transport());
        copy.requireCopy(replica.view().store(), files.recovered().log().lastIndex());
        entry.requireListedCluster(identity, replica.view().store(), files.recovered().log());
        ClientServer clients = started.add(parts.clientPort(disk, tls));
        atStop(clients::awaitQuiet);
        addresses.selfSign(disk);
        addresses.listen(parts.transport(), clients);
        tls.warnAboutOptions();
        replica.inspection().started(repair == null ? previousExit : repair.describeStart(previousExit));
        // this process may end before the next regular save, and the previous exit reason is stored nowhere else
        history.save();

        // 5. The threads.
        if (stored == null && config.cluster().peers().size() > 1) {
            replica.advanceElectionTicks();
        }
        if (recordings != null) {
            started.add(recordings).start();
        }
        started.add(new ReplicaThreads(replica, files.recovered().log(), exit, config.timing().election().toMillis() * 2)).start();
        files.releaseFrom(started);
        TaskTable tasks = started.add(new TaskTable(config, parts.tasks,
                new TaskTable.Subjects(replica, parts.gate, parts.etcd, parts.copy, parts.archiver, history),
                new TaskTable.Ports(clients, parts.transport(), tls, dialer), repair == null ? null : () -> repair.acknowledgedIndex(identity), exit));
        tasks.start(parts.registry);

        // 6. The clients.
        atStop(clients::drain);
        StopSignal.onSignal(() -> stopAfterSignal(parts.transport().peerUrls()));
        exit.runAfter(replica.recovered(), parts.background, () -> {
            entry.requireNoSecondCluster(identity, replica.view().store());
            copy.checkIfPromoted(replica.view().store());
            entry.warnAboutList(replica.view().store());
            clients.accept();
            LOG.info("serving client traffic");
            tasks.startServing();
        });
        return "raftd " + config.id() + " ready: cluster " + Identity.hex(identity.clusterId()) + ", clients "
                + config.listeners().advertised().getFirst().url() + ", peers " + config.listeners().peers().getFirst().url() + ", data "
                + config.storage().dataDir();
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
    private void stopAfterSignal(Collection<String> peerUrls) {
        LOG.info("stopping");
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
            if (repair == null || !repair.rejoins()) {
                throw new RemovedException(config.id());
            }
            repair.waitAfterRemoval();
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
                exit.halt(e);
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
