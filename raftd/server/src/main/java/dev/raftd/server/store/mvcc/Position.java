package dev.raftd.server.store.mvcc;

/// Identifies a store state by its position in the log and in the revision history.
///
/// @param index     index of the last applied entry
/// @param term      term of that entry
/// @param revision  revision of the last change; 1 in an empty store
/// @param hash      hash of the state, computed by the caller
/// @param compacted the oldest revision that is readable; 0 before the first compaction
public record Position(long index, long term, long revision, long hash, long compacted) {
    public static final Position EMPTY = new Position(0, 0, 1, 0, 0);
}
