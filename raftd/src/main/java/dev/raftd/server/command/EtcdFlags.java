package dev.raftd.server.command;

import dev.raftd.server.UsageException;
import dev.raftd.server.storage.RealDisk;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// Parses etcd's flags as Go does: `--flag=value`, `--flag value`, `-flag=value`, and switches without a value. If a flag is repeated,
/// the last value applies. The default of a flag is its environment variable, such as `ETCD_DATA_DIR`.
///
/// Flags that raftd does not need are accepted with a warning, so that scripts work unchanged. A flag is rejected if ignoring it would
/// make the cluster less secure than the operator expects.
final class EtcdFlags implements IParameterPreprocessor, IDefaultValueProvider {
    private static final String VARIABLE_PREFIX = "ETCD_";
    private static final String EXPERIMENTAL = "experimental-";
    private static final String CONFIG_FILE = "config-file";

    /// Flags that need no value.
    private static final Set<String> SWITCHES = Set.of("auto-tls", "client-cert-auth", "compact-hash-check-enabled", "debug",
            "discovery-insecure-skip-tls-verify", "discovery-insecure-transport", "enable-distributed-tracing", "enable-grpc-gateway",
            "enable-lease-checkpoint", "enable-lease-checkpoint-persist", "enable-log-rotation", "enable-pprof", "enable-v2",
            "force-new-cluster", "initial-corrupt-check", "initial-election-tick-advance", "memory-mlock", "peer-auto-tls",
            "peer-client-cert-auth", "peer-skip-client-san-verification", "pre-vote", "socket-reuse-address", "socket-reuse-port",
            "stop-grpc-service-on-defrag", "strict-reconfig-check", "txn-mode-write-with-shared-buffer", "unsafe-no-fsync");

    /// Flags with a value that have no effect in raftd.
    private static final Set<String> IGNORED = Set.of("auth-token", "auth-token-ttl", "backend-batch-interval", "backend-batch-limit",
            "backend-bbolt-freelist-type", "bcrypt-cost", "cipher-suites", "client-cert-allowed-hostname", "compact-hash-check-time",
            "compaction-batch-limit", "compaction-sleep-interval", "corrupt-check-time", "cors", "discovery-cacert", "discovery-cert",
            "discovery-dial-timeout", "discovery-failure-wait", "discovery-fallback", "discovery-keepalive-time",
            "discovery-keepalive-timeout", "discovery-key", "discovery-password", "discovery-proxy", "discovery-request-timeout",
            "discovery-srv-name", "discovery-token", "discovery-user", "distributed-tracing-address", "distributed-tracing-instance-id",
            "distributed-tracing-sampling-rate", "distributed-tracing-service-name", "downgrade-check-time", "enable-v2v3", "feature-gates",
            "grpc-keepalive-interval", "grpc-keepalive-min-time", "grpc-keepalive-timeout", "log-output", "log-package-levels",
            "log-rotation-config-json", "logger", "max-concurrent-streams", "max-wals", "metrics", "peer-cert-allowed-cn",
            "peer-cert-allowed-hostname", "proxy-dial-timeout", "proxy-failure-wait", "proxy-read-timeout", "proxy-refresh-interval",
            "proxy-write-timeout", "raft-read-timeout", "raft-write-timeout", "self-signed-cert-validity", "tls-max-version",
            "tls-min-version", "wal-dir", "warning-apply-duration");

    /// Duration flags. In a configuration file, etcd reads a plain number for these as nanoseconds.
    private static final Set<String> DURATIONS = Set.of("wait-cluster-ready-timeout", "warning-unary-request-duration",
            "watch-progress-notify-interval");

    private static final String NO_TLS = "raftd does not support TLS yet; remove the flag, and keep the ports on a trusted network";
    private static final String NO_DISCOVERY = "raftd does not support discovery; list the members with --initial-cluster";
    /// Flags that are rejected, with the reason.
    private static final Map<String, String> REFUSED = Map.ofEntries(Map.entry("auto-tls", NO_TLS), Map.entry("cert-file", NO_TLS),
            Map.entry("client-cert-auth", NO_TLS), Map.entry("client-cert-file", NO_TLS), Map.entry("client-crl-file", NO_TLS),
            Map.entry("client-key-file", NO_TLS), Map.entry("key-file", NO_TLS), Map.entry("peer-auto-tls", NO_TLS),
            Map.entry("peer-cert-file", NO_TLS), Map.entry("peer-client-cert-auth", NO_TLS), Map.entry("peer-client-cert-file", NO_TLS),
            Map.entry("peer-client-key-file", NO_TLS), Map.entry("peer-crl-file", NO_TLS), Map.entry("peer-key-file", NO_TLS),
            Map.entry("peer-trusted-ca-file", NO_TLS), Map.entry("trusted-ca-file", NO_TLS),
            Map.entry("discovery", NO_DISCOVERY), Map.entry("discovery-srv", NO_DISCOVERY), Map.entry("discovery-endpoints", NO_DISCOVERY),
            Map.entry("proxy", "raftd has no proxy mode; connect the clients to the members"));

    /// Flags that have no effect, with the message that etcd logs for them. Some programs look for these messages in the log.
    private static final Map<String, String> NOTICES = Map.of(
            "max-snapshots", "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8",
            "v2-deprecation", "--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring "
                    + "user input",
            "bootstrap-defrag-threshold-megabytes", "Skipping defragmentation, because the store is in memory");

