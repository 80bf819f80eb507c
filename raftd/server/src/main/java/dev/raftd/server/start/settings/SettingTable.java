package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.Setting.Trait.MAY_BE_EMPTY;
import static dev.raftd.server.start.settings.Setting.Trait.SECRET;
import static dev.raftd.server.start.settings.Setting.Trait.SEPARATE_VALUE;
import static dev.raftd.server.start.settings.Setting.Trait.ZERO_DISABLES;
import static dev.raftd.server.start.settings.Setting.Trait.ZERO_IS_DEFAULT;
import static dev.raftd.server.start.settings.ValueType.DIR;
import static dev.raftd.server.start.settings.ValueType.DIR_AS_GIVEN;
import static dev.raftd.server.start.settings.ValueType.FILE;
import static dev.raftd.server.start.settings.ValueType.INT;
import static dev.raftd.server.start.settings.ValueType.LONG;
import static dev.raftd.server.start.settings.ValueType.SIZE;
import static dev.raftd.server.start.settings.ValueType.SWITCH;
import static dev.raftd.server.start.settings.ValueType.TIME;
import static dev.raftd.server.start.settings.ValueType.TIME_OR_ZERO;
import static dev.raftd.server.start.settings.ValueType.choice;
import static dev.raftd.server.start.settings.ValueType.list;
import static dev.raftd.server.start.settings.ValueType.text;

import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.store.kv.FormatLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Every setting of a member. A row is a flag, a variable and a key of the file, in both commands and under both of its names.
public final class SettingTable {
    private static final List<Setting<?>> ALL = new ArrayList<>();

    static final Setting<String> CONFIG_FILE = add("config-file", text("FILE"), "YAML file with settings, as NAME: VALUE");

    // The member and its cluster.
    static final Setting<Long> ID = add("id", new ValueType<>("ID", ValueType.Shape.TEXT, OptionValues::id),
            "Id of this member, 1 or more. The id of a removed member cannot be used again. Without it, the ids follow from "
                    + "the names in --initial-cluster");
    static final Setting<String> NAME = add("name", text("NAME"), "Name of this member (default: member-ID with --id, else 'default')");
    static final Setting<List<String>> PEERS = add("peers", list("MEMBER=URL"),
            "All members of a new cluster with their peer URLs: by id with --id, else by name. Must be the same on every "
                    + "member. Does not change the members of a cluster that has run before")
            .etcd("initial-cluster");
    static final Setting<List<String>> JOIN = add("join", list("URL"),
            "Peer URLs of some members of an existing cluster to join. Add this member to the cluster first: raftctl members add ID=URL");
    static final Setting<String> INITIAL_CLUSTER_STATE = add("initial-cluster-state", choice("STATE", "new", "existing"),
            "'new' to start a cluster, 'existing' to join the other listed members").byDefault("new");
    static final Setting<List<String>> INITIAL_ADVERTISE_PEER_URLS = add("initial-advertise-peer-urls", list("URL"),
            "Peer URL of this member (default: the one in the list of members)");
    static final Setting<String> CLUSTER_TOKEN = add("cluster-token", text("TEXT"),
            "Token to distinguish new clusters with the same members (default: raftd with --id, else etcd-cluster)")
            .etcd("initial-cluster-token").with(MAY_BE_EMPTY).with(SECRET);
    public static final Setting<Boolean> FORCE_NEW_CLUSTER = add("force-new-cluster", SWITCH,
            "Continue as the only member of a new cluster, after the others were lost. Keeps the old data in a subdirectory. "
                    + "Remove the flag afterwards");
    static final Setting<Boolean> SELF_REPAIR = add("self-repair", SWITCH,
            "Replace this member automatically if its data directory is empty, rolled back or damaged, and join the listed "
                    + "members if it is new. A new cluster starts only if all listed members are empty. Set it on all members")
            .with(SEPARATE_VALUE);
    static final Setting<Integer> SELF_REPAIR_LIMIT = add("self-repair-limit", INT,
            "Maximum number of times per hour that one member may replace itself or join; the leader's value applies")
            .byDefault("3").from("1");
    static final Setting<Boolean> SELF_REPAIR_REJOIN = add("self-repair-rejoin", SWITCH,
            "Let a removed member set its data aside and join as a new member at its next start. Until then, it waits instead "
                    + "of exiting. Needs --self-repair")
            .with(SEPARATE_VALUE);
    static final Setting<Integer> LEADER_PRIORITY = add("leader-priority", INT,
            "Preference for this member as the leader; may be negative. The healthy voter with the highest priority leads")
            .byDefault("0").from("-1000000").upTo("1000000");
    static final Setting<String> ZONE = add("zone", new ValueType<>("NAME", ValueType.Shape.TEXT, OptionValues::zone),
            "Data centre or availability zone of this member. 'raftctl why' warns if the loss of one zone would stop writes")
            .with(MAY_BE_EMPTY);
    static final Setting<Integer> MAX_LEARNERS = add("max-learners", INT, "Maximum number of learners that clients of etcd's API can add")
            .byDefault("2147483647", "1");
    static final Setting<Boolean> STRICT_RECONFIG_CHECK = add("strict-reconfig-check", SWITCH,
            "Reject membership changes through etcd's API unless enough voters have been connected for five seconds")
            .byDefault("false", "true");

