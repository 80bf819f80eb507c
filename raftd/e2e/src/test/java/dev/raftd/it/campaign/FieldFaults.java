package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.MemberChangeFaults.added;
import static dev.raftd.it.campaign.MemberChangeFaults.removal;
import static dev.raftd.it.campaign.OperatorFaults.cut;
import static dev.raftd.it.campaign.OperatorFaults.data;
import static dev.raftd.it.campaign.OperatorFaults.degrade;
import static dev.raftd.it.campaign.OperatorFaults.disk;
import static dev.raftd.it.campaign.OperatorFaults.killed;
import static dev.raftd.it.campaign.OperatorFaults.lengthy;
import static dev.raftd.it.campaign.OperatorFaults.paused;
import static dev.raftd.it.campaign.OperatorFaults.port;
import static dev.raftd.it.campaign.OperatorFaults.quick;
import static dev.raftd.it.campaign.OperatorFaults.slow;
import static dev.raftd.it.campaign.SiteFaults.NONE;
import static dev.raftd.it.campaign.SiteFaults.SLOW_DISK;
import static dev.raftd.it.campaign.SiteFaults.both;
import static dev.raftd.it.campaign.SiteFaults.clock;
import static dev.raftd.it.campaign.SiteFaults.firewall;
import static dev.raftd.it.campaign.SiteFaults.repeated;
import static dev.raftd.it.campaign.StartFaults.copy;
import static dev.raftd.it.campaign.StartFaults.fresh;
import static dev.raftd.it.campaign.StartFaults.option;
import static dev.raftd.it.campaign.StartFaults.started;
import static dev.raftd.it.campaign.StartFaults.with;

import dev.raftd.it.Member;
import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.Namespaces.Rule;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Incidents and operator mistakes known from running etcd, and harmless events that must not be reported. The faults and their expected
/// causes were chosen from the documents alone, without knowledge of how `raftctl why` is implemented.
final class FieldFaults {
    /// An address that is reserved for documentation, so no member's machine has it.
    private static final String FOREIGN_ADDRESS = "192.0.2.1";

    private FieldFaults() {}

    static List<OperatorFault> all() {
        return Stream.of(disks(), processes(), networks(), together(), newMembers(), harmlessEvents()).flatMap(List::stream).toList();
    }

    private static List<OperatorFault> disks() {
        return List.of(
                quick("the leader's disk is full", Victim.LEADER, Set.of(CauseCode.DISK_FULL),
                        scene -> disk(scene.victim(), DiskFault.Kind.FULL, 0)).repairedBy(AdvisedStep.FREE_SPACE),
                quick("the disks of all members fill up at the same time", Victim.CLUSTER, Set.of(CauseCode.DISK_FULL),
                        scene -> allDisks(scene, DiskFault.Kind.FULL, 0)).repairedBy(AdvisedStep.FREE_SPACE),
                quick("the leader's disk fails", Victim.LEADER, Set.of(CauseCode.EXITED),
                        scene -> both(disk(scene.victim(), DiskFault.Kind.FAIL_SYNC, 0), () -> killed(List.of(scene.victim())).end()))
                        .repairedBy(AdvisedStep.REPAIR_DISK),
                lengthy("the leader restarts before its data volume is mounted", Victim.LEADER, Set.of(CauseCode.LOST_DATA),
                        scene -> option(scene, "--data-dir", fresh(scene))).repairedBy(AdvisedStep.RESTORE_DATA_DIRECTORY),
                quick("an operator deletes a follower's log files to free space", Victim.FOLLOWER,
                        Set.of(CauseCode.EXITED, CauseCode.LOST_DATA), FieldFaults::logDeleted).repairedBy(AdvisedStep.REPLACE));
    }

    static ActiveFault allDisks(Scene scene, DiskFault.Kind kind, int argument) throws IOException {
        ActiveFault all = () -> {};
        for (Host host : scene.cluster().hosts()) {
            all = both(all, disk(host, kind, argument));
        }
        return all;
    }

