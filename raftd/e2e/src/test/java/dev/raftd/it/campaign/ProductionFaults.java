package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.OperatorFaults.cut;
import static dev.raftd.it.campaign.OperatorFaults.disk;
import static dev.raftd.it.campaign.OperatorFaults.killed;
import static dev.raftd.it.campaign.OperatorFaults.lengthy;
import static dev.raftd.it.campaign.OperatorFaults.paused;
import static dev.raftd.it.campaign.OperatorFaults.quick;
import static dev.raftd.it.campaign.OperatorFaults.slow;
import static dev.raftd.it.campaign.SiteFaults.NONE;
import static dev.raftd.it.campaign.SiteFaults.SLOW_DISK;
import static dev.raftd.it.campaign.SiteFaults.both;
import static dev.raftd.it.campaign.SiteFaults.firewall;
import static dev.raftd.it.campaign.SiteFaults.repeated;
import static dev.raftd.it.campaign.StartFaults.option;
import static dev.raftd.it.campaign.StartFaults.started;
import static dev.raftd.it.campaign.StartFaults.with;

import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.Injector;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Incidents that are common in production clusters of etcd, and routine work that must not be reported. They were chosen without knowledge
/// of how `raftctl why` is implemented.
final class ProductionFaults {
    /// How long an intermittent fault lasts, and how long it is absent in addition to the pause of [SiteFaults#repeated].
    private static final Duration PHASE = Duration.ofSeconds(2);

    private ProductionFaults() {}

    static List<OperatorFault> all() {
        return Stream.of(options(), networks(), intermittentFaults(), together(), operations()).flatMap(List::stream).toList();
    }

    private static List<OperatorFault> options() {
        return List.of(
                slow("a follower listens for clients on localhost only", Victim.FOLLOWER, Set.of(CauseCode.CLIENT_PORT_SILENT),
                        scene -> option(scene, "--listen-client", "http://127.0.0.1:" + Namespaces.CLIENT_PORT))
                        .repairedBy(AdvisedStep.CORRECT_LISTEN_CLIENT),
                // it may exit before it can notify the others
                slow("a follower is started with the --id of another member", Victim.FOLLOWER,
                        Set.of(CauseCode.EXITED, CauseCode.UNREACHABLE), scene -> option(scene, "--id", Long.toString(scene.other().id)))
                        .repairedBy(AdvisedStep.CORRECT_OPTIONS).ifDiagnosedAs(CauseCode.UNREACHABLE, AdvisedStep.READ_LOG),
                slow("a rollout of a longer --heartbeat and --election has reached one follower", Victim.CLUSTER, NONE,
                        scene -> started(scene.withVictim(scene.other(), scene.victim()),
                                command -> with(with(command, "--heartbeat", "250ms"), "--election", "2500ms"))));
    }