    // Listeners.
    static final Setting<List<String>> LISTEN_CLIENT = add("listen-client", list("URL"), "URLs to listen on for clients")
            .etcd("listen-client-urls").byDefault("http://127.0.0.1:2379", "http://localhost:2379");
    static final Setting<List<String>> LISTEN_CLIENT_HTTP_URLS = add("listen-client-http-urls", list("URL"),
            "Additional URLs to listen on for clients");
    static final Setting<List<String>> ADVERTISE_CLIENT = add("advertise-client", list("URL"),
            "Client URLs to advertise (default: the first of --listen-client)").etcd("advertise-client-urls");
    static final Setting<List<String>> LISTEN_PEER = add("listen-peer", list("URL"),
            "URLs to listen on for other members (default: with --id, this member's URL in --peers; else port 2380 on loopback)")
            .etcd("listen-peer-urls");
    static final Setting<List<String>> LISTEN_METRICS = add("listen-metrics", list("URL"),
            "URLs that serve only /metrics, /health, /livez and /readyz. They expose no keys, so http needs no --i-accept-plaintext")
            .etcd("listen-metrics-urls");
    static final Setting<Boolean> I_ACCEPT_PLAINTEXT = add("i-accept-plaintext", SWITCH,
            "Allow http URLs on addresses that other machines can reach. Anybody on the network can read and change their traffic. "
                    + "If given explicitly, also allow a copy whose ports demand less than its source")
            .byDefault("false", "true");
    static final Setting<List<String>> HOST_WHITELIST = add("host-whitelist", list("HOST"),
            "Host names to accept in HTTP requests in addition to this member's own, '*' for all (default: none; all for "
                    + "'raftd etcd' if other machines can connect)");
    static final Setting<List<String>> CORS = add("cors", list("ORIGIN"),
            "Origins of the web pages that may use etcd's API, '*' for all (default: none)");

    // Timing.
    static final Setting<Duration> HEARTBEAT = add("heartbeat", TIME,
            "Heartbeat interval; --heartbeat-interval also takes plain milliseconds")
            .etcd("heartbeat-interval", SettingTable::millis).byDefault("100ms").from("1ms").upTo("1m");
    static final Setting<Duration> ELECTION = add("election", TIME,
            "Time without a heartbeat after which the followers replace the leader;"
                    + " --election-timeout also takes plain milliseconds")
            .etcd("election-timeout", SettingTable::millis).byDefault("1s").upTo("10m");
    static final Setting<Duration> REQUEST_TIMEOUT = add("request-timeout", TIME,
            "Request timeout (default: 5s; 'raftd etcd' adds two election timeouts)").from("1ms").upTo("10m");
    static final Setting<Duration> HASH_CHECK = add("hash-check", TIME,
            "Interval at which to compare this member's store with the others, 0s to disable it")
            .byDefault("10s").from("100ms").upTo("1h").with(ZERO_DISABLES);
    static final Setting<Duration> LEASE_CHECKPOINT_INTERVAL = add("lease-checkpoint-interval", TIME,
            "Longest interval at which a leader stores the remaining time of idle leases. With 0s, every new leader gives all "
                    + "leases their full time to live again")
            .byDefault("5s").from("1ms").with(ZERO_DISABLES);
    static final Setting<Boolean> ENABLE_LEASE_CHECKPOINT = add("enable-lease-checkpoint", SWITCH,
            "With false, the same as --lease-checkpoint-interval=0s").byDefault("true");
    static final Setting<Boolean> ENABLE_LEASE_CHECKPOINT_PERSIST = add("enable-lease-checkpoint-persist", SWITCH,
            "Accepted with any value; checkpoints always survive a restart").byDefault("true");
    static final Setting<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL = add("watch-progress-notify-interval", TIME_OR_ZERO,
            "Interval at which idle watches report the current revision").byDefault("10m").with(ZERO_IS_DEFAULT);
    static final Setting<Duration> WAIT_CLUSTER_READY_TIMEOUT = add("wait-cluster-ready-timeout", TIME_OR_ZERO,
            "Time to wait for a leader before reporting that the member is ready, 0s for no limit").byDefault("0s", "5s");

