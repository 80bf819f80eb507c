package dev.raftd.server.command;

import dev.raftd.server.Address;
import dev.raftd.server.BuildVersion;
import dev.raftd.server.Raftd;
import dev.raftd.server.RaftdConfig;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.memory.MemoryPlan;
import dev.raftd.server.net.HttpConfig;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.MemberLaunch;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.replica.ReplicaConfig;
import dev.raftd.server.storage.RealDisk;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine;

/// `raftd start`: parses and validates the options.
@Command(name = "start", description = "Starts a member and runs until it is stopped.", mixinStandardHelpOptions = true, preprocessor = StartSettings.class, footer = {
        "",
        "Each option is also an environment variable, such as RAFTD_DATA_DIR, and a key",
        "of the --config-file, such as data-dir. A flag overrides a variable, and a",
        "variable overrides the file. 'raftd config check' shows the result.", "",
        "Example: a new cluster with three members, each in its own terminal:",
        "  P=1=http://127.0.0.1:2380,2=http://127.0.0.1:2480,3=http://127.0.0.1:2580",
        "  raftd start --id 1 --peers $P --listen-client http://127.0.0.1:2379",
        "  raftd start --id 2 --peers $P --listen-client http://127.0.0.1:2479",
        "  raftd start --id 3 --peers $P --listen-client http://127.0.0.1:2579"})
final class StartCommand implements Callable<Integer> {
    static final String DEFAULT_TOKEN = "raftd";
    private static final Duration DEFAULT_RETENTION = Duration.ofMinutes(10);
    /// Without this limit, memory would depend on the write rate: ten minutes of 5,000 small puts per second take 1 GiB.
    private static final long DEFAULT_OLD_BYTES_MAX = 128L << 20;
    private static final long QUOTA_MIN = 1 << 20;

    /// In lower case, as on the command line.
    enum CompactionMode {
        periodic,
        revision
    }

    @Option(names = "--config-file", paramLabel = "FILE", description = "YAML file with options, as NAME: VALUE.")
    private @Nullable String configFile;

    @Option(names = "--id", required = true, paramLabel = "ID", description = "Id of this member, 1 or more. The id of a removed member cannot be used again.")
    private String id = "";

    @Option(names = "--name", paramLabel = "NAME", description = "Name of this member in member lists and logs (default: member-ID).")
    private @Nullable String name;

    @Option(names = "--peers", paramLabel = "ID=URL", split = ",", description = {
            "All members of a new cluster with their peer URLs; must be the same on every member.",
            "Ignored if the member has run before."})
    private List<String> peers = new ArrayList<>();

    @Option(names = "--join", paramLabel = "URL", split = ",", description = {
            "Peer URLs of some members of an existing cluster to join.",
            "Add this member to the cluster first: raftctl members add ID=URL"})
    private List<String> join = new ArrayList<>();

    @Option(names = "--cluster-token", paramLabel = "TEXT", defaultValue = DEFAULT_TOKEN, description = {
            "Token to distinguish new clusters with the same members (default: ${DEFAULT-VALUE})."})
    private String clusterToken = "";

    @Option(names = "--listen-client", paramLabel = "URL", split = ",", defaultValue = "http://127.0.0.1:2379", description = {
            "URLs to listen on for clients", "(default: ${DEFAULT-VALUE})."})
    private List<String> listenClients = new ArrayList<>();

    @Option(names = "--advertise-client", paramLabel = "URL", description = "Client URL to advertise (default: the first of --listen-client).")
    private @Nullable String advertiseClient;

    @Option(names = "--listen-peer", paramLabel = "URL", split = ",", description = {
            "URLs to listen on for other members (default: this member's URL in --peers, else", "http://127.0.0.1:2380)."})
    private List<String> listenPeers = new ArrayList<>();

    @Option(names = "--listen-metrics", paramLabel = "URL", split = ",", description = {
            "URLs that serve only /metrics, /health, /livez and /readyz, for probes and Prometheus (default: none).",
            "They expose no keys, so http needs no --i-accept-plaintext."})
    private List<String> listenMetrics = new ArrayList<>();

    @Option(names = "--data-dir", paramLabel = "DIR", description = "Data directory (default: raftd-ID in the current directory).")
    private @Nullable String dataDir;

