package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.condition.Effects;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The last step of every diagnosis of the cluster: it is not healthy while a member refuses writes, has an alarm, or cannot tell. The
/// earlier steps explain most of these states better, but they ask why an entry waits, and a refused write has no entry.
@NullMarked
final class RefusedWrites {
    private RefusedWrites() {}

    static Diagnosis addTo(Diagnosis diagnosis, ClusterState state) {
        // before the causes of single members, because an operator must not repair a cluster that a copy has replaced
        List<Cause> fences = state.members().stream().flatMap(member -> ProcessTrouble.alarmsOf(member)
                .filter(alarm -> Effects.of(alarm) == Effects.FENCED).map(alarm -> ProcessTrouble.cause(member, alarm))).distinct()
                .toList();
        Diagnosis fenced = diagnosis.withProblems(fences, _ -> false);
        if (fenced.healthy()) {
            return fenced.withProblems(state.members().stream().flatMap(RefusedWrites::causes).distinct().toList(), _ -> false);
        }
        // without a leader, no earlier step has listed the alarms
        Stream<Cause> alarms = state.members().stream().map(ProcessTrouble::alarms).flatMap(List::stream)
                .filter(cause -> cause.code() == CauseCode.ALARM);
        return fenced.withCauses(false, Stream.concat(fenced.causes().stream(), alarms).distinct().toList());
    }

    private static Stream<Cause> causes(Evidence member) {
        String name = MemberIds.member(member.id());
        StatusResponse status = member.status();
        if (member.notServingReason() != null) {
            return Stream.of(new Cause(CauseCode.ALARM, member.id(), member.notServingReason() + ": " + name + " refuses requests",
                    "send requests to the other members; if it was not stopped on purpose, its log says why", List.of(), 0));
        }
        if (status == null) {
            return Stream.of(Cause.of(CauseCode.MAILBOX_FULL, member.id(), name + "'s raft loop is too busy to report its state"));
        }
        if (member.lead() == 0) {
            return Stream
                    .of(Cause.of(CauseCode.ELECTION_RUNNING, member.id(), name + " does not know the leader, so it cannot accept writes"));
        }
        return status.alarms().stream().map(alarm -> ProcessTrouble.cause(member, alarm));
    }
}
