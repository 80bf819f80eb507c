package dev.raftd.server.start;

import dev.raftd.api.Evidence;
import dev.raftd.server.access.audit.AuditLog;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.WatchGate;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.insight.inspect.FollowMetrics;
import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.insight.recording.RecordingWriter;
import dev.raftd.server.lifecycle.archive.ArchiveMetrics;
import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.lifecycle.archive.Archiver;
import dev.raftd.server.lifecycle.archive.CommitHistory;
import dev.raftd.server.lifecycle.follow.CopyDriver;
import dev.raftd.server.lifecycle.restore.MemberArchive;
import dev.raftd.server.lifecycle.restore.RevisionTimes;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.tls.TlsMetrics;
import dev.raftd.server.network.transport.HttpTransport;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.network.transport.UrlProbe;
import dev.raftd.server.protocol.admin.ArchiveEndpoint;
import dev.raftd.server.protocol.admin.RecoveryEndpoint;
import dev.raftd.server.protocol.etcd.EtcdServices;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.replica.ArchivedReplica;
import dev.raftd.server.replica.FollowingReplica;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.Replica.FlightRecording;
import dev.raftd.server.replica.guard.AddressKeeper;
import dev.raftd.server.replica.guard.DirectoryWatch;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.storage.SnapshotFiles;
import dev.raftd.server.replica.storage.SnapshotPreload;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.start.process.ProcessExit;
import dev.raftd.server.start.process.ProcessMetrics;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.startup.MemberFiles;
import dev.raftd.server.start.startup.RealHost;
import dev.raftd.server.start.startup.RecoveryAdvisor;
import dev.raftd.server.start.upkeep.Tasks;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.log.OwnedDirectory;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Creates the replica and the components around it, and connects them. Opens no port, and does not run the replica.
final class MemberParts {
    final PrometheusRegistry registry = new PrometheusRegistry();
    final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();
    final Tasks tasks = new Tasks();
    final Replica replica;
    final Gate gate;
    final EtcdServices etcd;
    final @Nullable Archiver archiver;
    final CopyDriver copy;
    final DirectoryWatch directory;
    private final ComponentConfigs configs;
    private final Outputs outputs;
    private final ArchivedReplica archived;
    private final RecoveryAdvisor advisor;
    private final HttpConfig http;
    private final RevisionTimes times = new RevisionTimes();
    /// The replica's constructor creates it, because each needs the other.
    private @Nullable HttpTransport transport;
    private @Nullable AddressKeeper addresses;

    /// What the components write to.
    ///
    /// @param onRemoved called on the raft loop when a removed member may stop
    /// @param onLevel   called in the background with a new format level
    record Outputs(OwnedDirectory directory, AuditLog audit, @Nullable RecordingWriter recordings, ProcessExit exit, Runnable onRemoved,
            IntConsumer onLevel) {}

    MemberParts(ComponentConfigs configs, MemberFiles files, SnapshotPreload preload, Bootstrap bootstrap, RealHost host, Outputs outputs) {
        this.configs = configs;
        this.outputs = outputs;
        MemberConfig config = configs.config();
        MemoryPlan plan = configs.plan();
        PeerDialer dialer = host.dialer;
        Budgets budgets = new Budgets(plan);
        Watches watches = watches(plan);
        CommitHistory commits = new CommitHistory(files.recovered().log()::firstIndex);
        FlightRecording recording = new FlightRecording(config.recording().events(), plan.bytes(MemoryPlan.Share.RECORDING),
                outputs.recordings);
        directory = directoryWatch();
        Replica.ReplicaEnvironment environment = new Replica.ReplicaEnvironment(receiver -> createTransport(receiver, files, host),
                background, directory, System::nanoTime, new UrlProbe(dialer), outputs.onRemoved, recording, budgets);
        replica = new Replica(configs.replica(), files.recovered(), bootstrap, environment, listeners(watches, commits, host), preload);
        preload.close();

        copy = new CopyDriver(configs.copy(), new FollowingReplica(replica, files.recovered().verdicts(), CompletableFuture::join),
                host.source, tasks, tasks::wake);
        http = configs.http();
        gate = new Gate(http, config.limits().requests(), new Gate.Security(config.security().auth(), outputs.audit), replica.requests(),
                watches, dialer, budgets, copy);
        WatchGate watchGate = gate.watches();
        replica.conditions().listen((_, _, _) -> watchGate.checkPermits());
        etcd = new EtcdServices(new EtcdServices.LocalMember(configs.clusterId(), config.id(), config.timing().election().toMillis(),
                replica::term, replica::revision, this::connectedMillis), config.limits().services(), gate, background);
        archived = new ArchivedReplica(configs.clusterId(), replica, files.recovered(), files.knownPeers(), CompletableFuture::join);
        archiver = config.backup() == null
                ? null
                : new Archiver(config.backup(), archived, commits,
                        new Archiver.Environment(InstantSource.system(), tasks::now, new SecureRandom()::nextLong, this::peerUrls));
        advisor = new RecoveryAdvisor(config, dialer);
    }

