package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.FieldFaults.allDisks;
import static dev.raftd.it.campaign.IncidentFaults.addLearner;
import static dev.raftd.it.campaign.IncidentFaults.commandOn;
import static dev.raftd.it.campaign.IncidentFaults.controlGroup;
import static dev.raftd.it.campaign.IncidentFaults.dissolve;
import static dev.raftd.it.campaign.IncidentFaults.enter;
import static dev.raftd.it.campaign.IncidentFaults.launch;
import static dev.raftd.it.campaign.IncidentFaults.onOwnVolume;
import static dev.raftd.it.campaign.IncidentFaults.runOn;
import static dev.raftd.it.campaign.MemberChangeFaults.added;
import static dev.raftd.it.campaign.MemberChangeFaults.removal;
import static dev.raftd.it.campaign.OnCallFaults.discard;
import static dev.raftd.it.campaign.OnCallFaults.fourthVoter;
import static dev.raftd.it.campaign.OnCallFaults.joinedWith;
import static dev.raftd.it.campaign.OnCallFaults.put;
import static dev.raftd.it.campaign.OnCallFaults.restart;
import static dev.raftd.it.campaign.OperatorFaults.data;
import static dev.raftd.it.campaign.OperatorFaults.degrade;
import static dev.raftd.it.campaign.OperatorFaults.disk;
import static dev.raftd.it.campaign.OperatorFaults.killed;
import static dev.raftd.it.campaign.OperatorFaults.lengthy;
import static dev.raftd.it.campaign.OperatorFaults.slow;
import static dev.raftd.it.campaign.SiteFaults.NONE;
import static dev.raftd.it.campaign.SiteFaults.SLOW_DISK;
import static dev.raftd.it.campaign.SiteFaults.both;
import static dev.raftd.it.campaign.SiteFaults.firewall;
import static dev.raftd.it.campaign.SiteFaults.repeated;
import static dev.raftd.it.campaign.StartFaults.copy;
import static dev.raftd.it.campaign.StartFaults.foreignClusterCommand;
import static dev.raftd.it.campaign.StartFaults.fresh;
import static dev.raftd.it.campaign.StartFaults.started;
import static dev.raftd.it.campaign.StartFaults.with;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.it.Member;
import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Outages and false alarms from operating etcd. The faults and their expected causes were chosen from the documents alone, without
/// knowledge of how `raftctl why` is implemented.
final class OutageFaults {
    /// A machine in the members' subnet that is not part of the cluster.
    private static final long OUTSIDER_ID = 97;
    private static final int DISCARD_PORT = 9;

    private OutageFaults() {}

    static List<OperatorFault> all() {
        return Stream.of(networks(), disks(), machines(), members(), together(), harmlessEvents()).flatMap(List::stream).toList();
    }

    private static List<OperatorFault> networks() {
        return List.of(
                slow("a new overlay network drops full-size packets between all members", Victim.CLUSTER,
                        Set.of(CauseCode.LARGE_PACKETS_LOST), scene -> firewall(scene, scene.cluster().hosts(),
                                "ip saddr != " + scene.network().ownAddress() + " meta length > 1450 drop"))
                        .repairedBy(AdvisedStep.CORRECT_MTU),
                slow("fail2ban on a follower bans the leader's address", Victim.FOLLOWER, Set.of(CauseCode.PARTITION, CauseCode.ONE_WAY),
                        scene -> firewall(scene, List.of(scene.victim()),
                                "ip saddr " + scene.network().address(scene.cluster().awaitLeader().id) + " reject"))
                        .repairedBy(AdvisedStep.OPEN_FIREWALL),
                slow("an overloaded NAT gateway silently forgets busy connections to a follower", Victim.FOLLOWER,
                        Set.of(CauseCode.LINK_UNSTABLE, CauseCode.ONE_WAY, CauseCode.SLOW_NETWORK), scene -> {
                            ActiveFault gateway = firewall(scene, List.of(scene.victim()),
                                    "tcp dport " + Namespaces.PEER_PORT + " ct bytes > 500000 drop");
                            // the kernel may not count the bytes of older connections
                            scene.network().resetPeerConnections(scene.victim().id);
                            return gateway;
                        }).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("the upload of a backup saturates the leader's uplink", Victim.LEADER, Set.of(CauseCode.SLOW_NETWORK),
                        OutageFaults::saturatedUplink).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("the leader's IPsec keys expire and are not renewed", Victim.LEADER, Set.of(CauseCode.PARTITION),
                        OutageFaults::ipsecExpired).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("a fiber cut moves all peer traffic to a satellite link", Victim.CLUSTER,
                        Set.of(CauseCode.SLOW_NETWORK, CauseCode.LEADER_UNSTABLE), OutageFaults::satelliteLink)
                        .repairedBy(AdvisedStep.REPAIR_NETWORK).ifDiagnosedAs(CauseCode.LEADER_UNSTABLE, AdvisedStep.READ_LOG));
    }

