package dev.raftd.server.start.startup;

import dev.raftd.MemberIds;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.PeerState.Phase;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.store.log.Identity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The stage of [StartPlan#of] for an empty founder at whose peer URL another cluster has had a member. With that cluster's token, it has
/// lost its data. With another one, an operator may be replacing the cluster member by member.
///
/// Silence alone never ends the wait, because the old members may only be restarting.
record SuccessorRules(StartSettings settings, StartPlan.AskSuccessors asked, Map<String, PeerState> peers) {
    StartPlan decide() throws LostDataException {
        ClusterConfig cluster = settings.cluster();
        long clusterId = DerivedIds.cluster(cluster.peers(), cluster.token());
        String oldCluster = "cluster " + Identity.hex(asked.oldClusterId());
        Predicate<PeerState> isOld = peer -> peer.phase() == Phase.RUNNING && peer.clusterId() == asked.oldClusterId();
        // a cluster that was restored, recovered or enlarged has another id than its list gives
        List<String> sameToken = urls(isOld.and(peer -> peer.tokenHash() == DerivedIds.token(cluster.token())));
        if (!sameToken.isEmpty()) {
            throw LostDataException.stillExpected("the listed member at " + sameToken.getFirst() + " runs " + oldCluster + ", in which "
                    + MemberIds.member(asked.formerId()) + " has run at this peer URL", asked.formerId(), settings.dir());
        }
        // the default proves nothing, because a running member with a numeric id no longer needs its token
        Set<Long> unknown = Set.of(0L, DerivedIds.token(ClusterConfig.TOKEN_WITH_IDS));
        boolean hasOtherToken = asked.hasOtherToken() || !urls(isOld.and(peer -> !unknown.contains(peer.tokenHash()))).isEmpty();
        int size = cluster.peers().size();
        // if the token may be the same, a majority may have lost its data while a silent member has it
        int needed = hasOtherToken ? MajorityConfig.quorum(size) : size;
        List<String> old = urls(isOld);
        int successors = 1 + urls(peer -> peer.clusterId() == clusterId).size();
        boolean isFounded = !urls(peer -> peer.clusterId() == clusterId && peer.leaderUrl() != null).isEmpty();
        if (isFounded || (old.isEmpty() && successors >= needed)) {
            return new StartPlan.ReadDirectory();
        }
        String finding = old.isEmpty()
                ? oldCluster + " no longer answers, but only " + successors + " of the " + needed
                        + " members that must replace it are ready"
                : oldCluster + " still runs at " + String.join(", ", old);
        return new StartPlan.WaitToFound(detail(finding), new PeerState(Phase.LOST, clusterId, List.of(), null, 0),
                new StartPlan.AskSuccessors(asked.oldClusterId(), asked.formerId(), hasOtherToken));
    }

    private String detail(String finding) {
        String toStay = "if this member belongs to that cluster, check " + settings.tokenOption() + ", and restart it with its original "
                + "--data-dir or, if that is lost, with --join after 'raftctl members replace " + MemberIds.text(asked.formerId())
                + " NEW=URL'";
        String toReplace = "only to give up that cluster and its data, stop its members, and start them empty with this list and token";
        return settings.cluster().name() + " is empty, and waits to found a new cluster: " + finding + "; " + toStay + "; " + toReplace;
    }

    private List<String> urls(Predicate<PeerState> condition) {
        return peers.entrySet().stream().filter(answer -> condition.test(answer.getValue())).map(Map.Entry::getKey).sorted().toList();
    }
}
