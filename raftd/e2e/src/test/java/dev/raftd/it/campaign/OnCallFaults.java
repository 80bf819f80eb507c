package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.IncidentFaults.commandOn;
import static dev.raftd.it.campaign.IncidentFaults.controlGroup;
import static dev.raftd.it.campaign.IncidentFaults.dissolve;
import static dev.raftd.it.campaign.IncidentFaults.enter;
import static dev.raftd.it.campaign.IncidentFaults.launch;
import static dev.raftd.it.campaign.IncidentFaults.nftRule;
import static dev.raftd.it.campaign.IncidentFaults.onOwnVolume;
import static dev.raftd.it.campaign.IncidentFaults.requireOk;
import static dev.raftd.it.campaign.IncidentFaults.runOn;
import static dev.raftd.it.campaign.MemberChangeFaults.added;
import static dev.raftd.it.campaign.MemberChangeFaults.removal;
import static dev.raftd.it.campaign.OperatorFaults.cut;
import static dev.raftd.it.campaign.OperatorFaults.data;
import static dev.raftd.it.campaign.OperatorFaults.degrade;
import static dev.raftd.it.campaign.OperatorFaults.disk;
import static dev.raftd.it.campaign.OperatorFaults.lengthy;
import static dev.raftd.it.campaign.OperatorFaults.limited;
import static dev.raftd.it.campaign.OperatorFaults.quick;
import static dev.raftd.it.campaign.OperatorFaults.slow;
import static dev.raftd.it.campaign.SiteFaults.NONE;
import static dev.raftd.it.campaign.SiteFaults.SLOW_DISK;
import static dev.raftd.it.campaign.SiteFaults.both;
import static dev.raftd.it.campaign.SiteFaults.firewall;
import static dev.raftd.it.campaign.SiteFaults.repeated;
import static dev.raftd.it.campaign.StartFaults.copy;
import static dev.raftd.it.campaign.StartFaults.fresh;
import static dev.raftd.it.campaign.StartFaults.option;
import static dev.raftd.it.campaign.StartFaults.started;
import static dev.raftd.it.campaign.StartFaults.with;

import dev.raftd.api.Paths;
import dev.raftd.it.Member;
import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Incidents from being on call for etcd. The faults and their expected causes were chosen from the documents alone, without knowledge of
/// how `raftctl why` is implemented.
final class OnCallFaults {
    /// A machine in the members' subnet that runs no member.
    private static final long STRANGER_ID = 98;
    /// Added to a member's id to get an id or an address that no member has.
    private static final long UNUSED_OFFSET = 100;
    private static final int PROXY_PORT = 15006;
    private static final int DISCARD_PORT = 9;
    private static final int LARGE_VALUE_BYTES = 900_000;

    private OnCallFaults() {}

    static List<OperatorFault> all() {
        return Stream.of(networks(), disks(), machines(), members(), together(), harmlessEvents()).flatMap(List::stream).toList();
    }

