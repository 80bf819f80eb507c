package dev.raftd.ctl.membership;

import dev.raftd.api.Evidence;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Margin;
import java.util.List;
import java.util.Optional;

/// Lists the members. If a learner is about to become a voter, asks the leader, which knows the learner's progress.
public final class MembersSurvey {
    private MembersSurvey() {}

    public static MembersResponse collect(Cluster cluster) throws RequestException {
        MembersResponse answer = new MemberClient(cluster).list();
        Optional<String> leaderUrl = answer.members().stream().filter(m -> m.leader() && m.clientUrl() != null).map(Member::clientUrl)
                .findFirst();
        if (leaderUrl.isEmpty() || answer.members().stream().noneMatch(MembersSurvey::lacksProgress)) {
            return answer;
        }
        try {
            return new MemberClient(cluster.with(List.of(new Endpoint(leaderUrl.get())), cluster.timeout())).list();
        } catch (RequestException | IllegalArgumentException e) {
            return answer; // contains everything except the learner's progress
        }
    }

    /// The drained members, as far as the connected member knows; empty if it does not say.
    public static List<Long> drained(Cluster cluster) {
        return new DiagnosisClient(cluster).why(cluster.connected(), 0,
                cluster.timeout()) instanceof Attempt.Answered<Evidence>(Evidence own)
                        ? Margin.of(new ClusterEvidence(List.of(own), List.of())).drained().stream().toList()
                        : List.of();
    }

    private static boolean lacksProgress(Member member) {
        PendingRole pendingRole = member.pendingRole();
        return pendingRole != null && pendingRole.becomes().equals(PendingRole.VOTER) && pendingRole.waitsFor() == null;
    }
}
