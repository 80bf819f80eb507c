package dev.raftd.server;

import dev.raftd.api.Evidence;
import dev.raftd.server.admin.ArchiveEndpoint;
import dev.raftd.server.admin.RecoveryEndpoint;
import dev.raftd.server.archive.ArchiveMetrics;
import dev.raftd.server.archive.ArchiveSettings;
import dev.raftd.server.archive.Archiver;
import dev.raftd.server.audit.AuditLog;
import dev.raftd.server.etcd.EtcdServices;
import dev.raftd.server.follow.CopyDriver;
import dev.raftd.server.gate.Gate;
import dev.raftd.server.http.ClientServer;
import dev.raftd.server.http.Route;
import dev.raftd.server.inspect.FollowMetrics;
import dev.raftd.server.memory.Budgets;
import dev.raftd.server.memory.MemoryPlan;
import dev.raftd.server.net.HttpConfig;
import dev.raftd.server.process.ProcessExit;
import dev.raftd.server.process.ProcessMetrics;
import dev.raftd.server.recording.RecordingWriter;
import dev.raftd.server.replica.ArchivedReplica;
import dev.raftd.server.replica.Bootstrap;
import dev.raftd.server.replica.FollowingReplica;
import dev.raftd.server.replica.Replica.FlightRecording;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.SnapshotFiles;
import dev.raftd.server.restore.MemberArchive;
import dev.raftd.server.restore.RevisionTimes;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.source.SourceDialer;
import dev.raftd.server.startup.MemberFiles;
import dev.raftd.server.startup.RecoveryAdvisor;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.tls.MemberTls;
import dev.raftd.server.tls.TlsMetrics;
import dev.raftd.server.transport.HttpTransport;
import dev.raftd.server.transport.PeerDialer;
import dev.raftd.server.transport.UrlProbe;
import dev.raftd.server.upkeep.Tasks;
import dev.raftd.server.watch.Watches;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Creates the replica and the components around it, and connects them. Opens no port, and does not run the replica.
final class MemberParts {
    final PrometheusRegistry registry = new PrometheusRegistry();
    final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();
    final Tasks tasks = new Tasks();
    final Replica replica;
    final HttpTransport transport;
    final Gate gate;
    final EtcdServices etcd;
    final @Nullable Archiver archiver;
    final CopyDriver copy;
    private final ComponentConfigs configs;
    private final TransportHolder holder;
    private final ArchivedReplica archived;
    private final RecoveryAdvisor advisor;
    private final HttpConfig http;

    /// What the components write to, apart from the data directory.
    ///
    /// @param onRemoved called on the raft loop when a removed member may stop
    record Outputs(AuditLog audit, @Nullable RecordingWriter recordings, ProcessExit exit, Runnable onRemoved) {}

    MemberParts(ComponentConfigs configs, MemberFiles files, Bootstrap bootstrap, PeerDialer dialer, SourceDialer source, Outputs outputs) {
        this.configs = configs;
        MemberConfig config = configs.config();
        MemoryPlan plan = configs.plan();
        holder = new TransportHolder(config, outputs.exit, (receiver, view) -> new HttpTransport(configs.transport(), dialer, receiver,
                new SnapshotFiles(files.recovered().snapshots()), view, files.knownPeers(), registry));
        FlightRecording recording = new FlightRecording(config.recording().events(), plan.bytes(MemoryPlan.Share.RECORDING),
                outputs.recordings);
        replica = new Replica(configs.replica(), files.recovered(), bootstrap, new Replica.ReplicaEnvironment(holder::make, background,
                outputs.exit, System::nanoTime, new UrlProbe(dialer), outputs.onRemoved, recording), files.preload());
        files.preload().close();
        holder.connect(replica);
        transport = holder.transport();
        outputs.exit.onTransportCreated(transport::peerUrls, transport::disconnect);

        Budgets budgets = new Budgets(plan);
        Watches watches = new Watches(replica::store,
                Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("watches").factory()),
                replica.instruments().journeys()::reported, plan.bytes(MemoryPlan.Share.WATCH_HISTORY),
                budgets.spareStore()::watchedRevisionBytes);
        replica.listen(watches);
        replica.addLimitsTo(budgets);
        http = configs.http();
        gate = new Gate(http, config.limits().requests(), new Gate.Security(config.security().auth(), outputs.audit), replica.requests(),
                watches, dialer, budgets);
        etcd = new EtcdServices(new EtcdServices.LocalMember(configs.clusterId(), config.id(), config.timing().election().toMillis(),
                replica::term, replica::revision, this::connectedMillis), config.limits().services(), gate, background);
        replica.onStateDiffers(gate.watches()::checkPermits);
        replica.beforeCompactions(etcd::compacting);

        FollowingReplica following = new FollowingReplica(replica, CompletableFuture::join);
        copy = new CopyDriver(configs.copy(), following, source, tasks, tasks::wake);
        following.forwardThrough(copy.forwarder(), Thread::startVirtualThread);
        gate.follow().attach(copy);
        replica.inspection().reportFollow(copy::status);

        archived = new ArchivedReplica(configs.clusterId(), replica, files.recovered(), files.knownPeers(), CompletableFuture::join);
        archiver = config.backup() == null
                ? null
                : archived.archiver(config.backup(),
                        new Archiver.Environment(InstantSource.system(), tasks::now,
                                new SecureRandom()::nextLong));
        advisor = new RecoveryAdvisor(config, dialer);
        holder.reportSite(() -> archived.describe(advisor.site("intact")));
        outputs.audit.exportTo(registry);
    }

    /// Creates the client port with all routes and metrics, but does not bind it.
    ///
    /// @param disk has room for the files of an archive that a client reads
    ClientServer clientPort(Disk disk, MemberTls tls) {
        RevisionTimes times = new RevisionTimes();
        replica.listen(times);
        ArchiveSettings backup = configs.config().backup();
        MemberArchive archive = backup == null
                ? null
                : new MemberArchive(backup.target(),
                        new MemberArchive.ReadingMember(archived, disk, gate.budgets().spareStore()),
                        MemberArchive.LAG_MAX);
        List<Route> routes = new ArrayList<>(etcd.routes());
        routes.addAll(ArchiveEndpoint.routes(gate, archive, times));
        routes.add(RecoveryEndpoint.route(() -> advisor.advice(holder, archiver == null ? List.of() : archiver.status().lost())));
        ClientServer clients = ClientPort.create(http, gate, etcd.methods(), etcd.jsonPaths(), routes, registry);
        transport.serve(clients);

        gate.budgets().exportTo(registry);
        ProcessMetrics.register(registry);
        TlsMetrics.register(tls, registry);
        replica.inspection().reportTls(tls::evidence);
        replica.inspection().exportTo(registry);
        FollowMetrics.register(copy::status, registry);
        if (archiver != null) {
            ArchiveMetrics.register(archiver::status, registry);
            replica.inspection().reportBackup(archiver::status);
        }
        return clients;
    }

    private long connectedMillis(long peer) {
        return transport.links().stream().filter(link -> link.peer() == peer && link.connected()).mapToLong(Evidence.Link::sinceMillis)
                .findFirst().orElse(-1);
    }
}
