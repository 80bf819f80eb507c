package dev.raftd.server;

import dev.raftd.server.archive.ArchiveSettings;
import dev.raftd.server.audit.AuditConfig;
import dev.raftd.server.auth.AuthConfig;
import dev.raftd.server.etcd.EtcdServices;
import dev.raftd.server.gate.RequestLimits;
import dev.raftd.server.http.Route;
import dev.raftd.server.memory.MemoryPlan;
import dev.raftd.server.net.HttpConfig;
import dev.raftd.server.process.ExitStatus;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.MemberLaunch;
import dev.raftd.server.replica.ReplicaConfig;
import dev.raftd.server.tls.MemberTls;
import dev.raftd.server.tls.TlsSettings;
import dev.raftd.server.tls.TlsSetupException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The validated options of `raftd start`.
///
/// @param name display name
public record RaftdConfig(long id, String name, ClusterOptions cluster, Addresses addresses, Timing timing, StorageOptions storage,
        RecordingConfig recording, ClientOptions clients, TlsSettings.BothPorts tls, MemberLaunch launch) {

    /// The cluster to create or to join. Used only at the first start; afterwards, the log contains the members.
    ///
    /// @param peers members of a new cluster, by id; empty when joining
    /// @param join  peer URLs of members of an existing cluster; empty otherwise
    /// @param token distinguishes clusters with the same members
    /// @param repair null without `--self-repair`; with it, every start uses these options
    public record ClusterOptions(SortedMap<Long, Address> peers, List<Address> join, String token, @Nullable RepairSettings repair) {
        public ClusterOptions(SortedMap<Long, Address> peers, List<Address> join, String token) {
            this(peers, join, token, null);
        }
    }

    /// @param peerUrl      the URL at which the others reach this member
    /// @param limit        maximum number of new ids for one member in an hour
    /// @param usesStoredId whether the member takes any id from its data directory, as with `raftd etcd`
    /// @param rejoins      whether a removed member waits, and joins as a new member at its next start
    public record RepairSettings(Address peerUrl, int limit, boolean usesStoredId, boolean rejoins) {}

    /// A copy with another id and other members.
    public RaftdConfig withMember(long newId, ClusterOptions newCluster) {
        return new RaftdConfig(newId, name, newCluster, addresses, timing, storage, recording, clients, tls, launch);
    }

    /// @param listenClient    address to listen on for clients
    /// @param advertiseClient client URL to advertise
    /// @param listenPeer      address to listen on for other members
    public record Addresses(Address listenClient, Address advertiseClient, Address listenPeer) {}

    /// @param heartbeat heartbeat interval, which is also the duration of a tick
    /// @param election  election timeout; randomized up to twice this value
    /// @param hashCheck interval between comparisons of the members' stores, zero to disable them
    public record Timing(Duration heartbeat, Duration election, Duration requestTimeout, Duration hashCheck) {
        int electionTicks() {
            return Math.toIntExact(election.toNanos() / heartbeat.toNanos());
        }
    }

    /// The data directory and its contents.
    ///
    /// @param archive null without a continuous backup
    public record StorageOptions(Path dataDir, Tuning tuning, RetentionConfig history, ReplicaConfig.Features features,
            @Nullable ArchiveSettings archive) {
        public StorageOptions(Path dataDir, Tuning tuning, RetentionConfig history, ReplicaConfig.Features features) {
            this(dataDir, tuning, history, features, null);
        }
    }

    /// @param connections limits on concurrent client connections
    /// @param hosts       additional host names that the Host header may contain; `*` for any
    public record ClientOptions(HttpConfig.Connections connections, Set<String> hosts, EtcdOptions etcd, UserOptions users) {}

    /// Tokens, passwords and the audit log.
    public record UserOptions(AuthConfig auth, AuditConfig audit) {}

    /// Sizes of stored data, and rates of background work.
    ///
    /// @param snapshotLogBytes       how much the log must grow after a snapshot to trigger the next one
    /// @param retainEntries          number of entries before a snapshot to keep for lagging followers
    /// @param scrubBytesPerSecond    rate of the background verification of log and snapshots; 0 to disable it
    /// @param snapshotBytesPerSecond maximum rate for sending a snapshot to a member; 0 for no limit
    /// @param journeyEntries         number of recent entries to keep per-stage timestamps for; 0 to disable
    /// @param snapshotEvery          number of entries that trigger a snapshot whatever their size; 0 to disable
    public record Tuning(long snapshotLogBytes, long retainEntries, LogSizes log, long scrubBytesPerSecond, long snapshotBytesPerSecond,
            int journeyEntries, long snapshotEvery) {}

    /// Sizes of the log in bytes.
    ///
    /// @param segment size of a log segment
    /// @param cache   size of the cache for recent entries; 0 to let the memory plan choose it
    /// @param reserve space reserved for votes and snapshots when the disk is full
    public record LogSizes(long segment, long cache, long reserve) {}

    /// How much history the store keeps, and its maximum size.
    ///
    /// @param time        how long to keep old versions; zero for no time limit
    /// @param revisions   how many revisions to keep; 0 for no revision limit
    /// @param oldBytesMax total size of old versions that triggers early compaction; 0 for no limit except the quota
    /// @param quotaBytes  maximum size of the store
    public record RetentionConfig(Duration time, long revisions, long oldBytesMax, long quotaBytes, long indexBytesMax) {}

    /// Addresses in addition to the primary ones in [Addresses].
    ///
    /// @param clients    addresses to listen on for clients
    /// @param metrics    addresses that serve only metrics and health checks
    /// @param peers      addresses to listen on for other members
    /// @param advertised client URLs to advertise
    public record ExtraAddresses(List<Address> clients, List<Address> metrics, List<Address> peers, List<String> advertised) {}

    /// Options that only `raftd etcd` can set.
    ///
    /// @param origins         origins of the web pages that may use etcd's API; `*` for any
    /// @param fsync           whether files are synced to disk
    /// @param streamsMax      maximum number of concurrent gRPC calls on one connection
    /// @param snapshotEntries see [dev.raftd.server.replica.ReplicaConfig.Compaction]
    /// @param quotaBytes      size of the store above which a NOSPACE alarm blocks puts; 0 for [RetentionConfig#quotaBytes] and no alarm
    public record EtcdOptions(ExtraAddresses extra, Set<String> origins, boolean fsync, RequestLimits requests, EtcdServices.Limits limits,
            long streamsMax,
            long snapshotEntries, long quotaBytes, ProcessOptions process) {
        public static final EtcdOptions DEFAULT = new EtcdOptions(new ExtraAddresses(List.of(), List.of(), List.of(), List.of()), Set.of(),
                true, RequestLimits.DEFAULT,
                new EtcdServices.Limits(Integer.MAX_VALUE, Duration.ofMinutes(10), false), HttpConfig.STREAMS_DEFAULT, 0, 0,
                ProcessOptions.DEFAULT);

        /// A copy that also listens at these addresses.
        public EtcdOptions listening(List<Address> clients, List<Address> metrics, List<Address> peers) {
            return new EtcdOptions(new ExtraAddresses(clients, metrics, peers, extra.advertised), origins, fsync, requests, limits,
                    streamsMax, snapshotEntries, quotaBytes, process);
        }
    }

    /// Startup, logging and exit behaviour. Programs that launch etcd rely on it.
    ///
    /// @param readyTimeout  time after which the member reports that it is ready even without a leader; zero for no limit
    /// @param slowRequest   etcd API requests that take longer than this are logged; zero to log none
    /// @param removedStatus exit status after the member was removed from its cluster
    public record ProcessOptions(Duration readyTimeout, Duration slowRequest, int removedStatus) {
        public static final ProcessOptions DEFAULT = new ProcessOptions(Duration.ZERO, Duration.ZERO, ExitStatus.REMOVED);
    }

    /// A copy with the options of `raftd etcd`.
    public RaftdConfig forEtcd(String newName, Addresses newAddresses, EtcdOptions options, UserOptions users) {
        return new RaftdConfig(id, newName, cluster, newAddresses, timing, storage, recording,
                new ClientOptions(clients.connections, clients.hosts, options, users), tls, launch);
    }

    /// Recording of the Raft core's events, for `raftctl replay`.
    ///
    /// @param events    maximum number of events in memory; 0 to disable recording
    /// @param directory directory to write all events to; null for none
    /// @param sizeBytes maximum total size of the files
    public record RecordingConfig(int events, @Nullable Path directory, long sizeBytes) {}

    /// A copy with other TLS options.
    public RaftdConfig withTls(TlsSettings.BothPorts settings) {
        return new RaftdConfig(id, name, cluster, addresses, timing, storage, recording, clients, settings, launch);
    }

    /// A copy with other options for printed commands.
    public RaftdConfig withLaunch(MemberLaunch newLaunch) {
        return new RaftdConfig(id, name, cluster, addresses, timing, storage, recording, clients, tls, newLaunch);
    }

    /// A copy with a continuous backup.
    public RaftdConfig withArchive(ArchiveSettings archive) {
        return new RaftdConfig(id, name, cluster, addresses, timing,
                new StorageOptions(storage.dataDir, storage.tuning, storage.history, storage.features, archive), recording, clients, tls,
                launch);
    }

    /// Reads the keys and certificates.
    public static MemberTls openTls(TlsSettings.BothPorts settings) throws UsageException {
        try {
            return new MemberTls(settings);
        } catch (TlsSetupException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /// How this member divides the heap of the current process.
    MemoryPlan memoryPlan() {
        return MemoryPlan.of(MemoryPlan.processHeapBytes(),
                new MemoryPlan.MemorySettings(Math.min(storage.history.quotaBytes, storage.history.indexBytesMax), storage.tuning.log.cache,
                        storage.tuning.journeyEntries, clients.connections.max(),
                        Route.jsonBytesMax(clients.etcd().requests().requestBytesMax())));
    }

    /// Why the disk is too small for a quota that the operator has set, with the next step; null if it is large enough.
    ///
    /// @param diskBytes size of the data directory's file system, 0 if it is unknown
    public @Nullable String quotaWarning(long diskBytes) {
        boolean isEtcdFlag = clients.etcd().quotaBytes() > 0;
        long quota = isEtcdFlag ? clients.etcd().quotaBytes() : storage.history.quotaBytes;
        long quotaMax = diskBytes / MemoryPlan.DISK_FACTOR;
        if (diskBytes == 0 || quota <= quotaMax || quota == MemoryPlan.defaultQuotaBytes(MemoryPlan.processHeapBytes(), diskBytes)) {
            return null;
        }
        return (isEtcdFlag ? "--quota-backend-bytes" : "--quota") + " is " + (quota >> 20) + " MiB, but the disk has only "
                + (diskBytes >> 20) + " MiB and may fill up first, because the files need up to " + MemoryPlan.DISK_FACTOR
                + " times the size of the store; lower the quota to " + (quotaMax >> 20) + " MiB, or use a larger disk";
    }

    /// The peer URLs of the other members in the options.
    List<String> otherPeerUrls() {
        Stream<Address> founders = cluster.peers().entrySet().stream().filter(e -> e.getKey() != id).map(Map.Entry::getValue);
        return Stream.concat(founders, cluster.join().stream()).map(Address::url).toList();
    }

    /// Checks that `--peers` lists this member. Only the first start needs this; later starts read the members from the log.
    void requireSelfInPeers() throws UsageException {
        if (!cluster.peers.isEmpty() && !cluster.peers.containsKey(id)) {
            throw new UsageException(
                    "--id: " + id + " is not in --peers " + cluster.peers.keySet()
                            + "; --peers must list every member, including this one");
        }
    }
}
