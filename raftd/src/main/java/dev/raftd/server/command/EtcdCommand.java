package dev.raftd.server.command;

import dev.raftd.api.Member;
import dev.raftd.server.Address;
import dev.raftd.server.Raftd;
import dev.raftd.server.RaftdConfig;
import dev.raftd.server.RunningCluster;
import dev.raftd.server.admin.EtcdVersion;
import dev.raftd.server.etcd.EtcdServices;
import dev.raftd.server.gate.RequestLimits;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.net.HttpConfig;
import dev.raftd.server.process.ExitStatus;
import dev.raftd.server.process.UnavailableException;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.MemberLaunch;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.transport.PeerDialer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine;

/// `raftd etcd`: translates etcd's flags to those of `raftd start`.
@Command(name = "etcd", description = {"Starts a member with etcd's flags and environment variables.",
        "Use 'raftd etcd' instead of 'etcd' in scripts, systemd units and test suites."}, mixinStandardHelpOptions = true, versionProvider = EtcdCommand.EtcdVersionText.class, preprocessor = EtcdFlags.class, footer = {
                "",
                "Flags can be written as --flag=value, --flag value or -flag=value. The default",
                "of a flag is its environment variable, such as ETCD_DATA_DIR. Other flags of",
                "etcd are accepted with a warning, but those for discovery are rejected."})
final class EtcdCommand implements Callable<Integer> {
    private static final long RETAIN_DEFAULT = 5_000;
    /// About 31 years, the most that `raftd start` reads.
    private static final long RETENTION_MILLIS_MAX = 999_999_999_999L;
    private static final Duration PROGRESS_DEFAULT = Duration.ofMinutes(10);
    private static final Duration PROGRESS_MIN = Duration.ofMillis(100);
    /// A request travels to the other members in one message of less than 16 MiB.
    private static final int REQUEST_BYTES_MAX = 15 << 20;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--name", paramLabel = "NAME", defaultValue = "default", description = "Name of this member (default: ${DEFAULT-VALUE}).")
    private String name = "";