    private static List<OperatorFault> networks() {
        return List.of(
                quick("only the link between the leader and one follower is cut", Victim.FOLLOWER, Set.of(CauseCode.PARTITION),
                        scene -> cut(scene, List.of(scene.cluster().awaitLeader()), true, true)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("a new firewall policy rejects the peer port on all members", Victim.CLUSTER,
                        Set.of(CauseCode.PARTITION, CauseCode.PEER_PORT_SILENT),
                        scene -> firewall(scene, scene.cluster().hosts(), "tcp dport " + Namespaces.PEER_PORT + " reject with tcp reset"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL),
                // like a full connection tracking table; replication continues over the existing connections
                slow("a follower's machine drops new connections and keeps existing ones", Victim.FOLLOWER,
                        Set.of(CauseCode.CLIENT_PORT_SILENT, CauseCode.PEER_PORT_SILENT),
                        scene -> firewall(scene, List.of(scene.victim()), "tcp flags & (syn | ack) == syn drop"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL),
                slow("the leader can send only 512 kbit per second", Victim.LEADER, Set.of(CauseCode.SLOW_NETWORK), scene -> {
                    scene.network().throttle(scene.victim().id);
                    return () -> scene.network().unthrottle(scene.victim().id);
                }).repairedBy(AdvisedStep.REPAIR_NETWORK));
    }

    private static List<OperatorFault> intermittentFaults() {
        return List.of(
                lengthy("a follower is killed again a second after each start", Victim.FOLLOWER,
                        Set.of(CauseCode.UNREACHABLE, CauseCode.EXITED, CauseCode.CRASH_LOOP), scene -> repeated(_ -> {
                            scene.victim().kill();
                            Thread.sleep(PHASE);
                            scene.victim().startFully();
                        })).repairedBy(AdvisedStep.STOP_KILLER).ifDiagnosedAs(CauseCode.UNREACHABLE, AdvisedStep.START_AGAIN)
                        .ifDiagnosedAs(CauseCode.EXITED, AdvisedStep.START_AGAIN),
                lengthy("a follower's virtual machine freezes for 2 s in every 5 s", Victim.FOLLOWER, Set.of(CauseCode.PAUSED),
                        intermittent(scene -> paused(List.of(scene.victim())))).repairedBy(AdvisedStep.THAW),
                lengthy("a follower's switch port is down for 2 s in every 5 s", Victim.FOLLOWER,
                        Set.of(CauseCode.LINK_UNSTABLE, CauseCode.SLOW_NETWORK, CauseCode.UNREACHABLE),
                        intermittent(SiteFaults::unplugged)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                lengthy("a follower's disk stalls for 2 s in every 5 s", Victim.FOLLOWER, SLOW_DISK,
                        intermittent(scene -> disk(scene.victim(), DiskFault.Kind.SLOW_SYNC, (int) PHASE.toMillis())))
                        .repairedBy(AdvisedStep.REPAIR_DISK));
    }

    /// Injects and ends a fault repeatedly.
    private static Injector intermittent(Injector fault) {
        return scene -> repeated(_ -> {
            ActiveFault active = fault.inject(scene);
            Thread.sleep(PHASE);
            active.end();
            Thread.sleep(PHASE);
        });
    }

    private static List<OperatorFault> together() {
        return List.of(
                // the learner delays no write, so the disk matters more
                slow("the leader's disk is slow while a forgotten learner is down", Victim.LEADER, SLOW_DISK, scene -> {
                    ActiveFault learner = MemberChangeFaults.removal(scene, MemberChangeFaults.added(scene));
                    return both(disk(scene.victim(), DiskFault.Kind.SLOW_SYNC, 400), learner);
                }).repairedBy(AdvisedStep.REPAIR_DISK),
                // a majority is running, but cannot commit
                slow("a follower's disk fills up while the other follower is down", Victim.FOLLOWER, Set.of(CauseCode.DISK_FULL),
                        scene -> both(disk(scene.victim(), DiskFault.Kind.FULL, 0), killed(List.of(scene.other()))))
                        .repairedBy(AdvisedStep.FREE_SPACE, AdvisedStep.START_AGAIN));
    }

    private static List<OperatorFault> operations() {
        return List.of(
                quick("a client raises a NOSPACE alarm and does not disarm it", Victim.CLUSTER,
                        Set.of(CauseCode.ALARM, CauseCode.STORE_FULL), scene -> {
                            noSpaceAlarm(scene.victim(), "ACTIVATE");
                            return () -> noSpaceAlarm(scene.victim(), "DEACTIVATE");
                        }).repairedBy(AdvisedStep.DISARM_ALARM),
                lengthy("a backup job saves a snapshot of the leader every 3 s", Victim.CLUSTER, NONE, ProductionFaults::backups),
                slow("a rolling restart has just finished", Victim.CLUSTER, NONE, scene -> {
                    for (Host host : scene.others()) {
                        restart(scene, host);
                    }
                    restart(scene, scene.victim());
                    return () -> {};
                }));
    }

    private static void noSpaceAlarm(Host host, String action) throws IOException, InterruptedException {
        String body = "{\"action\":\"" + action + "\",\"memberID\":\"" + host.id + "\",\"alarm\":\"NOSPACE\"}";
        HttpResponse<String> response = host.member.post("/v3/maintenance/alarm", body);
        if (response.statusCode() != 200) {
            throw new IOException("the alarm request " + body + " failed: " + response.body());
        }
    }

    private static ActiveFault backups(Scene scene) throws IOException, InterruptedException {
        Path file = scene.workspace().dir().resolve(scene.workspace().uniqueName("backup"));
        ActiveFault job = repeated(_ -> {
            Raftctl.run(List.of(scene.victim().location.clientUrl()), "snapshot", "save", "--force", file.toString());
            Thread.sleep(PHASE);
        });
        return both(job, () -> Files.delete(file));
    }

    private static void restart(Scene scene, Host host) throws IOException, InterruptedException {
        host.member.stop();
        host.startFully();
        scene.cluster().awaitServing(host, "restarted-" + host.id);
    }
}
