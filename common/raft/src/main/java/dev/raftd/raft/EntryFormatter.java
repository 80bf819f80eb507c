package dev.raftd.raft;

/// Formats an entry's data for display.
@FunctionalInterface
public interface EntryFormatter {
    /// A quoted string in which unprintable characters are escaped.
    EntryFormatter QUOTED = Describe::quoted;

    /// One line for `data`; may be empty.
    String format(byte[] data);
}