    @Option(names = "--heartbeat", paramLabel = "TIME", defaultValue = "100ms", converter = Units.TimeSpanConverter.class, description = {
            "Heartbeat interval (default: ${DEFAULT-VALUE})."})
    private Duration heartbeat = Duration.ZERO;

    @Option(names = "--election", paramLabel = "TIME", defaultValue = "1s", converter = Units.TimeSpanConverter.class, description = {
            "Election timeout, randomized up to twice this value (default: ${DEFAULT-VALUE})."})
    private Duration election = Duration.ZERO;

    @Option(names = "--request-timeout", paramLabel = "TIME", defaultValue = "5s", converter = Units.TimeSpanConverter.class, description = {
            "Request timeout (default: ${DEFAULT-VALUE})."})
    private Duration requestTimeout = Duration.ZERO;

    @Option(names = "--hash-check", paramLabel = "TIME", defaultValue = "10s", converter = Units.TimeSpanConverter.class, description = {
            "Interval at which to compare this member's store with the others, 0s to disable it (default: ${DEFAULT-VALUE})."})
    private Duration hashCheck = Duration.ZERO;

    @Option(names = "--lease-checkpoint-interval", paramLabel = "TIME", defaultValue = "5s", converter = Units.TimeSpanConverter.class, description = {
            "Longest interval at which a leader stores the remaining time of idle leases, 0s to disable it (default: ${DEFAULT-VALUE}).",
            "Without checkpoints, every new leader gives all leases their full time to live again."})
    private Duration leaseCheckpointInterval = Duration.ZERO;

    @Option(names = "--max-format-level", paramLabel = "N", description = {
            "Keep the cluster from rising above this format level, so that members can still be rolled back (default: ${DEFAULT-VALUE}).",
            "Release 0.1.0 needs level 2."})
    private int maxFormatLevel = FormatLevel.NEWEST;

    @Option(names = "--max-connections", paramLabel = "N", description = {
            "Maximum number of client connections (default: one for each 256 KiB of heap, at most 8192).",
            "Connections beyond the limit can only request health, metrics, status, members and evidence for 'raftctl why'."})
    private int maxConnections = MemoryPlan.defaultConnectionsMax(MemoryPlan.processHeapBytes());

    @Option(names = "--max-connections-per-address", paramLabel = "N", defaultValue = "4096", description = {
            "Maximum number of client connections from one IP address (default: ${DEFAULT-VALUE})."})
    private int maxConnectionsPerAddress;

    @Option(names = "--host-whitelist", paramLabel = "HOST", split = ",", description = {
            "Host names to accept in HTTP requests, such as that of a proxy, in addition to this member's own; '*' for all."})
    private List<String> hosts = new ArrayList<>();

    @Mixin
    private AuthOptions auth = new AuthOptions();

    @Option(names = "--quota", paramLabel = "SIZE", converter = Units.SizeConverter.class, description = {
            "Maximum size of the store, including old versions; above it, new data is rejected.",
            "Default: 8GiB, or a sixth of the data directory's file system if that is less.",
            "The smallest quota of all members applies."})
    private @Nullable Long quotaBytes;

    @Option(names = "--index-limit", paramLabel = "SIZE", converter = Units.SizeConverter.class, description = {
            "Maximum size of the store's index in the heap: keys, metadata and values of up to 256 bytes; above it, new data is rejected.",
            "Default: 36 %% of the Java heap after subtracting 280MiB, but at least 1/16 of the heap, and at least a --quota of up to half of the heap.",
            "The smallest limit of all members applies."})
    private @Nullable Long indexBytesMax;

    @Option(names = "--auto-compaction-mode", paramLabel = "MODE", defaultValue = "periodic", description = {
            "Keep old versions by time (periodic) or by number of revisions (revision) (default: ${DEFAULT-VALUE})."})
    private CompactionMode compactionMode = CompactionMode.periodic;

    @Option(names = "--auto-compaction-retention", paramLabel = "TIME|N", description = {
            "History to keep, as a duration or a number of revisions; 0 keeps all (default: 10m, limited to 128MiB of replaced values).",
            "Old versions are dropped earlier if they take too much of the quota or of the index limit."})
    private @Nullable String compactionRetention;

