package dev.raftd.lab;

/// Parses unsigned decimal numbers like Go's `strconv.ParseUint`: digits only, at most 2^64-1.
final class Uint64 {
    private Uint64() {}

    /// @throws NumberFormatException with Go's message: `invalid syntax` or `value out of range`
    static long parse(String text) {
        if (text.isEmpty() || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new NumberFormatException("invalid syntax");
        }
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw new NumberFormatException("value out of range");
        }
    }
}
