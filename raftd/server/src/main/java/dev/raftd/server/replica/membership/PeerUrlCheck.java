package dev.raftd.server.replica.membership;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.replica.membership.PeerProbe.ProbeResult;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.MemberChange.MemberToAdd;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.why.JoinCommand;

/// Evaluates the result of a [PeerProbe].
public final class PeerUrlCheck {
    private PeerUrlCheck() {}

    /// Adds the result to the assessment.
    public static ChangeAssessment apply(ChangeAssessment a, MemberToAdd newMember, ProbeResult result, String clusterId, MemberView view) {
        String url = newMember.peerUrl();
        return switch (result) {
            case ProbeResult.NoResponse n -> a.withNote(JoinCommand.NOT_RUNNING
                    + (view.store().isCopy() ? "add the --follow flags and any --backup-to of the other members, and " : "")
                    + "start it with: " + JoinCommand.withoutSettings(newMember.id(), url, view.members()));
            case ProbeResult.Waiting _ -> a.withNote("a process already waits at " + url + "; with --self-repair, it joins by itself");
            case ProbeResult.Unresolved u -> a.withRefusal(refused("the host name " + u.host() + " cannot be resolved"), true,
                    "the members cannot reach " + MemberIds.member(newMember.id()) + " until its host name can be resolved");
            case ProbeResult.ClusterMember r when !r.clusterId().equals(clusterId) ->
                refused(a, url + " belongs to a member of another cluster (" + r.clusterId() + ")");
            case ProbeResult.ClusterMember r ->
                refused(a, MemberIds.member(r.id()) + " of this cluster is already running at " + url
                        + (newMember instanceof MemberChange.Replace replace && replace.old() == r.id() ? "; stop it first" : ""));
            case ProbeResult.TimedOut _ ->
                refused(a, "a process at " + url + " accepts connections, but did not answer in time; stop it, or retry if it is busy");
            case ProbeResult.Other o -> refused(a, url + " is not a raftd peer port: " + o.what());
        };
    }

    private static ChangeAssessment refused(ChangeAssessment a, String detail) {
        return a.refusal() == null ? a.withRefusal(refused(detail), false, "") : a;
    }

    private static Failure refused(String detail) {
        return Failure.notApplied(ErrorCode.PEER_URL_REFUSED, detail);
    }
}
