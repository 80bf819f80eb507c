package dev.raftd.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a cluster that copies another one, as one member sees it. Only the leader copies; on other members, the lag is 0.
///
/// @param state        [#STANDBY], [#FORWARDING], [#SWITCHING], [#SWITCHED], [#STOPPED] or [#PROMOTED]
/// @param leading      whether this member leads
/// @param revision     the copy's revision
/// @param lagRevisions the revisions that the source had at the last contact, and that the copy lacks
/// @param lagMillis    the age of the oldest of them; without contact, the time since the copy was last known to be complete
/// @param problem      why the copy has stopped, or why this member's calls fail, with the next step; null if they succeed
/// @param verifying    whether a verification was requested and has no result yet
/// @param verification the last result; null for none
/// @param warnings     what would break if the source's clients used this cluster, each with the next step; only on the leader
/// @param lastSwitch   the last request for a switch; null for none
/// @param problemAdvice the parts of `problem`; null without one
/// @param sourceAlarms the alarms that make the source refuse writes, without this copy's fence; only on the leader
public record FollowStatus(String state, SourceStatus source, boolean leading, long revision, long lagRevisions, long lagMillis,
        @Nullable String problem, boolean verifying, @Nullable VerifyResult verification, List<String> warnings,
        @Nullable SwitchStatus lastSwitch, @Nullable Advice problemAdvice, List<Advice> sourceAlarms) {
    /// The cluster follows its source, and refuses changes by clients.
    public static final String STANDBY = "standby";
    /// The cluster follows its source, and sends the changes of its clients there.
    public static final String FORWARDING = "forwarding";
    /// The cluster fences its source, and the changes of its clients wait.
    public static final String SWITCHING = "switching";
    /// The cluster accepts writes, and its leader still observes the fenced source.
    public static final String SWITCHED = "switched";
    /// The cluster keeps its data and refuses changes by clients, but can never follow its source again.
    public static final String STOPPED = "stopped";
    /// The cluster has been a copy, and accepts writes.
    public static final String PROMOTED = "promoted";
    /// A healthy copy lags by milliseconds.
    private static final long LAG_MILLIS_MAX = 10_000;

    /// Members of 0.6.0 and their bundles have only the texts.
    public FollowStatus {
        problemAdvice = problemAdvice == null && problem != null ? StoredTexts.advice(problem) : problemAdvice;
        sourceAlarms = sourceAlarms == null ? StoredTexts.sourceAlarms(warnings) : sourceAlarms;
    }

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

    /// A request for a switch, and how far it has come.
    ///
    /// @param request       the log index of the request
    /// @param step          [#CHECKING], then [#READY], [#REFUSED] or [#PAUSING], then [#DONE], or [#UNDOING] and [#UNDONE]
    /// @param detail        what was checked, or why the switch was refused or undone, with the next step
    /// @param fence         the member id of its CORRUPT alarm on the source, in decimal as etcdctl prints it
    /// @param revision      the source's last revision; 0 unless [#DONE]
    /// @param pauseMillis   how long writes have waited, without the last commit; 0 unless [#DONE]
    /// @param strayRevision the source's highest known revision if it has accepted writes after the switch; otherwise 0
    /// @param strayKeys     the first keys of these writes, quoted; empty for a caller who may not read every key
    /// @param failure       the parts of `detail`; null unless [#REFUSED], [#UNDOING] or [#UNDONE]
    public record SwitchStatus(long request, String step, String detail, String fence, long revision, long pauseMillis, long strayRevision,
            String strayKeys, @Nullable Advice failure) {
        public static final String CHECKING = "checking";
        /// A dry run has passed.
        public static final String READY = "ready";
        /// A check has failed, and nothing was changed.
        public static final String REFUSED = "refused";
        public static final String PAUSING = "pausing";
        /// The switch has failed, and the source may still be fenced.
        public static final String UNDOING = "undoing";
        public static final String UNDONE = "undone";
        public static final String DONE = "done";

        /// Members of 0.6.0 and their bundles have only the detail.
        public SwitchStatus {
            failure = failure == null && hasFailed(step) ? StoredTexts.advice(detail) : failure;
        }

        public static boolean hasFailed(String step) {
            return step.equals(REFUSED) || step.equals(UNDOING) || step.equals(UNDONE);
        }

        public boolean inProgress() {
            return step.equals(CHECKING) || step.equals(PAUSING) || step.equals(UNDOING);
        }
    }

    /// The response to a request for a switch. The [SwitchStatus] with this request answers it.
    public record SwitchRequested(long request) {}

    /// Whether the cluster is still a copy, which applies no change of a client by itself.
    public boolean refusesWrites() {
        return !state.equals(PROMOTED) && !state.equals(SWITCHED);
    }

    /// Whether the cluster applies the changes of its source.
    public boolean followsSource() {
        return refusesWrites() && !state.equals(STOPPED);
    }

    /// Whether a switch may have left its fence on the source, and can neither finish nor clear it.
    ///
    /// @param hasLeader whether this is the status of a leader
    public boolean mayBlockSource(boolean hasLeader) {
        boolean isUndoing = refusesWrites() && lastSwitch != null && lastSwitch.step().equals(SwitchStatus.UNDOING);
        return hasLeader ? isUndoing && problem != null : isUndoing || state.equals(SWITCHING);
    }

    /// Whether the copy has stopped, fails or lags.
    public boolean needsAttention() {
        return problem != null || lagMillis > LAG_MILLIS_MAX;
    }
}
