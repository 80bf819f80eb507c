package dev.raftd.server.command;

import dev.raftd.server.command.ConfigFile.FileSetting;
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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// Completes the flags of `raftd start` with `RAFTD_` variables, and then with the configuration file.
/// Unlike etcd, it combines all three sources, and rejects a file with an unknown or repeated key.
final class StartSettings implements IParameterPreprocessor {
    static final String VARIABLE_PREFIX = "RAFTD_";
    /// The name under which another command includes the options of `raftd start`.
    static final String MIXIN = "start";
    private static final Set<String> HELP = Set.of("-h", "--help", "-V", "--version");

    /// The part of a command that declares the settings.
    static CommandSpec table(CommandSpec command) {
        return command.mixins().getOrDefault(MIXIN, command);
    }

    /// `RAFTD_LOG` is the deprecated name of `RAFTD_LOG_LEVEL`.
    static List<String> variableSpellings(String name) {
        return name.equals("log-level") ? List.of(name, "log") : List.of(name);
    }

    @Override
    public boolean preprocess(Stack<String> args, CommandSpec command, @Nullable ArgSpec unused, Map<String, Object> info) {
        if (args.stream().anyMatch(HELP::contains)) {
            return false;
        }
        StartSources sources = ((StartCommand) table(command).userObject()).sources();
        Settings settings = new Settings(table(command), VARIABLE_PREFIX);
        try {
            addFlags(args.reversed(), command, settings);
            settings.addVariables(sources.environment(), StartSettings::variableSpellings);
            GivenValue file = settings.configFile(sources.environment());
            if (file != null) {
                addFile(file, settings);
            }
            // the flags are still among the arguments
            List<GivenValue> others = settings.given().stream().filter(given -> given.kind() != SourceKind.FLAG).toList();
            Settings.push(settings.arguments(others, StartSettings::translate), args, command);
        } catch (UsageException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
        sources.use(settings);
        return false;
    }

    /// Records the flags. Picocli parses them afterwards, and reports unknown and repeated ones.
    private static void addFlags(List<String> words, CommandSpec command, Settings settings) throws UsageException {
        for (int i = 0; i < words.size(); i++) {
            String[] parts = words.get(i).split("=", 2);
            OptionSpec option = parts[0].startsWith("--") ? settings.option(parts[0].substring(2)) : null;
            if (option == null) {
                continue;
            }
            String value = parts.length == 2 ? parts[1] : "true";
            if (parts.length == 1 && option.arity().min() > 0) {
                if (i + 1 == words.size() || command.optionsMap().containsKey(words.get(i + 1).split("=", 2)[0])) {
                    throw new UsageException(parts[0] + ": the value is missing; write it as " + parts[0] + "=" + option.paramLabel());
                }
                value = words.get(i + 1);
            } else if (parts.length == 1 && option.arity().max() > 0 && i + 1 < words.size() && !words.get(i + 1).startsWith("-")) {
                value = words.get(i + 1);
            }
            GivenValue earlier = option.isMultiValue() ? settings.given(Settings.name(option)) : null;
            settings.put(new GivenValue(Settings.name(option), earlier == null ? value : earlier.value() + "," + value, SourceKind.FLAG,
                    parts[0]));
        }
    }

    private static void addFile(GivenValue path, Settings settings) throws UsageException {
        ConfigFile file = ConfigFile.read(path.value(), path.source(), ConfigFile.Dialect.START);
        if (file.hasMoreDocuments()) {
            throw new UsageException(path.value() + " contains more than one YAML document; remove the '---' between them");
        }
        List<String> faults = new ArrayList<>();
        Map<String, FileSetting> seen = new HashMap<>();
        for (FileSetting entry : file.settings()) {
            OptionSpec option = settings.option(entry.flag());
            if (option == null) {
                faults.add(entry.position() + ": unknown key '" + entry.flag() + "'; " + advice(entry.flag(), settings));
                continue;
            }
            String name = Settings.name(option);
            FileSetting alias = seen.put(name, entry);
            if (alias != null) {
                faults.add(entry.where() + " is already set as " + alias.flag() + " at " + alias.position() + "; remove one of them");
            } else if (name.equals(Settings.CONFIG_FILE)) {
                faults.add(entry.where() + ": a file cannot include another one; remove this key");
            } else if (!entry.isEmpty()) {
                String value = !option.isMultiValue() ? entry.text() : option.paramLabel().contains("=") ? entry.pairs() : entry.list();
                // a block scalar ends with a line break
                settings.put(new GivenValue(name, value.stripTrailing(), SourceKind.FILE, entry.position()));
            }
        }
        if (!faults.isEmpty()) {
            throw new UsageException(String.join("; ", faults));
        }
    }

    private static String advice(String key, Settings settings) {
        String similar = SimilarNames.closest(key, settings.options().stream().map(Settings::name).toList());
        return similar == null ? "remove it, or use the name of an option" : "did you mean '" + similar + "'?";
    }

    /// Numbers are decimal, as in a flag, so `010` is ten.
    private static String translate(OptionSpec option, GivenValue given) throws UsageException {
        String value = given.value();
        if (!value.isEmpty() && Settings.isBoolean(option)) {
            Boolean bool = GoValues.bool(ConfigFile.flagBool(value));
            if (bool == null) {
                throw new UsageException(given.where() + ": '" + given.shown() + "' is not a boolean; use true or false");
            }
            return bool.toString();
        }
        if (!value.isEmpty() && Settings.isNumber(option)) {
            String number = ConfigFile.flagDecimal(value);
            if (!number.matches("-?\\d+") || new BigInteger(number).abs().compareTo(BigInteger.valueOf(Settings.numberMax(option))) > 0) {
                throw new UsageException(given.where() + ": '" + given.shown() + "' is not a valid number; use a whole number of at most "
                        + Settings.numberMax(option));
            }
            return number;
        }
        return value;
    }
}