    // Storage.
    public static final Setting<Path> DATA_DIR = add("data-dir", DIR_AS_GIVEN,
            "Data directory (default: raftd-ID with --id, else NAME.etcd)");
    public static final Setting<Path> WAL_DIR = add("wal-dir", DIR,
            "Only checked for data of etcd; raftd keeps its log in the data directory");
    static final Setting<Long> QUOTA = add("quota", SIZE,
            "Maximum size of the store, including old versions; above it, new data is rejected. The smallest quota of all "
                    + "members applies. --quota-backend-bytes also takes plain bytes, and makes a full store raise etcd's NOSPACE alarm "
                    + "(default: 8GiB, or a sixth of the data directory's file system if that is less)")
            .etcd("quota-backend-bytes", bytes -> Optional.of(bytes).filter(n -> n > 0));
    static final Setting<Long> INDEX_LIMIT = add("index-limit", SIZE,
            "Maximum size of the store's index in the heap: keys, metadata and values of up to 256 bytes; above it, new data "
                    + "is rejected. The smallest limit of all members applies (default: 36 %% of the Java heap after subtracting 280MiB, "
                    + "but at least 1/16 of the heap, and at least a --quota of up to half of the heap)")
            .from("1MiB");
    static final Setting<String> AUTO_COMPACTION_MODE = add("auto-compaction-mode", choice("MODE", "periodic", "revision"),
            "Keep old versions by time (periodic) or by number of revisions (revision)").byDefault("periodic");
    static final Setting<String> AUTO_COMPACTION_RETENTION = add("auto-compaction-retention", text("TIME|N"),
            "History to keep: a duration, or a number of hours or revisions; 0 keeps all. If it fills the store, puts fail, except "
                    + "under Kubernetes (default: 10m, or less if puts would otherwise fail; 0 for 'raftd etcd')");
    static final Setting<Long> SNAPSHOT_LOG_SIZE = add("snapshot-log-size", SIZE,
            "Take a snapshot when the log has grown by this size; a large store waits longer, to limit disk writes")
            .byDefault("64MiB").from("64KiB");
    static final Setting<Long> SNAPSHOT_COUNT = add("snapshot-count", LONG,
            "Also take a snapshot after this many entries, but not before they take more space than the last snapshot; 0 to disable")
            .byDefault("0").from("0");
    static final Setting<Long> SNAPSHOT_RATE = add("snapshot-rate", SIZE,
            "Maximum bytes per second when sending a snapshot to a member, 0B for no limit")
            .byDefault("256MiB").from("64KiB").with(ZERO_DISABLES);
    static final Setting<Long> RETAIN = add("retain", LONG, "Number of log entries to keep before a snapshot, for members that lag behind")
            .etcd("snapshot-catchup-entries", count -> Optional.of(count).filter(n -> n != 0)).byDefault("5000").from("0");
    static final Setting<Long> SEGMENT_SIZE = add("segment-size", SIZE, "Size of a log segment, 64KiB to 1GiB")
            .byDefault("64MiB").from("64KiB").upTo("1GiB");
    static final Setting<Long> CACHE_SIZE = add("cache-size", SIZE,
            "Maximum size of the cache for log entries that are not applied or replicated yet (default: 8MiB to 32MiB, by the "
                    + "size of the Java heap)")
            .from("1MiB");
    static final Setting<Long> RESERVE_SIZE = add("reserve-size", SIZE,
            "Disk space to reserve for votes and snapshots on a full disk, at most 1/16 of the file system; 0B for none")
            .byDefault("64MiB").upTo("1GiB");
    static final Setting<Long> SCRUB_RATE = add("scrub-rate", SIZE,
            "Bytes per second at which to verify the log and snapshots in the background, 0B to disable it. The member raises "
                    + "the rate if a full pass would take more than a day")
            .byDefault("256KiB").upTo("1GiB");
    static final Setting<Integer> MAX_FORMAT_LEVEL = add("max-format-level", INT,
            "Keep the cluster from rising above this format level, so that members can still be downgraded. Release 0.6.0 needs level 8")
            .byDefault("" + FormatLevel.NEWEST).upTo("" + FormatLevel.NEWEST);
    static final Setting<Boolean> UNSAFE_NO_FSYNC = add("unsafe-no-fsync", SWITCH,
            "Do not sync files to disk: a crash of the machine can lose or damage data. For tests only");