    @Option(names = "--snapshot-log-size", paramLabel = "SIZE", defaultValue = "64MiB", converter = Units.SizeConverter.class, description = {
            "Take a snapshot when the log has grown by this size; a large store waits longer, to limit disk writes (default: ${DEFAULT-VALUE})."})
    private long snapshotLogBytes;

    @Option(names = "--snapshot-every", paramLabel = "N", description = {
            "Deprecated: also take a snapshot after every N entries; use --snapshot-log-size."})
    private @Nullable Long snapshotEvery;

    @Option(names = "--retain", paramLabel = "N", defaultValue = "5000", description = {
            "Number of log entries to keep before a snapshot, for members that lag behind (default: ${DEFAULT-VALUE})."})
    private long retainEntries;

    @Option(names = "--segment-size", paramLabel = "SIZE", defaultValue = "64MiB", converter = Units.SizeConverter.class, description = {
            "Size of a log segment, 64KiB to 1GiB (default: ${DEFAULT-VALUE})."})
    private long segmentSizeBytes;

    @Option(names = "--cache-size", paramLabel = "SIZE", converter = Units.SizeConverter.class, description = {
            "Maximum size of the cache for log entries that are not applied or replicated yet (default: 8MiB to 32MiB, by the "
                    + "size of the Java heap)."})
    private @Nullable Long cacheSizeBytes;

    @Option(names = "--reserve-size", paramLabel = "SIZE", defaultValue = "64MiB", converter = Units.SizeConverter.class, description = {
            "Disk space to reserve for votes and snapshots on a full disk, at most 1/16 of the file system; 0B for none (default: "
                    + "${DEFAULT-VALUE})."})
    private long reserveSizeBytes;

    @Option(names = "--scrub-rate", paramLabel = "SIZE", defaultValue = "256KiB", converter = Units.SizeConverter.class, description = {
            "Bytes per second at which to verify the log and snapshots in the background, 0B to disable it (default: ${DEFAULT-VALUE}).",
            "The member raises the rate if a full pass would take more than a day."})
    private long scrubBytesPerSecond;

    @Option(names = "--snapshot-rate", paramLabel = "SIZE", defaultValue = "64MiB", converter = Units.SizeConverter.class, description = {
            "Maximum bytes per second when sending a snapshot to a member, 0B for no limit (default: ${DEFAULT-VALUE})."})
    private long snapshotBytesPerSecond;

    @Option(names = "--journey-entries", paramLabel = "N", defaultValue = "100000", description = {
            "Number of recent log entries to keep per-stage timestamps for, used by 'raftctl journey'; about 200 bytes per "
                    + "entry, 0 to disable (default: ${DEFAULT-VALUE})."})
    private int journeyEntries;

    @Option(names = "--record-events", paramLabel = "N", defaultValue = "100000", description = {
            "Number of recent Raft events to keep in memory for 'raftctl record save', up to 16MiB; 0 to disable (default: ${DEFAULT-VALUE})."})
    private int recordEvents;

    @Option(names = "--record", paramLabel = "DIR", description = {
            "Directory for recordings of all Raft events, for 'raftctl replay'."})
    private @Nullable String recordDir;

    @Option(names = "--record-size", paramLabel = "SIZE", defaultValue = "512MiB", converter = Units.SizeConverter.class, description = {
            "Maximum total size of the recordings; the oldest are deleted (default: ${DEFAULT-VALUE})."})
    private long recordSizeBytes;

    @Option(names = "--i-accept-plaintext", description = {
            "Allow http URLs on addresses that other machines can reach. Anybody on the network can read and change their traffic."})
    private boolean acceptPlaintext;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private RepairOptions repair = new RepairOptions();

    @Mixin
    private BackupOptions backup = new BackupOptions();

    @Mixin
    private LogOptions log = new LogOptions();

    private final StartSources sources;

    StartCommand() {
        this(System.getenv());
    }

    StartCommand(Map<String, String> environment) {
        sources = new StartSources(environment);
    }

    StartSources sources() {
        return sources;
    }

    LogOptions log() {
        return log;
    }

