package dev.raftd.lab;

import java.util.List;
import java.util.Set;

/// One argument of a directive: `key`, `key=value` or `key=(value, value)`.
///
/// @param values empty for `key`, one empty value for `key=`
public record Argument(String key, List<String> values) {
    private static final Set<String> TRUE = Set.of("1", "t", "T", "TRUE", "true", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "FALSE", "false", "False");

    public Argument {
        values = List.copyOf(values);
    }

    /// The value at a position, starting at 0.
    public String string(int position) throws TestFailureException {
        if (position >= values.size()) {
            throw new TestFailureException("argument " + key + " has no value");
        }
        return values.get(position);
    }

    public boolean bool(int position) throws TestFailureException {
        String value = string(position);
        if (TRUE.contains(value)) {
            return true;
        }
        if (FALSE.contains(value)) {
            return false;
        }
        throw malformed(value, "boolean");
    }

    public int int32(int position) throws TestFailureException {
        String value = string(position);
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw malformed(value, "number");
        }
    }

    /// An unsigned number; values of 2^63 and above are returned as negative numbers.
    public long uint64(int position) throws TestFailureException {
        return uint64(key, string(position));
    }

    /// The key as an unsigned number, as in a list of node ids.
    public long uint64Key() throws TestFailureException {
        return uint64(key, key);
    }

    private static long uint64(String key, String value) throws TestFailureException {
        try {
            return Uint64.parse(value);
        } catch (NumberFormatException e) {
            throw new TestFailureException("argument " + key + ": \"" + value + "\" is not a number: " + e.getMessage());
        }
    }

    private TestFailureException malformed(String value, String wanted) {
        return new TestFailureException("argument " + key + ": \"" + value + "\" is not a " + wanted);
    }
}