    /// The senders keep the queue of the link filled, which delays each packet by about 150 ms.
    private static ActiveFault saturatedUplink(Scene scene) throws IOException {
        Host victim = scene.victim();
        // an ICMP error would stop the senders
        ActiveFault sink = firewall(scene, List.of(scene.other()), "udp dport " + DISCARD_PORT + " drop");
        runOn(victim, "tc", "qdisc", "replace", "dev", "eth0", "root", "tbf", "rate", "16mbit", "burst", "16kb", "latency", "300ms");
        String send = "exec dd if=/dev/zero bs=1400 > /dev/udp/" + scene.network().address(scene.other().id) + "/" + DISCARD_PORT;
        ActiveFault all = () -> {};
        for (int i = 0; i < 4; i++) {
            all = both(all, background(scene, commandOn(victim, "bash", "-c", send)));
        }
        return both(all, both(() -> scene.network().unthrottle(victim.id), sink));
    }

    /// Runs a program until the fault ends.
    private static ActiveFault background(Scene scene, List<String> command) throws IOException {
        Process process = launch(scene, command);
        return () -> process.destroyForcibly().onExit().join();
    }

    /// The policies require encryption. Without keys, the kernel drops the packets in both directions.
    private static ActiveFault ipsecExpired(Scene scene) throws IOException {
        Host victim = scene.victim();
        String own = scene.network().address(victim.id);
        for (Host host : scene.others()) {
            String peer = scene.network().address(host.id);
            requireEncryption(victim, own, peer, "out");
            requireEncryption(victim, peer, own, "in");
        }
        return () -> runOn(victim, "sh", "-c", "ip xfrm policy flush && ip xfrm state flush");
    }

    private static void requireEncryption(Host host, String from, String to, String direction) throws IOException {
        runOn(host, "ip", "xfrm", "policy", "add", "src", from, "dst", to, "dir", direction, "tmpl", "proto", "esp", "mode", "transport");
    }

    /// The operator reaches the members over a management network that is not affected.
    private static ActiveFault satelliteLink(Scene scene) throws IOException {
        String operator = scene.network().ownAddress();
        ActiveFault all = degrade(scene, scene.cluster().hosts(), 350, 1);
        for (Host host : scene.cluster().hosts()) {
            runOn(host, "ip", "route", "add", operator, "dev", "eth0");
            all = both(all, () -> runOn(host, "ip", "route", "del", operator, "dev", "eth0"));
        }
        return all;
    }

