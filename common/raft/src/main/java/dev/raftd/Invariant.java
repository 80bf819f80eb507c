package dev.raftd;

import java.util.Locale;

/// Assertions that are always enabled. The arguments are primitives so that a passing check allocates nothing.
public final class Invariant {
    private Invariant() {}

    public static void check(boolean holds, String message) {
        if (!holds) {
            throw new InvariantError(message);
        }
    }

    /// @param format a format string with one `%d` or `%x`
    public static void check(boolean holds, String format, long value) {
        if (!holds) {
            throw new InvariantError(String.format(Locale.ROOT, format, value));
        }
    }

    /// @param format a format string with two `%d` or `%x`
    public static void check(boolean holds, String format, long first, long second) {
        if (!holds) {
            throw new InvariantError(String.format(Locale.ROOT, format, first, second));
        }
    }

    /// @param format a format string with three `%d` or `%x`
    public static void check(boolean holds, String format, long first, long second, long third) {
        if (!holds) {
            throw new InvariantError(String.format(Locale.ROOT, format, first, second, third));
        }
    }
}
