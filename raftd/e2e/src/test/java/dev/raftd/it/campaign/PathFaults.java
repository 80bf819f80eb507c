package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.IncidentFaults.nftRule;
import static dev.raftd.it.campaign.OnCallFaults.discard;
import static dev.raftd.it.campaign.OnCallFaults.put;
import static dev.raftd.it.campaign.OperatorFaults.lengthy;
import static dev.raftd.it.campaign.OperatorFaults.slow;
import static dev.raftd.it.campaign.SiteFaults.both;
import static dev.raftd.it.campaign.SiteFaults.firewall;

import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/// Faults that a connection attempt does not reveal, because they affect only data, or only large data.
final class PathFaults {
    private static final int LARGE_VALUE_BYTES = 900_000;

    private PathFaults() {}

    static List<OperatorFault> all() {
        return List.of(
                slow("a traffic shaper without a queue holds up large values for a follower", Victim.FOLLOWER,
                        Set.of(CauseCode.SLOW_NETWORK), PathFaults::shapedLink).repairedBy(AdvisedStep.ADD_BANDWIDTH),
                slow("a tunnel between the two remaining members drops large packets", Victim.CLUSTER,
                        Set.of(CauseCode.LARGE_PACKETS_LOST), scene -> {
                            scene.other().kill();
                            return both(firewall(scene, scene.cluster().hosts(),
                                    "ip saddr != " + scene.network().ownAddress() + " meta length > 1400 drop"), scene.other()::start);
                        }).repairedBy(AdvisedStep.CORRECT_MTU),
                slow("a proxy in front of a follower delays data by 150 ms", Victim.FOLLOWER, Set.of(CauseCode.SLOW_NETWORK),
                        PathFaults::delayingProxy).repairedBy(AdvisedStep.CHECK_PROXY),
                lengthy("a follower catches up over a link of 40 Mbit per second", Victim.FOLLOWER, Set.of(CauseCode.BEHIND),
                        PathFaults::catchingUp).repairedBy(AdvisedStep.WAIT));
    }

    /// Only the leader's stream has large packets, so new connections stay fast.
    private static ActiveFault shapedLink(Scene scene) throws IOException, InterruptedException {
        ActiveFault shaper = scene.network().shapeLargePackets(scene.victim().id, 800);
        for (int i = 0; i < 4; i++) {
            put(scene, scene.cluster().awaitLeader(), "shaped", LARGE_VALUE_BYTES);
        }
        return both(shaper, () -> discard(scene, "shaped"));
    }

    private static ActiveFault delayingProxy(Scene scene) throws IOException {
        String target = scene.network().address(scene.victim().id);
        String own = scene.network().ownAddress();
        DelayingProxy proxy = new DelayingProxy(own, target, Namespaces.PEER_PORT, 150);
        ActiveFault all = proxy::close;
        for (Host host : scene.others()) {
            all = both(all, nftRule(host, "nat hook output priority -100", "ip daddr " + target + " dnat to " + own + ":" + proxy.port()));
        }
        scene.network().resetPeerConnections(scene.victim().id);
        return all;
    }

    /// The limit keeps the leader's window of 32 MiB full until the diagnosis. It is several times the write load.
    private static ActiveFault catchingUp(Scene scene) throws IOException, InterruptedException {
        scene.victim().kill();
        Host leader = scene.cluster().awaitLeader();
        for (int i = 0; i < 2_000; i++) {
            put(scene, leader, "missed", 50_000);
        }
        scene.network().limitInboundRate(scene.victim().id, 40_000);
        scene.victim().startFully();
        return both(() -> scene.network().limitInboundRate(scene.victim().id, 0), () -> discard(scene, "missed"));
    }
}