    private static List<OperatorFault> disks() {
        return List.of(
                slow("ext4 finds an error and makes a running follower's volume read-only", Victim.FOLLOWER, Set.of(CauseCode.EXITED),
                        scene -> onOwnVolume(scene, mountPoint -> {
                            Path device = Path.of(Machine.run("findmnt", "-n", "-o", "SOURCE", mountPoint.toString()).strip());
                            Machine.run("mount", "-o", "remount,errors=remount-ro", mountPoint.toString());
                            Files.writeString(Path.of("/sys/fs/ext4").resolve(device.getFileName()).resolve("trigger_fs_error"), "test");
                            return () -> {};
                        })).repairedBy(AdvisedStep.REPAIR_FILE_SYSTEM),
                slow("a core dump fills a follower's volume before the member restarts", Victim.FOLLOWER, Set.of(CauseCode.DISK_FULL),
                        scene -> onOwnVolume(scene, mountPoint -> {
                            Path core = mountPoint.resolve("core");
                            scene.victim().kill();
                            // it fails after it has allocated all free blocks
                            List<String> fill = List.of("fallocate", "-l", "2G", core.toString());
                            Machine.execute("", fill);
                            scene.victim().startFully();
                            // at any time, the member may delete files that earlier faults left behind
                            return both(repeated(_ -> Machine.execute("", fill)), () -> Files.delete(core));
                        })).repairedBy(AdvisedStep.FREE_SPACE),
                lengthy("a cron job compresses the leader's older log segments before a reboot", Victim.LEADER,
                        Set.of(CauseCode.EXITED, CauseCode.LOST_DATA), OutageFaults::compressedSegments).repairedBy(AdvisedStep.REPLACE),
                slow("the SAN that holds the volumes of all members stops responding", Victim.CLUSTER, Set.of(CauseCode.DISK_STALLED),
                        scene -> allDisks(scene, DiskFault.Kind.SLOW_SYNC, 14_000)).repairedBy(AdvisedStep.REPAIR_DISK),
                slow("an image pull uses up the throughput of a follower's volume", Victim.FOLLOWER, SLOW_DISK, OutageFaults::imagePull)
                        .repairedBy(AdvisedStep.REPAIR_DISK));
    }

    private static ActiveFault compressedSegments(Scene scene) throws IOException, InterruptedException {
        Host victim = scene.victim();
        for (int i = 0; i < 30; i++) {
            put(scene, victim, "rotated", 100_000);
        }
        victim.kill();
        List<String> segments;
        try (Stream<Path> files = Files.list(data(victim).resolve("wal"))) {
            segments = files.map(Path::toString).filter(file -> file.endsWith(".wal") || file.endsWith(".log")).sorted().toList();
        }
        List<String> older = segments.subList(0, segments.size() - 3);
        Machine.runWithInput("", Stream.concat(Stream.of("gzip", "-1"), older.stream()).toList());
        victim.startFully();
        return () -> {
            victim.kill();
            Machine.runWithInput("", Stream.concat(Stream.of("gunzip"), older.stream().map(file -> file + ".gz")).toList());
            victim.start();
        };
    }

    /// Each sync waits about 500 ms behind a large write.
    private static ActiveFault imagePull(Scene scene) throws IOException, InterruptedException {
        Path group = controlGroup(scene, "blkio");
        return onOwnVolume(scene, mountPoint -> {
            String device = Machine.run("findmnt", "-n", "-o", "MAJ:MIN", mountPoint.toString()).strip();
            Path limit = group.resolve("blkio.throttle.write_bps_device");
            Files.writeString(limit, device + " " + (4 << 20));
            enter(group, scene.victim().member.pid());
            ActiveFault pull = background(scene,
                    inGroup(group,
                            List.of("dd", "if=/dev/zero", "of=" + mountPoint.resolve("layer"), "bs=2M", "count=200", "oflag=direct")));
            return () -> {
                pull.end();
                Files.writeString(limit, device + " 0");
                dissolve(group);
            };
        });
    }

    /// Returns the command that runs a program in a control group from its start.
    private static List<String> inGroup(Path group, List<String> command) {
        List<String> changed = new ArrayList<>(List.of("sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", group + "/cgroup.procs"));
        changed.addAll(command);
        return changed;
    }