    // The next methods use lambdas, because a method reference would read a field before the constructor has set it.

    private DirectoryWatch directoryWatch() {
        return new DirectoryWatch(outputs.directory, () -> replica, outputs.exit);
    }

    private Watches watches(MemoryPlan plan) {
        return new Watches(() -> replica.store(), Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("watches").factory()),
                (after, upTo) -> replica.instruments().journeys().reported(after, upTo), plan.bytes(MemoryPlan.Share.WATCH_HISTORY));
    }

    private ReplicaListeners listeners(Watches watches, CommitHistory commits, RealHost host) {
        return new ReplicaListeners(watches,
                configs.config().backup() == null ? List.of(times) : List.of(ArchivedReplica.recording(commits), times),
                () -> gate,
                (before, revision) -> etcd.compacting(before, revision),
                level -> background.execute(() -> outputs.onLevel.accept(level)),
                new ReplicaListeners.Forwarding(() -> copy.forwarder(), Thread::startVirtualThread,
                        follow -> requireProtection(host, follow)),
                new Inspector.Reports(() -> archiver == null ? null : archiver.status(), () -> copy.status(), host.tls::evidence));
    }

    /// A member that joins without `--follow` learns only from its first snapshot that it is part of a copy.
    private void requireProtection(RealHost host, FollowState follow) {
        try {
            host.requireProtection(follow);
        } catch (UsageException e) {
            outputs.exit.halt(e);
        }
    }

    /// The stored URLs of a member that has moved may be those of the cluster from which its directory was copied.
    private List<String> peerUrls() {
        Map<Long, MemberInfo> members = replica.view().store().members();
        MemberInfo self = members.get(configs.config().id());
        String stored = self == null ? "" : self.peerUrl();
        String actual = addresses().address().announced(stored);
        return actual.equals(stored) ? members.values().stream().map(MemberInfo::peerUrl).toList() : List.of(actual);
    }

    private PeerView peerView(Replica member) {
        return new PeerView(configs.config(), member, directory, () -> archived.describe(advisor.site("intact")), addresses());
    }

    private HttpTransport createTransport(Replica receiver, MemberFiles files, RealHost host) {
        addresses = new AddressKeeper(receiver, files.recovered(),
                host.settings().place(outputs.directory.disk(), files.knownPeers().self().current().startId()),
                () -> transport().addresses());
        transport = new HttpTransport(configs.transport(), host.dialer, receiver, new SnapshotFiles(files.recovered().snapshots()),
                peerView(receiver), files.knownPeers(), registry);
        outputs.exit.onTransportCreated(transport::peerUrls, transport::disconnect);
        return transport;
    }

    AddressKeeper addresses() {
        return Objects.requireNonNull(addresses);
    }

    HttpTransport transport() {
        return Objects.requireNonNull(transport);
    }

    /// Creates the client port with all routes and metrics, but does not bind it.
    ///
    /// @param disk has room for the files of an archive that a client reads
    ClientServer clientPort(Disk disk, MemberTls tls) {
        ArchiveSettings backup = configs.config().backup();
        MemberArchive archive = backup == null
                ? null
                : new MemberArchive(backup.target(),
                        new MemberArchive.ReadingMember(archived, disk, gate.budgets().spareStore()),
                        MemberArchive.LAG_MAX);
        List<Route> routes = new ArrayList<>(etcd.routes());
        routes.addAll(ArchiveEndpoint.routes(gate, archive, times));
        routes.add(
                RecoveryEndpoint.route(() -> advisor.advice(peerView(replica), archiver == null ? List.of() : archiver.status().lost(),
                        replica.view().store(), transport().links())));
        ClientServer clients = ClientPort.create(http, gate, etcd.methods(), etcd.jsonPaths(), routes, etcd::responder, registry);
        transport().serve(clients);

        gate.budgets().exportTo(registry);
        ProcessMetrics.register(registry);
        TlsMetrics.register(tls, registry);
        outputs.audit.exportTo(registry);
        replica.inspection().exportTo(registry);
        FollowMetrics.register(copy::status, registry);
        if (archiver != null) {
            ArchiveMetrics.register(archiver::status, registry);
        }
        return clients;
    }

    private long connectedMillis(long peer) {
        return transport().links().stream().filter(link -> link.peer() == peer && link.connected()).mapToLong(Evidence.Link::sinceMillis)
                .findFirst().orElse(-1);
    }
}
