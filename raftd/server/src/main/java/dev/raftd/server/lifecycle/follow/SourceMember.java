package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.ImportedUsers;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A connection to one member of the source. Every method blocks, and verifies the cluster id of its response. Only those of
/// [#changes] change anything. Confined to one thread, except for [#changes], [#lease], and the calls for revisions.
public interface SourceMember extends AutoCloseable {
    /// Opens connections. Thread-safe.
    @FunctionalInterface
    interface Dialer {
        /// @param clusterId 0 for any
        SourceMember connect(String url, long clusterId) throws SourceException;
    }

    /// @param quotaBytes 0 if the version does not report it
    /// @param corruptIds the member ids of the CORRUPT alarms
    record Facts(long clusterId, long memberId, String version, boolean isLeader, long sizeBytes, long quotaBytes, boolean hasSpaceAlarm,
            List<Long> corruptIds) {
        /// Null unless the version is accepted, but unsafe.
        public @Nullable String versionWarning() {
            return version.matches("3\\.(4\\.3[45]|5\\.1[67])(\\D.*)?")
                    ? "etcd " + version + " can lose a deletion at its compacted revision when it restarts, which can stop the copy; "
                            + "upgrade the source to 3.4.36, 3.5.18 or a later release"
                    : null;
        }
    }

    /// @param grantedSeconds   0 if the lease does not exist
    /// @param remainingSeconds rounded towards 0; negative if the lease is overdue or does not exist
    record SourceLease(long grantedSeconds, long remainingSeconds) {
        public boolean exists() {
            return grantedSeconds > 0;
        }
    }

    /// What a member's metrics say about its clients.
    ///
    /// @param otherCalls the calls since its start that no copy has made
    /// @param watches    open streams, including those of the copy; likewise the keep-alives
    /// @param quotaBytes 0 if it is not reported
    /// @param uncountedStreams the streams since its start that are known to be missing from these numbers
    record SourceUse(long otherCalls, long watches, long keepAlives, long quotaBytes, long uncountedStreams) {
        public SourceUse(long otherCalls, long watches, long keepAlives, long quotaBytes) {
            this(otherCalls, watches, keepAlives, quotaBytes, 0);
        }
    }

    record SourceVoter(long id, List<String> clientUrls) {}

    record AuthVersion(boolean isEnabled, long revision) {
        /// Enabling is the only change that keeps the revision.
        public boolean isNewerThan(AuthState other) {
            return revision > other.revision() || (revision == other.revision() && isEnabled && !other.isEnabled());
        }
    }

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

    List<SourceVoter> voters() throws SourceException;

    /// The revision according to a linearizable read. Afterwards, this member has applied everything that was complete before the call.
    long revision() throws SourceException;

    /// Like [#revision], but empty if authentication is enabled.
    OptionalLong revisionIfOpen() throws SourceException;

    /// The compacted revision if `revision` is no longer readable; otherwise 0.
    long compactedAbove(long revision) throws SourceException;

    /// The ids of the leases on this member.
    List<Long> leases() throws SourceException;

    SourceLease lease(long id) throws SourceException;

    /// The number of keys by a linearizable read.
    long keyCount() throws SourceException;

    SourceUse use() throws SourceException;

    SourceChanges changes();

    /// Null for etcd 3.4, which does not report it.
    @Nullable
    AuthVersion authVersion() throws SourceException;

    /// Like [#authVersion], but null only if authentication is disabled.
    default @Nullable AuthVersion requireAuthVersionUnlessOpen() throws SourceException {
        AuthVersion reported = authVersion();
        if (reported == null && revisionIfOpen().isEmpty()) {
            throw new SourceException(SourceException.SourceFault.UNAUTHORIZED,
                    "the source has authentication, but etcd 3.4 does not report changes of users, so a copy cannot enforce them",
                    "upgrade the source to etcd 3.5, or move a snapshot with 'raftd restore'");
        }
        return reported;
    }

    /// Downloads a whole snapshot, because no other call returns the hashes of passwords.
    ImportedUsers users() throws SourceException;

    /// etcd's `HashKV` at the current revision. It blocks the writes through this member while it runs.
    KeysHash hash() throws SourceException;

    /// The first response of a watch on all keys from a revision that exists; empty if that is compacted.
    List<KeyValue> firstEvents(long revision) throws SourceException;

    /// The member ends the watch if it loses its leader.
    EventStream watch(long firstRevision) throws SourceException;

    @Override
    void close();
}