    private static String canonical(String name) {
        return name.startsWith(EXPERIMENTAL) ? name.substring(EXPERIMENTAL.length()) : name;
    }

    /// Why a flag with this value is rejected, or null if it is accepted.
    private static @Nullable String refusal(String name, @Nullable String value) {
        return value == null || value.isEmpty() || value.equals(name.equals("proxy") ? "off" : "false") ? null : REFUSED.get(name);
    }

    private static boolean isIgnored(String name) {
        return IGNORED.contains(name) || NOTICES.containsKey(name) || REFUSED.containsKey(name) || SWITCHES.contains(name);
    }

    private static @Nullable OptionSpec option(CommandSpec command, String name) {
        return command.findOption("--" + name);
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
        while (!args.isEmpty() && args.peek().startsWith("-")) {
            String word = args.pop();
            int equals = word.indexOf('=');
            String given = (equals < 0 ? word : word.substring(0, equals)).replaceFirst("^--?", "");
            OptionSpec option = option(command, canonical(given));
            if (option != null && (option.usageHelp() || option.versionHelp()) || given.equals("h")) {
                flags.arguments.put(given, word);
            } else if (equals >= 0) {
                flags.add(given, word.substring(equals + 1));
            } else {
                flags.add(given, SWITCHES.contains(canonical(given)) ? "true" : args.isEmpty() ? null : args.pop());
            }
        }
        String file = flags.values.getOrDefault(CONFIG_FILE, target.environment().get(variable(CONFIG_FILE)));
        if (file != null && !file.isEmpty()) {
            flags = fromFile(file, command, target);
        }
        target.flags().putAll(flags.values);
        new ArrayList<>(flags.arguments.values()).reversed().forEach(args::push);
        return false;
    }

    /// As in etcd, a configuration file replaces all other flags and the environment variables.
    private static GivenFlags fromFile(String file, CommandSpec command, EtcdCommand target) {
        target.ignoreEnvironment();
        GivenFlags flags = new GivenFlags(command, target);
        try {
            EtcdConfigFile.flags(RealDisk.readLines(Path.of(file))).forEach((name, value) -> {
                if (option(command, canonical(name)) != null || REFUSED.containsKey(canonical(name))) {
                    boolean isNanos = DURATIONS.contains(canonical(name)) && value.matches("\\d+");
                    flags.add(name, isNanos ? value + "ns" : value);
                } else {
                    // etcd ignores unknown names in the file
                    target.ignore("--" + name);
                }
            });
        } catch (IOException | InvalidPathException e) {
            throw new ParameterException(command.commandLine(), "--config-file: cannot read '" + file + "': " + e.getMessage());
        } catch (UsageException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
        return flags;
    }

    /// The flags that were given, keyed by name without the `experimental-` prefix.
    private static final class GivenFlags {
        private final CommandSpec command;
        private final EtcdCommand target;
        private final Map<String, String> givenNames = new HashMap<>();
        /// The values of all flags, including those that have no effect.
        private final Map<String, String> values = new LinkedHashMap<>();
        /// The arguments for picocli.
        private final Map<String, String> arguments = new LinkedHashMap<>();

        private GivenFlags(CommandSpec command, EtcdCommand target) {
            this.command = command;
            this.target = target;
        }

        /// @param value null if it is missing, which picocli reports
        private void add(String given, @Nullable String value) {
            String name = canonical(given);
            String previous = givenNames.put(name, given);
            if (previous != null && !previous.equals(given)) {
                throw new ParameterException(command.commandLine(),
                        "--" + previous + " and --" + given + " are the same flag; use only --" + name);
            }
            String refusal = refusal(name, value);
            if (refusal != null) {
                throw new ParameterException(command.commandLine(), "--" + given + ": " + refusal);
            }
            if (value != null) {
                values.put(name, value);
            }
            OptionSpec option = option(command, name);
            if (option == null && isIgnored(name)) {
                target.ignore("--" + given);
            } else {
                arguments.put(name, "--" + (option == null ? given : name) + (value == null ? "" : "=" + value));
            }
        }
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        Map<String, String> environment = ((EtcdCommand) argument.command().userObject()).environment();
        if (!(argument instanceof OptionSpec option) || option.usageHelp() || option.versionHelp()) {
            return null;
        }
        String name = option.longestName().substring(2);
        String value = environment.get(variable(name));
        return value != null ? value : environment.get(variable(EXPERIMENTAL + name));
    }

    private static String flag(String variable) {
        return variable.substring(VARIABLE_PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String variable(String flag) {
        return VARIABLE_PREFIX + flag.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /// The environment variables that have no effect.
    static List<String> ignoredVariables(Map<String, String> environment, CommandSpec command) {
        List<String> ignored = new ArrayList<>();
        for (String variable : new TreeSet<>(environment.keySet())) {
            if (variable.startsWith(VARIABLE_PREFIX)) {
                String name = canonical(flag(variable));
                String refusal = refusal(name, environment.get(variable));
                if (refusal != null) {
                    throw new ParameterException(command.commandLine(), variable + ": " + refusal);
                }
                if (option(command, name) == null) {
                    ignored.add(variable);
                }
            }
        }
        return ignored;
    }
}
