package dev.raftd.ctl.condition;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A field that conditions can compare.
///
/// @param values   reads the field's values as [Long] or [String]: none if the field is absent, several if it covers several members
/// @param matchAll whether a comparison must hold for all values instead of at least one
/// @param words    possible values; empty for any word, null for a number
/// @param minimums reads a permanent lower bound for each value; empty if there is no such bound
public record Field<S>(Function<S, List<?>> values, boolean matchAll, @Nullable List<String> words, Function<S, List<?>> minimums) {
    public static final List<String> BOOLEANS = List.of("false", "true");

    /// Reads the single value of a field; null if there is none.
    @FunctionalInterface
    public interface ValueReader<S> {
        @Nullable
        Object of(S subject);
    }

    public static <S> Field<S> number(ValueReader<S> read) {
        return new Field<>(one(read), false, null, _ -> List.of());
    }

    public static <S> Field<S> word(List<String> words, ValueReader<S> read) {
        return new Field<>(one(read), false, words, _ -> List.of());
    }

    private static <S> Function<S, List<?>> one(ValueReader<S> read) {
        return subject -> {
            Object value = read.of(subject);
            return value == null ? List.of() : List.of(value);
        };
    }
}
