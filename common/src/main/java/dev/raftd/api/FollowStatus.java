package dev.raftd.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a cluster that copies another one, as one member sees it. Only the leader copies; on other members, the lag is 0.
///
/// @param state        [#STANDBY], [#STOPPED] or [#PROMOTED]
/// @param leading      whether this member leads
/// @param revision     the copy's revision
/// @param lagRevisions the revisions that the source had at the last contact, and that the copy lacks
/// @param lagMillis    the age of the oldest of them; without contact, the time since the copy was last known to be complete
/// @param problem      why the copy has stopped, or why this member's calls fail, with the next step; null if they succeed
/// @param verifying    whether a verification was requested and has no result yet
/// @param verification the last result; null for none
/// @param warnings     what would break if the source's clients used this cluster, each with the next step; only on the leader
public record FollowStatus(String state, SourceStatus source, boolean leading, long revision, long lagRevisions, long lagMillis,
        @Nullable String problem, boolean verifying, @Nullable VerifyResult verification, List<String> warnings) {
    /// The cluster follows its source, and refuses changes by clients.
    public static final String STANDBY = "standby";
    /// The cluster keeps its data and refuses changes by clients, but can never follow its source again.
    public static final String STOPPED = "stopped";
    /// The cluster has been a copy, and accepts writes.
    public static final String PROMOTED = "promoted";
    /// A healthy copy lags by milliseconds.
    private static final long LAG_MILLIS_MAX = 10_000;

    /// @param clusterId     16 hex digits
    /// @param version       the version of etcd that it reports; null unless this member has reached it
    /// @param revision      its highest known revision
    /// @param contactMillis the time of the last contact, since 1970; up to ten seconds too early unless this member leads
    public record SourceStatus(List<String> urls, String clusterId, @Nullable String version, long revision, long contactMillis) {}

    /// @param request    the log index of the request that it answers
    /// @param timeMillis since 1970
    /// @param verdict    `equal`, `different`, or `unknown` if the comparison could not be completed
    /// @param revision   the revision at which the hashes were compared; 0 if they were not
    public record VerifyResult(long request, long timeMillis, String verdict, long revision, String detail) {
        public static final String EQUAL = "equal";
    }

    /// The response to a request for a verification. A [VerifyResult] with this or a later request answers it.
    public record VerifyRequested(long request) {}

    /// Whether the cluster is still a copy, which refuses changes by clients.
    public boolean refusesWrites() {
        return !state.equals(PROMOTED);
    }

    /// Whether the copy has stopped, fails or lags.
    public boolean needsAttention() {
        return problem != null || lagMillis > LAG_MILLIS_MAX;
    }
}
