package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.Member;
import dev.raftd.api.StateName;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.Why;
import dev.raftd.why.Why.WhyQuestion;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Diagnoses the cluster once a second with this member's own evidence, and records an incident when the first cause of `raftctl why`
/// changes. A follower records nothing, because its leader knows more. Confined to one thread.
final class LocalDiagnosis {
    static final String CODE = "why";
    /// Under load, the followers always lack the newest entries. That is a problem only if they still lack them a second later.
    private static final Set<CauseCode> LAG_CODES = EnumSet.of(CauseCode.BEHIND, CauseCode.WINDOW_FULL);
    /// These causes are part of a normal election.
    private static final Set<CauseCode> ELECTION_CODES = EnumSet.of(CauseCode.SPLIT_VOTE, CauseCode.PRE_VOTE_REJECTED, CauseCode.LEASE_HELD,
            CauseCode.ELECTION_RUNNING);
    /// A normal election ends within this many election timeouts, even after a split vote.
    private static final int ELECTION_TIMEOUTS_MAX = 3;

    private final IncidentLog log;
    /// The cause found a second ago, null if nothing was waiting.
    private @Nullable Cause previous;
    private @Nullable Cause recorded;
    private @Nullable Incident openIncident;
    /// The log's last index a second ago.
    private long previousIndex;
    private long secondsWithoutLeader;

    LocalDiagnosis(IncidentLog log) {
        this.log = log;
    }

    /// Called once a second. A cause is recorded if it lasts for two calls.
    ///
    /// @param evidence this member's evidence, null if it follows a leader or there is none yet
    void sample(@Nullable Evidence evidence, long nowMillis) {
        secondsWithoutLeader = evidence != null && evidence.lead() == 0 ? secondsWithoutLeader + 1 : 0;
        Cause cause = evidence == null ? null : firstCause(evidence);
        if (isSame(cause, previous) && !isSame(cause, recorded)) {
            change(cause, nowMillis);
        }
        previous = cause;
        previousIndex = evidence == null || evidence.status() == null ? 0 : evidence.status().log().lastIndex();
    }

    private void change(@Nullable Cause next, long nowMillis) {
        if (openIncident != null) {
            log.add(openIncident.ended(nowMillis));
        }
        openIncident = next == null ? null : new Incident(nowMillis, CODE, next.member(), next.code() + ": " + next.sentence());
        if (openIncident != null) {
            log.add(openIncident);
        }
        recorded = next;
    }

    private static boolean isSame(@Nullable Cause one, @Nullable Cause other) {
        return one == null || other == null ? one == other : one.code() == other.code() && one.member() == other.member();
    }

    private @Nullable Cause firstCause(Evidence own) {
        if (own.role().equals(StateName.LEADER)) {
            return problems(own).filter(cause -> !LAG_CODES.contains(cause.code()) || !hasPreviousEntry(own, cause.member())).findFirst()
                    .orElse(null);
        }
        // a member that is waiting to join knows no voters yet
        if (secondsWithoutLeader * 1_000 <= ELECTION_TIMEOUTS_MAX * own.electionMillis() || own.members().isEmpty()) {
            return null;
        }
        return problems(own).filter(cause -> !ELECTION_CODES.contains(cause.code())).findFirst().map(LocalDiagnosis::asOwnView)
                .orElse(null);
    }

    private static Stream<Cause> problems(Evidence own) {
        Diagnosis diagnosis = Why.diagnose(new ClusterEvidence(List.of(own), silent(own)), new WhyQuestion.Newest());
        // IN_FLIGHT and the codes after it do not indicate a problem
        return diagnosis.causes().stream().filter(cause -> cause.code().compareTo(CauseCode.IN_FLIGHT) < 0);
    }

    /// One member cannot tell stopped voters from a firewall that rejects its connections. It never records `quorum_lost`, because the
    /// help for that code mentions `raftd recover`.
    private static Cause asOwnView(Cause cause) {
        boolean isQuorumLost = cause.code() == CauseCode.QUORUM_LOST;
        CauseCode code = isQuorumLost ? CauseCode.ISOLATED : cause.code();
        String sentence = isQuorumLost ? "no majority is reachable from here" : cause.sentence();
        return new Cause(code, cause.member(), sentence + " (as seen by this member, which has no leader)", code.next(), List.of(), 0);
    }

    private boolean hasPreviousEntry(Evidence leader, long member) {
        return leader.status() != null
                && leader.status().peers().stream().anyMatch(peer -> peer.id() == member && peer.match() >= previousIndex);
    }

    /// The members that this member has not heard from for an election timeout. `raftctl` would not reach most of them either.
    private static List<SilentMember> silent(Evidence own) {
        List<SilentMember> silent = new ArrayList<>();
        for (Link link : own.links()) {
            boolean isHeard = own.heard().stream()
                    .anyMatch(heard -> heard.peer() == link.peer() && heard.agoMillis() <= own.electionMillis());
            if (!isHeard) {
                silent.add(new SilentMember(link.peer(), clientUrl(own, link.peer()), failure(link), "this member has not heard from it"));
            }
        }
        return silent;
    }

    private static FailureKind failure(Link link) {
        if (link.connected()) {
            return FailureKind.NO_ANSWER;
        }
        return link.cause().equals("connection_refused") ? FailureKind.REFUSED : FailureKind.UNREACHABLE;
    }

    private static @Nullable String clientUrl(Evidence own, long id) {
        return own.members().stream().filter(member -> member.id() == id).findFirst().map(Member::clientUrl).orElse(null);
    }
}
