package dev.raftd.server.replica.storage;

import dev.raftd.raftpb.CodecException;

/// A snapshot file is valid, but the store in it is not. This indicates a bug or faulty memory.
public final class UnreadableStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreadableStoreException(long index, CodecException cause) {
        super("the snapshot of index " + index + " contains no readable store: " + cause.getMessage(), cause);
    }
}
