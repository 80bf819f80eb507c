package dev.raftd.server.replica;

/// The log contains a command written by a newer raftd, which this version cannot apply.
public final class NewerFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NewerFormatException(long index, int format) {
        super("entry " + index + " has command format " + format + ", which this version does not support; use a newer raftd");
    }
}