    /// Deletes the files in a copy, so that the member can return to its intact data directory.
    private static ActiveFault logDeleted(Scene scene) throws IOException {
        Path damaged = Path.of(fresh(scene));
        scene.victim().kill();
        copy(data(scene.victim()), damaged);
        Workspace.removeDirectory(damaged.resolve("wal"));
        Files.createDirectory(damaged.resolve("wal"));
        return option(scene, "--data-dir", damaged.toString());
    }

    private static List<OperatorFault> processes() {
        return List.of(
                lengthy("only one member starts again after a power outage", Victim.CLUSTER, Set.of(CauseCode.QUORUM_LOST), scene -> {
                    ActiveFault outage = killed(scene.cluster().hosts());
                    scene.other().startFully();
                    return outage;
                }).repairedBy(AdvisedStep.START),
                quick("the leader hangs and the operator knows only one follower's URL", Victim.LEADER, Set.of(CauseCode.PAUSED), scene -> {
                    scene.endpoints().retainAll(List.of(scene.other().location.clientUrl()));
                    return paused(List.of(scene.victim()));
                }).repairedBy(AdvisedStep.RESUME),
                quick("a follower is started with a --heartbeat of 1 s and an --election of 10 s", Victim.FOLLOWER,
                        Set.of(CauseCode.TIMING_DIFFERS), scene -> timing(scene, "1s", "10s")).repairedBy(AdvisedStep.CORRECT_TIMING),
                lengthy("a follower is tuned for fast failover with an --election of 150 ms", Victim.FOLLOWER,
                        Set.of(CauseCode.TIMING_DIFFERS), scene -> timing(scene, "15ms", "150ms")).repairedBy(AdvisedStep.CORRECT_TIMING),
                quick("a follower's --listen-client has an address that its machine no longer has", Victim.FOLLOWER,
                        Set.of(CauseCode.EXITED),
                        scene -> option(scene, "--listen-client", "http://" + FOREIGN_ADDRESS + ":" + Namespaces.CLIENT_PORT))
                        .repairedBy(AdvisedStep.CORRECT_OPTIONS));
    }

    private static ActiveFault timing(Scene scene, String heartbeat, String election) throws IOException {
        return started(scene, command -> with(with(command, "--heartbeat", heartbeat), "--election", election));
    }

