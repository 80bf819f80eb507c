package dev.raftd.it.campaign;

import dev.raftd.api.Paths;
import dev.raftd.it.Member;
import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import static dev.raftd.it.campaign.OperatorFaults.degrade;
import static dev.raftd.it.campaign.OperatorFaults.disk;
import static dev.raftd.it.campaign.OperatorFaults.killed;
import static dev.raftd.it.campaign.OperatorFaults.limited;
import static dev.raftd.it.campaign.OperatorFaults.paused;
import static dev.raftd.it.campaign.OperatorFaults.quick;
import static dev.raftd.it.campaign.OperatorFaults.slow;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// Combined failures, and faults outside the members: firewalls, cables, disks, processors, clocks and misbehaving clients.
final class SiteFaults {
    static final Set<CauseCode> NONE = Set.of(CauseCode.NOTHING_WAITS, CauseCode.IN_FLIGHT);
    static final Set<CauseCode> SLOW_DISK = Set.of(CauseCode.DISK_STALLED, CauseCode.LOG_WRITER_QUEUE);
    private static final long FOREIGN_ID = 99;
    private static final int HOUR_MILLIS = 3_600_000;
    /// How often a fault happens before the first diagnosis.
    private static final int REPETITIONS = 6;
    private static final long REPETITION_NANOS = 1_000_000_000L;

    private SiteFaults() {}

    static List<OperatorFault> all() {
        List<OperatorFault> all = new ArrayList<>(together());
        all.addAll(networks());
        all.addAll(repetitions());
        all.addAll(machines());
        all.addAll(clients());
        return all;
    }

    private static List<OperatorFault> together() {
        return List.of(
                quick("a follower is killed and another one is paused", Victim.CLUSTER, CauseCode.QUORUM_LOST,
                        scene -> both(killed(List.of(scene.victim())), paused(List.of(scene.others().getFirst()))))
                        .repairedBy(AdvisedStep.START, AdvisedStep.RESUME),
                slow("the leader is killed and a follower is paused", Victim.CLUSTER, Set.of(CauseCode.QUORUM_LOST),
                        scene -> both(paused(List.of(scene.other())), killed(List.of(scene.cluster().awaitLeader()))))
                        .repairedBy(AdvisedStep.START, AdvisedStep.RESUME),
                slow("the disk of one member fails and another member is stopped", Victim.CLUSTER, Set.of(CauseCode.QUORUM_LOST), scene -> {
                    ActiveFault failed = disk(scene.victim(), DiskFault.Kind.FAIL_SYNC, 0);
                    ActiveFault restarted = killed(List.of(scene.others().getFirst()));
                    return () -> {
                        failed.end();
                        scene.victim().kill();
                        scene.victim().start();
                        restarted.end();
                    };
                }).repairedBy(AdvisedStep.REPAIR_DISK, AdvisedStep.START_AGAIN));
    }

    static ActiveFault both(ActiveFault one, ActiveFault other) {
        return () -> {
            one.end();
            other.end();
        };
    }

