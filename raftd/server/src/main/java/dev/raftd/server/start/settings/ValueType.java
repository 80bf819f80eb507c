package dev.raftd.server.start.settings;

import dev.raftd.server.base.exit.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// How the text of a setting becomes its value.
///
/// @param label stands for the value in the help
record ValueType<T>(String label, Shape shape, Parser<T> parser) {
    static final ValueType<Boolean> SWITCH = new ValueType<>("BOOL", Shape.SWITCH, (_, text) -> Boolean.valueOf(text));
    static final ValueType<Integer> INT = new ValueType<>("N", Shape.INT, (_, text) -> Integer.valueOf(text));
    static final ValueType<Long> LONG = new ValueType<>("N", Shape.LONG, (_, text) -> Long.valueOf(text));
    static final ValueType<Duration> TIME = new ValueType<>("TIME", Shape.TEXT, OptionValues::duration);
    /// As in etcd, a negative duration has the same effect as zero.
    static final ValueType<Duration> TIME_OR_ZERO = new ValueType<>("TIME", Shape.TEXT,
            (flag, text) -> Collections.max(List.of(OptionValues.duration(flag, text), Duration.ZERO)));
    static final ValueType<Long> SIZE = new ValueType<>("SIZE", Shape.TEXT, OptionValues::size);
    static final ValueType<Path> DIR = new ValueType<>("DIR", Shape.TEXT, OptionValues::path);
    static final ValueType<Path> DIR_AS_GIVEN = new ValueType<>("DIR", Shape.TEXT, OptionValues::pathAsGiven);
    static final ValueType<Path> FILE = new ValueType<>("FILE", Shape.TEXT, OptionValues::pathAsGiven);

    /// The dialects spell the values of these kinds differently. A parser receives them in plain form: `true`, `1000`, `a,b`.
    enum Shape {
        SWITCH,
        INT,
        LONG,
        LIST,
        TEXT
    }

    interface Parser<T> {
        T parse(String flag, String text) throws UsageException;
    }

    static ValueType<String> text(String label) {
        return new ValueType<>(label, Shape.TEXT, (_, text) -> text);
    }

    static ValueType<List<String>> list(String label) {
        return new ValueType<>(label, Shape.LIST, (_, text) -> List.of(text.split(",")));
    }

    /// One of the words, in any case.
    static ValueType<String> choice(String label, String... words) {
        return new ValueType<>(label, Shape.TEXT, (flag, text) -> Stream.of(words).filter(text::equalsIgnoreCase).findFirst()
                .orElseThrow(() -> new UsageException(flag + ": '" + text + "' is not " + String.join(" or ", words))));
    }

    ValueType<T> labelled(String newLabel) {
        return new ValueType<>(newLabel, shape, parser);
    }
}
