package dev.raftd.it.campaign;

import dev.raftd.api.Paths;
import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import static dev.raftd.it.campaign.OperatorFaults.quick;
import static dev.raftd.it.campaign.OperatorFaults.slow;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;

/// Membership changes that do not complete, and removed members that are started again.
final class MemberChangeFaults {
    private static final int VALUES = 200;
    private static final String VALUE = "x".repeat(100_000);

    private MemberChangeFaults() {}

    static List<OperatorFault> all() {
        return List.of(
                quick("a learner is added and not started", Victim.CLUSTER, CauseCode.UNREACHABLE, scene -> removal(scene, added(scene)))
                        .repairedBy(AdvisedStep.REMOVE),
                slow("a follower is to be replaced by a member that is not started", Victim.CLUSTER, Set.of(CauseCode.UNREACHABLE),
                        scene -> {
                            Host joining = scene.cluster().newHost();
                            accepted(scene, Paths.MEMBERS + "/" + scene.victim().id + "/" + Paths.REPLACE, joining, "");
                            return removal(scene, joining);
                        }).repairedBy(AdvisedStep.REMOVE),
                slow("a learner hangs", Victim.CLUSTER, Set.of(CauseCode.PAUSED), scene -> {
                    Host joining = added(scene);
                    joining.start();
                    scene.cluster().awaitServing(joining, "learner-" + joining.id);
                    joining.pause();
                    return SiteFaults.both(joining::resume, removalOnceServing(scene, joining));
                }).repairedBy(AdvisedStep.RESUME_LEARNER),
                slow("a new member receives data over a slow link", Victim.CLUSTER,
                        Set.of(CauseCode.BEHIND, CauseCode.SNAPSHOT_PENDING, CauseCode.SLOW_NETWORK),
                        scene -> {
                            for (int i = 0; i < VALUES; i++) {
                                scene.victim().member.put("large", VALUE, "large-" + scene.victim().id + "-" + i);
                            }
                            Host joining = added(scene);
                            scene.network().limitInboundRate(joining.id, 2_000);
                            joining.startFully();
                            return SiteFaults.both(() -> scene.network().limitInboundRate(joining.id, 0), removal(scene, joining));
                        }).repairedBy(AdvisedStep.REPAIR_NETWORK).ifDiagnosedAs(CauseCode.BEHIND, AdvisedStep.WAIT)
                        .ifDiagnosedAs(CauseCode.SNAPSHOT_PENDING, AdvisedStep.WAIT),
                slow("a removed member is started again", Victim.CLUSTER, Set.of(CauseCode.NOTHING_WAITS, CauseCode.IN_FLIGHT), scene -> {
                    Host joining = added(scene);
                    joining.start();
                    scene.cluster().awaitServing(joining, "removed-" + joining.id);
                    joining.expectRemoval();
                    scene.cluster().send(member -> member.delete(Paths.MEMBERS + "/" + joining.id));
                    scene.cluster().await("the removed member to end", () -> joining.member.exitStatus() != null);
                    joining.start();
                    return joining::remove;
                }));
    }

    static Host added(Scene scene) throws IOException, InterruptedException {
        Host joining = scene.cluster().newHost();
        accepted(scene, Paths.MEMBERS, joining, ",\"learner\":true");
        return joining;
    }

    private static void accepted(Scene scene, String path, Host joining, String more) throws IOException, InterruptedException {
        String body = "{\"id\":" + joining.id + ",\"peerUrl\":\"" + joining.location.advertisedPeerUrl() + "\"" + more + "}";
        HttpResponse<String> answer = scene.cluster().send(member -> member.post(path, body));
        if (answer == null || answer.statusCode() != 200) {
            throw new IOException("POST " + path + " " + body + ": " + (answer == null ? "no answer" : answer.body()));
        }
    }

    /// Waits until the repaired new member serves requests, and then removes it, so that the cluster has three members again.
    static ActiveFault removalOnceServing(Scene scene, Host joining) {
        return SiteFaults.both(() -> scene.cluster().awaitServing(joining, "repaired-" + joining.id), removal(scene, joining));
    }

    static ActiveFault removal(Scene scene, Host joining) {
        return () -> {
            if (!MembershipNemesis.remove(scene.cluster(), joining)) {
                throw new IOException(joining + " cannot be removed");
            }
        };
    }
}
