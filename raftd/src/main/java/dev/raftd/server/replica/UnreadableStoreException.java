package dev.raftd.server.replica;

import dev.raftd.raftpb.CodecException;

/// A snapshot file is valid, but contains no store that this version can read: it was written by a newer version, or there is a bug.
public final class UnreadableStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreadableStoreException(long index, CodecException cause) {
        super("the snapshot of index " + index + " contains no readable store: " + cause.getMessage(), cause);
    }
}
