package dev.raftd.server.command;

import dev.raftd.server.command.ConfigFile.FileSetting;
import dev.raftd.server.process.UsageException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// Completes the flags of `raftd restore` and `raftd recover` with a member's settings. The variables and the configuration file apply
/// as they do for `raftd start` or `raftd etcd`, and a flag overrides both.
final class MemberDefaults implements IParameterPreprocessor {
    static final String HELP = "Configuration file of the member, for 'raftd start' or 'raftd etcd'. It and the RAFTD_ or ETCD_ variables "
            + "give the defaults for the member, the list of members, the data directory and the archive.";
    private static final Set<String> START = Set.of("id", "peers", "join", "cluster-token", "data-dir", "self-repair");
    private static final Set<String> ETCD = Set.of("name", "initial-cluster", "initial-advertise-peer-urls", "initial-cluster-token",
            "data-dir", "self-repair");
    private static final Set<String> MEMBER_FLAGS = Set.of("id", "name", "data-dir");
    private static final Set<String> S3_KEYS = Set.of("backup-s3-access-key", "backup-s3-secret-key", "backup-s3-credentials-file");

    private final Map<String, String> environment;

    MemberDefaults() {
        this(System.getenv());
    }

    MemberDefaults(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public boolean preprocess(Stack<String> args, CommandSpec command, @Nullable ArgSpec unused, Map<String, Object> info) {
        Map<String, String> flags = flags(args.reversed(), command);
        if (flags.containsKey("help") || flags.containsKey("version")) {
            return false;
        }
        try {
            // scripts that name the member must not depend on the variables around them
            boolean isExplicit = !flags.containsKey(Settings.CONFIG_FILE) && !Collections.disjoint(flags.keySet(), MEMBER_FLAGS);
            Map<String, String> settings = isExplicit ? s3Variables() : settings(flags);
            if (settings.containsKey("join") && !flags.containsKey("peers") && command.optionsMap().containsKey("--peers")) {
                throw new UsageException("the member's settings have --join instead of a list of members; add --peers with all members");
            }
            if (!Collections.disjoint(flags.keySet(), S3_KEYS)) {
                settings.keySet().removeAll(S3_KEYS);
            }
            settings.computeIfPresent("self-repair", (_, value) -> String.valueOf(GoValues.bool(ConfigFile.flagBool(value))));
            settings.keySet().removeIf(name -> flags.containsKey(name) || !command.optionsMap().containsKey("--" + name));
            if (!settings.isEmpty()) {
                Settings.push(settings.entrySet().stream().map(e -> "--" + e.getKey() + "=" + e.getValue()).toList(), args, command);
            }
        } catch (UsageException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
        return false;
    }

    /// The given flags under each of their names.
    private static Map<String, String> flags(List<String> words, CommandSpec command) {
        Map<String, String> flags = new HashMap<>();
        for (int i = 0; i < words.size(); i++) {
            String[] parts = words.get(i).split("=", 2);
            OptionSpec option = command.optionsMap().get(parts[0]);
            if (option != null) {
                String value = parts.length == 2 ? parts[1] : i + 1 < words.size() ? words.get(i + 1) : "";
                Settings.names(option).forEach(name -> flags.put(name, value));
            }
        }
        return flags;
    }

    private Map<String, String> settings(Map<String, String> flags) throws UsageException {
        Map<String, String> startVariables = variables(StartSettings.VARIABLE_PREFIX);
        Map<String, String> start = file(flags, startVariables);
        start.putAll(startVariables);
        if (flags.containsKey("id") || (start.containsKey("id") && !flags.containsKey("name"))) {
            if (start.containsKey("peers")) {
                start.putIfAbsent("cluster-token", StartCommand.DEFAULT_TOKEN);
            }
            return select(start, START, "id", flags);
        }
        Map<String, String> etcdVariables = variables("ETCD_");
        Map<String, String> file = file(flags, etcdVariables);
        Map<String, String> etcd = select(file.isEmpty() ? etcdVariables : file, ETCD, "name", flags);
        select(start, Set.of(), "id", flags).forEach(etcd::putIfAbsent);
        return etcd;
    }

    /// Keeps the settings of the archive, and those of the member unless a flag names another member.
    private static Map<String, String> select(Map<String, String> all, Set<String> ofMember, String key, Map<String, String> flags) {
        boolean isOtherMember = flags.containsKey(key) && all.containsKey(key) && !Objects.equals(flags.get(key), all.get(key));
        Map<String, String> selected = new TreeMap<>(all);
        selected.keySet().removeIf(name -> !isOfArchive(name) && (isOtherMember || !ofMember.contains(name)));
        return selected;
    }

    private static boolean isOfArchive(String name) {
        return name.equals("backup-to") || name.startsWith(LaunchOptions.S3_PREFIX);
    }

    private Map<String, String> s3Variables() {
        Map<String, String> settings = variables("ETCD_");
        settings.putAll(variables(StartSettings.VARIABLE_PREFIX));
        settings.keySet().removeIf(name -> !name.startsWith(LaunchOptions.S3_PREFIX));
        return settings;
    }

    private Map<String, String> variables(String prefix) {
        Map<String, String> settings = new HashMap<>();
        environment.forEach((variable, value) -> {
            if (variable.startsWith(prefix) && !value.isEmpty()) {
                settings.put(Settings.flagOf(variable.substring(prefix.length())), value);
            }
        });
        return settings;
    }

    private static Map<String, String> file(Map<String, String> flags, Map<String, String> variables) throws UsageException {
        String path = flags.getOrDefault(Settings.CONFIG_FILE, variables.getOrDefault(Settings.CONFIG_FILE, ""));
        Map<String, String> settings = new HashMap<>();
        if (!path.isEmpty()) {
            for (FileSetting entry : ConfigFile.read(path, "--config-file", ConfigFile.Dialect.ETCD).settings()) {
                String name = entry.flag();
                if (!entry.isEmpty() && (START.contains(name) || ETCD.contains(name) || isOfArchive(name))) {
                    String value = entry.pairs().stripTrailing();
                    // as for the member, empty text stands for the default, except in a token
                    if (!value.isEmpty() || name.endsWith("cluster-token")) {
                        settings.put(name, value);
                    }
                }
            }
        }
        return settings;
    }
}
