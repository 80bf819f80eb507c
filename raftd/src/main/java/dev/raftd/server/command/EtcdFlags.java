package dev.raftd.server.command;

import dev.raftd.server.command.ConfigFile.FileSetting;
import dev.raftd.server.command.EtcdConfigFile.EtcdSetting;
import dev.raftd.server.command.Settings.GivenValue;
import dev.raftd.server.command.Settings.SourceKind;
import dev.raftd.server.process.UsageException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// Parses etcd's flags as Go does: `--flag=value`, `--flag value`, `-flag=value`, and switches without a value. If a flag is repeated,
/// the last value applies. The default of a flag is its environment variable, such as `ETCD_DATA_DIR`; an empty variable is unset.
/// Flags, variables and the settings of a file all reach picocli as `--flag=value`, with the value in the spelling that picocli reads.
///
/// Flags that raftd does not need are accepted with a warning, so that scripts work unchanged. A flag is rejected if ignoring it would
/// make the cluster less secure than the operator expects.
final class EtcdFlags implements IParameterPreprocessor {
    private static final String VARIABLE_PREFIX = "ETCD_";
    private static final String EXPERIMENTAL = "experimental-";

    /// Flags that need no value.
    private static final Set<String> SWITCHES = Set.of("audit-writes", "auto-tls", "client-cert-auth", "compact-hash-check-enabled",
            "debug",
            "discovery-insecure-skip-tls-verify", "discovery-insecure-transport", "enable-distributed-tracing", "enable-grpc-gateway",
            "enable-lease-checkpoint", "enable-lease-checkpoint-persist", "enable-log-rotation", "enable-pprof", "enable-v2",
            "force-new-cluster", "initial-corrupt-check", "initial-election-tick-advance", "memory-mlock", "peer-auto-tls",
            "peer-client-cert-auth", "peer-skip-client-san-verification", "pre-vote", "self-repair", "self-repair-rejoin",
            "socket-reuse-address", "socket-reuse-port",
            "stop-grpc-service-on-defrag", "strict-reconfig-check", "txn-mode-write-with-shared-buffer", "unsafe-no-fsync");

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
            "grpc-keepalive-interval", "grpc-keepalive-min-time", "grpc-keepalive-timeout", "log-output", "log-package-levels",
            "log-rotation-config-json", "logger", "max-wals", "metrics", "proxy-dial-timeout", "proxy-failure-wait", "proxy-read-timeout",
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

    /// Why a flag with this value is rejected, or null if it is accepted.
    private static @Nullable String refusal(String name, @Nullable String value) {
        if (value == null || value.isEmpty() || name.equals("proxy") && value.equals("off")) {
            return null;
        }
        return value.equals("false") || isSwitch(name) && Boolean.FALSE.equals(GoValues.bool(value)) ? null : REFUSED.get(name);
    }

    private static boolean isSwitch(String name) {
        return SWITCHES.contains(name) || RARE_SWITCHES.contains(name);
    }

    private static boolean isIgnored(String name) {
        return IGNORED.contains(name) || NOTICES.containsKey(name) || REFUSED.containsKey(name) || isSwitch(name);
    }

    /// The log message for a flag or variable that has no effect.
    static String notice(String given) {
        String name = canonical(given.startsWith(VARIABLE_PREFIX) ? flag(given) : given.substring(2));
        return NOTICES.getOrDefault(name, given + " has no effect in raftd");
    }

