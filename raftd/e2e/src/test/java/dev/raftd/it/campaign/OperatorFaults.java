package dev.raftd.it.campaign;

import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.Namespaces.Rule;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Operator mistakes and failures in a cluster of three members, each with the cause that `raftctl why` must report first. The expected
/// causes follow the manual and `raftctl why --explain`, not the implementation.
final class OperatorFaults {
    private static final int BLOCKED_PORT = 2399;
    private static final int DAMAGED_OFFSET = 700;

    /// The member that a fault affects.
    enum Victim {
        FOLLOWER,
        LEADER,
        /// The fault affects several members, and the diagnosis names none of them.
        CLUSTER
    }

    /// Which runs test a fault.
    enum FaultTier {
        /// Every run of [DiagnosisRate].
        QUICK,
        /// The profile `diagnosis`.
        SLOW,
        /// Only a run of all faults, because it takes more than half a minute.
        LENGTHY
    }

    /// A cluster of three members under load.
    ///
    /// @param other     the follower that is not the victim, or any follower
    /// @param endpoints client URLs that the operator passes to `raftctl`; a fault may change them
    record Scene(CampaignCluster cluster, Namespaces network, Workspace workspace, Host victim, Host other, List<String> endpoints) {
        Scene withVictim(Host newVictim, Host newOther) {
            return new Scene(cluster, network, workspace, newVictim, newOther, endpoints);
        }

        List<Host> others() {
            return cluster.hosts().stream().filter(h -> h != victim).toList();
        }
    }

    interface Injector {
        ActiveFault inject(Scene scene) throws IOException, InterruptedException;
    }

