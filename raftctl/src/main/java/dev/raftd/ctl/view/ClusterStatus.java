package dev.raftd.ctl.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.api.StateName;
import dev.raftd.api.StatusResponse;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Margin;
import dev.raftd.why.MarginReport;
import dev.raftd.why.ReportedLeader;
import dev.raftd.why.SeparateClusters.AnsweringCluster;
import dev.raftd.why.SeparateClusters;
import dev.raftd.why.Why;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Status reports of all members that answered.
///
/// @param busy           members that answered although their raft loop is busy
/// @param pendingRoles   members whose role is about to change
/// @param reportedLeader the leader according to its followers, if the leader itself did not answer; null otherwise
/// @param clusters       all clusters that answered; the other fields describe only the first
/// @param margin         null unless the leader answered
public record ClusterStatus(List<StatusResponse> members, List<UnreachableMember> unreachable, List<BusyMember> busy,
        List<Member> pendingRoles,
        @Nullable ReportedLeader reportedLeader, List<AnsweringCluster> clusters, @Nullable MarginReport margin, SortedSet<Long> drained) {

    /// A member that did not answer.
    public record UnreachableMember(long id, @Nullable String clientUrl, String reason, @JsonIgnore FailureKind how) {
        String label() {
            return how == FailureKind.TLS ? "TLS failed" : how == FailureKind.NOT_ASKED ? "not asked" : "unreachable";
        }

        boolean reasonHasNextStep() {
            return how == FailureKind.TLS || how == FailureKind.NOT_ASKED;
        }
    }

    /// A member that responds although its raft loop is busy.
    public record BusyMember(long id, String role, long term, long lead) {}

    public static ClusterStatus of(ClusterEvidence all) {
        List<AnsweringCluster> clusters = SeparateClusters.of(all);
        ClusterEvidence survey = new ClusterEvidence(
                all.evidence().stream().filter(e -> e.clusterId().equals(clusters.getFirst().clusterId())).toList(), all.silent());
        List<StatusResponse> members = survey.evidence().stream().map(Evidence::status).filter(Objects::nonNull).toList();
        List<UnreachableMember> unreachable = new ArrayList<>();
        survey.silent().forEach(s -> unreachable.add(new UnreachableMember(s.id(), s.url(), s.detail(), s.how())));
        // another member has forwarded their evidence, so nothing is missing
        unreachable.removeIf(m -> m.how() == FailureKind.NOT_ASKED && survey.evidence().stream().anyMatch(e -> e.id() == m.id()));
        List<BusyMember> busy = survey.evidence().stream().filter(e -> e.status() == null)
                .map(e -> new BusyMember(e.id(), e.role(), e.term(), e.lead())).toList();
        List<Member> pendingRoles = survey.evidence().stream().max(Comparator.comparing((Evidence e) -> e.role().equals(StateName.LEADER))
                .thenComparing(Evidence::term)).map(Evidence::members).orElse(List.of());
        Margin margin = Margin.of(survey);
        return new ClusterStatus(members, List.copyOf(unreachable), busy,
                pendingRoles.stream().filter(m -> m.pendingRole() != null).toList(), Why.reportedLeader(survey).orElse(null), clusters,
                margin.report().orElse(null), margin.drained());
    }

    /// Leaves out the other members, and keeps what describes the whole cluster.
    public ClusterStatus only(long id) {
        return new ClusterStatus(members.stream().filter(m -> m.self().id() == id).toList(),
                unreachable.stream().filter(m -> m.id() == id).toList(), busy.stream().filter(m -> m.id() == id).toList(),
                pendingRoles.stream().filter(m -> m.id() == id).toList(), reportedLeader, clusters, margin,
                drained.stream().filter(m -> m == id).collect(Collectors.toCollection(TreeSet::new)));
    }

    /// The members without a status. The leader's may have come through a follower.
    List<Long> unreported() {
        return Stream.concat(unreachable.stream().map(UnreachableMember::id), busy.stream().map(BusyMember::id))
                .filter(id -> members.stream().noneMatch(member -> member.self().id() == id)).distinct().sorted(Long::compareUnsigned)
                .toList();
    }

    /// The leader with the highest term. A deposed leader may still report the leader role.
    Optional<StatusResponse> leader() {
        return members.stream().filter(s -> s.raft().role().equals(StateName.LEADER)).max(Comparator.comparingLong(s -> s.raft().term()));
    }
}
