package dev.raftd.server.membership;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.kv.MemberInfo;
import dev.raftd.server.membership.MemberChange.MemberToAdd;
import dev.raftd.server.membership.PeerProbe.ProbeResult;
import dev.raftd.server.reply.Failure;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Evaluates the result of a [PeerProbe].
public final class PeerUrlCheck {
    private PeerUrlCheck() {}

    /// Adds the result to the assessment.
    public static ChangeAssessment apply(ChangeAssessment a, MemberToAdd newMember, ProbeResult result, String clusterId, MemberView view) {
        String url = newMember.peerUrl();
        return switch (result) {
            case ProbeResult.NoResponse n -> a.withNote("the member is not running yet; "
                    + (view.store().isCopy() ? "add the --follow flags and any --backup-to of the other members, and " : "")
                    + "start it with: raftd start --id "
                    + Long.toUnsignedString(newMember.id()) + " --join " + joinUrl(view) + " --listen-peer " + url
                    + " --listen-client "
                    + clientUrl(url, view.store().members().values()));
            case ProbeResult.Unresolved u -> a.withRefusal(refused("the host name " + u.host() + " cannot be resolved"), true,
                    "the members cannot reach " + MemberIds.member(newMember.id()) + " until its host name can be resolved");
            case ProbeResult.ClusterMember r when !r.clusterId().equals(clusterId) ->
                refused(a, url + " belongs to a member of another cluster (" + r.clusterId() + ")");
            case ProbeResult.ClusterMember r ->
                refused(a, MemberIds.member(r.id()) + " of this cluster is already running at " + url
                        + (newMember instanceof MemberChange.Replace replace && replace.old() == r.id() ? "; stop it first" : ""));
            case ProbeResult.Other o -> refused(a, url + " is not a raftd peer port: " + o.what());
        };
    }

    private static ChangeAssessment refused(ChangeAssessment a, String detail) {
        return a.refusal() == null ? a.withRefusal(refused(detail), false, "") : a;
    }

    private static Failure refused(String detail) {
        return Failure.notApplied(ErrorCode.PEER_URL_REFUSED, detail);
    }

    /// Suggests a client URL: the highest port below the peer port that no other member uses, such as 2379 for 2380.
    private static String clientUrl(String peerUrl, Collection<MemberInfo> members) {
        int colon = peerUrl.lastIndexOf(':');
        if (!peerUrl.substring(colon + 1).matches("\\d+")) {
            return peerUrl + ":2379";
        }
        Set<String> taken = members.stream().flatMap(m -> Stream.of(m.peerUrl(), String.valueOf(m.clientUrl())))
                .collect(Collectors.toSet());
        String host = peerUrl.substring(0, colon + 1);
        int port = Integer.parseInt(peerUrl.substring(colon + 1)) - 1;
        while (taken.contains(host + port)) {
            port--;
        }
        return host + port;
    }

    /// The URL to suggest for `--join`: the leader's peer URL.
    private static String joinUrl(MemberView view) {
        MemberInfo leader = view.store().members().get(view.leader());
        return leader == null ? "URL" : leader.peerUrl();
    }
}
