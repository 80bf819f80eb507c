package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.MemberChangeFaults.removal;
import static dev.raftd.it.campaign.OperatorFaults.data;
import static dev.raftd.it.campaign.OperatorFaults.degrade;
import static dev.raftd.it.campaign.OperatorFaults.disk;
import static dev.raftd.it.campaign.OperatorFaults.lengthy;
import static dev.raftd.it.campaign.OperatorFaults.quick;
import static dev.raftd.it.campaign.OperatorFaults.slow;
import static dev.raftd.it.campaign.SiteFaults.NONE;
import static dev.raftd.it.campaign.SiteFaults.SLOW_DISK;
import static dev.raftd.it.campaign.SiteFaults.both;
import static dev.raftd.it.campaign.SiteFaults.firewall;
import static dev.raftd.it.campaign.SiteFaults.repeated;
import static dev.raftd.it.campaign.SiteFaults.unplugged;
import static dev.raftd.it.campaign.StartFaults.copy;
import static dev.raftd.it.campaign.StartFaults.fresh;
import static dev.raftd.it.campaign.StartFaults.started;
import static dev.raftd.it.campaign.StartFaults.with;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.api.Paths;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Incidents from years of operating etcd. The faults and their expected causes were chosen from the documents alone, without knowledge of
/// how `raftctl why` is implemented.
final class IncidentFaults {
    private static final int CLOSED_PORT = 2399;
    private static final long VOLUME_BYTES = 2L << 30;
    private static final Path CONTROL_GROUPS = Path.of("/sys/fs/cgroup");

    /// A fault of the file system that is mounted at a directory.
    interface VolumeFault {
        ActiveFault inject(Path mountPoint) throws IOException, InterruptedException;
    }

    private IncidentFaults() {}

    static List<OperatorFault> all() {
        return Stream.of(networks(), disks(), machines(), members(), together(), harmlessEvents()).flatMap(List::stream).toList();
    }