    @Override
    public Integer call() throws Exception {
        log.apply();
        warnings().forEach(warning -> LoggerFactory.getLogger(StartCommand.class).warn("{}", warning));
        return Raftd.run(prepare(), ready -> {
            log.announce(ready);
            LoggerFactory.getLogger(StartCommand.class).info("version {}, heap {} MiB, arguments: {}", BuildVersion.NUMBER,
                    MemoryPlan.processHeapBytes() >> 20, sources.summary());
        });
    }

    /// Warnings about settings that are unknown or deprecated.
    List<String> warnings() {
        List<String> warnings = new ArrayList<>(sources.unknownVariables());
        if (snapshotEvery != null) {
            warnings.add("--snapshot-every is deprecated; use --snapshot-log-size");
        }
        return warnings;
    }

    /// The configuration, after the data directory was checked against it.
    RaftdConfig prepare() throws UsageException, RecoveryException {
        RaftdConfig config = config();
        List<String> restoreOptions = new ArrayList<>(List.of("--id", id));
        if (!peers.isEmpty()) {
            restoreOptions.addAll(List.of("--peers", String.join(",", peers)));
        }
        StartChecks.prepare(config.storage().dataDir(), null, new EtcdDataDir.RestoreOptions(restoreOptions, Math.max(1, peers.size())));
        StartChecks.requireFounders(config);
        return config;
    }

    /// The validated configuration; throws for the first invalid option.
    RaftdConfig config() throws UsageException {
        RaftdConfig config = memberConfig();
        Map<Long, Address> members = config.cluster().peers();
        check(!repair.isEnabled() || members.isEmpty() || members.containsKey(config.id()),
                "--id: " + id + " is not in --peers; with --self-repair, list every member, including this one");
        return repair.addTo(config, members.getOrDefault(config.id(), config.addresses().listenPeer()), false);
    }

    private RaftdConfig memberConfig() throws UsageException {
        long self = parseId("--id", id);
        SortedMap<Long, Address> members = parsePeers();
        checkJoinOrPeers(members);
        List<Address> clients = parseAll("--listen-client", listenClients);
        check(!clients.isEmpty(), "--listen-client: the list is empty; write it as http://HOST:PORT");
        Address client = clients.getFirst();
        Address advertised = advertiseClient == null ? client : Address.parse("--advertise-client", advertiseClient);
        List<Address> peerAddresses = peerAddresses(self, members);
        Address peer = peerAddresses.getFirst();
        checkAddresses(clients, peerAddresses);
        checkTimes();
        check(snapshotLogBytes >= 64 << 10, "--snapshot-log-size: must be 64KiB or more");
        check(snapshotEvery == null || snapshotEvery >= 1, "--snapshot-every: must be 1 or more");
        check(maxConnections >= 1, "--max-connections: must be 1 or more");
        check(maxConnectionsPerAddress >= 1, "--max-connections-per-address: must be 1 or more");
        check(retainEntries >= 0, "--retain: must be 0 or more");
        check(segmentSizeBytes >= 64 << 10 && segmentSizeBytes <= 1 << 30, "--segment-size: must be between 64KiB and 1GiB");
        long cache = cacheSizeBytes == null ? 0 : cacheSizeBytes;
        check(cacheSizeBytes == null || cache >= 1 << 20, "--cache-size: must be 1MiB or more");
        check(reserveSizeBytes <= 1 << 30, "--reserve-size: must be 1GiB or less");
        check(scrubBytesPerSecond <= 1 << 30, "--scrub-rate: must be 1GiB or less");
        check(snapshotBytesPerSecond == 0 || snapshotBytesPerSecond >= 64 << 10,
                "--snapshot-rate: must be 64KiB or more, or 0B for no limit");
        check(journeyEntries >= 0 && journeyEntries <= 10_000_000, "--journey-entries: must be between 0 and 10000000");
        check(recordEvents == 0 || recordEvents >= 1_000, "--record-events: must be 1000 or more, or 0 for none");
        check(recordSizeBytes >= 16 << 20, "--record-size: must be 16MiB or more");
        check(recordDir == null || recordEvents > 0, "--record: cannot be used with --record-events 0");
        RaftdConfig.Tuning tuning = new RaftdConfig.Tuning(snapshotLogBytes, retainEntries,
                new RaftdConfig.LogSizes(segmentSizeBytes, cache, reserveSizeBytes), scrubBytesPerSecond, snapshotBytesPerSecond,
                journeyEntries, snapshotEvery == null ? 0 : snapshotEvery);
        RaftdConfig config = new RaftdConfig(self, memberName(self),
                new RaftdConfig.ClusterOptions(members, parseAll("--join", join), clusterToken),
                new RaftdConfig.Addresses(client, advertised, peer),
                new RaftdConfig.Timing(heartbeat, election, requestTimeout, hashCheck),
                new RaftdConfig.StorageOptions(parseDataDir(self), tuning, retention(parseDataDir(self)), features()), recording(),
                new RaftdConfig.ClientOptions(new HttpConfig.Connections(maxConnections, maxConnectionsPerAddress), Set.copyOf(hosts),
                        RaftdConfig.EtcdOptions.DEFAULT.listening(clients.subList(1, clients.size()),
                                metricsAddresses(clients, peerAddresses),
                                peerAddresses.subList(1, peerAddresses.size())),
                        auth.config()),
                tls.settings(), new MemberLaunch(false, Long.toString(self), LaunchOptions.listed(members), clusterToken,
                        LaunchOptions.s3(sources.settings().given(), sources.environment(), configFile)));
        return backup.addTo(config, sources.environment());
    }

