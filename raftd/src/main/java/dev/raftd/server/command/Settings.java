package dev.raftd.server.command;

import dev.raftd.server.process.UsageException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The settings of `raftd start` or `raftd etcd`, and the values that flags, environment variables and a file give them.
///
/// The table of settings is the command's list of options, so a new option is also a variable and a key of the file. Every value
/// reaches picocli as `--name=value`, and is converted and validated like a flag.
final class Settings {
    static final String CONFIG_FILE = "config-file";
    static final String HIDDEN = "(hidden)";

    /// Options whose empty value differs from their default.
    private static final Set<String> MAY_BE_EMPTY = Set.of("cluster-token", "initial-cluster-token", "auth-token");
    private static final Pattern SECRET = Pattern.compile(".*(secret|password|passphrase).*|.*-(key|token)");
    /// Paths, and tokens that are only names.
    private static final Pattern NOT_SECRET = Pattern.compile(".*-file|(initial-)?cluster-token|auth-token");
    /// A secret key for S3 may contain slashes.
    private static final Pattern URL_USER = Pattern.compile("(?<=://)([^/,\\s]*:[^,\\s]*|[^/,\\s]+)(?=@)");

    /// In the order of priority.
    enum SourceKind {
        FLAG,
        VARIABLE,
        FILE
    }

    /// @param name   name of the flag, without dashes in front
    /// @param value  a list is separated by commas
    /// @param source the flag, the variable, or the file and the line
    record GivenValue(String name, String value, SourceKind kind, String source) {
        /// The start of an error message about this value.
        String where() {
            return kind == SourceKind.FILE ? source + ": " + name : source;
        }

        /// The value without secrets.
        String shown() {
            return isSecret(name) ? HIDDEN : URL_USER.matcher(value).replaceAll(HIDDEN);
        }
    }

    /// Translates a single value to the spelling that picocli reads.
    interface Spelling {
        String translate(OptionSpec option, GivenValue given) throws UsageException;
    }

    private final CommandSpec command;
    private final String variablePrefix;
    private final Map<String, GivenValue> given = new LinkedHashMap<>();

    Settings(CommandSpec command, String variablePrefix) {
        this.command = command;
        this.variablePrefix = variablePrefix;
    }

    /// All options except `--help` and `--version`.
    List<OptionSpec> options() {
        return command.options().stream().filter(Settings::isSetting).toList();
    }

    /// The option with this name or alias.
    @Nullable
    OptionSpec option(String name) {
        OptionSpec option = command.optionsMap().get("--" + name);
        return option != null && isSetting(option) ? option : null;
    }

    private static boolean isSetting(OptionSpec option) {
        return !option.usageHelp() && !option.versionHelp();
    }

    /// The option's name and then its aliases, without dashes in front.
    static List<String> names(OptionSpec option) {
        return Stream.of(option.names()).filter(name -> name.startsWith("--")).map(name -> name.substring(2)).toList();
    }

    static String name(OptionSpec option) {
        return names(option).getFirst();
    }

    static boolean isSecret(String name) {
        return SECRET.matcher(name).matches() && !NOT_SECRET.matcher(name).matches();
    }

    static boolean isBoolean(OptionSpec option) {
        return option.type() == boolean.class || option.type() == Boolean.class;
    }

    /// False for a number with a unit, such as a size.
    static boolean isNumber(OptionSpec option) {
        return option.converters().length == 0 && (option.type() == long.class || option.type() == Long.class || isInt(option));
    }

    static long numberMax(OptionSpec option) {
        return isInt(option) ? Integer.MAX_VALUE : Long.MAX_VALUE;
    }

    private static boolean isInt(OptionSpec option) {
        return option.type() == int.class || option.type() == Integer.class;
    }

    String variable(String name) {
        return variablePrefix + name.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /// The flag name for a variable's name without its prefix.
    static String flagOf(String variable) {
        return variable.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Collection<GivenValue> given() {
        return given.values();
    }

    @Nullable
    GivenValue given(String name) {
        return given.get(name);
    }

    /// Keeps a value from a source with higher priority, and replaces any other.
    void put(GivenValue value) {
        given.merge(value.name(), value, (earlier, later) -> earlier.kind().compareTo(later.kind()) < 0 ? earlier : later);
    }

    /// Adds the variables of the options that have no value yet. An empty variable is unset.
    ///
    /// @param spellings the flag names whose variables stand for a name; the first one that is set applies
    void addVariables(Map<String, String> environment, Function<String, List<String>> spellings) {
        for (OptionSpec option : options()) {
            for (String spelling : names(option).stream().flatMap(name -> spellings.apply(name).stream()).toList()) {
                String value = environment.getOrDefault(variable(spelling), "");
                if (!value.isEmpty()) {
                    given.putIfAbsent(name(option), new GivenValue(name(option), value, SourceKind.VARIABLE, variable(spelling)));
                }
            }
        }
    }

    /// The path of the configuration file, from its flag or else from its variable.
    @Nullable
    GivenValue configFile(Map<String, String> environment) {
        GivenValue flag = given.get(CONFIG_FILE);
        if (flag != null && !flag.value().isEmpty()) {
            return flag;
        }
        String path = environment.getOrDefault(variable(CONFIG_FILE), "");
        return path.isEmpty() ? null : new GivenValue(CONFIG_FILE, path, SourceKind.VARIABLE, variable(CONFIG_FILE));
    }

    /// The arguments for picocli. Empty text and empty lists stand for the default.
    List<String> arguments(Collection<GivenValue> values, Spelling spelling) throws UsageException {
        List<String> arguments = new ArrayList<>();
        for (GivenValue value : values) {
            OptionSpec option = option(value.name());
            if (option != null && option.isMultiValue()) {
                Stream.of(value.value().split(",", -1)).map(String::strip).filter(item -> !item.isEmpty()).distinct()
                        .forEach(item -> arguments.add("--" + value.name() + "=" + item));
            } else if (option != null) {
                String text = spelling.translate(option, value);
                if (!text.isEmpty() || MAY_BE_EMPTY.contains(value.name())) {
                    arguments.add("--" + value.name() + "=" + text);
                }
            }
        }
        return arguments;
    }

    /// Puts the arguments in front of those that picocli has yet to parse.
    @SuppressWarnings("JdkObsolete") // picocli passes a Stack
    static void push(List<String> arguments, Stack<String> args, CommandSpec command) {
        // a value may look like a flag
        command.parser().allowOptionsAsOptionParameters(true);
        arguments.reversed().forEach(args::push);
    }
}