    @Option(names = "--data-dir", paramLabel = "DIR", description = "Data directory (default: NAME.etcd).")
    private @Nullable String dataDir;

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "Only checked for data of etcd; raftd keeps its log in the data directory.")
    private @Nullable String walDir;

    @Option(names = "--listen-client-urls", paramLabel = "URL", split = ",", defaultValue = "http://localhost:2379", description = {
            "URLs to listen on for clients (default: ${DEFAULT-VALUE})."})
    private List<String> listenClients = new ArrayList<>();

    @Option(names = "--listen-client-http-urls", paramLabel = "URL", split = ",", description = "Additional URLs to listen on for clients.")
    private List<String> listenHttp = new ArrayList<>();

    @Option(names = "--listen-metrics-urls", paramLabel = "URL", split = ",", description = "URLs that serve only /metrics, /health, /livez and /readyz.")
    private List<String> listenMetrics = new ArrayList<>();

    @Option(names = "--advertise-client-urls", paramLabel = "URL", split = ",", description = {
            "Client URLs to advertise (default: the first of --listen-client-urls)."})
    private List<String> advertiseClients = new ArrayList<>();

    @Option(names = "--listen-peer-urls", paramLabel = "URL", split = ",", defaultValue = "http://localhost:2380", description = {
            "URLs to listen on for other members (default: ${DEFAULT-VALUE})."})
    private List<String> listenPeers = new ArrayList<>();

    @Option(names = "--initial-advertise-peer-urls", paramLabel = "URL", split = ",", description = {
            "Peer URL to advertise (default: the one in --initial-cluster, else http://localhost:2380)."})
    private List<String> advertisePeers = new ArrayList<>();

    @Option(names = "--initial-cluster", paramLabel = "NAME=URL", split = ",", description = {
            "All members of the cluster, for the first start of this member (default: only this member)."})
    private List<String> initialCluster = new ArrayList<>();

    @Option(names = "--initial-cluster-state", paramLabel = "STATE", defaultValue = "new", description = {
            "'new' to start a cluster, 'existing' to join one that this member was added to (default: ${DEFAULT-VALUE})."})
    private String clusterState = "";

    @Option(names = "--initial-cluster-token", paramLabel = "TEXT", defaultValue = "etcd-cluster", description = {
            "Token to distinguish new clusters with the same members (default: ${DEFAULT-VALUE})."})
    private String clusterToken = "";

    @Option(names = "--heartbeat-interval", paramLabel = "MS", defaultValue = "100", description = {
            "Heartbeat interval in milliseconds (default: ${DEFAULT-VALUE})."})
    private int heartbeatMillis;

    @Option(names = "--election-timeout", paramLabel = "MS", defaultValue = "1000", description = {
            "Election timeout in milliseconds, randomized up to twice this value (default: ${DEFAULT-VALUE})."})
    private int electionMillis;

    @Option(names = "--auto-compaction-mode", paramLabel = "MODE", defaultValue = "periodic", description = {
            "Keep old versions by time (periodic) or by number of revisions (revision) (default: ${DEFAULT-VALUE})."})
    private StartCommand.CompactionMode compactionMode = StartCommand.CompactionMode.periodic;

    @Option(names = "--auto-compaction-retention", paramLabel = "TIME|N", defaultValue = "0", description = {
            "History to keep: hours, a duration such as 5m, or a number of revisions; 0 keeps all (default: ${DEFAULT-VALUE})."})
    private String compactionRetention = "";

    @Option(names = "--snapshot-count", paramLabel = "N", defaultValue = "0", description = {
            "Take a snapshot after this many entries, but not before they take more space than the last snapshot",
            "(default: based on the log size)."})
    private long snapshotCount;

    @Option(names = "--quota-backend-bytes", paramLabel = "N", defaultValue = "0", description = {
            "Maximum size of the store in bytes. A put above it raises a NOSPACE alarm, which blocks puts until it is cleared",
            "(default: that of 'raftd start --quota')."})
    private long quotaBytes;

    @Option(names = "--index-limit", paramLabel = "SIZE", description = {
            "Maximum size of raftd's index in the heap, such as 2GiB: keys, metadata and values of up to 256 bytes",
            "(default: that of 'raftd start --index-limit')."})
    private @Nullable String indexLimit;

    @Mixin
    private AuthOptions auth = new AuthOptions();

    @Option(names = "--max-txn-ops", paramLabel = "N", defaultValue = "128", description = {
            "Maximum number of operations in a transaction (default: ${DEFAULT-VALUE})."})
    private int operationsMax;

    @Option(names = "--max-learners", paramLabel = "N", defaultValue = "1", description = {
            "Maximum number of learners that clients can add (default: ${DEFAULT-VALUE})."})
    private int learnersMax;

    @Option(names = "--strict-reconfig-check", arity = "1", paramLabel = "BOOL", defaultValue = "true", description = {
            "Reject membership changes unless enough voters have been connected for five seconds (default: ${DEFAULT-VALUE})."})
    private boolean strictReconfig;

    @Option(names = "--enable-lease-checkpoint", arity = "1", paramLabel = "BOOL", defaultValue = "true", description = {
            "Store the remaining time of idle leases, so that a new leader does not start it again (default: ${DEFAULT-VALUE})."})
    private boolean leaseCheckpoints;

    @Option(names = "--enable-lease-checkpoint-persist", arity = "1", paramLabel = "BOOL", defaultValue = "true", description = {
            "Accepted with any value; checkpoints always survive a restart."})
    private boolean persistsLeaseCheckpoints;

    @Option(names = "--max-format-level", paramLabel = "N", description = {
            "Keep the cluster from rising above this format level of raftd, so that members can still be rolled back (default: ${DEFAULT-VALUE})."})
    private int maxFormatLevel = FormatLevel.NEWEST;

    @Option(names = "--max-request-bytes", paramLabel = "N", defaultValue = "1572864", description = {
            "Maximum size of a request in bytes, up to 15 MiB (default: ${DEFAULT-VALUE})."})
    private long requestBytesMax;

    @Option(names = "--watch-progress-notify-interval", paramLabel = "TIME", defaultValue = "10m", description = {
            "Interval at which idle watches report the current revision (default: ${DEFAULT-VALUE})."})
    private String progressInterval = "";

    @Option(names = "--host-whitelist", paramLabel = "HOST", split = ",", description = {
            "Host names to accept in HTTP requests, '*' for all (default: all if other machines can connect, else only local names)."})
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--cors", paramLabel = "ORIGIN", split = ",", description = {
            "Origins of the web pages that may use etcd's API, '*' for all (default: none)."})
    private List<String> origins = new ArrayList<>();

    @Option(names = "--max-concurrent-streams", paramLabel = "N", defaultValue = "0", description = {
            "Maximum number of concurrent gRPC calls on one connection (default: " + HttpConfig.STREAMS_DEFAULT + ")."})
    private long streamsMax;

    @Option(names = "--snapshot-catchup-entries", paramLabel = "N", defaultValue = "5000", description = {
            "Number of log entries to keep before a snapshot, for members that lag behind (default: ${DEFAULT-VALUE})."})
    private long retainEntries;

    @Option(names = "--warning-unary-request-duration", paramLabel = "TIME", defaultValue = "300ms", description = {
            "Log requests that take longer than this; 0s to disable (default: ${DEFAULT-VALUE})."})
    private String slowRequest = "";

    @Option(names = "--wait-cluster-ready-timeout", paramLabel = "TIME", defaultValue = "5s", description = {
            "Time to wait for a leader before reporting that the member is ready, 0s for no limit (default: ${DEFAULT-VALUE})."})
    private String readyTimeout = "";

    @Option(names = "--force-new-cluster", arity = "1", paramLabel = "BOOL", defaultValue = "false", description = {
            "Continue as the only member of a new cluster, after the others were lost. Keeps the old data in a subdirectory. Remove the flag afterwards."})
    private boolean forceNewCluster;

    @Option(names = "--config-file", paramLabel = "FILE", description = {
            "Read the flags from this YAML file. All other flags and the environment variables are ignored."})
    private @Nullable String configFile;

    @Option(names = "--unsafe-no-fsync", arity = "1", paramLabel = "BOOL", defaultValue = "false", description = {
            "Do not sync files to disk: a crash of the machine can lose or damage data. For tests only."})
    private boolean noFsync;

    @Option(names = "--log-level", paramLabel = "LEVEL", defaultValue = "info", description = {
            "Minimum log level: debug, info, warn, error, panic or fatal (default: ${DEFAULT-VALUE})."})
    private String logLevel = "";

    @Option(names = "--log-outputs", paramLabel = "FILE", split = ",", defaultValue = "default", description = {
            "Log destinations: stderr, stdout or files (default: stderr)."})
    private List<String> logOutputs = new ArrayList<>();

    @Option(names = "--log-format", paramLabel = "FORMAT", defaultValue = "json", description = {
            "Log format: json, or console or text for plain lines (default: ${DEFAULT-VALUE})."})
    private String logFormat = "";

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private RepairOptions repair = new RepairOptions();

    @Mixin
    private BackupOptions backup = new BackupOptions();

    private Map<String, String> environment;
    private final List<String> ignored = new ArrayList<>();
    private final Map<String, String> flags = new LinkedHashMap<>();
    private List<Settings.GivenValue> given = List.of();
    private @Nullable String usedFile;

    EtcdCommand() {
        this(System.getenv());
    }

    EtcdCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    Map<String, String> environment() {
        return environment;
    }

    /// Not a constant: every `raftd` command loads this class, and the first logger starts Logback, which would slow down `--version`.
    private static Logger log() {
        return LoggerFactory.getLogger(EtcdCommand.class);
    }

    /// A configuration file replaces the other flags and their environment variables. Those for S3 stay, to keep secrets out of the file.
    void useConfigFile(String path) {
        usedFile = path;
        environment = new HashMap<>(environment);
        environment.keySet().removeIf(variable -> !variable.startsWith("AWS_"));
        ignored.clear();
    }

    /// The flags that were given, by name and without secrets, for the log.
    Map<String, String> flags() {
        return flags;
    }

    /// Remembers the settings with their sources.
    void use(Settings settings) {
        given = List.copyOf(settings.given());
    }

    /// Remembers a flag that has no effect, for the startup warning.
    void ignore(String flag) {
        if (!ignored.contains(flag)) {
            ignored.add(flag);
        }
    }

    @Override
    public Integer call() throws Exception {
        EtcdLog.configure(logFormat, logLevel, logOutputs);
        ignored.addAll(EtcdFlags.ignoredVariables(environment, spec));
        if (walDir != null) {
            ignore("--wal-dir");
        }
        ignored.forEach(flag -> log().warn(EtcdFlags.notice(flag)));
        logFlags();
        return Raftd.run(prepare(), log()::info);
    }

    private void logFlags() {
        LoggingEventBuilder line = log().atInfo();
        flags.forEach((flag, value) -> line.addKeyValue(flag, switch (flag) {
            // etcd enforces this value
            case "v2-deprecation" -> "write-only";
            default -> value.matches("\\d{1,18}") ? (Object) Long.valueOf(value) : value;
        }));
        line.log("starting with these flags");
    }

    /// Returns the configuration after checking the data directory, and implements `--force-new-cluster`.
    RaftdConfig prepare() throws UsageException, UnavailableException, RecoveryException {
        Path data = dataPath();
        InitialCluster initial = initialCluster();
        Address advertised = InitialCluster.advertised(advertisePeers);
        if (dataDir == null) {
            StartChecks.requireNotMisplaced(data);
        }
        StartChecks.prepare(data, walDir == null ? null : StartCommand.parsePath("--wal-dir", walDir),
                initial.restoreOptions(name, advertised, (advertiseClients.isEmpty() ? listenClients : advertiseClients).getFirst()));
        // An invalid flag must fail before the cluster is replaced. The member keeps its id, so the configuration stays valid.
        RaftdConfig config = config();
        if (forceNewCluster) {
            var _ = RaftdConfig.openTls(config.tls());
            StartChecks.forceNewCluster(data, config.storage().archive());
        } else {
            StartChecks.requireFounders(config, initial, advertised);
        }
        return config;
    }

    private Path dataPath() throws UsageException {
        return StartCommand.parsePath("--data-dir", dataDir == null || dataDir.isEmpty() ? name + ".etcd" : dataDir);
    }

    /// The validated configuration. A joining member requests its id from the cluster.
    RaftdConfig config() throws UsageException, UnavailableException {
        List<Address> clients = clientAddresses();
        List<Address> peers = new ArrayList<>();
        for (String url : listenPeers) {
            peers.add(Address.parseListening("--listen-peer-urls", url));
        }
        List<Address> advertised = advertisedClients(clients.getFirst());
        Path data = dataPath();
        InitialCluster initial = initialCluster();
        Identity stored = storedIdentity(data);
        if (stored == null || repair.isEnabled()) {
            // later, the member knows its cluster, and its peer URL may have changed (`etcdctl member update`)
            initial.requireOwnUrl(name, InitialCluster.advertised(advertisePeers));
        }
        long id = stored != null ? stored.memberId() : isJoining() && !repair.isEnabled() ? joiningId(initial) : initial.id(name);

        RaftdConfig.Addresses addresses = new RaftdConfig.Addresses(clients.getFirst(), advertised.getFirst(), peers.getFirst());
        RaftdConfig common = backup.addTo(startCommand(id, data, initial, addresses).config(), environment);
        RaftdConfig config = common.withTls(tls.settings()).forEtcd(name, addresses,
                new RaftdConfig.EtcdOptions(new RaftdConfig.ExtraAddresses(clients.subList(1, clients.size()), metricsAddresses(),
                        peers.subList(1, peers.size()), advertised.stream().skip(1).map(Address::url).toList()), Set.copyOf(origins),
                        !noFsync,
                        new RequestLimits(requestBytes(), operationsMax), limits(), streams(), snapshotEntries(), quota(),
                        processOptions()),
                auth.config());
        MemberLaunch launch = new MemberLaunch(true, name, LaunchOptions.listed(initial.urls()), clusterToken,
                LaunchOptions.s3(given, environment, usedFile));
        return repair.addTo(config.withLaunch(launch), initial.urls().getOrDefault(name, peers.getFirst()), true);
    }

    private @Nullable Identity storedIdentity(Path data) {
        if (!RealDisk.exists(data)) {
            return null;
        }
        return repair.isEnabled()
                ? DataDir.identityUnlessDamaged(RealDisk.openReadOnly(data))
                : DataDir.identityOf(RealDisk.openReadOnly(data));
    }

    private EtcdServices.Limits limits() throws UsageException {
        return new EtcdServices.Limits(learnersMax, progressNotifyInterval(), strictReconfig);
    }

    /// Translates the flags that have an equivalent in `raftd start` into that command.
    private StartCommand startCommand(long id, Path data, InitialCluster initial, RaftdConfig.Addresses addresses) throws UsageException {
        List<String> options = new ArrayList<>(List.of("--id", Long.toString(id), "--data-dir", data.toString(),
                "--cluster-token=" + clusterToken, "--retain", Long.toString(retainEntries == 0 ? RETAIN_DEFAULT : retainEntries),
                "--heartbeat", heartbeatMillis + "ms", "--election",
                electionMillis + "ms", "--request-timeout",
                5_000 + 2L * electionMillis + "ms", "--auto-compaction-mode", compactionMode.name(), "--auto-compaction-retention",
                retention(), "--i-accept-plaintext"));
        options.add("--max-format-level=" + maxFormatLevel);
        if (indexLimit != null) {
            options.add("--index-limit=" + size("--index-limit", indexLimit) + "B");
        }
        if (!leaseCheckpoints) {
            options.add("--lease-checkpoint-interval=0s");
        }
        hosts().forEach(host -> options.add("--host-whitelist=" + host));
        addAddress("--listen-client", addresses.listenClient(), options);
        addAddress("--listen-peer", addresses.listenPeer(), options);
        if (isJoining() && initial.urls().size() > 1) {
            options.addAll(List.of("--join", String.join(",", initial.others(name).stream().map(Address::url).toList())));
        } else if (repair.isEnabled() ? !isJoining() : initial.id(name) == id) {
            options.addAll(List.of("--peers", initial.peers()));
        }
        StartCommand start = new StartCommand(Map.of());
        new CommandLine(start).setCaseInsensitiveEnumValuesAllowed(true).setAllowOptionsAsOptionParameters(true)
                .parseArgs(options.toArray(String[]::new));
        return start;
    }

    /// Like etcd, exits with status 0 after the member was removed.
    private RaftdConfig.ProcessOptions processOptions() throws UsageException {
        return new RaftdConfig.ProcessOptions(duration("--wait-cluster-ready-timeout", readyTimeout),
                duration("--warning-unary-request-duration", slowRequest), ExitStatus.OK);
    }

    /// Passes the address to `raftd start` for validation. Skips port 0, which that command does not support, and Unix domain sockets.
    private static void addAddress(String option, Address address, List<String> options) {
        if (address.port() > 0) {
            options.addAll(List.of(option, address.url()));
        }
    }

    // Addresses.

    private List<Address> clientAddresses() throws UsageException {
        List<Address> all = new ArrayList<>();
        addClientUrls("--listen-client-urls", listenClients, all);
        addClientUrls("--listen-client-http-urls", listenHttp, all);
        return all;
    }

    /// An address that also serves clients already has the metrics.
    private List<Address> metricsAddresses() throws UsageException {
        List<Address> all = new ArrayList<>();
        addClientUrls("--listen-metrics-urls", listenMetrics, all);
        List<Address> served = clientAddresses().stream().map(Address::clearText).toList();
        all.removeIf(address -> served.contains(address.clearText()));
        return all;
    }

    private static void addClientUrls(String flag, List<String> urls, List<Address> all) throws UsageException {
        for (String url : urls) {
            Address address = Address.parseListening(flag, url);
            if (!all.contains(address)) {
                all.add(address);
            }
        }
    }

    private List<Address> advertisedClients(Address listening) throws UsageException {
        List<Address> advertised = new ArrayList<>();
        addClientUrls("--advertise-client-urls", advertiseClients, advertised);
        return advertised.isEmpty() ? List.of(listening) : advertised;
    }

    private List<String> hosts() throws UsageException {
        boolean isLocal = true;
        for (Address client : clientAddresses()) {
            isLocal &= client.isLoopback();
        }
        return !hosts.isEmpty() || isLocal ? hosts : List.of(HttpConfig.ANY);
    }

    private long streams() throws UsageException {
        if (streamsMax < 0 || streamsMax > 0xFFFF_FFFFL) {
            throw new UsageException("--max-concurrent-streams: " + streamsMax + " is out of range; use 1 to 4294967295");
        }
        return streamsMax == 0 ? HttpConfig.STREAMS_DEFAULT : Math.min(streamsMax, Integer.MAX_VALUE);
    }

    // Members.

    private InitialCluster initialCluster() throws UsageException {
        return InitialCluster.parse(initialCluster, name, InitialCluster.advertised(advertisePeers), clusterToken);
    }

    /// The id that the cluster assigned to this member when it was added.
    private long joiningId(InitialCluster initial) throws UsageException, UnavailableException {
        Address ownUrl = initial.urls().get(name);
        List<Address> others = initial.others(name);
        if (ownUrl == null || others.isEmpty()) {
            throw new UsageException("--initial-cluster: contains no other member; list the members of the cluster to join");
        }
        PeerDialer dialer = new PeerDialer(RaftdConfig.openTls(tls.settings()).peer());
        Map<Address, Long> ids = new LinkedHashMap<>();
        for (Member member : RunningCluster.fetchMembers(dialer, others).members()) {
            ids.put(Address.parse("peer URL of member " + member.id(), member.peerUrl()), member.id());
        }
        // a name may resolve to the addresses of several members
        List<Address> same = ids.containsKey(ownUrl) ? List.of(ownUrl) : ids.keySet().stream().filter(ownUrl::isSameAs).toList();
        if (same.size() == 1) {
            return ids.get(same.getFirst());
        }
        throw new UnavailableException("not_a_member", "the cluster has no member with the peer URL " + ownUrl.url()
                + "; add it first: etcdctl member add " + name + " --peer-urls=" + ownUrl.url());
    }

    private boolean isJoining() throws UsageException {
        return switch (clusterState) {
            case "new" -> false;
            case "existing" -> true;
            default -> throw new UsageException("--initial-cluster-state: '" + clusterState + "' is not new or existing");
        };
    }

    // Limits.

    /// Returns the requested quota, or 0 for the default. With the default, the store compacts early instead of raising an alarm.
    private long quota() {
        return Math.max(0, quotaBytes);
    }

    private long snapshotEntries() throws UsageException {
        if (snapshotCount < 0) {
            throw new UsageException("--snapshot-count: must be 0 or more");
        }
        return snapshotCount;
    }

    private int requestBytes() throws UsageException {
        if (requestBytesMax < 1) {
            throw new UsageException("--max-request-bytes: must be 1 or more");
        }
        if (requestBytesMax > REQUEST_BYTES_MAX) {
            log().warn("--max-request-bytes is reduced from {} to {}, raftd's maximum", requestBytesMax, REQUEST_BYTES_MAX);
        }
        return (int) Math.min(requestBytesMax, REQUEST_BYTES_MAX);
    }

    private String retention() throws UsageException {
        boolean isNumber = compactionRetention.matches("\\+?[0-9]+");
        boolean byRevision = compactionMode == StartCommand.CompactionMode.revision;
        // by revision, etcd reads a duration as a number of nanoseconds, and keeps that many revisions
        Duration time = GoValues.duration("--auto-compaction-retention", compactionRetention + (!isNumber ? "" : byRevision ? "ns" : "h"));
        if (time.isNegative()) {
            throw new UsageException("--auto-compaction-retention: '" + compactionRetention + "' is negative; use 0 to keep all versions");
        }
        return time.isZero() || byRevision ? Long.toString(time.toNanos()) : Math.clamp(time.toMillis(), 1, RETENTION_MILLIS_MAX) + "ms";
    }

    private Duration progressNotifyInterval() throws UsageException {
        Duration interval = duration("--watch-progress-notify-interval", progressInterval);
        if (interval.isZero()) {
            return PROGRESS_DEFAULT;
        }
        if (interval.compareTo(PROGRESS_MIN) < 0) {
            log().warn("--watch-progress-notify-interval is raised from {} to 100ms, the minimum", progressInterval);
            return PROGRESS_MIN;
        }
        return interval;
    }

    private static long size(String flag, String text) throws UsageException {
        try {
            return new Units.SizeConverter().convert(text);
        } catch (CommandLine.TypeConversionException e) {
            throw new UsageException(flag + ": " + e.getMessage());
        }
    }

    /// A negative duration has the same effect as zero.
    private static Duration duration(String flag, String text) throws UsageException {
        Duration time = GoValues.duration(flag, text);
        return time.isNegative() ? Duration.ZERO : time;
    }

    static final class EtcdVersionText implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[]{"etcd Version: " + EtcdVersion.SERVER, "API version: 3.6", "raftd " + dev.raftd.server.BuildVersion.NUMBER};
        }
    }
}