    private String memberName(long self) throws UsageException {
        check(name == null || name.matches("[^\\p{C}\\p{Z},=]{1,253}"),
                "--name: must have 1 to 253 characters, and no spaces, commas or equals signs");
        return name == null ? "member-" + self : name;
    }

    private ReplicaConfig.Features features() throws UsageException {
        check(maxFormatLevel >= FormatLevel.BASE && maxFormatLevel <= FormatLevel.NEWEST,
                "--max-format-level: " + maxFormatLevel + " is not supported; use " + FormatLevel.BASE + " to " + FormatLevel.NEWEST);
        return new ReplicaConfig.Features(maxFormatLevel, leaseCheckpointInterval.toMillis());
    }

    private RaftdConfig.RetentionConfig retention(Path data) throws UsageException {
        long quota = quotaBytes == null
                ? MemoryPlan.defaultQuotaBytes(MemoryPlan.processHeapBytes(), RealDisk.totalBytes(data))
                : quotaBytes;
        long index = indexBytesMax == null
                ? MemoryPlan.defaultIndexBytes(MemoryPlan.processHeapBytes(), quotaBytes == null ? 0 : quota)
                : indexBytesMax;
        check(index >= QUOTA_MIN, "--index-limit: must be 1MiB or more");
        check(quota >= QUOTA_MIN, "--quota: must be 1MiB or more");
        if (compactionRetention == null) {
            check(compactionMode == CompactionMode.periodic,
                    "--auto-compaction-mode: 'revision' needs a number of revisions; add --auto-compaction-retention N");
            return new RaftdConfig.RetentionConfig(DEFAULT_RETENTION, 0, DEFAULT_OLD_BYTES_MAX, quota, index);
        }
        if (compactionRetention.equals("0")) {
            return new RaftdConfig.RetentionConfig(Duration.ZERO, 0, 0, quota, index);
        }
        try {
            return switch (compactionMode) {
                case periodic ->
                    new RaftdConfig.RetentionConfig(new Units.TimeSpanConverter().convert(compactionRetention), 0, 0, quota, index);
                case revision ->
                    new RaftdConfig.RetentionConfig(Duration.ZERO, Long.parseUnsignedLong(compactionRetention), 0, quota, index);
            };
        } catch (NumberFormatException | CommandLine.TypeConversionException e) {
            throw new UsageException("--auto-compaction-retention: '" + compactionRetention + "' is not " + switch (compactionMode) {
                case periodic -> "a duration such as 10m or 1h";
                case revision -> "a number of revisions";
            });
        }
    }

    static long parseId(String option, String text) throws UsageException {
        try {
            long value = Long.parseLong(text);
            check(value >= 1, option + ": '" + text + "' is not a valid id; use a whole number of 1 or more");
            return value;
        } catch (NumberFormatException e) {
            throw new UsageException(option + ": '" + text + "' is not a valid id; use a whole number of 1 or more");
        }
    }