    // Limits.
    static final Setting<Integer> MAX_CONNECTIONS = add("max-connections", INT,
            "Maximum number of client connections. Connections beyond it can only request health, metrics, status, members and "
                    + "evidence for 'raftctl why' (default: one for each 24 KiB of heap, at most 65536)")
            .from("1");
    static final Setting<Integer> MAX_CONNECTIONS_PER_ADDRESS = add("max-connections-per-address", INT,
            "Maximum number of client connections from one IP address (default: 7/8 of --max-connections, at least 4096)").from("1");
    static final Setting<Long> MAX_CONCURRENT_STREAMS = add("max-concurrent-streams", LONG,
            "Maximum number of concurrent gRPC calls on one connection. The default grows with the connection's watch and lease streams")
            .byDefault("" + HttpConfig.STREAMS_DEFAULT).from("1").upTo("4294967295").with(ZERO_IS_DEFAULT);
    static final Setting<Duration> GRPC_KEEPALIVE_INTERVAL = add("grpc-keepalive-interval", TIME_OR_ZERO,
            "Ping a gRPC client that has been silent for this long; 0s to disable").byDefault("2h");
    static final Setting<Duration> GRPC_KEEPALIVE_TIMEOUT = add("grpc-keepalive-timeout", TIME_OR_ZERO,
            "Close the connection if that ping is not answered within this time; 0s to disable").byDefault("20s");
    static final Setting<Long> MAX_REQUEST_BYTES = add("max-request-bytes", LONG, "Maximum size of a request in bytes, up to 15 MiB")
            .byDefault("1572864").from("1");
    static final Setting<Integer> MAX_TXN_OPS = add("max-txn-ops", INT, "Maximum number of operations in a transaction").byDefault("128");