    /// @param expected the accepted causes
    /// @param advice   the steps that `raftctl why` must advise and that repair the cluster; empty if the cluster tolerates the fault
    /// @param byCause  the step for each accepted cause that needs other advice
    record OperatorFault(String name, FaultTier tier, Victim victim, Set<CauseCode> expected, Injector injector, List<AdvisedStep> advice,
            Map<CauseCode, AdvisedStep> byCause) {
        OperatorFault repairedBy(AdvisedStep... steps) {
            return new OperatorFault(name, tier, victim, expected, injector, List.of(steps), byCause);
        }

        OperatorFault ifDiagnosedAs(CauseCode cause, AdvisedStep step) {
            Map<CauseCode, AdvisedStep> steps = new HashMap<>(byCause);
            steps.put(cause, step);
            return new OperatorFault(name, tier, victim, expected, injector, advice, Map.copyOf(steps));
        }

        /// The steps that a diagnosis with this first cause must advise.
        List<AdvisedStep> adviceFor(CauseCode cause) {
            return byCause.containsKey(cause) ? List.of(byCause.get(cause)) : advice;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private OperatorFaults() {}

    static Stream<OperatorFault> all() {
        return Stream.of(processes(), networks(), disks(), machines(), StartFaults.all(), SiteFaults.all(), MemberChangeFaults.all(),
                ProductionFaults.all(), FieldFaults.all(), IncidentFaults.all(), OnCallFaults.all(), OutageFaults.all(),
                PathFaults.all())
                .flatMap(List::stream);
    }

    static OperatorFault quick(String name, Victim victim, CauseCode expected, Injector injector) {
        return quick(name, victim, Set.of(expected), injector);
    }

    static OperatorFault quick(String name, Victim victim, Set<CauseCode> expected, Injector injector) {
        return new OperatorFault(name, FaultTier.QUICK, victim, expected, injector, List.of(), Map.of());
    }

    static OperatorFault slow(String name, Victim victim, Set<CauseCode> expected, Injector injector) {
        return new OperatorFault(name, FaultTier.SLOW, victim, expected, injector, List.of(), Map.of());
    }

    static OperatorFault lengthy(String name, Victim victim, Set<CauseCode> expected, Injector injector) {
        return new OperatorFault(name, FaultTier.LENGTHY, victim, expected, injector, List.of(), Map.of());
    }

    private static List<OperatorFault> processes() {
        return List.of(
                quick("a follower is killed", Victim.FOLLOWER, CauseCode.UNREACHABLE, scene -> killed(List.of(scene.victim)))
                        .repairedBy(AdvisedStep.START),
                quick("the leader is killed", Victim.LEADER, CauseCode.UNREACHABLE, scene -> killed(List.of(scene.victim)))
                        .repairedBy(AdvisedStep.START),
                quick("two members are killed", Victim.CLUSTER, CauseCode.QUORUM_LOST, scene -> killed(scene.others()))
                        .repairedBy(AdvisedStep.START),
                quick("a follower is stopped with SIGTERM", Victim.FOLLOWER, CauseCode.EXITED, scene -> {
                    scene.victim.member.stop();
                    return scene.victim::start;
                }).repairedBy(AdvisedStep.START),
                quick("two members are stopped with SIGTERM", Victim.CLUSTER, Set.of(CauseCode.QUORUM_LOST), scene -> {
                    for (Host host : scene.others()) {
                        host.member.stop();
                    }
                    return () -> start(scene.others());
                }).repairedBy(AdvisedStep.START),
                quick("a follower is paused", Victim.FOLLOWER, CauseCode.PAUSED, scene -> paused(List.of(scene.victim)))
                        .repairedBy(AdvisedStep.RESUME),
                quick("the leader is paused", Victim.LEADER, CauseCode.PAUSED, scene -> paused(List.of(scene.victim)))
                        .repairedBy(AdvisedStep.RESUME),
                quick("two members are paused", Victim.CLUSTER, Set.of(CauseCode.QUORUM_LOST), scene -> paused(scene.others()))
                        .repairedBy(AdvisedStep.RESUME),
                slow("a follower is started with another --listen-peer", Victim.FOLLOWER, Set.of(CauseCode.PEER_PORT_SILENT),
                        scene -> StartFaults.option(scene, "--listen-peer",
                                scene.victim.location.listenPeerUrl().replace(":" + Namespaces.PEER_PORT, ":" + BLOCKED_PORT)))
                        .repairedBy(AdvisedStep.CORRECT_LISTEN_PEER));
    }

    static ActiveFault killed(List<Host> hosts) {
        hosts.forEach(Host::kill);
        return () -> start(hosts);
    }

    private static void start(List<Host> hosts) throws IOException {
        for (Host host : hosts) {
            host.start();
        }
    }

    static ActiveFault paused(List<Host> hosts) throws IOException {
        for (Host host : hosts) {
            host.pause();
        }
        return () -> {
            for (Host host : hosts) {
                host.resume();
            }
        };
    }

    private static List<OperatorFault> networks() {
        return List.of(
                quick("a firewall drops packets to a follower's client port", Victim.FOLLOWER, CauseCode.CLIENT_PORT_SILENT,
                        scene -> port(scene, Namespaces.CLIENT_PORT, Rule.DROP)).repairedBy(AdvisedStep.OPEN_FIREWALL),
                quick("a firewall drops packets to the leader's client port", Victim.LEADER, CauseCode.CLIENT_PORT_SILENT,
                        scene -> port(scene, Namespaces.CLIENT_PORT, Rule.DROP)).repairedBy(AdvisedStep.OPEN_FIREWALL),
                quick("a firewall refuses connections to the leader's client port", Victim.LEADER, CauseCode.CLIENT_PORT_SILENT,
                        scene -> port(scene, Namespaces.CLIENT_PORT, Rule.RESET)).repairedBy(AdvisedStep.OPEN_FIREWALL),
                // until the existing connection times out, packets pass in one direction only
                quick("a firewall drops packets to a follower's peer port", Victim.FOLLOWER,
                        Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.ONE_WAY),
                        scene -> port(scene, Namespaces.PEER_PORT, Rule.DROP)).repairedBy(AdvisedStep.OPEN_FIREWALL),
                quick("a firewall refuses connections to a follower's peer port", Victim.FOLLOWER, Set.of(CauseCode.PEER_PORT_SILENT),
                        scene -> port(scene, Namespaces.PEER_PORT, Rule.RESET)).repairedBy(AdvisedStep.OPEN_FIREWALL),
                quick("a firewall drops packets to the leader's peer port", Victim.LEADER,
                        Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.ONE_WAY),
                        scene -> port(scene, Namespaces.PEER_PORT, Rule.DROP)).repairedBy(AdvisedStep.OPEN_FIREWALL),
                quick("a follower is cut off from the others", Victim.FOLLOWER, CauseCode.PARTITION,
                        scene -> cut(scene, scene.others(), true, true)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("the leader is cut off from the others", Victim.LEADER, CauseCode.PARTITION,
                        scene -> cut(scene, scene.others(), true, true)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("all messages from a follower are lost", Victim.FOLLOWER, Set.of(CauseCode.PARTITION, CauseCode.ONE_WAY),
                        scene -> cut(scene, scene.others(), true, false)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("all messages to a follower are lost", Victim.FOLLOWER, Set.of(CauseCode.PARTITION, CauseCode.ONE_WAY),
                        scene -> cut(scene, scene.others(), false, true)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("two followers are cut off from one another", Victim.CLUSTER, Set.of(CauseCode.PARTITION), scene -> {
                    Scene followers = scene.withVictim(scene.other, scene.victim);
                    Host third = scene.others().stream().filter(h -> h != scene.other).findFirst().orElseThrow();
                    Host leader = scene.cluster.awaitLeader();
                    return cut(followers, List.of(third == leader ? scene.victim : third), true, true);
                }).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("all members are cut off from one another", Victim.CLUSTER, Set.of(CauseCode.PARTITION), scene -> {
                    Scene second = scene.withVictim(scene.other, scene.victim);
                    ActiveFault first = cut(scene, scene.others(), true, true);
                    ActiveFault rest = cut(second, second.others(), true, true);
                    return () -> {
                        first.end();
                        rest.end();
                    };
                }).repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("packets of a follower are delayed by 150 ms", Victim.FOLLOWER, Set.of(CauseCode.SLOW_NETWORK),
                        scene -> degrade(scene, List.of(scene.victim), 150, 0)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("packets of the leader are delayed by 120 ms", Victim.LEADER, Set.of(CauseCode.SLOW_NETWORK),
                        scene -> degrade(scene, List.of(scene.victim), 120, 0)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("half of a follower's packets are lost", Victim.FOLLOWER,
                        Set.of(CauseCode.SLOW_NETWORK, CauseCode.PARTITION, CauseCode.ONE_WAY),
                        scene -> degrade(scene, List.of(scene.victim), 0, 50)).repairedBy(AdvisedStep.REPAIR_NETWORK));
    }

    static ActiveFault port(Scene scene, int port, Rule rule) throws IOException {
        scene.network.port(scene.victim.id, port, rule);
        return () -> scene.network.port(scene.victim.id, port, null);
    }

    static ActiveFault degrade(Scene scene, List<Host> hosts, int delayMillis, int lossPercent) throws IOException {
        List<Process> links = new ArrayList<>();
        for (Host host : hosts) {
            links.add(scene.network.degrade(host.id, delayMillis, lossPercent));
        }
        return () -> links.forEach(link -> link.destroyForcibly().onExit().join());
    }

    static ActiveFault cut(Scene scene, List<Host> from, boolean out, boolean in) throws IOException {
        for (Host other : from) {
            if (out) {
                scene.network.cut(scene.victim.id, other.id);
            }
            if (in) {
                scene.network.cut(other.id, scene.victim.id);
            }
        }
        return () -> {
            for (Host other : from) {
                scene.network.heal(scene.victim.id, other.id);
                scene.network.heal(other.id, scene.victim.id);
            }
        };
    }

    private static List<OperatorFault> disks() {
        Set<CauseCode> slowDisk = Set.of(CauseCode.DISK_STALLED, CauseCode.LOG_WRITER_QUEUE);
        return List.of(
                quick("a follower's disk takes 700 ms for a sync", Victim.FOLLOWER, slowDisk,
                        scene -> disk(scene.victim, DiskFault.Kind.SLOW_SYNC, 700)).repairedBy(AdvisedStep.REPAIR_DISK),
                quick("a follower's disk takes 80 ms for a sync", Victim.FOLLOWER, slowDisk,
                        scene -> disk(scene.victim, DiskFault.Kind.SLOW_SYNC, 80)).repairedBy(AdvisedStep.REPAIR_DISK),
                quick("the leader's disk takes 400 ms for a sync", Victim.LEADER, slowDisk,
                        scene -> disk(scene.victim, DiskFault.Kind.SLOW_SYNC, 400)).repairedBy(AdvisedStep.REPAIR_DISK),
                quick("a follower's disk is full", Victim.FOLLOWER, CauseCode.DISK_FULL,
                        scene -> disk(scene.victim, DiskFault.Kind.FULL, 0)).repairedBy(AdvisedStep.FREE_SPACE),
                quick("a follower's disk fails", Victim.FOLLOWER, CauseCode.EXITED, scene -> {
                    ActiveFault repaired = disk(scene.victim, DiskFault.Kind.FAIL_SYNC, 0);
                    return () -> {
                        repaired.end();
                        scene.victim.kill();
                        scene.victim.start();
                    };
                }).repairedBy(AdvisedStep.REPAIR_DISK),
                quick("a follower's data directory is lost", Victim.FOLLOWER, CauseCode.LOST_DATA, scene -> {
                    scene.victim.kill();
                    Path data = data(scene.victim);
                    Path moved = data.resolveSibling("moved");
                    Files.move(data, moved);
                    scene.victim.startFully();
                    return () -> {
                        scene.victim.kill();
                        if (Files.exists(data)) {
                            Workspace.removeDirectory(data);
                        }
                        Files.move(moved, data);
                        scene.victim.start();
                    };
                }).repairedBy(AdvisedStep.REPLACE),
                quick("a follower's log is damaged", Victim.FOLLOWER, CauseCode.EXITED, scene -> {
                    scene.victim.kill();
                    flip(firstSegment(scene.victim));
                    scene.victim.startFully();
                    return () -> {
                        scene.victim.kill();
                        flip(firstSegment(scene.victim));
                        scene.victim.start();
                    };
                }).repairedBy(AdvisedStep.REPLACE));
    }

    static Path data(Host host) {
        return host.volume.dir().resolve("data");
    }

    private static Path firstSegment(Host host) throws IOException {
        try (Stream<Path> files = Files.list(data(host).resolve("wal"))) {
            return files.filter(f -> f.toString().endsWith(".wal") || f.toString().endsWith(".log")).sorted().findFirst().orElseThrow();
        }
    }

    /// Inverts one byte. A second call restores it.
    private static void flip(Path file) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(DAMAGED_OFFSET);
            int before = bytes.read();
            bytes.seek(DAMAGED_OFFSET);
            bytes.write(before ^ 0xff);
        }
    }

    static ActiveFault disk(Host host, DiskFault.Kind kind, int argument) throws IOException {
        host.disk(new DiskFault(kind, argument));
        return () -> host.disk(DiskFault.NONE);
    }

    private static List<OperatorFault> machines() {
        return List.of(
                slow("a follower gets 4 % of a processor", Victim.FOLLOWER, Set.of(CauseCode.CPU_STARVED), scene -> limited(scene, 4))
                        .repairedBy(AdvisedStep.GIVE_CPU),
                slow("the leader gets 4 % of a processor", Victim.LEADER, Set.of(CauseCode.CPU_STARVED), scene -> limited(scene, 4))
                        .repairedBy(AdvisedStep.GIVE_CPU),
                // it exits when it needs a new segment, and cannot open a connection for its exit notice
                slow("the leader cannot open more files", Victim.LEADER,
                        Set.of(CauseCode.DESCRIPTORS_SHORT, CauseCode.EXITED, CauseCode.UNREACHABLE), scene -> {
                            openFiles(scene.victim, "3");
                            return () -> {
                                scene.victim.kill();
                                scene.victim.start();
                            };
                        }).repairedBy(AdvisedStep.RAISE_FILE_LIMIT).ifDiagnosedAs(CauseCode.UNREACHABLE, AdvisedStep.READ_LOG));
    }

    static ActiveFault limited(Scene scene, int percent) throws IOException {
        CpuLimit limit = CpuLimit.of(scene.workspace, scene.victim.member.pid(), percent);
        return limit::close;
    }

    private static void openFiles(Host host, String soft) throws IOException {
        Machine.run("prlimit", "--pid", Long.toString(host.member.pid()), "--nofile=" + soft + ":");
    }
}