    private static List<OperatorFault> networks() {
        return List.of(
                quick("the network cable of a follower is unplugged", Victim.FOLLOWER, CauseCode.UNREACHABLE, SiteFaults::unplugged)
                        .repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("the network cable of the leader is unplugged", Victim.LEADER, Set.of(CauseCode.UNREACHABLE), SiteFaults::unplugged)
                        .repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("a firewall drops what a follower sends to the leader's peer port", Victim.CLUSTER,
                        Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.ONE_WAY),
                        scene -> firewall(scene, List.of(scene.victim()), "ip saddr " + scene.network().address(scene.other().id)
                                + " tcp dport " + Namespaces.PEER_PORT + " drop"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL),
                slow("packets of more than 1000 bytes do not arrive at a follower", Victim.FOLLOWER,
                        Set.of(CauseCode.LARGE_PACKETS_LOST),
                        scene -> firewall(scene, List.of(scene.victim()), "meta length > 1000 drop")).repairedBy(AdvisedStep.CORRECT_MTU),
                slow("a fifth of a follower's packets is lost", Victim.FOLLOWER, Set.of(CauseCode.SLOW_NETWORK),
                        scene -> degrade(scene, List.of(scene.victim()), 0, 20)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("packets of all members are delayed by 150 ms", Victim.CLUSTER, Set.of(CauseCode.SLOW_NETWORK),
                        scene -> degrade(scene, scene.cluster().hosts(), 150, 0)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("large values are sent to a follower over a slow link", Victim.FOLLOWER,
                        Set.of(CauseCode.SEND_QUEUE_FULL, CauseCode.SLOW_NETWORK), scene -> {
                            scene.network().limitInboundRate(scene.victim().id, 256);
                            return () -> scene.network().limitInboundRate(scene.victim().id, 0);
                        }).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("the operator's machine reaches one member only", Victim.CLUSTER, Set.of(CauseCode.CLIENT_PORT_SILENT),
                        scene -> firewall(scene, scene.others(), "ip saddr " + scene.network().ownAddress() + " drop"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL),
                quick("the operator's machine reaches only a member that is cut off", Victim.CLUSTER, Set.of(CauseCode.ISOLATED), scene -> {
                    scene.endpoints().removeIf(url -> !url.equals(scene.victim().location.clientUrl()));
                    return both(firewall(scene, scene.others(), "ip saddr " + scene.network().ownAddress() + " drop"),
                            OperatorFaults.cut(scene, scene.others(), true, true));
                }).repairedBy(AdvisedStep.ASK_ELSEWHERE));
    }

    private static List<OperatorFault> repetitions() {
        return List.of(
                slow("the connections to a follower break every second", Victim.FOLLOWER, Set.of(CauseCode.LINK_UNSTABLE),
                        scene -> repeated(_ -> scene.network().resetPeerConnections(scene.victim().id)))
                        .repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("a script transfers the leadership every second", Victim.CLUSTER,
                        Set.of(CauseCode.LEADER_UNSTABLE, CauseCode.TRANSFER_IN_PROGRESS), scene -> repeated(number -> {
                            List<Host> hosts = scene.cluster().hosts();
                            long next = hosts.get(number % hosts.size()).id;
                            scene.cluster().send(member -> member.post(Paths.TRANSFER, "{\"to\":" + next + "}"));
                        })).repairedBy(AdvisedStep.STOP_TRANSFERS).ifDiagnosedAs(CauseCode.TRANSFER_IN_PROGRESS, AdvisedStep.WAIT));
    }

    interface Repetition {
        /// @param number 0, 1, 2 and so on
        void run(int number) throws IOException, InterruptedException;
    }

    /// Injects a short fault every second.
    static ActiveFault repeated(Repetition fault) throws IOException, InterruptedException {
        for (int i = 0; i < REPETITIONS; i++) {
            fault.run(i);
            LockSupport.parkNanos(REPETITION_NANOS);
        }
        AtomicBoolean hasEnded = new AtomicBoolean();
        Thread thread = Thread.ofVirtual().start(() -> {
            for (int i = REPETITIONS; !hasEnded.get(); i++) {
                try {
                    fault.run(i);
                } catch (IOException | InterruptedException e) {
                    return; // the test then fails, because the fault is no longer reported
                }
                LockSupport.parkNanos(REPETITION_NANOS);
            }
        });
        return () -> {
            hasEnded.set(true);
            thread.join();
        };
    }

    static ActiveFault unplugged(Scene scene) throws IOException {
        scene.network().setLinkUp(scene.victim().id, false);
        return () -> scene.network().setLinkUp(scene.victim().id, true);
    }

    static ActiveFault firewall(Scene scene, List<Host> hosts, String rule) throws IOException {
        for (Host host : hosts) {
            scene.network().firewall(host.id, rule);
        }
        return () -> {
            for (Host host : hosts) {
                scene.network().firewall(host.id, null);
            }
        };
    }

    private static List<OperatorFault> machines() {
        return List.of(
                slow("a follower's disk hangs", Victim.FOLLOWER, Set.of(CauseCode.DISK_STALLED),
                        scene -> disk(scene.victim(), DiskFault.Kind.SLOW_SYNC, 15_000)).repairedBy(AdvisedStep.REPAIR_DISK),
                quick("all disks take 400 ms for a sync", Victim.CLUSTER, SLOW_DISK, scene -> {
                    for (Host host : scene.cluster().hosts()) {
                        disk(host, DiskFault.Kind.SLOW_SYNC, 400);
                    }
                    return () -> {
                        for (Host host : scene.cluster().hosts()) {
                            host.disk(DiskFault.NONE);
                        }
                    };
                }).repairedBy(AdvisedStep.REPAIR_DISK),
                slow("all members get 5 % of a processor", Victim.CLUSTER, Set.of(CauseCode.CPU_STARVED), scene -> {
                    List<ActiveFault> endings = new ArrayList<>();
                    for (Host host : scene.cluster().hosts()) {
                        endings.add(limited(scene.withVictim(host, scene.other()), 5));
                    }
                    return () -> {
                        for (ActiveFault ending : endings) {
                            ending.end();
                        }
                    };
                }).repairedBy(AdvisedStep.GIVE_CPU),
                quick("a follower's clock is an hour ahead", Victim.CLUSTER, NONE, scene -> clock(scene, HOUR_MILLIS)),
                slow("the leader's clock is an hour behind", Victim.CLUSTER, NONE,
                        scene -> clock(scene.withVictim(scene.cluster().awaitLeader(), scene.other()), -HOUR_MILLIS)));
    }

    static ActiveFault clock(Scene scene, long offsetMillis) {
        scene.victim().clock(offsetMillis, 100);
        return () -> scene.victim().clock(0, 100);
    }

    private static List<OperatorFault> clients() {
        return List.of(
                quick("idle connections use up a follower's connection limit", Victim.FOLLOWER, Set.of(CauseCode.ALARM), scene -> {
                    ActiveFault few = StartFaults.option(scene, "--max-connections", "20");
                    scene.cluster().awaitServing("few-connections");
                    return both(connected(scene.victim(), 40, ""), few);
                }).repairedBy(AdvisedStep.CLOSE_CONNECTIONS),
                slow("a follower has 1000 watches that nothing reads", Victim.CLUSTER, NONE,
                        scene -> connected(scene.victim(), 1000,
                                "GET " + Paths.WATCH + "?prefix=load HTTP/1.1\r\nHost: localhost\r\n\r\n")),
                slow("the endpoints belong to two clusters", Victim.CLUSTER, Set.of(CauseCode.WRONG_CLUSTER), scene -> {
                    MemberLocation location = scene.network().location(FOREIGN_ID);
                    Member foreign = scene.victim().member
                            .withCommand(command -> StartFaults.foreignClusterCommand(scene, command, location), Map.of());
                    foreign.start();
                    foreign.awaitStartOrExit();
                    scene.endpoints().add(location.clientUrl());
                    return foreign::close;
                }).repairedBy(AdvisedStep.CORRECT_ENDPOINTS),
                quick("one endpoint is wrong", Victim.CLUSTER, NONE, scene -> {
                    scene.endpoints().add(scene.victim().location.clientUrl().replace(":" + Namespaces.CLIENT_PORT, ":2399"));
                    return () -> {};
                }));
    }

    /// Opens connections that send the request and never read the response.
    private static ActiveFault connected(Host host, int count, String request) throws IOException {
        URI url = URI.create(host.location.clientUrl());
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket(url.getHost(), url.getPort());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            sockets.add(socket);
        }
        return () -> {
            for (Socket socket : sockets) {
                socket.close();
            }
        };
    }
}
