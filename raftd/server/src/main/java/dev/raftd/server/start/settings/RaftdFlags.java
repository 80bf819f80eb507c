package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;

import dev.raftd.server.base.exit.UsageException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The syntax of `raftd start`. Unlike etcd, it combines flags, variables and the file, and rejects an unknown or repeated key.
final class RaftdFlags implements Dialect.Syntax {
    /// The variables of the start script, and those that Kubernetes sets in every pod for each service whose name starts with `raftd`.
    private static final Pattern OTHER_VARIABLE = Pattern
            .compile(
                    "(?s)RAFTD_(JAVA_OPTS|HOME)=.*|\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://).*");

    @Override
    public void readFlags(Deque<String> words, Sources into) throws UsageException {
        for (Setting<?> setting = next(words); setting != null; setting = next(words)) {
            String[] parts = words.pop().split("=", 2);
            String value = parts.length == 2 ? parts[1] : separateValue(parts[0], setting, words);
            GivenValue earlier = into.given(setting);
            if (earlier != null && earlier.source().equals(parts[0])) {
                check(setting.type().shape() == ValueType.Shape.LIST, "option '" + parts[0] + "' should be specified only once");
                value = earlier.value().replaceFirst(",+$", "") + "," + value;
            }
            into.put(new GivenValue(parts[0].substring(2), value, GivenValue.SourceKind.FLAG, parts[0]));
        }
    }

    private static @Nullable Setting<?> next(Deque<String> words) {
        String word = words.peek();
        return word == null || !word.startsWith("--") ? null : SettingTable.find(word.substring(2).split("=", 2)[0]);
    }

    private static String separateValue(String flag, Setting<?> setting, Deque<String> words) throws UsageException {
        if (setting.type().shape() == ValueType.Shape.SWITCH) {
            boolean hasValue = setting.has(Setting.Trait.SEPARATE_VALUE) && !words.isEmpty() && !words.getFirst().startsWith("-");
            return hasValue ? words.pop() : "true";
        }
        check(!words.isEmpty() && next(words) == null && !words.getFirst().matches("-[hVo-]|--(help|version|output)"),
                flag + ": the value is missing; write it as " + flag + "=" + setting.type().label());
        return words.pop();
    }

    @Override
    public void readVariablesAndFile(Sources into) throws UsageException {
        for (GivenValue other : into.putVariables()) {
            if (!OTHER_VARIABLE.matcher(other.source() + "=" + other.value()).matches()) {
                String similar = SimilarNames.closest(other.name());
                into.warn("the variable " + other.source() + " is unknown and has no effect; "
                        + (similar == null ? "unset it" : "did you mean " + into.dialect().variable(similar) + "?"));
            }
        }
        GivenValue path = into.configFile();
        if (path != null) {
            readFile(path, into);
        }
    }

    private static void readFile(GivenValue path, Sources into) throws UsageException {
        ConfigFile file = ConfigFile.read(path.value(), path.source(), into.dialect());
        check(!file.hasMoreDocuments(), path.value() + " contains more than one YAML document; remove the '---' between them");
        List<String> faults = new ArrayList<>();
        for (ConfigFile.FileSetting entry : file.settings()) {
            Setting<?> setting = SettingTable.find(entry.flag());
            if (setting == null) {
                String similar = SimilarNames.closest(entry.flag());
                faults.add(entry.position() + ": unknown key '" + entry.flag() + "'; "
                        + (similar == null ? "remove it, or use the name of an option" : "did you mean '" + similar + "'?"));
            } else if (setting.equals(SettingTable.CONFIG_FILE)) {
                faults.add(entry.where() + ": a file cannot include another one; remove this key");
            } else if (!entry.isEmpty()) {
                // a block scalar ends with a line break
                into.put(new GivenValue(entry.flag(), entry.textOf(setting).stripTrailing(), GivenValue.SourceKind.FILE, entry.position()));
            }
        }
        check(faults.isEmpty(), String.join("; ", faults));
    }

    @Override
    public List<String> variablesFor(String name) {
        return List.of(name);
    }

    /// Numbers are decimal, so `010` is ten.
    @Override
    public long number(GivenValue given, long max) throws UsageException {
        String number = ConfigFile.flagDecimal(given.value());
        check(number.matches("-?\\d+") && new BigInteger(number).abs().compareTo(BigInteger.valueOf(max)) <= 0,
                given.where() + ": '" + given.shown() + "' is not a valid number; use a whole number of at most " + max);
        return Long.parseLong(number);
    }
}
