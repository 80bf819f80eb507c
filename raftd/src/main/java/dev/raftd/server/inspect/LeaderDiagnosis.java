package dev.raftd.server.inspect;

import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.Member;
import dev.raftd.api.StateName;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.Why.WhyQuestion;
import dev.raftd.why.Why;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Diagnoses the cluster once a second with the leader's own evidence, and records an incident when the first cause of `raftctl why`
/// changes. Confined to one thread.
final class LeaderDiagnosis {
    static final String CODE = "why";
    /// Under load, the followers always lack the newest entries. That is a problem only if they still lack them a second later.
    private static final Set<CauseCode> LAG_CODES = EnumSet.of(CauseCode.BEHIND, CauseCode.WINDOW_FULL);

    private final IncidentLog log;
    /// The cause found a second ago, null if nothing was waiting.
    private @Nullable Cause previous;
    private @Nullable Cause recorded;
    private @Nullable Incident openIncident;
    /// The log's last index a second ago.
    private long previousIndex;

    LeaderDiagnosis(IncidentLog log) {
        this.log = log;
    }

    /// Called once a second. A cause is recorded if it lasts for two calls.
    ///
    /// @param evidence this member's evidence, null if there is none yet
    void sample(@Nullable Evidence evidence, long nowMillis) {
        Cause cause = evidence == null || !evidence.role().equals(StateName.LEADER) ? null : firstCause(evidence);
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

    private @Nullable Cause firstCause(Evidence leader) {
        Diagnosis diagnosis = Why.diagnose(new ClusterEvidence(List.of(leader), silent(leader)), new WhyQuestion.Newest());
        // IN_FLIGHT and the codes after it do not indicate a problem
        return diagnosis.causes().stream().filter(cause -> cause.code().compareTo(CauseCode.IN_FLIGHT) < 0)
                .filter(cause -> !LAG_CODES.contains(cause.code()) || !hasPreviousEntry(leader, cause.member())).findFirst().orElse(null);
    }

    private boolean hasPreviousEntry(Evidence leader, long member) {
        return leader.status() != null
                && leader.status().peers().stream().anyMatch(peer -> peer.id() == member && peer.match() >= previousIndex);
    }

    /// The members that the leader has not heard from for an election timeout. `raftctl` would not reach most of them either.
    private static List<SilentMember> silent(Evidence leader) {
        List<SilentMember> silent = new ArrayList<>();
        for (Link link : leader.links()) {
            boolean isHeard = leader.heard().stream()
                    .anyMatch(heard -> heard.peer() == link.peer() && heard.agoMillis() <= leader.electionMillis());
            if (!isHeard) {
                silent.add(
                        new SilentMember(link.peer(), clientUrl(leader, link.peer()), failure(link), "the leader has not heard from it"));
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

    private static @Nullable String clientUrl(Evidence leader, long id) {
        return leader.members().stream().filter(member -> member.id() == id).findFirst().map(Member::clientUrl).orElse(null);
    }
}
