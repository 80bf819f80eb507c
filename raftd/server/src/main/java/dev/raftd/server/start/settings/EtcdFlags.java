package dev.raftd.server.start.settings;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.ConfigFile.FileSetting;
import dev.raftd.server.start.settings.EtcdConfigFile.EtcdSetting;
import java.math.BigInteger;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses etcd's flags as Go does: `--flag=value`, `--flag value`, `-flag=value`, and switches without a value. If a flag is repeated,
/// the last value applies. The default of a flag is its environment variable, such as `ETCD_DATA_DIR`; an empty variable is unset.
///
/// Flags that raftd does not need are accepted with a warning, so that scripts work unchanged. A flag is rejected if ignoring it would
/// make the cluster less secure than the operator expects.
final class EtcdFlags implements Dialect.Syntax {
    private static final String EXPERIMENTAL = "experimental-";

    /// Scripts around etcd use such variables for their own purposes, which must not change a member's identity.
    private static final Set<String> NO_VARIABLE = Set.of("id", "peers", "join", "cluster-token");

    /// Flags that need no value and have no effect.
    private static final Set<String> SWITCHES = Set.of("compact-hash-check-enabled", "debug", "discovery-insecure-skip-tls-verify",
            "discovery-insecure-transport", "enable-distributed-tracing", "enable-grpc-gateway", "enable-pprof",
            "enable-v2", "initial-corrupt-check", "initial-election-tick-advance", "memory-mlock", "pre-vote", "socket-reuse-address",
            "socket-reuse-port", "stop-grpc-service-on-defrag", "txn-mode-write-with-shared-buffer");

    /// More flags that need no value and have no effect: those of etcd 0.4, which etcd still accepts, and some that its help omits.
    private static final Set<String> RARE_SWITCHES = Set.of("cluster-active-size", "cluster-remove-delay", "cluster-sync-interval",
            "config", "disable-log-sampling", "force", "max-result-buffer", "max-retry-attempts", "peer-election-timeout",
            "peer-heartbeat-interval", "retry-interval", "set-member-localaddr", "snapshot", "test.coverprofile", "test.outputdir", "v",
            "vv");

    /// Flags with a value that have no effect in raftd.
    private static final Set<String> IGNORED = Set.of("backend-batch-interval", "backend-batch-limit",
            "backend-bbolt-freelist-type", "compact-hash-check-time",
            "compaction-batch-limit", "compaction-sleep-interval", "corrupt-check-time", "discovery-cacert", "discovery-cert",
            "discovery-dial-timeout", "discovery-failure-wait", "discovery-fallback", "discovery-keepalive-time",
            "discovery-keepalive-timeout", "discovery-key", "discovery-password", "discovery-proxy", "discovery-request-timeout",
            "discovery-srv-name", "discovery-token", "discovery-user", "distributed-tracing-address", "distributed-tracing-instance-id",
            "distributed-tracing-sampling-rate", "distributed-tracing-service-name", "downgrade-check-time", "enable-v2v3", "feature-gates",
            "grpc-keepalive-min-time", "log-output", "log-package-levels",
            "logger", "max-wals", "metrics", "proxy-dial-timeout", "proxy-failure-wait", "proxy-read-timeout",
            "proxy-refresh-interval",
            "proxy-write-timeout", "raft-read-timeout", "raft-write-timeout", "warning-apply-duration");

    /// Duration flags. In a configuration file, etcd reads a plain number for these as nanoseconds.
    private static final Set<String> DURATIONS = Set.of("wait-cluster-ready-timeout", "warning-unary-request-duration",
            "watch-progress-notify-interval");

    private static final String NO_GATEWAY = "--client-cert-file and --client-key-file have no effect in raftd, "
            + "because its JSON gateway needs no certificate";
    private static final String NO_DISCOVERY = "raftd does not support discovery; list the members with --initial-cluster";
    /// Flags that are rejected, with the reason.
    private static final Map<String, String> REFUSED = Map.of("ca-file", "etcd 3.4 has removed this flag; use --trusted-ca-file",
            "peer-ca-file", "etcd 3.4 has removed this flag; use --peer-trusted-ca-file", "discovery", NO_DISCOVERY, "discovery-srv",
            NO_DISCOVERY, "discovery-endpoints", NO_DISCOVERY, "proxy", "raftd has no proxy mode; connect the clients to the members");

    /// In a file, etcd reads these only in the sections for TLS.
    private static final Pattern SECTION_ONLY = Pattern
            .compile("(peer-)?((client-)?(cert|key)-file|(trusted-)?ca-file|client-cert-auth|auto-tls)");
    /// Ignoring one of these would weaken the cluster, so they count wherever they stand.
    private static final Pattern ANYWHERE = Pattern
            .compile(".*-(crl-file|allowed-cn|allowed-hostname|san-verification)|cipher-suites|tls-m..-version|discovery.*");

    /// Flags that have no effect, with the message that etcd logs for them. Some programs look for these messages in the log.
    private static final Map<String, String> NOTICES = Map.of(
            "max-snapshots", "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8",
            "v2-deprecation", "--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring "
                    + "user input",
            "client-cert-file", NO_GATEWAY, "client-key-file", NO_GATEWAY,
            "bootstrap-defrag-threshold-megabytes", "Skipping defragmentation, because members return free disk space by themselves");

    private static String canonical(String name) {
        return name.startsWith(EXPERIMENTAL) ? name.substring(EXPERIMENTAL.length()) : name;
    }

    private static boolean isSwitch(String name) {
        Setting<?> setting = SettingTable.find(name);
        return setting == null ? SWITCHES.contains(name) || RARE_SWITCHES.contains(name) : setting.type().shape() == ValueType.Shape.SWITCH;
    }

