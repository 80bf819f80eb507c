package dev.raftd.server.replica.host;

import dev.raftd.raftpb.CodecException;

/// The log or a snapshot was written by a newer raftd, and this version cannot read it.
public final class NewerFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param description such as `command format 7`
    public NewerFormatException(long index, String description) {
        super("entry " + index + " has " + description + ", which this version does not support; use a newer raftd");
    }

    public NewerFormatException(long snapshotIndex, CodecException cause) {
        super("the snapshot of index " + snapshotIndex + " cannot be read: " + cause.getMessage() + "; use a newer raftd", cause);
    }
}
