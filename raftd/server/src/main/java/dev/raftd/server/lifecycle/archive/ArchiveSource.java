package dev.raftd.server.lifecycle.archive;

import dev.raftd.raft.Storage;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.TimelineCommand;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The member whose data is archived. Thread-safe. Do not interrupt a caller, because that would close the member's files.
public interface ArchiveSource {
    /// The store after an entry.
    ///
    /// @param hash 0 if it is unknown; the revision is then a lower bound
    record AppliedState(long index, long revision, long hash) {}

    /// A verified snapshot file, which stays readable until it is closed.
    interface LocalSnapshot extends Closeable {
        long sizeBytes();

        /// Reads at `offset` and advances the buffer. Returns -1 at the end.
        int read(ByteBuffer buffer, long offset) throws IOException;
    }

    long clusterId();

    /// The ids of the data directories of all members, as far as this member knows them, including its own.
    Set<Long> directoryIds();

    /// The term in which this member leads and serves requests; 0 if it does not.
    long leadingTerm();

    /// The current term if this member knows its leader; otherwise 0.
    default long ledTerm() {
        return leadingTerm();
    }

    /// Waits until this member has applied all entries that were committed before the call. Returns false if no quorum confirms that.
    boolean awaitCommitted();

    AppliedState applied();

    /// The store's hash after an entry; 0 if this member does not remember it.
    long hashAt(long index);

    Ancestry ancestry();

    /// Waits until the command is applied.
    void commit(TimelineCommand.BeginTenure command) throws IOException;

    /// Reports the losses that this member has found as the leader, but could not commit yet; empty if there are none.
    default void foundLosses(List<Ancestry.LostChanges> losses) {}

    /// Lets clients wait until this member has led for so long, or follows a leader that serves. Call it before the member serves.
    default void beginWait(long millis) {}

    /// Changes that time, unless the wait is over; 0 ends it.
    default void limitWait(long millis) {}

    /// Contains the applied entries, except for those that were truncated.
    Storage log();

    /// The index of the oldest snapshot that the log continues; 0 if there is none.
    long oldestSnapshotIndex();

    /// Returns null if this member has no snapshot at the index.
    @Nullable
    LocalSnapshot openSnapshot(long index) throws IOException;

    /// Waits for a snapshot that contains everything that is applied now.
    LocalSnapshot takeSnapshot() throws IOException;
}