    private static boolean isIgnored(String name) {
        return IGNORED.contains(name) || NOTICES.containsKey(name) || REFUSED.containsKey(name) || isSwitch(name);
    }

    /// The log message for a flag or variable that has no effect.
    private static String notice(String name, String given) {
        return NOTICES.getOrDefault(canonical(name), given + " has no effect in raftd");
    }

    @Override
    public void readFlags(Deque<String> words, Sources into) throws UsageException {
        Map<String, String> spellings = new HashMap<>();
        while (!words.isEmpty() && words.getFirst().matches("(?s)--?[^-].*")) {
            String word = words.pop();
            String[] parts = word.replaceFirst("^--?", "").split("=", 2);
            String given = parts[0];
            String name = canonical(given);
            boolean isVersion = given.equals("V") || given.equals("version");
            if (isVersion && parts.length == 2 && Boolean.FALSE.equals(GoValues.bool(parts[1]))) {
                continue;
            }
            if (SettingTable.find(name) == null && !isIgnored(name)) {
                words.push(isVersion ? "--version" : given.matches("h|help") ? "--help" : word);
                return;
            }
            String value = parts.length == 2 ? parts[1] : isSwitch(name) ? "true" : words.poll();
            if (value == null) {
                throw new UsageException("--" + given + ": the value is missing; write it as --" + given + "=VALUE");
            }
            add(given, new GivenValue(name, value, GivenValue.SourceKind.FLAG, "--" + given), spellings, into);
        }
    }

    /// @param spellings the flags so far as they were given, by name without the `experimental-` prefix
    private static void add(String given, GivenValue value, Map<String, String> spellings, Sources into) throws UsageException {
        String previous = spellings.put(value.name(), given);
        if (previous != null && !previous.equals(given)) {
            throw new UsageException("--" + previous + " and --" + given + " are the same flag; use only --" + value.name());
        }
        into.put(value);
        if (SettingTable.find(value.name()) == null) {
            into.warn(notice(given, "--" + given));
        }
    }

    @Override
    public void readVariablesAndFile(Sources into) throws UsageException {
        GivenValue file = into.configFile();
        if (file != null) {
            readFile(file, into);
        } else {
            for (GivenValue other : into.putVariables()) {
                requireSupported(other);
                into.warn(notice(other.name(), other.source())
                        + (NO_VARIABLE.contains(other.name()) ? "; use the flag --" + other.name() : ""));
            }
        }
        Dialect.RAFTD.variables(into.environment()).stream().filter(other -> SettingTable.find(other.name()) != null)
                .forEach(other -> into.warn(other.source() + " has no effect in 'raftd etcd'; use --" + other.name()));
        for (GivenValue given : into.given()) {
            requireSupported(given);
        }
    }

    private static void requireSupported(GivenValue given) throws UsageException {
        String name = canonical(given.name());
        if (REFUSED.containsKey(name) && !given.value().matches(name.equals("proxy") ? "|false|off" : "|false")) {
            throw new UsageException(given.where() + ": " + REFUSED.get(name));
        }
    }

    /// As in etcd, a configuration file replaces all other flags and the environment variables.
    private static void readFile(GivenValue path, Sources into) throws UsageException {
        List<String> replaced = Stream.concat(into.given().stream(), into.dialect().variables(into.environment()).stream())
                .filter(given -> !given.name().equals(path.name())).map(GivenValue::source).toList();
        into.clear();
        into.put(path);
        if (!replaced.isEmpty()) {
            into.warn("ignoring " + String.join(", ", replaced) + ", because the configuration file replaces all flags and variables; "
                    + "put these settings into " + path.value());
        }
        ConfigFile file = ConfigFile.read(path.value(), "--config-file", into.dialect());
        if (file.hasMoreDocuments()) {
            into.warn(notice("", "--config-file: the text after the first YAML document"));
        }
        Map<String, String> spellings = new HashMap<>();
        for (EtcdSetting entry : EtcdConfigFile.settings(file)) {
            FileSetting key = entry.setting();
            String name = canonical(key.flag());
            boolean isMisplaced = entry.inSection() != SECTION_ONLY.matcher(name).matches() && !ANYWHERE.matcher(name).matches();
            Setting<?> setting = name.equals(path.name()) ? null : SettingTable.find(name);
            if (!isMisplaced && (setting != null || REFUSED.containsKey(name))) {
                String value = setting == null ? key.bool() : value(key, name, setting);
                add(key.flag(), new GivenValue(name, value, GivenValue.SourceKind.FILE, key.position()), spellings, into);
            } else {
                // etcd ignores unknown names in the file, and settings for TLS outside of their sections
                into.warn(notice(name, "--" + key.flag()));
            }
        }
    }

    private static String value(FileSetting key, String name, Setting<?> setting) throws UsageException {
        return switch (setting.takesEtcdNumber(name) ? ValueType.Shape.LONG : setting.type().shape()) {
            case SWITCH -> key.bool();
            case INT, LONG -> key.number();
            case LIST, TEXT -> DURATIONS.contains(name) ? key.duration() : key.textOf(setting);
        };
    }

    @Override
    public List<String> variablesFor(String name) {
        return NO_VARIABLE.contains(name) ? List.of() : List.of(name, EXPERIMENTAL + name);
    }

    @Override
    public long number(GivenValue given, long max) throws UsageException {
        BigInteger number = GoValues.integer(given.value());
        if (number == null) {
            throw new UsageException(given.where() + ": '" + given.value() + "' is not a whole number of at most 64 bits");
        }
        // etcd's numbers are wider; in practice, the largest one of this type is no limit either
        return number.min(BigInteger.valueOf(max)).max(BigInteger.valueOf(-max)).longValue();
    }
}
