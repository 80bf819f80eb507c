package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;

import dev.raftd.server.base.exit.UsageException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values that flags, variables and a file give to the settings, with their origins. Confined to one thread.
public final class Sources {
    private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--([a-z][a-z0-9-]*)");

    private final Dialect dialect;
    private final Map<String, String> environment;
    /// By raftd's name of the setting. Includes the flags of etcd that have no effect.
    private final Map<String, GivenValue> given = new LinkedHashMap<>();
    /// The values that lost to another spelling of their setting.
    private final Map<String, GivenValue> overridden = new HashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    public Sources(Dialect dialect, Map<String, String> environment) {
        this.dialect = dialect;
        this.environment = environment;
    }

    /// Takes the settings from the front of the words, and stops at any other word.
    public void readFlags(Deque<String> words) throws UsageException {
        dialect.syntax.readFlags(words, this);
    }

    /// Call it after the last flag.
    public void readVariablesAndFile() throws UsageException {
        dialect.syntax.readVariablesAndFile(this);
    }

    public Dialect dialect() {
        return dialect;
    }

    Map<String, String> environment() {
        return environment;
    }

    /// Keeps a value from a source with higher priority, and replaces any other.
    void put(GivenValue value) {
        Setting<?> setting = SettingTable.find(value.name());
        given.merge(setting == null ? value.name() : setting.name(), value, (earlier, later) -> {
            boolean keeps = earlier.kind().compareTo(later.kind()) < 0;
            GivenValue winner = keeps ? earlier : later;
            GivenValue loser = keeps ? later : earlier;
            if (!winner.name().equals(loser.name())) {
                overridden.putIfAbsent(loser.name(), loser);
                warn(winner.where() + " and " + loser.where() + " are the same setting; using '" + winner.shown() + "'");
            }
            return winner;
        });
    }

    /// Adds the variables of all settings, and returns the other variables with the dialect's prefix.
    List<GivenValue> putVariables() {
        List<GivenValue> others = dialect.variables(environment);
        for (Setting<?> setting : others.isEmpty() ? List.<Setting<?>>of() : SettingTable.all()) {
            for (String name : setting.names(dialect).reversed()) {
                for (String alias : dialect.syntax.variablesFor(name).reversed()) {
                    String variable = dialect.variable(alias);
                    if (others.removeIf(other -> other.source().equals(variable))) {
                        put(new GivenValue(name, environment.getOrDefault(variable, ""), GivenValue.SourceKind.VARIABLE, variable));
                    }
                }
            }
        }
        return others;
    }

    /// The path of the configuration file. Its variable also applies if the flag is empty.
    @Nullable
    GivenValue configFile() {
        String variable = dialect.variable(SettingTable.CONFIG_FILE.name());
        return Stream.concat(Stream.ofNullable(given(SettingTable.CONFIG_FILE)),
                dialect.variables(environment).stream().filter(value -> value.source().equals(variable)))
                .filter(path -> !path.value().isEmpty()).findFirst().orElse(null);
    }

    void clear() {
        given.clear();
        overridden.clear();
        warnings.clear();
    }