    private static List<OperatorFault> machines() {
        return List.of(
                slow("the kernel kills a follower whose new memory limit is too low", Victim.FOLLOWER, Set.of(CauseCode.UNREACHABLE),
                        scene -> {
                            Path group = controlGroup(scene, "memory");
                            Files.writeString(group.resolve("memory.limit_in_bytes"), Integer.toString(16 << 20));
                            return both(started(scene, command -> inGroup(group, command)), () -> dissolve(group));
                        }).repairedBy(AdvisedStep.READ_LOG),
                slow("an engineer leaves a debugger attached to the leader", Victim.LEADER, Set.of(CauseCode.PAUSED),
                        OutageFaults::debugger).repairedBy(AdvisedStep.DETACH_DEBUGGER),
                slow("both followers are moved to one overcommitted hypervisor", Victim.CLUSTER, Set.of(CauseCode.CPU_STARVED), scene -> {
                    Path group = controlGroup(scene, "cpu");
                    Files.writeString(group.resolve("cpu.cfs_period_us"), "250000");
                    Files.writeString(group.resolve("cpu.cfs_quota_us"), "12000");
                    for (Host host : scene.others()) {
                        enter(group, host.member.pid());
                    }
                    return () -> dissolve(group);
                }).repairedBy(AdvisedStep.GIVE_CPU),
                lengthy("systemd keeps restarting a follower whose disk controller is broken", Victim.FOLLOWER,
                        Set.of(CauseCode.EXITED, CauseCode.CRASH_LOOP), scene -> {
                            scene.victim().kill();
                            ActiveFault broken = disk(scene.victim(), DiskFault.Kind.FAIL_SYNC, 0);
                            return both(repeated(_ -> scene.victim().startFully()), both(broken, restart(scene.victim())));
                        }).repairedBy(AdvisedStep.REPAIR_DISK).ifDiagnosedAs(CauseCode.CRASH_LOOP, AdvisedStep.READ_LOG),
                lengthy("two configuration agents keep restarting a follower with SIGTERM", Victim.FOLLOWER, Set.of(CauseCode.CRASH_LOOP),
                        scene -> repeated(_ -> {
                            scene.victim().member.stop();
                            scene.victim().startFully();
                            Thread.sleep(Duration.ofSeconds(2));
                        })).repairedBy(AdvisedStep.STOP_KILLER),
                lengthy("a runaway client creates keys until the store is full", Victim.CLUSTER, Set.of(CauseCode.STORE_FULL),
                        OutageFaults::runawayClient).repairedBy(AdvisedStep.DELETE_KEYS, AdvisedStep.RAISE_QUOTA));
    }

    private static ActiveFault debugger(Scene scene) throws IOException {
        assumeTrue(Machine.has("gdb"), "gdb is not installed");
        String pid = Long.toString(scene.victim().member.pid());
        Process gdb = launch(scene, List.of("gdb", "-q", "-nx", "-readnever", "-iex", "set auto-solib-add off", "-p", pid));
        scene.cluster().await("the debugger to attach", () -> Files.readString(Path.of("/proc", pid, "status")).contains("tracing stop"));
        return () -> {
            gdb.getOutputStream().close(); // gdb detaches at the end of its input
            gdb.waitFor();
        };
    }

    private static ActiveFault runawayClient(Scene scene) throws IOException, InterruptedException {
        ActiveFault quota = rolledOut(scene, command -> with(command, "--quota", "16MiB"));
        String value = "x".repeat(20_000);
        ActiveFault client = repeated(_ -> {
            for (int i = 0; i < 1000; i++) {
                String key = scene.workspace().uniqueName("runaway");
                if (scene.other().member.put(key, value, key).statusCode() != 200) {
                    return;
                }
            }
        });
        return both(both(client, quota), () -> {
            scene.cluster().awaitServing(scene.workspace().uniqueName("relieved"));
            discard(scene, "runaway-");
        });
    }

    /// Restarts one member after the other with a changed command line.
    private static ActiveFault rolledOut(Scene scene, UnaryOperator<List<String>> change) throws IOException, InterruptedException {
        ActiveFault all = () -> {};
        for (Host host : scene.cluster().hosts()) {
            host.member.stop();
            all = both(all, started(scene.withVictim(host, scene.other()), change));
            scene.cluster().awaitServing(scene.workspace().uniqueName("rollout"));
        }
        return all;
    }

