package dev.raftd.server.start.settings;

import dev.raftd.server.base.exit.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// One row of the [SettingTable], which alone calls the methods that change it. Names have no dashes in front.
public final class Setting<T> {
    enum Trait {
        /// The value is never shown.
        SECRET,
        /// Empty text is a value, and does not stand for the default.
        MAY_BE_EMPTY,
        /// Zero is allowed although it is below the range.
        ZERO_DISABLES,
        /// As in etcd, zero stands for the default.
        ZERO_IS_DEFAULT,
        /// `raftd start` also takes the value of this switch from the next word.
        SEPARATE_VALUE
    }

    private final String name;
    private final ValueType<T> type;
    private final String help;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private Map<Dialect, String> defaults = Map.of();
    private String etcdName;
    private @Nullable LongFunction<Optional<T>> etcdNumber;
    private @Nullable String min;
    private @Nullable String max;

    Setting(String name, ValueType<T> type, String help) {
        this.name = name;
        this.type = type;
        this.help = help;
        etcdName = name;
    }

    Setting<T> etcd(String otherName) {
        etcdName = otherName;
        return this;
    }

    /// @param number gives the value for a plain number under etcd's name, or none for the default
    Setting<T> etcd(String otherName, LongFunction<Optional<T>> number) {
        etcdNumber = number;
        return etcd(otherName);
    }

    Setting<T> byDefault(String value) {
        return byDefault(value, value);
    }

    Setting<T> byDefault(String inStart, String inEtcd) {
        defaults = Map.of(Dialect.RAFTD, inStart, Dialect.ETCD, inEtcd);
        return this;
    }

    Setting<T> from(String smallest) {
        min = smallest;
        return this;
    }

    Setting<T> upTo(String largest) {
        max = largest;
        return this;
    }

    Setting<T> with(Trait trait) {
        traits.add(trait);
        return this;
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    public String name() {
        return name;
    }

    String name(Dialect dialect) {
        return dialect == Dialect.ETCD ? etcdName : name;
    }

    /// All spellings, that of the dialect first.
    List<String> names(Dialect dialect) {
        return name.equals(etcdName) ? List.of(name) : dialect == Dialect.ETCD ? List.of(etcdName, name) : List.of(name, etcdName);
    }

    ValueType<T> type() {
        return type;
    }

    /// Null if there is no default, or if [MemberConfig] derives it.
    @Nullable
    String defaultText(Dialect dialect) {
        return defaults.getOrDefault(dialect, type.shape() == ValueType.Shape.SWITCH ? "false" : null);
    }

    /// Whether a plain number has etcd's meaning under this name.
    boolean takesEtcdNumber(String spelling) {
        return etcdNumber != null && spelling.equals(etcdName);
    }

    /// The value for a text in plain form; null if it stands for the default.
    @Nullable
    T parse(String spelling, String text) throws UsageException {
        String flag = "--" + spelling;
        T value = etcdNumber != null && takesEtcdNumber(spelling) && text.matches("-?\\d+")
                ? etcdNumber.apply(Long.parseLong(text)).orElse(null)
                : type.parser().parse(flag, text);
        if (value == null || (has(Trait.ZERO_IS_DEFAULT) && amount(value) == 0)) {
            return null;
        }
        if (has(Trait.ZERO_DISABLES) && amount(value) == 0) {
            return value;
        }
        if ((min != null && amount(value) < bound(min)) || (max != null && amount(value) > bound(max))) {
            String range = max == null ? min + " or more" : min == null ? max + " or less" : "between " + min + " and " + max;
            throw new UsageException(flag + ": must be " + range + (has(Trait.ZERO_DISABLES) ? ", or 0 for none" : ""));
        }
        return value;
    }

    private long bound(String text) throws UsageException {
        return amount(type.parser().parse(name, text));
    }

    private long amount(T value) {
        return value instanceof Duration time ? TimeUnit.NANOSECONDS.convert(time) : ((Number) value).longValue();
    }

    /// The option for the help, the man pages and the completions.
    public OptionSpec option(Dialect dialect) {
        String text = defaults.containsKey(dialect) ? help + " (default: " + defaults.get(dialect) + ")." : help + ".";
        boolean isPath = type.label().equals("FILE") || type.label().equals("DIR");
        return OptionSpec.builder(names(dialect).stream().map(spelling -> "--" + spelling).toArray(String[]::new)).description(text)
                .type(type.shape() == ValueType.Shape.SWITCH ? boolean.class : isPath ? Path.class : String.class)
                .paramLabel(type.shape() == ValueType.Shape.LIST ? type.label() + ",..." : type.label()).build();
    }
}
