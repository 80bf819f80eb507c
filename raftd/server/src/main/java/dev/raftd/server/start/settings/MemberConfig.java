package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.*;

import dev.raftd.server.access.audit.AuditConfig;
import dev.raftd.server.access.auth.AuthConfig;
import dev.raftd.server.access.gate.RequestLimits;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.network.tls.TlsSetupException;
import dev.raftd.server.protocol.etcd.EtcdServices;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.protocol.source.SourceAccess;
import dev.raftd.server.replica.host.ReplicaConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The validated settings of a member, with every default derived. Does not tell which command gave them.
///
/// @param backup null without a continuous backup
public record MemberConfig(ClusterConfig cluster, ListenerConfig listeners, Timing timing, StorageConfig storage, ClientLimits limits,
        SecurityOptions security, @Nullable ArchiveSettings backup, SourceAccess follow, RecordingConfig recording,
        ProcessOptions process, ReplicaConfig.Site site) {

    /// @param heartbeat heartbeat interval, which is also the duration of a tick
    /// @param election  time without a heartbeat after which the followers replace the leader
    /// @param hashCheck interval between comparisons of the members' stores, zero to disable them
    public record Timing(Duration heartbeat, Duration election, Duration requestTimeout, Duration hashCheck) {
        static Timing of(Sources sources) throws UsageException {
            Duration heartbeat = sources.get(HEARTBEAT);
            Duration election = sources.get(ELECTION);
            check(election.compareTo(heartbeat.multipliedBy(2)) >= 0,
                    "--election: must be at least twice --heartbeat; ten times is recommended");
            Duration timeout = election.multipliedBy(sources.dialect() == Dialect.ETCD ? 2 : 0).plusSeconds(5);
            return new Timing(heartbeat, election, sources.get(REQUEST_TIMEOUT, timeout), sources.get(HASH_CHECK));
        }

        public int electionTicks() {
            return Math.toIntExact(election.toMillis() / heartbeat.toMillis());
        }
    }

    /// @param streamsMax maximum number of concurrent gRPC calls on one connection
    public record ClientLimits(HttpConfig.Connections connections, long streamsMax, RequestLimits requests, EtcdServices.Limits services) {
        /// A request travels to the other members in one message of less than 16 MiB.
        private static final int REQUEST_BYTES_MAX = 15 << 20;
        private static final Duration PROGRESS_MIN = Duration.ofMillis(100);

        static ClientLimits of(Sources sources) throws UsageException {
            long requestBytes = sources.get(MAX_REQUEST_BYTES);
            if (requestBytes > REQUEST_BYTES_MAX) {
                sources.warn("--max-request-bytes is reduced from " + requestBytes + " to " + REQUEST_BYTES_MAX + ", raftd's maximum");
            }
            Duration progress = sources.get(WATCH_PROGRESS_NOTIFY_INTERVAL);
            if (progress.compareTo(PROGRESS_MIN) < 0) {
                sources.warn("--watch-progress-notify-interval is raised from " + progress.toMillis() + "ms to 100ms, the minimum");
                progress = PROGRESS_MIN;
            }
            int connections = sources.get(MAX_CONNECTIONS, MemoryPlan.defaultConnectionsMax(MemoryPlan.processHeapBytes()));
            int perAddress = sources.get(MAX_CONNECTIONS_PER_ADDRESS, HttpConfig.Connections.defaultPerAddress(connections));
            var keepalive = new HttpConfig.Keepalive(sources.get(GRPC_KEEPALIVE_INTERVAL), sources.get(GRPC_KEEPALIVE_TIMEOUT));
            return new ClientLimits(new HttpConfig.Connections(connections, perAddress, keepalive),
                    Math.min(sources.get(MAX_CONCURRENT_STREAMS), Integer.MAX_VALUE),
                    new RequestLimits((int) Math.min(requestBytes, REQUEST_BYTES_MAX), sources.get(MAX_TXN_OPS)),
                    new EtcdServices.Limits(sources.get(MAX_LEARNERS), progress, sources.get(STRICT_RECONFIG_CHECK)));
        }
    }

    public record SecurityOptions(TlsSettings.BothPorts tls, AuthConfig auth, AuditConfig audit) {
        /// Reads the keys and certificates.
        public MemberTls openTls() throws UsageException {
            try {
                return new MemberTls(tls);
            } catch (TlsSetupException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }
    }

    /// Recording of the Raft core's events, for `raftctl replay`.
    ///
    /// @param events    maximum number of events in memory; 0 to disable recording
    /// @param directory directory to write all events to; null for none
    /// @param sizeBytes maximum total size of the files
    public record RecordingConfig(int events, @Nullable Path directory, long sizeBytes) {}

    /// Startup, logging and exit behaviour. Programs that launch etcd rely on it.
    ///
    /// @param readyTimeout  time after which the member reports that it is ready even without a leader; zero for no limit
    /// @param slowRequest   etcd API requests that take longer than this are logged; zero to log none
    /// @param removedStatus exit status after the member was removed from its cluster
    public record ProcessOptions(Duration readyTimeout, Duration slowRequest, int removedStatus) {}

    private static void warnIfWithout(Sources sources, Setting<?> setting, Setting<?> needed) throws UsageException {
        GivenValue given = sources.given(setting);
        Object value = sources.find(needed);
        if (given != null && (value == null || value.equals(false))) {
            sources.warn(given.where() + " has no effect without --" + needed.name());
        }
    }

    /// Throws for the first invalid setting, and adds warnings to the sources. Changes no file, and contacts no member.
    public static MemberConfig of(Sources sources) throws UsageException {
        for (Setting<?> setting : SettingTable.all()) {
            var _ = sources.parse(setting, sources.given(setting));
        }
        warnIfWithout(sources, LOG_ROTATION_CONFIG_JSON, ENABLE_LOG_ROTATION);
        warnIfWithout(sources, SELF_REPAIR_LIMIT, SELF_REPAIR);
        warnIfWithout(sources, BACKUP_RETENTION, BACKUP_TO);
        warnIfWithout(sources, AUDIT_LOG_SIZE, AUDIT_LOG);
        warnIfWithout(sources, RECORD_SIZE, RECORD);
        ClusterConfig cluster = ClusterConfig.of(sources);
        ListenerConfig listeners = ListenerConfig.of(sources);
        StorageConfig storage = StorageConfig.of(sources, cluster.defaultDataDir());
        RecordingConfig recording = new RecordingConfig(sources.get(RECORD_EVENTS), sources.find(RECORD), sources.get(RECORD_SIZE));
        check(recording.directory == null || recording.events > 0, "--record: cannot be used with --record-events 0");
        ProcessOptions process = new ProcessOptions(sources.get(WAIT_CLUSTER_READY_TIMEOUT), sources.get(WARNING_UNARY_REQUEST_DURATION),
                sources.dialect() == Dialect.ETCD ? ExitStatus.OK : ExitStatus.REMOVED);
        return new MemberConfig(cluster, listeners, Timing.of(sources), storage, ClientLimits.of(sources),
                new SecurityOptions(TlsOptions.read(sources), AuthOptions.auth(sources), AuthOptions.audit(sources)),
                BackupOptions.read(sources, storage.dataDir()), FollowOptions.read(sources), recording, process,
                new ReplicaConfig.Site(sources.get(LEADER_PRIORITY), sources.get(ZONE, "")));
    }

    public long id() {
        return cluster.id();
    }

    public String name() {
        return cluster.name();
    }

    /// Reads the keys and certificates for the source, and checks its password file.
    public PortTls openSourceTls() throws UsageException {
        try {
            if (follow.login() != null) {
                var _ = follow.login().password();
            }
            return new PortTls(follow.tls());
        } catch (TlsSetupException | IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    public MemberConfig with(ClusterConfig other) {
        return new MemberConfig(other, listeners, timing, storage, limits, security, backup, follow, recording, process, site);
    }

    /// How this member divides the heap of the current process.
    public MemoryPlan memoryPlan() {
        StorageConfig.StoreSize size = storage.size();
        long indexBytes = Math.max(size.reservedBytes(), Math.min(size.quotaBytes(), size.indexBytesMax()));
        return MemoryPlan.of(MemoryPlan.processHeapBytes(), new MemoryPlan.MemorySettings(indexBytes, storage.tuning().log().cache(),
                storage.tuning().journeyEntries(), limits.connections.max(), Route.jsonBytesMax(limits.requests.requestBytesMax())),
                indexBytes - size.reservedBytes());
    }

    /// Why the heap or the disk is too small for these settings.
    public List<String> machineWarnings() {
        return Stream.of(memoryPlan().warning(), storage.quotaWarning(RealDisk.totalBytes(storage.dataDir()))).filter(Objects::nonNull)
                .toList();
    }
}