    // Security.
    static final Setting<Path> CERT_FILE = add("cert-file", FILE, "Certificate for client URLs with https or unixs, followed by its chain");
    static final Setting<Path> KEY_FILE = add("key-file", FILE, "Key of --cert-file");
    static final Setting<Path> TRUSTED_CA_FILE = add("trusted-ca-file", FILE, "Require a client certificate from one of these CAs");
    static final Setting<Boolean> CLIENT_CERT_AUTH = add("client-cert-auth", SWITCH,
            "Require a client certificate, and use its common name as the user");
    static final Setting<Path> CLIENT_CRL_FILE = add("client-crl-file", FILE, "Reject the client certificates in this revocation list");
    static final Setting<List<String>> CLIENT_CERT_ALLOWED_CN = add("client-cert-allowed-cn", list("NAME"),
            "Accept only client certificates with one of these common names");
    static final Setting<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME = add("client-cert-allowed-hostname", list("HOST"),
            "Accept only client certificates for one of these hosts");
    static final Setting<Boolean> AUTO_TLS = add("auto-tls", SWITCH,
            "Without --cert-file, create a self-signed certificate for client URLs. Checks no certificates");
    static final Setting<Path> PEER_CERT_FILE = add("peer-cert-file", FILE, "Certificate for connections from and to other members");
    static final Setting<Path> PEER_KEY_FILE = add("peer-key-file", FILE, "Key of --peer-cert-file");
    static final Setting<Path> PEER_CLIENT_CERT_FILE = add("peer-client-cert-file", FILE,
            "A separate certificate for connections to other members");
    static final Setting<Path> PEER_CLIENT_KEY_FILE = add("peer-client-key-file", FILE, "Key of --peer-client-cert-file");
    static final Setting<Path> PEER_TRUSTED_CA_FILE = add("peer-trusted-ca-file", FILE,
            "Require other members to have a certificate from one of these CAs");
    static final Setting<Boolean> PEER_CLIENT_CERT_AUTH = add("peer-client-cert-auth", SWITCH,
            "Require a certificate from other members, even without --peer-trusted-ca-file");
    static final Setting<Path> PEER_CRL_FILE = add("peer-crl-file", FILE, "Reject the members' certificates in this revocation list");
    static final Setting<List<String>> PEER_CERT_ALLOWED_CN = add("peer-cert-allowed-cn", list("NAME"),
            "Accept only members whose certificate has one of these common names");
    static final Setting<List<String>> PEER_CERT_ALLOWED_HOSTNAME = add("peer-cert-allowed-hostname", list("HOST"),
            "Accept only members whose certificate is for one of these hosts");
    static final Setting<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION = add("peer-skip-client-san-verification", SWITCH,
            "Let a member connect from an address that its certificate does not name");
    static final Setting<Boolean> PEER_AUTO_TLS = add("peer-auto-tls", SWITCH,
            "Without --peer-cert-file, create a self-signed certificate for peer URLs. Checks no certificates");
    static final Setting<Integer> SELF_SIGNED_CERT_VALIDITY = add("self-signed-cert-validity", INT.labelled("YEARS"),
            "Validity of self-signed certificates").byDefault("1");
    static final Setting<String> TLS_MIN_VERSION = add("tls-min-version", text("VERSION"), "Oldest version to accept: TLS1.2 or TLS1.3")
            .byDefault("TLS1.2");
    static final Setting<String> TLS_MAX_VERSION = add("tls-max-version", text("VERSION"), "Newest version to accept (default: TLS1.3)");
    static final Setting<List<String>> CIPHER_SUITES = add("cipher-suites", list("NAME"),
            "Cipher suites for TLS1.2, by IANA's names (default: those with ECDHE)");
    static final Setting<String> AUTH_TOKEN = add("auth-token", text("KIND"),
            "Kind of the tokens that logins return: 'simple', or 'jwt,sign-method=RS256,priv-key=FILE,ttl=5m'")
            .byDefault("simple").with(MAY_BE_EMPTY);
    static final Setting<Integer> AUTH_TOKEN_TTL = add("auth-token-ttl", INT.labelled("SECONDS"),
            "Seconds after its last use at which a simple token expires").byDefault("300").from("0").with(ZERO_IS_DEFAULT);
    static final Setting<Integer> BCRYPT_COST = add("bcrypt-cost", INT,
            "Cost of new password hashes, 4 to 31; each step doubles the time of a login").byDefault("10");
    static final Setting<Path> AUDIT_LOG = add("audit-log", DIR.labelled("FILE"),
            "Log logins, refusals and administrative actions to this file, as lines of JSON (default: none)");
    static final Setting<String> AUDIT_LOG_SIZE = add("audit-log-size", text("SIZE"),
            "Maximum total size of the audit log and its four rotated files").byDefault("100MiB");
    static final Setting<Boolean> AUDIT_WRITES = add("audit-writes", SWITCH,
            "Also add each write to the audit log, with its user, key and revision");

    // Backup.
    static final Setting<String> BACKUP_TO = add("backup-to", text("DIR|URL"),
            "Keep snapshots and every committed change in a directory that all members share, or in s3://BUCKET/PREFIX (default: none)");
    static final Setting<Duration> BACKUP_RETENTION = add("backup-retention", TIME,
            "How far back a restore must be possible, such as 12h or 7d; older files are deleted").byDefault("24h").from("1s");
    static final Setting<String> BACKUP_S3_ENDPOINT = add("backup-s3-endpoint", text("URL"),
            "URL of the S3 server that holds the archive (default: AWS_ENDPOINT_URL, or else Amazon S3)");
    static final Setting<String> BACKUP_S3_REGION = add("backup-s3-region", text("REGION"),
            "Region of the bucket (default: AWS_REGION; else the one that Amazon S3 reports, or us-east-1 on other servers)");
    static final Setting<String> BACKUP_S3_ACCESS_KEY = add("backup-s3-access-key", text("KEY"),
            "Access key for S3 (default: AWS_ACCESS_KEY_ID)").with(SECRET);
    static final Setting<String> BACKUP_S3_SECRET_KEY = add("backup-s3-secret-key", text("KEY"),
            "Secret key for S3; other users can see a command line, so prefer a file or a variable (default: AWS_SECRET_ACCESS_KEY)")
            .with(SECRET);
    static final Setting<String> BACKUP_S3_CREDENTIALS_FILE = add("backup-s3-credentials-file", text("FILE"),
            "File with the keys for S3, in the format of ~/.aws/credentials; a change takes effect at once (default: none)");
    static final Setting<String> BACKUP_S3_CA_FILE = add("backup-s3-ca-file", text("FILE"),
            "Certificates of the authorities that sign the S3 server's certificate (default: those of the Java runtime)");
    static final Setting<String> BACKUP_S3_SSE = add("backup-s3-sse", text("ALGORITHM"),
            "Server-side encryption of new files in S3: AES256, aws:kms or aws:kms:dsse (default: the bucket's)");
    static final Setting<String> BACKUP_S3_SSE_KMS_KEY_ID = add("backup-s3-sse-kms-key-id", text("KEY"),
            "Id, ARN or alias of the KMS key for --backup-s3-sse aws:kms or aws:kms:dsse (default: the key that S3 manages)");

