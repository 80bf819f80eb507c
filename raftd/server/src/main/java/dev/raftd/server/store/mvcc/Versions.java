package dev.raftd.server.store.mvcc;

import dev.raftd.api.Bytes;
import org.jspecify.annotations.Nullable;

/// All versions of all keys, and small tables. Confined to one writer, the raft loop, except for [#published].
public interface Versions {
    /// The newest version of a key without its value, or null if the key does not exist. Includes writes that are not published yet.
    @Nullable
    VersionMetadata newest(Bytes key);

    /// Adds a put or a tombstone. Its revision and sub-revision must be greater than those of the version added before.
    void add(KeyVersion version);

    /// Changes a key in a store that keeps no history: the key's previous version is dropped, a tombstone is not kept, and the version's
    /// revision becomes the compacted one. Every earlier change must have been made in this way.
    void replace(KeyVersion version);

    /// The row of a table, or null. Includes writes that are not published yet.
    @Nullable
    Bytes row(SystemTable table, Bytes id);

    /// Inserts or replaces a row; null removes it.
    void set(SystemTable table, Bytes id, @Nullable Bytes row);

    /// The writer's own state, including writes that are not published yet. Valid until the next write, on the writer's thread only.
    View writerView();

    /// Ends a batch: makes its writes visible to other threads, at the given position.
    View publish(Position position);

    /// The last published state, as a separate view. May be called on any thread.
    View published();

    /// Compacts incrementally at a revision: each call drops about `budget` old versions. The first call for a revision immediately
    /// raises the oldest readable revision; its budget may be 0.
    ///
    /// @return whether the compaction is complete
    boolean compact(long revision, int budget);

    /// Sets the files with the large values. Call it before any of them is read, and before other threads use the store.
    void attach(ValueFiles files);

    /// The number of views that are not closed yet.
    int openViews();
}