    private static List<OperatorFault> networks() {
        return List.of(
                slow("the other members keep a stale ARP entry for a follower", Victim.FOLLOWER,
                        Set.of(CauseCode.PARTITION, CauseCode.ONE_WAY), IncidentFaults::staleArpEntries)
                        .repairedBy(AdvisedStep.REPAIR_NETWORK),
                quick("a follower loses its IP address when its DHCP lease expires", Victim.FOLLOWER, Set.of(CauseCode.UNREACHABLE),
                        scene -> {
                            String address = scene.network().address(scene.victim().id) + "/24";
                            runOn(scene.victim(), "ip", "addr", "del", address, "dev", "eth0");
                            return () -> runOn(scene.victim(), "ip", "addr", "add", address, "dev", "eth0");
                        }).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("an egress policy rejects the leader's outgoing peer connections", Victim.LEADER, Set.of(CauseCode.ONE_WAY),
                        scene -> nftRule(scene.victim(), "filter hook output priority 0", "reject with tcp reset"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL),
                quick("a stale NAT rule forwards a follower's peer port to a closed port", Victim.FOLLOWER,
                        Set.of(CauseCode.PEER_PORT_SILENT), scene -> {
                            ActiveFault rule = nftRule(scene.victim(), "nat hook prerouting priority -100", "redirect to :" + CLOSED_PORT);
                            scene.network().resetPeerConnections(scene.victim().id);
                            return rule;
                        }).repairedBy(AdvisedStep.END_REDIRECTION),
                slow("a cloud provider drops traffic to a follower above 100 KiB per second", Victim.FOLLOWER,
                        Set.of(CauseCode.SLOW_NETWORK, CauseCode.SEND_QUEUE_FULL),
                        scene -> firewall(scene, List.of(scene.victim()), "limit rate over 100 kbytes/second drop"))
                        .repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("a faulty transceiver loses 15 % of the leader's packets", Victim.LEADER, Set.of(CauseCode.SLOW_NETWORK),
                        scene -> degrade(scene, List.of(scene.victim()), 0, 15)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("an inspecting firewall resets peer connections to a follower after 300 kB", Victim.FOLLOWER,
                        Set.of(CauseCode.LINK_UNSTABLE), scene -> firewall(scene, List.of(scene.victim()),
                                "tcp dport " + Namespaces.PEER_PORT + " ct bytes > 300000 reject with tcp reset"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL),
                quick("the switch of a rack with two members fails", Victim.CLUSTER, Set.of(CauseCode.ISOLATED),
                        scene -> both(unplugged(scene), unplugged(scene.withVictim(scene.other(), scene.victim()))))
                        .repairedBy(AdvisedStep.ASK_ELSEWHERE));
    }

    private static ActiveFault staleArpEntries(Scene scene) throws IOException {
        String address = scene.network().address(scene.victim().id);
        ActiveFault all = () -> {};
        for (Host host : scene.others()) {
            runOn(host, "ip", "neigh", "replace", address, "lladdr", "02:00:00:00:00:99", "dev", "eth0", "nud", "permanent");
            all = both(all, () -> runOn(host, "ip", "neigh", "del", address, "dev", "eth0"));
        }
        return all;
    }

    /// Applies a verdict to packets for a peer port, in a chain of the given type.
    static ActiveFault nftRule(Host host, String type, String verdict) throws IOException {
        runOn(host, "nft", "add table ip incident; add chain ip incident peers { type " + type + "; }; add rule ip incident peers"
                + " tcp dport " + Namespaces.PEER_PORT + " " + verdict);
        return () -> runOn(host, "nft", "delete table ip incident");
    }

    static void runOn(Host host, String... command) throws IOException {
        Machine.runWithInput("", commandOn(host, command));
    }

    /// Returns the command that runs a program in the host's network namespace.
    static List<String> commandOn(Host host, String... command) {
        return Stream.concat(host.location.prefix().stream(), Stream.of(command)).toList();
    }

    private static List<OperatorFault> disks() {
        return List.of(
                slow("a backup tool freezes a follower's file system and does not thaw it", Victim.FOLLOWER, Set.of(CauseCode.DISK_STALLED),
                        scene -> onOwnVolume(scene, mountPoint -> {
                            Machine.run("fsfreeze", "--freeze", mountPoint.toString());
                            return () -> Machine.run("fsfreeze", "--unfreeze", mountPoint.toString());
                        })).repairedBy(AdvisedStep.REPAIR_FILE_SYSTEM),
                slow("a follower's cloud volume runs out of burst credits", Victim.FOLLOWER, SLOW_DISK, IncidentFaults::fewIops)
                        .repairedBy(AdvisedStep.REPAIR_DISK),
                slow("the leader's syncs block for 12 s while its storage path fails over", Victim.LEADER, Set.of(CauseCode.DISK_STALLED),
                        scene -> disk(scene.victim(), DiskFault.Kind.SLOW_SYNC, 12_000)).repairedBy(AdvisedStep.REPAIR_DISK),
                slow("a cleanup script moves away the data directory of the running leader", Victim.LEADER,
                        Set.of(CauseCode.DIRECTORY_LOST), IncidentFaults::dataMovedAway).repairedBy(AdvisedStep.SAVE_SNAPSHOT),
                slow("fsck moves one of a follower's log segments to lost+found", Victim.FOLLOWER, Set.of(CauseCode.EXITED),
                        IncidentFaults::segmentLost).repairedBy(AdvisedStep.REPLACE));
    }

    /// Moves the victim's data to a file system of its own, so that the fault affects no other process.
    static ActiveFault onOwnVolume(Scene scene, VolumeFault fault) throws IOException, InterruptedException {
        String missing = Machine.missing(true, "mkfs.ext4", "losetup", "fsfreeze", "findmnt");
        assumeTrue(missing == null, "a separate file system: " + missing);
        Host victim = scene.victim();
        Volume volume = new Ext4Volume(scene.workspace(), scene.workspace().uniqueName("volume"), VOLUME_BYTES);
        Path data = data(victim);
        Path moved = volume.dir().resolve("data");
        victim.kill();
        copy(data, moved);
        Machine.run("sync", "--file-system", moved.toString());
        Machine.run("mount", "--bind", moved.toString(), data.toString());
        victim.startFully();
        scene.cluster().awaitServing(victim, scene.workspace().uniqueName("moved"));
        return both(fault.inject(volume.dir()), () -> {
            victim.kill();
            Machine.run("umount", data.toString());
            Workspace.removeDirectory(data);
            copy(moved, data);
            volume.close();
            victim.start();
        });
    }

    private static ActiveFault fewIops(Scene scene) throws IOException, InterruptedException {
        Path group = controlGroup(scene, "blkio");
        return onOwnVolume(scene, mountPoint -> {
            String device = Machine.run("findmnt", "-n", "-o", "MAJ:MIN", mountPoint.toString()).strip();
            Path limit = group.resolve("blkio.throttle.write_iops_device");
            Files.writeString(limit, device + " 3");
            enter(group, scene.victim().member.pid());
            return () -> {
                Files.writeString(limit, device + " 0");
                dissolve(group);
            };
        });
    }

    /// The member notices it when it needs its next log segment.
    private static ActiveFault dataMovedAway(Scene scene) throws IOException {
        Path data = data(scene.victim());
        Path moved = Files.move(data, Path.of(fresh(scene)));
        return () -> {
            scene.victim().kill();
            if (Files.exists(data)) {
                Workspace.removeDirectory(data);
            }
            Files.move(moved, data);
            scene.victim().start();
        };
    }

    /// Loses a recent segment that has other segments before and after it.
    private static ActiveFault segmentLost(Scene scene) throws IOException, InterruptedException {
        Host victim = scene.victim();
        for (int i = 0; i < 30; i++) {
            requireOk(victim.member.put("segments", "x".repeat(100_000), scene.workspace().uniqueName("segments")));
        }
        victim.kill();
        List<Path> segments;
        try (Stream<Path> files = Files.list(data(victim).resolve("wal"))) {
            segments = files.filter(file -> file.toString().endsWith(".wal") || file.toString().endsWith(".log")).sorted().toList();
        }
        Path segment = segments.get(segments.size() - 4);
        Path lost = Files.move(segment, Path.of(fresh(scene)));
        victim.startFully();
        return () -> {
            victim.kill();
            Files.move(lost, segment);
            victim.start();
        };
    }

    private static List<OperatorFault> machines() {
        return List.of(
                slow("the container runtime freezes the leader's container", Victim.LEADER, Set.of(CauseCode.PAUSED), scene -> {
                    Path group = controlGroup(scene, "freezer");
                    enter(group, scene.victim().member.pid());
                    Files.writeString(group.resolve("freezer.state"), "FROZEN");
                    return () -> {
                        Files.writeString(group.resolve("freezer.state"), "THAWED");
                        dissolve(group);
                    };
                }).repairedBy(AdvisedStep.THAW),
                slow("a busy sidecar uses up the CPU limit of the leader's pod", Victim.LEADER, Set.of(CauseCode.CPU_STARVED),
                        IncidentFaults::busySidecar).repairedBy(AdvisedStep.GIVE_CPU),
                quick("a web server takes a follower's client port during a reboot", Victim.FOLLOWER, Set.of(CauseCode.EXITED),
                        IncidentFaults::clientPortTaken).repairedBy(AdvisedStep.FREE_PORT),
                // the limit on the index follows the heap, and the smallest limit applies to the cluster
                lengthy("a follower is resized to a machine with too little memory for the store", Victim.CLUSTER,
                        Set.of(CauseCode.STORE_FULL), IncidentFaults::smallerMachine)
                        .repairedBy(AdvisedStep.DELETE_KEYS, AdvisedStep.ENLARGE_HEAP));
    }

    /// Creates a control group of version 1.
    static Path controlGroup(Scene scene, String controller) throws IOException {
        Path parent = CONTROL_GROUPS.resolve(controller);
        assumeTrue(Files.isDirectory(parent), "the kernel has no " + parent);
        return Files.createDirectory(parent.resolve(scene.workspace().uniqueName(scene.workspace().name())));
    }

    static void enter(Path group, long pid) throws IOException {
        Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
    }

    static void dissolve(Path group) throws IOException {
        for (String pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
            enter(group.getParent(), Long.parseLong(pid));
        }
        Files.delete(group);
    }

    /// Starts a program that the workspace stops if the test does not.
    static Process launch(Scene scene, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put(Workspace.OWNER_VARIABLE, scene.workspace().owner());
        return builder.start();
    }

    private static ActiveFault busySidecar(Scene scene) throws IOException {
        Path group = controlGroup(scene, "cpu");
        Files.writeString(group.resolve("cpu.cfs_period_us"), "100000");
        Files.writeString(group.resolve("cpu.cfs_quota_us"), "10000");
        Process sidecar = launch(scene, List.of("sha256sum", "/dev/zero"));
        enter(group, sidecar.pid());
        enter(group, scene.victim().member.pid());
        return () -> {
            sidecar.destroyForcibly().onExit().join();
            dissolve(group);
        };
    }

    private static ActiveFault clientPortTaken(Scene scene) throws IOException {
        Host victim = scene.victim();
        String program = Path.of(System.getProperty("java.home"), "bin", "jwebserver").toString();
        Path empty = Files.createDirectory(Path.of(fresh(scene)).toAbsolutePath());
        victim.kill();
        Process server = launch(scene, commandOn(victim, program, "-b", scene.network().address(victim.id), "-p",
                Integer.toString(Namespaces.CLIENT_PORT), "-d", empty.toString()));
        scene.cluster().await("the web server to listen", () -> {
            try {
                return victim.member.get("/").statusCode() == 200;
            } catch (IOException e) {
                return false; // it does not listen yet
            }
        });
        victim.startFully();
        return () -> {
            server.destroyForcibly().onExit().join();
            victim.kill();
            victim.start();
        };
    }

    /// Stores 51 MiB. A heap of 384 MiB allows 38 MiB.
    private static ActiveFault smallerMachine(Scene scene) throws IOException, InterruptedException {
        for (int i = 0; i < 60; i++) {
            OnCallFaults.putLargeKey(scene.other(), "bulk-" + i);
        }
        scene.victim().kill();
        Member small = scene.victim().member.withCommand(command -> command, Map.of("RAFTD_JAVA_OPTS", "-Xms64m -Xmx384m"));
        small.start();
        small.awaitStartOrExit();
        return () -> {
            OnCallFaults.discard(scene, "bulk-");
            small.close();
            scene.victim().start();
        };
    }

    private static List<OperatorFault> members() {
        return List.of(
                slow("a new member is added with a typo in the port of its peer URL", Victim.CLUSTER,
                        Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.UNREACHABLE), scene -> {
                            Host joining = scene.cluster().newHost();
                            addLearner(scene, joining, "http://" + scene.network().address(joining.id) + ":" + CLOSED_PORT);
                            joining.start();
                            return removal(scene, joining);
                        }).repairedBy(AdvisedStep.REMOVE_NEW_MEMBER)
                        .ifDiagnosedAs(CauseCode.PEER_PORT_SILENT, AdvisedStep.CORRECT_NEW_MEMBER),
                quick("a reinstalled follower is started with --join and its old id", Victim.FOLLOWER, Set.of(CauseCode.LOST_DATA),
                        IncidentFaults::rejoined).repairedBy(AdvisedStep.REPLACE),
                lengthy("an operator restores a backup on only one follower", Victim.FOLLOWER, Set.of(CauseCode.WRONG_CLUSTER),
                        IncidentFaults::restored).repairedBy(AdvisedStep.RESTORE_DATA_DIRECTORY));
    }

    static void addLearner(Scene scene, Host joining, String peerUrl) throws IOException, InterruptedException {
        String body = "{\"id\":" + joining.id + ",\"peerUrl\":\"" + peerUrl + "\",\"learner\":true}";
        requireOk(scene.cluster().awaitLeader().member.post(Paths.MEMBERS, body));
    }

    static void requireOk(HttpResponse<String> response) throws IOException {
        if (response.statusCode() != 200) {
            throw new IOException(response.request() + " failed: " + response.body());
        }
    }

    private static ActiveFault rejoined(Scene scene) throws IOException {
        String urls = scene.others().stream().map(host -> host.location.advertisedPeerUrl()).collect(Collectors.joining(","));
        return started(scene, command -> {
            List<String> joining = command.stream().map(arg -> arg.equals("--peers") ? "--join" : arg).toList();
            return with(with(joining, "--join", urls), "--data-dir", fresh(scene));
        });
    }

    private static ActiveFault restored(Scene scene) throws IOException {
        Host victim = scene.victim();
        String backup = fresh(scene);
        String dir = fresh(scene);
        Raftctl.run(List.of(victim.location.clientUrl()), "snapshot", "save", backup);
        Machine.runWithInput("", Dist.command("raftd", "restore", backup, "--data-dir", dir, "--id", Long.toString(victim.id), "--peer-url",
                victim.location.advertisedPeerUrl()));
        // with the old cluster's --peers, the member would refuse to start
        return StartFaults.started(scene,
                command -> with(with(command, "--data-dir", dir), "--peers", victim.id + "=" + victim.location.advertisedPeerUrl()));
    }

    private static List<OperatorFault> together() {
        return List.of(
                // the only silent member cannot have a majority of its own
                slow("the leader's machine loses power while a follower is stopped for patching", Victim.CLUSTER,
                        Set.of(CauseCode.QUORUM_LOST), scene -> {
                            scene.other().member.stop();
                            ActiveFault cable = unplugged(scene);
                            scene.victim().kill();
                            return both(cable, both(scene.victim()::start, scene.other()::start));
                        }).repairedBy(AdvisedStep.REPAIR_NETWORK, AdvisedStep.START_AGAIN),
                quick("both followers share an overloaded storage array", Victim.CLUSTER, SLOW_DISK,
                        scene -> both(disk(scene.others().getFirst(), DiskFault.Kind.SLOW_SYNC, 250),
                                disk(scene.others().getLast(), DiskFault.Kind.SLOW_SYNC, 350)))
                        .repairedBy(AdvisedStep.REPAIR_DISK));
    }

    private static List<OperatorFault> harmlessEvents() {
        return List.of(
                slow("a follower runs in a nearby region with a delay of 20 ms", Victim.CLUSTER, NONE,
                        scene -> degrade(scene, List.of(scene.other()), 20, 0)),
                slow("an operator starts the leader a second time while it is running", Victim.CLUSTER, NONE, scene -> {
                    Member second = scene.victim().member.withCommand(command -> command, Map.of());
                    second.start();
                    second.awaitStartOrExit();
                    return second::close;
                }),
                slow("a controller lists all keys on the leader every second", Victim.CLUSTER, NONE, scene -> repeated(
                        _ -> requireOk(scene.victim().member.post("/v3/kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}")))));
    }
}