    public void warn(String text) {
        warnings.add(text);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public List<GivenValue> given() {
        return List.copyOf(given.values());
    }

    @Nullable
    GivenValue given(Setting<?> setting) {
        return given.get(setting.name());
    }

    /// The value, which must be given or have a default in the table.
    public <T> T get(Setting<T> setting) throws UsageException {
        return Objects.requireNonNull(find(setting), setting.name());
    }

    <T> T get(Setting<T> setting, T derivedDefault) throws UsageException {
        return Objects.requireNonNullElse(find(setting), derivedDefault);
    }

    List<String> list(Setting<List<String>> setting) throws UsageException {
        return get(setting, List.of());
    }

    /// The given value, else the table's default, else null.
    public <T> @Nullable T find(Setting<T> setting) throws UsageException {
        T value = parse(setting, given(setting));
        String fallback = setting.defaultText(dialect);
        return value != null || fallback == null ? value : setting.parse(setting.name(), fallback);
    }

    /// Whether the setting has a value under etcd's name, even if its other name overrides that value.
    boolean hasEtcdSpelling(Setting<?> setting) throws UsageException {
        String name = setting.name(Dialect.ETCD);
        GivenValue value = given(setting);
        return parse(setting, value != null && value.name().equals(name) ? value : overridden.get(name)) != null;
    }

    <T> @Nullable T parse(Setting<T> setting, @Nullable GivenValue value) throws UsageException {
        if (value == null) {
            return null;
        }
        String text = plain(setting, value);
        return text.isEmpty() && !isLiteral(value) && !setting.has(Setting.Trait.MAY_BE_EMPTY) ? null : setting.parse(value.name(), text);
    }

    /// An empty flag of `raftd start` is not unset, so that `--data-dir=$MISSPELLED` fails.
    private boolean isLiteral(GivenValue value) {
        return dialect == Dialect.RAFTD && value.kind() == GivenValue.SourceKind.FLAG;
    }

    /// The text without the dialect's spellings, so `yes` is `true`, and `1e3` is `1000`.
    String plain(Setting<?> setting, GivenValue value) throws UsageException {
        String text = value.value();
        if (text.isEmpty() && dialect == Dialect.RAFTD && !isLiteral(value)) {
            return text;
        }
        boolean hasUnit = text.matches("(?!0[xX]).*[a-zA-Z]");
        return switch (setting.takesEtcdNumber(value.name()) && !hasUnit ? ValueType.Shape.LONG : setting.type().shape()) {
            case SWITCH -> {
                Boolean bool = GoValues.bool(dialect == Dialect.ETCD ? text : text.isEmpty() ? "false" : ConfigFile.flagBool(text));
                check(bool != null, value.where() + ": '" + text + "' is not a boolean; use true or false");
                yield String.valueOf(bool);
            }
            case INT -> Long.toString(dialect.syntax.number(value, Integer.MAX_VALUE));
            case LONG -> Long.toString(dialect.syntax.number(value, Long.MAX_VALUE));
            case LIST -> isLiteral(value)
                    ? text
                    : String.join(",", Stream.of(text.split(",")).map(String::strip).filter(item -> !item.isEmpty()).distinct().toList());
            case TEXT -> text;
        };
    }

    /// The given settings as flags, with the source of those that are not flags. Shows no secrets.
    public String summary() {
        return given.values().stream().map(value -> "--" + value.name() + "=" + value.shown()
                + (value.kind() == GivenValue.SourceKind.FLAG ? "" : " (" + value.source() + ")")).collect(Collectors.joining(" "));
    }

    /// Adds sources and values to an error message that is phrased in terms of flags, and removes secrets.
    ///
    ///     --election: must be at least twice --heartbeat
    ///     raftd.yml:3: election: '1s' must be at least twice --heartbeat (--heartbeat is '2s' from RAFTD_HEARTBEAT)
    public String explain(String message) {
        String text = message;
        for (GivenValue value : given.values()) {
            text = text.replace("'" + value.value() + "'", "'" + value.shown() + "'");
        }
        List<String> notes = new ArrayList<>();
        for (String name : FLAG.matcher(text).results().map(flag -> flag.group(1)).distinct().toList()) {
            Setting<?> setting = SettingTable.find(name);
            GivenValue value = setting == null || setting.equals(SettingTable.CONFIG_FILE) ? null : given(setting);
            String subject = "--" + name + ": ";
            if (value != null && text.startsWith(subject)) {
                String fault = text.substring(subject.length());
                text = value.where() + ": " + (fault.startsWith("must ") ? "'" + value.shown() + "' " : "") + fault;
            } else if (value != null && !value.source().equals("--" + name)) {
                notes.add("--" + name + " is '" + value.shown() + "' from " + value.source());
            }
        }
        return notes.isEmpty() ? text : text + " (" + String.join(", ", notes) + ")";
    }
}
