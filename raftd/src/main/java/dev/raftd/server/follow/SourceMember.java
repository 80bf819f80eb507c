package dev.raftd.server.follow;

import dev.raftd.api.KeyValue;
import dev.raftd.server.kv.ImportedUsers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A connection to one member of the source. Every method blocks, changes no data, and verifies the cluster id of its response. Confined
/// to one thread.
public interface SourceMember extends AutoCloseable {
    /// Opens connections. Thread-safe.
    @FunctionalInterface
    interface Dialer {
        /// @param clusterId 0 for any
        SourceMember connect(String url, long clusterId) throws SourceException;
    }

    /// @param quotaBytes 0 if the version does not report it
    /// @param alarms     such as `NOSPACE`
    record Facts(long clusterId, String version, boolean isLeader, long quotaBytes, List<String> alarms) {}

    record AuthVersion(boolean isEnabled, long revision) {}

    /// @param compacted 0 if nothing was compacted
    record KeysHash(int hash, long revision, long compacted) {}

    /// A watch on all keys.
    interface EventStream extends AutoCloseable {
        /// Waits for the next response.
        Response next() throws SourceException;

        /// Makes the current or the next call of [#next] fail. Thread-safe, and does not block.
        void cancel();

        @Override
        void close();
    }

    /// @param events     in order; version 0 stands for a deletion
    /// @param isFragment whether the last revision may continue in the next response
    /// @param compacted  the source's compacted revision if that has ended the watch; otherwise 0
    record Response(List<KeyValue> events, boolean isFragment, long compacted) {}

    /// As of the connect or the last [#refresh].
    Facts facts();

    Facts refresh() throws SourceException;

    int voters() throws SourceException;

    /// The revision according to a linearizable read. Afterwards, this member has applied everything that was complete before the call.
    long revision() throws SourceException;

    /// The compacted revision if `revision` is no longer readable; otherwise 0.
    long compactedAbove(long revision) throws SourceException;

    /// The ids of the leases on this member.
    List<Long> leases() throws SourceException;

    /// The granted time to live; 0 if the lease does not exist.
    long leaseSeconds(long id) throws SourceException;

    /// Null for etcd 3.4, which does not report it.
    @Nullable
    AuthVersion authVersion() throws SourceException;

    /// Downloads a whole snapshot, because no other call returns the hashes of passwords.
    ImportedUsers users() throws SourceException;

    /// etcd's `HashKV` at the current revision. It blocks the writes through this member while it runs.
    KeysHash hash() throws SourceException;

    /// The member ends the watch if it loses its leader.
    EventStream watch(long firstRevision) throws SourceException;

    @Override
    void close();
}