    private static List<OperatorFault> networks() {
        return List.of(
                quick("a VPN client removes the leader's routes to the other members", Victim.LEADER,
                        Set.of(CauseCode.PARTITION, CauseCode.ONE_WAY), OnCallFaults::routesLost).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("another machine keeps claiming a follower's IP address", Victim.FOLLOWER, Set.of(CauseCode.LINK_UNSTABLE),
                        OnCallFaults::duplicateAddress).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("a bulk transfer saturates the link to a follower", Victim.FOLLOWER, Set.of(CauseCode.SLOW_NETWORK),
                        OnCallFaults::saturatedLink).repairedBy(AdvisedStep.REPAIR_NETWORK),
                // the others can connect to the follower, but the follower cannot connect to them
                slow("a follower's machine runs out of ephemeral ports", Victim.FOLLOWER, Set.of(CauseCode.ONE_WAY), scene -> {
                    String setting = " > /proc/sys/net/ipv4/ip_local_reserved_ports";
                    runOn(scene.victim(), "sh", "-c", "echo 1024-65535" + setting);
                    resetOutgoingConnections(scene.victim());
                    return () -> runOn(scene.victim(), "sh", "-c", "echo" + setting);
                }).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("a failing core switch loses a tenth of all packets", Victim.CLUSTER, Set.of(CauseCode.SLOW_NETWORK),
                        scene -> degrade(scene, scene.cluster().hosts(), 0, 10)).repairedBy(AdvisedStep.REPAIR_NETWORK),
                slow("a service mesh sends a follower's peer traffic to an HTTP proxy", Victim.FOLLOWER,
                        Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.HANDSHAKE_REFUSED), OnCallFaults::meshProxy)
                        .repairedBy(AdvisedStep.END_REDIRECTION),
                slow("a stale service address leads the leader to the wrong follower", Victim.FOLLOWER, Set.of(CauseCode.HANDSHAKE_REFUSED),
                        scene -> {
                            ActiveFault rule = nftRule(scene.cluster().awaitLeader(), "nat hook output priority -100", "ip daddr "
                                    + scene.network().address(scene.victim().id) + " dnat to " + scene.network().address(scene.other().id));
                            scene.network().resetPeerConnections(scene.victim().id);
                            return rule;
                        }).repairedBy(AdvisedStep.END_REDIRECTION),
                slow("a follower returns with a new IP address and its old peer URL", Victim.FOLLOWER, Set.of(CauseCode.PEER_PORT_SILENT),
                        OnCallFaults::newAddress).repairedBy(AdvisedStep.CORRECT_LISTEN_PEER));
    }

    private static ActiveFault routesLost(Scene scene) throws IOException {
        ActiveFault all = () -> {};
        for (Host host : scene.others()) {
            String address = scene.network().address(host.id);
            runOn(scene.victim(), "ip", "route", "add", "unreachable", address);
            all = both(all, () -> runOn(scene.victim(), "ip", "route", "del", "unreachable", address));
        }
        return all;
    }

    /// For a part of each repetition, the other members send the victim's packets to a machine that resets the connections.
    private static ActiveFault duplicateAddress(Scene scene) throws IOException, InterruptedException {
        String address = scene.network().address(scene.victim().id);
        List<String> stranger = scene.network().location(STRANGER_ID).prefix();
        // it stays out of ARP, so that the test decides when it receives the packets
        shell(stranger, "cd /proc/sys/net/ipv4/conf/all && echo 1 > arp_ignore && echo 2 > arp_announce");
        shell(stranger, "ip addr add " + address + "/32 dev lo");
        String mac = shell(stranger, "ip -br link show eth0").split("\\s+")[2];
        ActiveFault claims = repeated(_ -> {
            for (Host host : scene.others()) {
                runOn(host, "ip", "neigh", "replace", address, "lladdr", mac, "dev", "eth0", "nud", "permanent");
            }
            Thread.sleep(Duration.ofMillis(300));
            for (Host host : scene.others()) {
                runOn(host, "ip", "neigh", "del", address, "dev", "eth0");
            }
        });
        return both(claims, () -> shell(stranger, "ip addr del " + address + "/32 dev lo"));
    }

    private static String shell(List<String> prefix, String script) throws IOException {
        return Machine.runWithInput("", Stream.concat(prefix.stream(), Stream.of("sh", "-c", script)).toList());
    }

    /// The senders keep the queue of the link filled, which delays each packet by about 150 ms.
    private static ActiveFault saturatedLink(Scene scene) throws IOException {
        long id = scene.victim().id;
        // an ICMP error would stop the senders
        ActiveFault sink = firewall(scene, List.of(scene.victim()), "udp dport " + DISCARD_PORT + " drop");
        scene.network().limitInboundRate(id, 16_000);
        String send = "exec dd if=/dev/zero bs=1400 > /dev/udp/" + scene.network().address(id) + "/" + DISCARD_PORT;
        List<Process> senders = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            senders.add(launch(scene, List.of("bash", "-c", send)));
        }
        return both(() -> {
            senders.forEach(sender -> sender.destroyForcibly().onExit().join());
            scene.network().limitInboundRate(id, 0);
        }, sink);
    }

    private static void resetOutgoingConnections(Host host) throws IOException {
        runOn(host, "ss", "-K", "dport", "=", ":" + Namespaces.PEER_PORT);
    }

    private static ActiveFault meshProxy(Scene scene) throws IOException {
        Host victim = scene.victim();
        String address = scene.network().address(victim.id);
        String program = Path.of(System.getProperty("java.home"), "bin", "jwebserver").toString();
        Path empty = Files.createDirectory(Path.of(fresh(scene)).toAbsolutePath());
        Process proxy = launch(scene,
                commandOn(victim, program, "-b", address, "-p", Integer.toString(PROXY_PORT), "-d", empty.toString()));
        scene.cluster().await("the proxy to listen", () -> Machine.failure(() -> new Socket(address, PROXY_PORT).close()) == null);
        ActiveFault rule = nftRule(victim, "nat hook prerouting priority -100", "redirect to :" + PROXY_PORT);
        scene.network().resetPeerConnections(victim.id);
        // the proxy stops first, because its resets reach the other members only through the rule
        return both(() -> proxy.destroyForcibly().onExit().join(), rule);
    }

    private static ActiveFault newAddress(Scene scene) throws IOException {
        Host victim = scene.victim();
        String before = scene.network().address(victim.id);
        String after = scene.network().address(victim.id + UNUSED_OFFSET);
        String clientUrl = "http://" + after + ":" + Namespaces.CLIENT_PORT;
        victim.kill();
        changeAddress(victim, before, after);
        ActiveFault moved = started(scene,
                command -> with(with(command, "--listen-client", clientUrl), "--listen-peer",
                        "http://" + after + ":" + Namespaces.PEER_PORT));
        scene.endpoints().replaceAll(url -> url.equals(victim.location.clientUrl()) ? clientUrl : url);
        return both(() -> {
            resetOutgoingConnections(victim);
            changeAddress(victim, after, before);
        }, moved);
    }

    private static void changeAddress(Host host, String from, String to) throws IOException {
        runOn(host, "ip", "addr", "del", from + "/24", "dev", "eth0");
        runOn(host, "ip", "addr", "add", to + "/24", "dev", "eth0");
    }

    private static List<OperatorFault> disks() {
        return List.of(
                slow("a hardening script makes the leader's files immutable", Victim.LEADER, Set.of(CauseCode.EXITED), scene -> {
                    String dir = data(scene.victim()).toString();
                    Machine.run("chattr", "-R", "+i", dir);
                    return both(() -> Machine.run("chattr", "-R", "-i", dir), restart(scene.victim()));
                }).repairedBy(AdvisedStep.REPAIR_FILE_SYSTEM),
                slow("unrotated logs leave 100 MiB free on a follower's volume", Victim.FOLLOWER, Set.of(CauseCode.DISK_FULL),
                        scene -> onOwnVolume(scene, mountPoint -> {
                            Path logs = mountPoint.resolve("syslog");
                            long bytes = mountPoint.toFile().getUsableSpace() - (100L << 20);
                            Machine.run("fallocate", "-l", Long.toString(bytes), logs.toString());
                            return () -> Files.delete(logs);
                        })).repairedBy(AdvisedStep.FREE_SPACE),
                slow("an I/O limit lets a follower write only 300 KiB per second", Victim.FOLLOWER, SLOW_DISK, OnCallFaults::lowThroughput)
                        .repairedBy(AdvisedStep.REPAIR_DISK),
                slow("a follower finds unreadable sectors after a reboot", Victim.FOLLOWER, Set.of(CauseCode.EXITED), scene -> {
                    scene.victim().kill();
                    ActiveFault sectors = disk(scene.victim(), DiskFault.Kind.UNREADABLE, 0);
                    scene.victim().startFully();
                    return both(sectors, restart(scene.victim()));
                }).repairedBy(AdvisedStep.REPAIR_DISK),
                lengthy("a power cut empties a follower's newest log segments despite syncs", Victim.FOLLOWER,
                        Set.of(CauseCode.EXITED, CauseCode.LOST_DATA), OnCallFaults::emptySegments).repairedBy(AdvisedStep.REPLACE));
    }

    static ActiveFault restart(Host host) {
        return () -> {
            host.kill();
            host.start();
        };
    }

    private static ActiveFault lowThroughput(Scene scene) throws IOException, InterruptedException {
        Path group = controlGroup(scene, "blkio");
        return onOwnVolume(scene, mountPoint -> {
            String device = Machine.run("findmnt", "-n", "-o", "MAJ:MIN", mountPoint.toString()).strip();
            Path limit = group.resolve("blkio.throttle.write_bps_device");
            Files.writeString(limit, device + " " + (300 << 10));
            enter(group, scene.victim().member.pid());
            return () -> {
                Files.writeString(limit, device + " 0");
                dissolve(group);
            };
        });
    }

    /// Empties the files in a copy, so that the member can return to its intact data directory.
    private static ActiveFault emptySegments(Scene scene) throws IOException, InterruptedException {
        for (int i = 0; i < 30; i++) {
            put(scene, scene.victim(), "cached", 100_000);
        }
        Path damaged = Path.of(fresh(scene));
        scene.victim().kill();
        copy(data(scene.victim()), damaged);
        try (Stream<Path> files = Files.list(damaged.resolve("wal"))) {
            List<Path> segments = files.filter(file -> file.toString().endsWith(".wal") || file.toString().endsWith(".log")).sorted()
                    .toList();
            for (Path segment : segments.subList(segments.size() - 3, segments.size())) {
                Files.write(segment, new byte[0]);
            }
        }
        return option(scene, "--data-dir", damaged.toString());
    }

    static void put(Scene scene, Host host, String key, int bytes) throws IOException, InterruptedException {
        requireOk(host.member.put(key, "x".repeat(bytes), scene.workspace().uniqueName(key)));
    }

    /// Unlike a large value, a key stays in the heap.
    static void putLargeKey(Host host, String prefix) throws IOException, InterruptedException {
        requireOk(host.member.post("/v1/txn", "{\"then\":[{\"put\":\"" + prefix + "x".repeat(LARGE_VALUE_BYTES) + "\",\"value\":\"v\"}]}"));
    }

    private static List<OperatorFault> machines() {
        return List.of(
                slow("a package upgrade stops the leader and does not start it again", Victim.LEADER, Set.of(CauseCode.EXITED), scene -> {
                    scene.victim().member.stop();
                    return scene.victim()::start;
                }).repairedBy(AdvisedStep.START),
                slow("a batch job with a higher priority takes a follower's only processor", Victim.FOLLOWER, Set.of(CauseCode.CPU_STARVED),
                        OnCallFaults::batchJob).repairedBy(AdvisedStep.GIVE_CPU),
                lengthy("the store outgrows the heap of a follower whose --index-limit was raised", Victim.FOLLOWER,
                        Set.of(CauseCode.MEMORY_SHORT, CauseCode.EXITED), OnCallFaults::heapOutgrown).repairedBy(AdvisedStep.ENLARGE_HEAP),
                lengthy("a liveness probe keeps killing whichever member leads", Victim.CLUSTER,
                        Set.of(CauseCode.LEADER_UNSTABLE, CauseCode.CRASH_LOOP), scene -> repeated(_ -> {
                            Host leader = scene.cluster().awaitLeader();
                            leader.kill();
                            leader.startFully();
                            scene.cluster().awaitLeader();
                        })).repairedBy(AdvisedStep.STOP_KILLER));
    }

    private static ActiveFault batchJob(Scene scene) throws IOException {
        String pid = Long.toString(scene.victim().member.pid());
        Machine.run("taskset", "--all-tasks", "--cpu-list", "--pid", "0", pid);
        for (String thread : new File("/proc/" + pid + "/task").list()) {
            Machine.execute("", List.of("renice", "-n", "19", "-p", thread)); // the thread may have ended
        }
        List<Process> workers = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            workers.add(launch(scene, List.of("taskset", "--cpu-list", "0", "sha256sum", "/dev/zero")));
        }
        return both(() -> workers.forEach(worker -> worker.destroyForcibly().onExit().join()), restart(scene.victim()));
    }

    /// Stores 69 MiB of keys, which is more than the whole heap.
    private static ActiveFault heapOutgrown(Scene scene) throws IOException, InterruptedException {
        Host leader = scene.cluster().awaitLeader();
        ActiveFault small = started(scene, command -> with(command, "--index-limit", "1GiB"), Map.of("RAFTD_JAVA_OPTS", "-Xms32m -Xmx64m"));
        scene.cluster().awaitServing(leader, scene.workspace().uniqueName("raised"));
        for (int i = 0; i < 80; i++) {
            putLargeKey(leader, "growth-" + i);
        }
        return both(() -> discard(scene, "growth-"), small);
    }

    /// Deletes keys and their old versions, so that they do not affect later faults in the same cluster.
    static void discard(Scene scene, String prefix) throws IOException, InterruptedException {
        Member leader = scene.cluster().awaitLeader().member;
        requireOk(leader.delete(Paths.KV + "?prefix=" + prefix));
        HttpResponse<String> last = leader.put("discarded", "x", scene.workspace().uniqueName("discarded"));
        requireOk(last);
        requireOk(leader.post("/v1/compact", "{\"revision\":" + Member.JSON.readTree(last.body()).path("revision").asLong() + "}"));
    }

    private static List<OperatorFault> members() {
        return List.of(
                slow("four voters in two data centers lose the link between the sites", Victim.CLUSTER, Set.of(CauseCode.PARTITION),
                        OnCallFaults::evenSplit).repairedBy(AdvisedStep.REPAIR_NETWORK),
                // the process may exit because the cluster does not know its id
                slow("a new member is started with a typo in its --id", Victim.CLUSTER,
                        Set.of(CauseCode.HANDSHAKE_REFUSED, CauseCode.UNREACHABLE, CauseCode.EXITED), scene -> {
                            Host joining = added(scene);
                            return joinedWith(scene, joining, "--id", Long.toString(joining.id + UNUSED_OFFSET));
                        }).repairedBy(AdvisedStep.REMOVE_NEW_MEMBER)
                        .ifDiagnosedAs(CauseCode.HANDSHAKE_REFUSED, AdvisedStep.CORRECT_NEW_MEMBER)
                        .ifDiagnosedAs(CauseCode.EXITED, AdvisedStep.CORRECT_NEW_MEMBER),
                lengthy("a new member listens for its peers on the loopback address", Victim.CLUSTER, Set.of(CauseCode.PEER_PORT_SILENT),
                        OnCallFaults::joinedOnLoopback).repairedBy(AdvisedStep.CORRECT_LISTEN_PEER),
                lengthy("a follower returns from a long repair and --snapshot-rate is too low", Victim.FOLLOWER,
                        Set.of(CauseCode.SNAPSHOT_PENDING), OnCallFaults::throttledSnapshot).repairedBy(AdvisedStep.RAISE_SNAPSHOT_RATE));
    }

    /// Adds a fourth voter, and its client URL to the endpoints.
    static Host fourthVoter(Scene scene) throws IOException, InterruptedException {
        Host fourth = added(scene);
        fourth.start();
        scene.cluster().awaitServing(fourth, "fourth-" + fourth.id);
        if (!MembershipNemesis.promoted(scene.cluster(), fourth)) {
            throw new IOException(fourth + " cannot be promoted");
        }
        scene.cluster().awaitServing("four-voters-" + fourth.id);
        scene.cluster().awaitServing(fourth, "promoted-" + fourth.id);
        scene.endpoints().add(fourth.location.clientUrl());
        return fourth;
    }

    private static ActiveFault evenSplit(Scene scene) throws IOException, InterruptedException {
        Host fourth = fourthVoter(scene);
        List<Host> otherSite = scene.others();
        ActiveFault split = both(cut(scene, otherSite, true, true), cut(scene.withVictim(fourth, scene.other()), otherSite, true, true));
        return both(split, removal(scene, fourth));
    }

    /// Starts a new member with one option set to another value.
    static ActiveFault joinedWith(Scene scene, Host joining, String name, String value) throws IOException {
        return both(startedWith(scene, joining, name, value), removal(scene, joining));
    }

    private static ActiveFault startedWith(Scene scene, Host joining, String name, String value) throws IOException {
        Member wrong = joining.member.withCommand(command -> with(command, name, value), Map.of());
        wrong.start();
        wrong.awaitStartOrExit();
        scene.endpoints().add(joining.location.clientUrl());
        return wrong::close;
    }

    private static ActiveFault joinedOnLoopback(Scene scene) throws IOException, InterruptedException {
        Host joining = added(scene);
        ActiveFault wrong = startedWith(scene, joining, "--listen-peer", "http://127.0.0.1:" + Namespaces.PEER_PORT);
        return both(both(wrong, joining::start), MemberChangeFaults.removalOnceServing(scene, joining));
    }

    private static ActiveFault throttledSnapshot(Scene scene) throws IOException, InterruptedException {
        Host victim = scene.victim();
        List<String> options = List.of("--snapshot-rate", "64KiB", "--snapshot-log-size", "1MiB", "--retain", "10");
        ActiveFault all = victim::start;
        for (Host host : scene.others()) {
            Scene sender = scene.withVictim(host, victim);
            all = both(all, started(sender, command -> Stream.concat(command.stream(), options.stream()).toList()));
            scene.cluster().awaitServing(scene.workspace().uniqueName("throttled"));
        }
        long lastIndex = victim.member.status().log().lastIndex();
        victim.kill();
        for (Host host : scene.others()) {
            scene.cluster().awaitServing(host, scene.workspace().uniqueName("without"));
        }
        for (int i = 0; i < 12; i++) {
            put(scene, scene.other(), "missed-" + i, LARGE_VALUE_BYTES);
        }
        for (Host host : scene.others()) {
            scene.cluster().await(host + " to truncate its log", () -> {
                put(scene, host, "missed", 100_000);
                return host.member.status().log().firstIndex() > lastIndex + 20;
            });
        }
        victim.startFully();
        return both(all, () -> {
            scene.cluster().awaitServing(scene.workspace().uniqueName("returned"));
            discard(scene, "missed");
        });
    }

    private static List<OperatorFault> together() {
        return List.of(
                // every commit waits for the throttled follower
                slow("a follower hits its CPU limit while the other one is stopped for maintenance", Victim.FOLLOWER,
                        Set.of(CauseCode.CPU_STARVED), scene -> {
                            scene.other().member.stop();
                            return both(limited(scene, 3), scene.other()::start);
                        }).repairedBy(AdvisedStep.GIVE_CPU, AdvisedStep.START_AGAIN),
                // repairing either fault restores a majority that can commit
                slow("the leader runs out of disk space while a follower is partitioned", Victim.CLUSTER,
                        Set.of(CauseCode.DISK_FULL, CauseCode.PARTITION), scene -> {
                            Scene follower = scene.withVictim(scene.other(), scene.victim());
                            return both(cut(follower, follower.others(), true, true), disk(scene.victim(), DiskFault.Kind.FULL, 0));
                        }).repairedBy(AdvisedStep.FREE_SPACE).ifDiagnosedAs(CauseCode.PARTITION, AdvisedStep.REPAIR_NETWORK));
    }

    private static List<OperatorFault> harmlessEvents() {
        return List.of(
                slow("a switch failover interrupted the network for 3 s and is over", Victim.CLUSTER, NONE, scene -> {
                    ActiveFault outage = firewall(scene, scene.cluster().hosts(), "drop");
                    Thread.sleep(Duration.ofSeconds(3));
                    outage.end();
                    scene.cluster().awaitServing(scene.workspace().uniqueName("failover"));
                    return () -> {};
                }),
                lengthy("the leases of 500 crashed clients expire within seconds", Victim.CLUSTER, NONE, scene -> {
                    for (int i = 0; i < 500; i++) {
                        HttpResponse<String> lease = scene.victim().member.post("/v1/leases", "{\"ttlSeconds\":6}");
                        requireOk(lease);
                        String key = "service-" + i + "?lease=" + Member.JSON.readTree(lease.body()).path("id").asText();
                        requireOk(scene.victim().member.put(key, "x", scene.workspace().uniqueName("service")));
                    }
                    return () -> {};
                }),
                lengthy("a follower advertises localhost as its client URL", Victim.CLUSTER, NONE, scene -> {
                    ActiveFault local = option(scene.withVictim(scene.other(), scene.victim()), "--advertise-client",
                            "http://localhost:" + Namespaces.CLIENT_PORT);
                    scene.cluster().awaitServing(scene.workspace().uniqueName("advertised"));
                    return local;
                }));
    }
}