    private SortedMap<Long, Address> parsePeers() throws UsageException {
        SortedMap<Long, Address> members = new TreeMap<>();
        for (String peer : peers) {
            int equals = peer.indexOf('=');
            check(equals > 0, "--peers: '" + peer + "' is not of the form ID=URL");
            long member = parseId("--peers", peer.substring(0, equals));
            Address address = Address.parse("--peers", peer.substring(equals + 1));
            check(!members.containsValue(address), "--peers: " + address.url() + " occurs twice; each member needs its own URL");
            check(members.put(member, address) == null, "--peers: id " + member + " occurs twice; each member needs its own id");
        }
        return Collections.unmodifiableSortedMap(members);
    }

    private void checkJoinOrPeers(SortedMap<Long, Address> members) throws UsageException {
        check(join.isEmpty() || members.isEmpty(),
                "--join and --peers are mutually exclusive; use --join for an existing cluster and --peers for a new one");
    }

    private static List<Address> parseAll(String option, List<String> urls) throws UsageException {
        List<Address> addresses = new ArrayList<>();
        for (String url : urls) {
            addresses.add(Address.parse(option, url));
        }
        return List.copyOf(addresses);
    }

    private List<Address> peerAddresses(long self, SortedMap<Long, Address> members) throws UsageException {
        if (!listenPeers.isEmpty()) {
            return parseAll("--listen-peer", listenPeers);
        }
        Address ownUrl = members.get(self);
        return List.of(ownUrl != null ? ownUrl : Address.parse("--listen-peer", "http://127.0.0.1:2380"));
    }

    private List<Address> metricsAddresses(List<Address> clients, List<Address> peerAddresses) throws UsageException {
        List<Address> metrics = parseAll("--listen-metrics", listenMetrics);
        for (Address address : metrics) {
            check(Stream.concat(clients.stream(), peerAddresses.stream()).noneMatch(other -> other.clearText().equals(address.clearText())),
                    "--listen-metrics: " + address.url() + " already serves clients or members; use another port");
        }
        return metrics.stream().distinct().toList();
    }

    private void checkAddresses(List<Address> clients, List<Address> peerAddresses) throws UsageException {
        for (Address client : clients) {
            check(peerAddresses.stream().noneMatch(peer -> peer.clearText().equals(client.clearText())),
                    "--listen-client and --listen-peer are both " + client.url() + "; use different ports");
            check(acceptPlaintext || client.isSecure() || client.isLoopback(), plaintextError("--listen-client", client));
        }
        for (Address peer : peerAddresses) {
            check(acceptPlaintext || peer.isSecure() || peer.isLoopback(), plaintextError("--listen-peer", peer));
        }
    }

    private static String plaintextError(String option, Address address) {
        return option + ": " + address.url() + " can be reached from other machines, but connections are not encrypted; "
                + "use https, listen on 127.0.0.1, or accept the risk with --i-accept-plaintext";
    }

    private void checkTimes() throws UsageException {
        check(heartbeat.toMillis() >= 1 && heartbeat.toMillis() <= 60_000, "--heartbeat: must be between 1ms and 1m");
        check(election.compareTo(heartbeat.multipliedBy(2)) >= 0,
                "--election: must be at least twice --heartbeat; ten times is recommended");
        check(election.toMillis() <= 600_000, "--election: must be at most 10m");
        check(hashCheck.isZero() || hashCheck.toMillis() >= 100 && hashCheck.toMillis() <= 3_600_000,
                "--hash-check: must be between 100ms and 1h, or 0s to disable it");
        check(requestTimeout.toMillis() >= 1 && requestTimeout.toMillis() <= 600_000, "--request-timeout: must be between 1ms and 10m");
    }

    private Path parseDataDir(long self) throws UsageException {
        return parsePath("--data-dir", dataDir == null ? "raftd-" + self : dataDir);
    }

    private RaftdConfig.RecordingConfig recording() throws UsageException {
        return new RaftdConfig.RecordingConfig(recordEvents, recordDir == null ? null : parsePath("--record", recordDir), recordSizeBytes);
    }

    static Path parsePath(String option, String text) throws UsageException {
        check(!text.isEmpty(), option + ": is empty");
        try {
            return Path.of(text).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            throw new UsageException(option + ": '" + text + "' is not a path");
        }
    }

    private static void check(boolean holds, String message) throws UsageException {
        if (!holds) {
            throw new UsageException(message);
        }
    }
}
