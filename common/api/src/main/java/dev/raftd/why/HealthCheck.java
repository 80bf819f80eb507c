package dev.raftd.why;

import dev.raftd.api.Evidence;
import dev.raftd.condition.Effects;
import dev.raftd.why.Why.WhyQuestion;
import java.util.Set;

/// A diagnosis with its severity, for monitoring.
public record HealthCheck(Severity severity, Diagnosis diagnosis) {
    /// Causes with which writes or linearizable reads fail even if the members work and reach each other.
    private static final Set<CauseCode> OUTAGES = Set.of(CauseCode.MAJORITY_LOST, CauseCode.QUORUM_LOST, CauseCode.STORE_FULL,
            CauseCode.UNCOMMITTED_LIMIT, CauseCode.SOURCE_FENCED, CauseCode.COPY_STOPPED);
    /// The default request timeout. A write that needs a member this far behind times out.
    private static final long LAG_MILLIS_MAX = 5_000;

    public enum Severity {
        OK,
        /// The diagnosis has a cause, but the cluster serves reads and writes.
        WARNING,
        /// Writes or linearizable reads fail.
        CRITICAL
    }

    /// Most causes are harmless on one follower and an outage on a majority, so the severity depends on the quorum, not on the code.
    ///
    /// @throws IllegalArgumentException if no member answered
    public static HealthCheck of(ClusterEvidence survey) {
        Diagnosis diagnosis = Why.diagnose(survey, new WhyQuestion.Newest());
        if (diagnosis.healthy()) {
            return new HealthCheck(Severity.OK, diagnosis);
        }
        boolean isOutage = survey.evidence().isEmpty() || diagnosis.causes().stream().map(Cause::code).anyMatch(OUTAGES::contains)
                || !acceptsWrites(new ClusterState(survey));
        return new HealthCheck(isOutage ? Severity.CRITICAL : Severity.WARNING, diagnosis);
    }

    private static boolean acceptsWrites(ClusterState state) {
        return state.members().stream().noneMatch(member -> Effects.any(member, effects -> effects.severity == Effects.Severity.CLUSTER))
                && !new CopyTrouble(state).isForwardingRefused() && canCommit(state);
    }

    private static boolean canCommit(ClusterState state) {
        Evidence leader = state.leader();
        if (leader == null) {
            return state.reportedLeader().isPresent();
        }
        return !isLoopStuck(leader) && !leader.writer().full() && state.voters().stream().anyMatch(id -> serves(state, leader, id))
                && state.hasQuorum(id -> canAppend(state, id) && (id == leader.id() || keepsUp(state, leader, id)));
    }

    /// Members that refuse all requests may still form a quorum.
    private static boolean serves(ClusterState state, Evidence leader, long id) {
        Evidence member = state.member(id);
        return member == null ? keepsUp(state, leader, id) : !Effects.any(member, effects -> effects.severity == Effects.Severity.MEMBER);
    }

    private static boolean isLoopStuck(Evidence member) {
        return member.loop().turnMillis() >= member.electionMillis();
    }

    /// A member that did not answer raftctl may still answer the leader.
    private static boolean canAppend(ClusterState state, long id) {
        Evidence member = state.member(id);
        return member == null
                || !(isLoopStuck(member) || Effects.any(member, Effects::isWithdrawn)
                        || member.writer().full() || outlastsRequests(member));
    }

    /// Writes still succeed while a sync takes less than their timeout.
    private static boolean outlastsRequests(Evidence member) {
        long stalledMillis = member.writer().stalledMillis();
        return stalledMillis >= member.electionMillis() && Math.max(stalledMillis, member.writer().syncs().lastMillis()) >= LAG_MILLIS_MAX;
    }

    private static boolean keepsUp(ClusterState state, Evidence leader, long id) {
        Evidence.LeaderEvidence leading = leader.leading();
        return state.heardAgoMillis(leader, id).filter(ago -> ago <= leader.electionMillis()).isPresent()
                && (leading == null || leading.lags().stream().noneMatch(lag -> lag.peer() == id && lag.millis() >= LAG_MILLIS_MAX));
    }
}
