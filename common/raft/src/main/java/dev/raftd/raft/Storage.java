package dev.raftd.raft;

import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stable part of the log, as the core reads it: the entries `firstIndex..lastIndex` and the preceding snapshot.
///
///     snapshot (index s) | firstIndex ........ lastIndex | unstable (the core's own)
///
/// The core only reads; the application writes when it handles a [Ready]. Data must be readable as soon as it has been reported as stable.
/// The core reads from a single thread, while with asynchronous storage writes another thread may write. An IO error while reading is
/// fatal: implementations must halt the node instead of returning partial data.
public interface Storage {
    /// Result of [#term] for a compacted index.
    long COMPACTED = -1;
    /// Result of [#term] for an index after the last one.
    long UNAVAILABLE = -2;

    /// The state that a node starts from.
    record InitialState(HardState hardState, ConfState confState) {}

    /// The stored state and configuration; both are empty when the node starts for the first time.
    InitialState initialState();

    /// The entries `lo <= index < hi`, limited to `sizeBytesMax` encoded bytes, but always at least one entry. Null if `lo` was compacted.
    /// `hi` must not exceed `lastIndex + 1`.
    @Nullable
    List<Entry> entries(long lo, long hi, long sizeBytesMax);

    /// The term of an entry, including the one at `firstIndex - 1`. [#COMPACTED] for lower indexes, [#UNAVAILABLE] after `lastIndex`.
    long term(long index);

    /// The first index that [#entries] can return; `lastIndex + 1` if there is none.
    long firstIndex();

    /// The last stable index; `firstIndex - 1` if there is none.
    long lastIndex();

    /// The latest snapshot, or null if it is not available right now; the core retries later.
    @Nullable
    Snapshot snapshot();
}