    // The source of a copy.
    static final Setting<List<String>> FOLLOW = add("follow", list("URL"),
            "Client URLs of an etcd or raftd cluster, of which this cluster is a read-only, live copy. The first member imports "
                    + "its snapshot into an empty data directory");
    static final Setting<Path> FOLLOW_TRUSTED_CA_FILE = add("follow-trusted-ca-file", FILE,
            "CAs that sign the certificates of the source (default: those of the system)");
    static final Setting<Path> FOLLOW_CERT_FILE = add("follow-cert-file", FILE, "Client certificate for the source");
    static final Setting<Path> FOLLOW_KEY_FILE = add("follow-key-file", FILE, "Key of --follow-cert-file");
    static final Setting<String> FOLLOW_USER = add("follow-user", text("NAME"), "User of the source, with the role root");
    static final Setting<Path> FOLLOW_PASSWORD_FILE = add("follow-password-file", FILE,
            "File with the password of --follow-user; it is read at each login");

    // Logs and inspection.
    public static final Setting<String> LOG_LEVEL = add("log-level", text("LEVEL"), "Minimum log level: debug, info, warn or error")
            .byDefault("info");
    public static final Setting<String> LOG_FORMAT = add("log-format", choice("FORMAT", "text", "console", "json"),
            "Log format: text or console for plain lines, json for one object per line").byDefault("text", "json");
    public static final Setting<List<String>> LOG_OUTPUTS = add("log-outputs", list("FILE"), "Log destinations: stderr, stdout or files")
            .byDefault("stderr");
    static final Setting<Boolean> ENABLE_LOG_ROTATION = add("enable-log-rotation", SWITCH, "Rotate the files in --log-outputs by size");
    static final Setting<String> LOG_ROTATION_CONFIG_JSON = add("log-rotation-config-json", text("JSON"),
            "Object with maxsize in MiB, maxage in days, maxbackups, localtime and compress (default: files of 100 MiB, all kept)");
    static final Setting<Duration> WARNING_UNARY_REQUEST_DURATION = add("warning-unary-request-duration", TIME_OR_ZERO,
            "Log requests to etcd's API that take longer than this; 0s to disable").byDefault("0s", "300ms");
    static final Setting<Integer> JOURNEY_ENTRIES = add("journey-entries", INT,
            "Number of recent log entries to keep per-stage timestamps for, used by 'raftctl journey'; about 200 bytes per "
                    + "entry, 0 to disable")
            .byDefault("100000").from("0").upTo("10000000");
    static final Setting<Integer> RECORD_EVENTS = add("record-events", INT,
            "Number of recent Raft events to keep in memory for 'raftctl record save', up to 16MiB; 0 to disable")
            .byDefault("100000").from("1000").with(ZERO_DISABLES);
    static final Setting<Path> RECORD = add("record", DIR, "Directory for recordings of all Raft events, for 'raftctl replay'");
    static final Setting<Long> RECORD_SIZE = add("record-size", SIZE, "Maximum total size of the recordings; the oldest are deleted")
            .byDefault("512MiB").from("16MiB");

    private SettingTable() {}

    private static <T> Setting<T> add(String name, ValueType<T> type, String help) {
        Setting<T> setting = new Setting<>(name, type, help);
        ALL.add(setting);
        return setting;
    }

    private static Optional<Duration> millis(long count) {
        return Optional.of(Duration.ofMillis(count));
    }

    public static List<Setting<?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    /// The setting with this name or etcd's name.
    static @Nullable Setting<?> find(String name) {
        return ALL.stream().filter(setting -> setting.names(Dialect.RAFTD).contains(name)).findFirst().orElse(null);
    }
}