    private static List<OperatorFault> members() {
        return List.of(
                slow("a new member is added with its client URL instead of its peer URL", Victim.CLUSTER,
                        Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.HANDSHAKE_REFUSED), scene -> {
                            Host joining = scene.cluster().newHost();
                            return addedAt(scene, joining, joining.location.clientUrl());
                        }).repairedBy(AdvisedStep.REMOVE_NEW_MEMBER)
                        .ifDiagnosedAs(CauseCode.HANDSHAKE_REFUSED, AdvisedStep.CORRECT_NEW_MEMBER),
                // it may exit before it can notify the others
                slow("a new member's machine is cloned from a follower with its data directory", Victim.CLUSTER,
                        Set.of(CauseCode.EXITED, CauseCode.UNREACHABLE), scene -> {
                            String clone = fresh(scene);
                            scene.other().member.stop();
                            copy(data(scene.other()), Path.of(clone));
                            scene.other().startFully();
                            scene.cluster().awaitServing(scene.workspace().uniqueName("cloned"));
                            return joinedWith(scene, added(scene), "--data-dir", clone);
                        }).repairedBy(AdvisedStep.CORRECT_NEW_MEMBER).ifDiagnosedAs(CauseCode.UNREACHABLE, AdvisedStep.REMOVE_NEW_MEMBER),
                lengthy("two of four voters crash in the middle of a scale-out to five", Victim.CLUSTER, Set.of(CauseCode.QUORUM_LOST),
                        scene -> {
                            Host fourth = fourthVoter(scene);
                            return both(killed(scene.others()), removal(scene, fourth));
                        }).repairedBy(AdvisedStep.START));
    }

    private static ActiveFault addedAt(Scene scene, Host joining, String peerUrl) throws IOException, InterruptedException {
        addLearner(scene, joining, peerUrl);
        joining.start();
        scene.endpoints().add(joining.location.clientUrl());
        return removal(scene, joining);
    }

    private static List<OperatorFault> together() {
        return List.of(
                slow("a rollout of an invalid JVM option continues to the second member", Victim.CLUSTER, Set.of(CauseCode.QUORUM_LOST),
                        scene -> {
                            ActiveFault all = () -> {};
                            for (Host host : scene.others()) {
                                host.member.stop();
                                all = both(all, started(scene.withVictim(host, scene.victim()), command -> command,
                                        Map.of("RAFTD_JAVA_OPTS", "-XX:+UseConcMarkSweepGC")));
                            }
                            return all;
                        }).repairedBy(AdvisedStep.READ_LOG),
                // repairing either fault makes commits fast again
                slow("the nearby follower crashes and commits wait for one on another continent", Victim.CLUSTER,
                        Set.of(CauseCode.UNREACHABLE, CauseCode.SLOW_NETWORK),
                        scene -> both(degrade(scene, List.of(scene.others().getFirst()), 220, 0), killed(List.of(scene.other()))))
                        .repairedBy(AdvisedStep.START_AGAIN).ifDiagnosedAs(CauseCode.SLOW_NETWORK, AdvisedStep.REPAIR_NETWORK));
    }

    private static List<OperatorFault> harmlessEvents() {
        return List.of(
                lengthy("members in three regions have timeouts that fit a round trip of 120 ms", Victim.CLUSTER, NONE, scene -> {
                    ActiveFault tuned = rolledOut(scene, command -> with(with(command, "--heartbeat", "250ms"), "--election", "2500ms"));
                    return both(degrade(scene, scene.cluster().hosts(), 60, 0), tuned);
                }),
                slow("a forgotten member of an earlier cluster keeps connecting to the peer ports", Victim.CLUSTER, NONE,
                        OutageFaults::forgottenMember),
                slow("a follower restarts with an outdated --peers list and its own data", Victim.CLUSTER, NONE, scene -> {
                    String former = "," + OUTSIDER_ID + "=http://" + scene.network().address(OUTSIDER_ID) + ":" + Namespaces.PEER_PORT;
                    ActiveFault outdated = started(scene.withVictim(scene.other(), scene.victim()),
                            command -> with(command, "--peers", command.get(command.indexOf("--peers") + 1) + former));
                    scene.cluster().awaitServing(scene.workspace().uniqueName("outdated"));
                    return outdated;
                }));
    }

    /// Two members of the current cluster use the addresses of its former peers.
    private static ActiveFault forgottenMember(Scene scene) throws IOException {
        MemberLocation location = scene.network().location(OUTSIDER_ID);
        String peers = scene.cluster().hosts().stream()
                .map(host -> host.id + "=" + (host == scene.victim() ? location : host.location).advertisedPeerUrl())
                .collect(Collectors.joining(","));
        Member forgotten = scene.victim().member
                .withCommand(command -> with(foreignClusterCommand(scene, command, location), "--peers", peers), Map.of());
        forgotten.start();
        forgotten.awaitStartOrExit();
        return forgotten::close;
    }
}