    @Override
    public boolean preprocess(Stack<String> args, CommandSpec command, @Nullable ArgSpec unused, Map<String, Object> info) {
        EtcdCommand target = (EtcdCommand) command.userObject();
        GivenFlags flags = new GivenFlags(command, target);
        try {
            String help = readArguments(args, flags);
            if (help != null) {
                args.clear();
                args.push(help);
                return false;
            }
            flags.settings.addVariables(target.environment(), name -> List.of(name, EXPERIMENTAL + name));
            GivenValue file = flags.settings.configFile(target.environment());
            if (file != null) {
                flags = fromFile(file.value(), command, target);
            }
            flags.requireSupported();
            Settings.push(flags.settings.arguments(flags.settings.given(), EtcdFlags::translate), args, command);
        } catch (UsageException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
        target.use(flags.settings);
        flags.settings.given().forEach(given -> target.flags().put(given.name(), given.shown()));
        return false;
    }

    /// Returns `--help` or `--version` if one of them was given.
    private static @Nullable String readArguments(Stack<String> args, GivenFlags flags) throws UsageException {
        while (!args.isEmpty() && args.peek().matches("(?s)--?[^-].*")) {
            String word = args.pop();
            int equals = word.indexOf('=');
            String given = (equals < 0 ? word : word.substring(0, equals)).replaceFirst("^--?", "");
            String value = equals < 0 ? null : word.substring(equals + 1);
            if (given.equals("h") || given.equals("help")) {
                return "--help";
            } else if (given.equals("V") || given.equals("version")) {
                if (value == null || !Boolean.FALSE.equals(GoValues.bool(value))) {
                    return "--version";
                }
            } else if (value != null || isSwitch(canonical(given))) {
                flags.add(given, value == null ? "true" : value, SourceKind.FLAG, "--" + given);
            } else {
                flags.add(given, args.isEmpty() ? null : args.pop(), SourceKind.FLAG, "--" + given);
            }
        }
        return null;
    }

    /// As in etcd, a configuration file replaces all other flags and the environment variables.
    private static GivenFlags fromFile(String path, CommandSpec command, EtcdCommand target) throws UsageException {
        target.useConfigFile(path);
        GivenFlags flags = new GivenFlags(command, target);
        ConfigFile file = ConfigFile.read(path, "--config-file", ConfigFile.Dialect.ETCD);
        if (file.hasMoreDocuments()) {
            target.ignore("--config-file: the text after the first YAML document");
        }
        for (EtcdSetting entry : EtcdConfigFile.settings(file)) {
            FileSetting setting = entry.setting();
            String name = canonical(setting.flag());
            boolean isMisplaced = entry.inSection() != SECTION_ONLY.matcher(name).matches() && !ANYWHERE.matcher(name).matches();
            OptionSpec option = isMisplaced || name.equals(Settings.CONFIG_FILE) ? null : flags.settings.option(name);
            if (option != null) {
                flags.add(setting.flag(), value(setting, option), SourceKind.FILE, setting.position());
            } else if (REFUSED.containsKey(name) && !isMisplaced) {
                flags.add(setting.flag(), setting.bool(), SourceKind.FILE, setting.position());
            } else {
                // etcd ignores unknown names in the file, and settings for TLS outside of their sections
                target.ignore("--" + setting.flag());
            }
        }
        return flags;
    }

    private static String value(FileSetting setting, OptionSpec option) throws UsageException {
        if (option.isMultiValue()) {
            return setting.list();
        }
        if (DURATIONS.contains(canonical(setting.flag()))) {
            return setting.duration();
        }
        return Settings.isBoolean(option) ? setting.bool() : Settings.isNumber(option) ? setting.number() : setting.text();
    }

    /// Translates a value from Go's spelling to picocli's.
    private static String translate(OptionSpec option, GivenValue given) throws UsageException {
        String value = given.value();
        if (Settings.isBoolean(option)) {
            Boolean bool = GoValues.bool(value);
            if (bool == null) {
                throw new UsageException(given.where() + ": '" + value + "' is not true or false");
            }
            return bool.toString();
        }
        if (Settings.isNumber(option)) {
            BigInteger number = GoValues.integer(value);
            if (number == null) {
                throw new UsageException(given.where() + ": '" + value + "' is not a whole number of at most 64 bits");
            }
            // etcd's numbers are wider; in practice, the largest one of this type is no limit either
            BigInteger max = BigInteger.valueOf(Settings.numberMax(option));
            return number.min(max).max(max.negate()).toString();
        }
        return value;
    }

    /// The flags that were given, including those that have no effect, by name without the `experimental-` prefix.
    private static final class GivenFlags {
        private final Settings settings;
        private final EtcdCommand target;
        private final Map<String, String> givenNames = new HashMap<>();

        private GivenFlags(CommandSpec command, EtcdCommand target) {
            settings = new Settings(command, VARIABLE_PREFIX);
            this.target = target;
        }

        /// @param value  null if it is missing
        /// @param source the flag or the line of the file, for error messages
        private void add(String given, @Nullable String value, SourceKind kind, String source) throws UsageException {
            String name = canonical(given);
            boolean hasEffect = settings.option(name) != null;
            if (!hasEffect && !isIgnored(name)) {
                throw new UsageException("Unknown option: '--" + given + "'");
            }
            if (value == null) {
                throw new UsageException(source + ": the value is missing; write it as --" + given + "=VALUE");
            }
            String previous = givenNames.put(name, given);
            if (previous != null && !previous.equals(given)) {
                throw new UsageException("--" + previous + " and --" + given + " are the same flag; use only --" + name);
            }
            settings.put(new GivenValue(name, value, kind, source));
            if (!hasEffect) {
                target.ignore("--" + given);
            }
        }

        private void requireSupported() throws UsageException {
            for (GivenValue given : settings.given()) {
                String refusal = refusal(given.name(), given.value());
                if (refusal != null) {
                    throw new UsageException(given.where() + ": " + refusal);
                }
            }
        }
    }

    private static String flag(String variable) {
        return Settings.flagOf(variable.substring(VARIABLE_PREFIX.length()));
    }

    /// The environment variables that have no effect.
    static List<String> ignoredVariables(Map<String, String> environment, CommandSpec command) {
        Settings settings = new Settings(command, VARIABLE_PREFIX);
        List<String> ignored = new ArrayList<>();
        for (String variable : new TreeSet<>(environment.keySet())) {
            if (variable.startsWith(VARIABLE_PREFIX) && !environment.get(variable).isEmpty()) {
                String name = canonical(flag(variable));
                String refusal = refusal(name, environment.get(variable));
                if (refusal != null) {
                    throw new ParameterException(command.commandLine(), variable + ": " + refusal);
                }
                if (settings.option(name) == null) {
                    ignored.add(variable);
                }
            }
        }
        return ignored;
    }
}