    private static List<OperatorFault> networks() {
        return List.of(
                slow("packets of more than 1400 bytes do not arrive at the leader", Victim.LEADER,
                        Set.of(CauseCode.LARGE_PACKETS_LOST),
                        scene -> firewall(scene, List.of(scene.victim()), "meta length > 1400 drop")).repairedBy(AdvisedStep.CORRECT_MTU),
                slow("a congested link delays a follower's packets by 400 ms", Victim.FOLLOWER, Set.of(CauseCode.SLOW_NETWORK),
                        scene -> degrade(scene, List.of(scene.victim()), 400, 0)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("a default firewall policy rejects all TCP packets to a follower with ICMP", Victim.FOLLOWER,
                        Set.of(CauseCode.UNREACHABLE),
                        scene -> firewall(scene, List.of(scene.victim()), "meta l4proto tcp reject with icmpx type admin-prohibited"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL),
                // the others can connect to the follower, but the follower cannot connect to them
                quick("a stateless firewall drops the replies to a follower's own peer connections", Victim.FOLLOWER,
                        Set.of(CauseCode.ONE_WAY),
                        scene -> firewall(scene, List.of(scene.victim()), "tcp sport " + Namespaces.PEER_PORT + " drop"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL));
    }

    private static List<OperatorFault> together() {
        return List.of(
                // a majority is running, but cannot commit
                slow("a follower's disk hangs while the other follower is down", Victim.FOLLOWER, Set.of(CauseCode.DISK_STALLED),
                        scene -> both(disk(scene.victim(), DiskFault.Kind.SLOW_SYNC, 10_000), killed(List.of(scene.other()))))
                        .repairedBy(AdvisedStep.REPAIR_DISK, AdvisedStep.START_AGAIN),
                // a majority is running, but cannot elect a leader
                slow("the link between two members is cut while the third is down", Victim.CLUSTER, Set.of(CauseCode.PARTITION),
                        scene -> both(killed(List.of(scene.other())),
                                cut(scene, scene.others().stream().filter(host -> host != scene.other()).toList(), true, true)))
                        .repairedBy(AdvisedStep.REPAIR_NETWORK, AdvisedStep.START_AGAIN),
                quick("a follower's disk takes 300 ms for a sync and its clock is ten minutes behind", Victim.FOLLOWER, SLOW_DISK,
                        scene -> both(clock(scene, -Duration.ofMinutes(10).toMillis()),
                                disk(scene.victim(), DiskFault.Kind.SLOW_SYNC, 300)))
                        .repairedBy(AdvisedStep.REPAIR_DISK),
                // the blocked client port does not reduce the fault tolerance, so the disk matters more
                quick("a follower's disk is full while the other follower's client port is blocked", Victim.FOLLOWER,
                        Set.of(CauseCode.DISK_FULL), scene -> both(disk(scene.victim(), DiskFault.Kind.FULL, 0),
                                port(scene.withVictim(scene.other(), scene.victim()), Namespaces.CLIENT_PORT, Rule.DROP)))
                        .repairedBy(AdvisedStep.FREE_SPACE));
    }

    private static List<OperatorFault> newMembers() {
        return List.of(
                slow("a new member is started with --peers instead of --join", Victim.CLUSTER,
                        Set.of(CauseCode.PEERS_DIFFER, CauseCode.WRONG_CLUSTER), FieldFaults::bootstrappedInsteadOfJoined)
                        .repairedBy(AdvisedStep.CORRECT_NEW_MEMBER),
                slow("the firewall of a new member's machine still blocks the peer port", Victim.CLUSTER,
                        Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.ONE_WAY), scene -> {
                            Host joining = added(scene);
                            ActiveFault blocked = port(scene.withVictim(joining, scene.other()), Namespaces.PEER_PORT, Rule.DROP);
                            joining.start();
                            scene.endpoints().add(joining.location.clientUrl());
                            return both(blocked, removal(scene, joining));
                        }).repairedBy(AdvisedStep.OPEN_FIREWALL));
    }

    private static ActiveFault bootstrappedInsteadOfJoined(Scene scene) throws IOException, InterruptedException {
        Host joining = added(scene);
        String peers = Stream.concat(scene.cluster().hosts().stream(), Stream.of(joining))
                .map(host -> host.id + "=" + host.location.advertisedPeerUrl()).collect(Collectors.joining(","));
        Member wrong = joining.member.withCommand(
                command -> with(command.stream().map(arg -> arg.equals("--join") ? "--peers" : arg).toList(), "--peers", peers), Map.of());
        wrong.start();
        wrong.awaitStartOrExit();
        return both(wrong::close, removal(scene, joining));
    }

    private static List<OperatorFault> harmlessEvents() {
        return List.of(
                quick("an operator transfers the leadership once before maintenance", Victim.CLUSTER, NONE, scene -> {
                    Raftctl.run(scene.endpoints(), "transfer", Long.toString(scene.other().id));
                    return () -> {};
                }),
                slow("the leader crashed once and its supervisor has restarted it", Victim.CLUSTER, NONE, scene -> {
                    scene.victim().kill();
                    scene.victim().startFully();
                    scene.cluster().awaitServing(scene.victim(), scene.workspace().uniqueName("supervised"));
                    return () -> {};
                }),
                slow("members in three zones have a packet delay of 3 ms and syncs of 8 ms", Victim.CLUSTER, NONE,
                        scene -> both(degrade(scene, scene.cluster().hosts(), 3, 0), allDisks(scene, DiskFault.Kind.SLOW_SYNC, 8))),
                slow("a load balancer sends HTTP health checks to all peer ports every second", Victim.CLUSTER, NONE,
                        scene -> repeated(_ -> probePeerPorts(scene))),
                slow("a learner has caught up and is not promoted", Victim.CLUSTER, NONE, scene -> {
                    Host joining = added(scene);
                    joining.start();
                    scene.cluster().awaitServing(joining, "standby-" + joining.id);
                    return removal(scene, joining);
                }));
    }

    private static void probePeerPorts(Scene scene) throws IOException {
        for (Host host : scene.cluster().hosts()) {
            try (Socket socket = new Socket(scene.network().address(host.id), Namespaces.PEER_PORT)) {
                socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: raftd\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            }
        }
    }
}
