package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.SettingTable.CLUSTER_TOKEN;
import static dev.raftd.server.start.settings.SettingTable.CONFIG_FILE;
import static dev.raftd.server.start.settings.SettingTable.PEERS;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.ConfigFile.FileSetting;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// Completes the flags of `raftd restore` and `raftd recover` with a member's settings. The variables and the configuration file apply
/// as they do for `raftd start` or `raftd etcd`, and a flag overrides both.
public final class MemberDefaults implements IParameterPreprocessor {
    public static final String HELP = "Configuration file of the member, for 'raftd start' or 'raftd etcd'. It and the RAFTD_ or ETCD_ variables "
            + "give the defaults for the member, the list of members, the data directory and the archive.";
    private static final Set<String> START = Set.of("id", "peers", "join", "cluster-token", "data-dir", "self-repair");
    private static final Set<String> ETCD = Set.of("name", "join", "initial-cluster", "initial-advertise-peer-urls",
            "initial-cluster-token",
            "data-dir", "self-repair");
    private static final Set<String> MEMBER_FLAGS = Set.of("id", "name", "data-dir");
    private static final Set<String> S3_KEYS = Set.of("backup-s3-access-key", "backup-s3-secret-key", "backup-s3-credentials-file");

    private final Map<String, String> environment;
    private final Set<String> warnings = new LinkedHashSet<>();

    public MemberDefaults() {
        this(System.getenv());
    }

    public MemberDefaults(Map<String, String> environment) {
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
            boolean isExplicit = !flags.containsKey(CONFIG_FILE.name()) && !Collections.disjoint(flags.keySet(), MEMBER_FLAGS);
            Map<String, String> settings = isExplicit ? s3Variables() : settings(flags);
            warnings.forEach(warning -> command.commandLine().getErr().println("raftd: warning: " + warning));
            if (settings.containsKey("join") && !flags.containsKey("peers") && command.optionsMap().containsKey("--peers")) {
                throw new UsageException("the member's settings have --join instead of a list of members; add --peers with all members");
            }
            if (!Collections.disjoint(flags.keySet(), S3_KEYS)) {
                settings.keySet().removeAll(S3_KEYS);
            }
            settings.computeIfPresent("self-repair", (_, value) -> String.valueOf(GoValues.bool(ConfigFile.flagBool(value))));
            settings.keySet().removeIf(name -> flags.containsKey(name) || !command.optionsMap().containsKey("--" + name));
            // a value may look like a flag
            command.parser().allowOptionsAsOptionParameters(!settings.isEmpty());
            settings.forEach((name, value) -> args.add("--" + name + "=" + value));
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
                Stream.of(option.names()).forEach(name -> flags.put(name.replaceFirst("^--", ""), value));
            }
        }
        return flags;
    }

    private Map<String, String> settings(Map<String, String> flags) throws UsageException {
        Map<String, String> startVariables = variables(Dialect.RAFTD);
        Map<String, String> start = file(flags, startVariables);
        startVariables.forEach((name, value) -> put(name, value, start));
        Map<String, String> member = start;
        if (!flags.containsKey("id") && (!start.containsKey("id") || flags.containsKey("name"))) {
            Map<String, String> etcdVariables = variables(Dialect.ETCD);
            Map<String, String> file = file(flags, etcdVariables);
            boolean usesStartVariables = (start.containsKey("initial-cluster") || start.containsKey("initial-advertise-peer-urls"))
                    && startVariables.keySet().stream().anyMatch(name -> !isOfArchive(name))
                    && Collections.disjoint(etcdVariables.keySet(), Set.of("name", CONFIG_FILE.name()));
            member = usesStartVariables ? start : file.isEmpty() ? etcdVariables : file;
        }
        boolean byId = flags.containsKey("id") || (member.containsKey("id") && !flags.containsKey("name"));
        // a list by ids is useless for a member with a name, and the other way round
        String list = member.getOrDefault("peers", member.getOrDefault("initial-cluster", ""));
        boolean fits = byId
                ? list.matches("(?s)|\\s*\\d+=.*")
                : !member.containsKey("id") && ("," + list).replaceAll("\\s", "").contains(
                        "," + flags.getOrDefault("name", member.getOrDefault("name", "default")) + "=");
        for (Setting<?> setting : List.of(PEERS, CLUSTER_TOKEN)) {
            List<String> names = setting.names(byId ? Dialect.RAFTD : Dialect.ETCD);
            if (fits && member.containsKey(names.getLast())) {
                member.putIfAbsent(names.getFirst(), member.get(names.getLast()));
            }
        }
        if (byId && member.containsKey("peers")) {
            member.putIfAbsent("cluster-token", ClusterConfig.TOKEN_WITH_IDS);
        }
        Map<String, String> selected = byId ? select(member, START, "id", flags) : select(member, ETCD, "name", flags);
        select(start, Set.of(), "id", flags).forEach(selected::putIfAbsent);
        return selected;
    }

    /// Replaces the setting's value under either name.
    private static void put(String name, String value, Map<String, String> settings) {
        Setting<?> setting = SettingTable.find(name);
        if (setting != null) {
            setting.names(Dialect.RAFTD).forEach(settings::remove);
            settings.put(name, value);
        }
    }

    /// Keeps the settings of the archive, and those of the member unless a flag names another member.
    private static Map<String, String> select(Map<String, String> all, Set<String> ofMember, String key, Map<String, String> flags) {
        boolean isOtherMember = flags.containsKey(key) && all.containsKey(key) && !Objects.equals(flags.get(key), all.get(key));
        Map<String, String> selected = new TreeMap<>(all);
        selected.keySet().removeIf(name -> !isOfArchive(name) && (isOtherMember || !ofMember.contains(name)));
        return selected;
    }

    private static boolean isOfArchive(String name) {
        return name.equals("backup-to") || name.startsWith("backup-s3-");
    }

    private Map<String, String> s3Variables() {
        Map<String, String> settings = variables(Dialect.ETCD);
        settings.putAll(variables(Dialect.RAFTD));
        settings.keySet().removeIf(name -> !name.startsWith("backup-s3-"));
        return settings;
    }

    private Map<String, String> variables(Dialect dialect) {
        Sources sources = new Sources(dialect, environment);
        var _ = sources.putVariables();
        return new HashMap<>(sources.given().stream().collect(Collectors.toMap(GivenValue::name, GivenValue::value)));
    }

    private Map<String, String> file(Map<String, String> flags, Map<String, String> variables) throws UsageException {
        String path = flags.getOrDefault(CONFIG_FILE.name(), variables.getOrDefault(CONFIG_FILE.name(), ""));
        Map<String, String> settings = new HashMap<>();
        if (!path.isEmpty()) {
            for (FileSetting entry : ConfigFile.read(path, "--config-file", Dialect.ETCD).settings()) {
                String name = entry.flag();
                String similar = SettingTable.find(name) == null ? SimilarNames.closest(name) : null;
                if (similar != null && (START.contains(similar) || ETCD.contains(similar) || isOfArchive(similar))) {
                    warnings.add(entry.position() + " has an unknown key, which is ignored; did you mean '" + similar + "'?");
                }
                if (!entry.isEmpty() && (START.contains(name) || ETCD.contains(name) || isOfArchive(name))) {
                    String value = entry.pairs().stripTrailing();
                    // as for the member, empty text stands for the default, except in a token
                    if (!value.isEmpty() || name.endsWith("cluster-token")) {
                        put(name, value, settings);
                    }
                }
            }
        }
        return settings;
    }
}
