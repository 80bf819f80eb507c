package dev.raftd.it.campaign;

import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.campaign.Fault.ActiveFault;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import dev.raftd.it.campaign.OperatorFaults.Victim;
import dev.raftd.why.CauseCode;
import static dev.raftd.it.campaign.OperatorFaults.data;
import static dev.raftd.it.campaign.OperatorFaults.lengthy;
import static dev.raftd.it.campaign.OperatorFaults.quick;
import static dev.raftd.it.campaign.OperatorFaults.slow;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Members that are started with wrong options, with the wrong data directory, or with too few resources.
final class StartFaults {
    private static final int WRITES = 20;
    private static final int QUOTA_BYTES = 1 << 20;
    private static final String NOBODY = "65534";

    private StartFaults() {}

    static List<OperatorFault> all() {
        return List.of(
                quick("a follower is started with another --cluster-token and a new data directory", Victim.FOLLOWER,
                        Set.of(CauseCode.REPAIR_WAITING),
                        scene -> started(scene, command -> with(with(command, "--cluster-token", "other"), "--data-dir", fresh(scene))))
                        .repairedBy(AdvisedStep.RESTORE_DATA_DIRECTORY),
                slow("a follower is started with --listen-client and --listen-peer swapped", Victim.FOLLOWER,
                        Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.HANDSHAKE_REFUSED), StartFaults::portsSwapped)
                        .repairedBy(AdvisedStep.CORRECT_LISTEN_PEER),
                // the others know the new URL, so raftctl finds the member there
                quick("a follower is started with another --listen-client", Victim.CLUSTER,
                        Set.of(CauseCode.NOTHING_WAITS, CauseCode.IN_FLIGHT),
                        scene -> option(scene, "--listen-client", otherPort(scene.victim().location.clientUrl()))),
                slow("a follower is started with an option that does not exist", Victim.FOLLOWER,
                        Set.of(CauseCode.UNREACHABLE, CauseCode.EXITED), scene -> option(scene, "--hearbeat", "100ms"))
                        .repairedBy(AdvisedStep.CORRECT_OPTIONS).ifDiagnosedAs(CauseCode.UNREACHABLE, AdvisedStep.READ_LOG),
                quick("a follower is started with a copy of another member's data", Victim.FOLLOWER,
                        Set.of(CauseCode.EXITED, CauseCode.LOST_DATA), scene -> {
                            String copy = fresh(scene);
                            scene.other().kill();
                            copy(data(scene.other()), Path.of(copy));
                            scene.other().startFully();
                            return option(scene, "--data-dir", copy);
                        }).repairedBy(AdvisedStep.RESTORE_DATA_DIRECTORY),
                slow("the data directories of two followers are swapped", Victim.CLUSTER, Set.of(CauseCode.QUORUM_LOST), scene -> {
                    swapData(scene);
                    return () -> swapData(scene);
                }).repairedBy(AdvisedStep.RESTORE_DATA_DIRECTORY),
                lengthy("a follower is started with an older copy of its data", Victim.FOLLOWER, Set.of(CauseCode.LOST_DATA),
                        StartFaults::rolledBack).repairedBy(AdvisedStep.REPLACE),
                slow("a follower may not read its data directory", Victim.FOLLOWER, Set.of(CauseCode.EXITED), StartFaults::forbidden)
                        .repairedBy(AdvisedStep.MAKE_WRITABLE),
                quick("a follower is started on a read-only file system", Victim.FOLLOWER, Set.of(CauseCode.EXITED), scene -> {
                    String dir = data(scene.victim()).toString();
                    scene.victim().kill();
                    Machine.run("mount", "--bind", dir, dir);
                    Machine.run("mount", "-o", "remount,bind,ro", dir);
                    scene.victim().startFully();
                    return () -> {
                        scene.victim().kill();
                        Machine.run("umount", dir);
                        scene.victim().start();
                    };
                }).repairedBy(AdvisedStep.REPAIR_FILE_SYSTEM),
                // a process without free memory may exit before it can notify the others
                slow("a follower has a heap of 14 MiB", Victim.FOLLOWER,
                        Set.of(CauseCode.MEMORY_SHORT, CauseCode.EXITED, CauseCode.UNREACHABLE),
                        scene -> started(scene, command -> command, Map.of("RAFTD_JAVA_OPTS", "-Xms8m -Xmx14m")))
                        .repairedBy(AdvisedStep.ENLARGE_HEAP).ifDiagnosedAs(CauseCode.UNREACHABLE, AdvisedStep.READ_LOG),
                lengthy("the store reaches the quota of a follower", Victim.CLUSTER, Set.of(CauseCode.STORE_FULL), StartFaults::storeFull)
                        .repairedBy(AdvisedStep.RAISE_QUOTA),
                slow("a follower can open only 40 files", Victim.FOLLOWER,
                        Set.of(CauseCode.EXITED, CauseCode.UNREACHABLE, CauseCode.CLIENT_PORT_SILENT, CauseCode.DESCRIPTORS_SHORT),
                        scene -> started(scene, command -> runBy(command, "prlimit", "--nofile=40:40")))
                        .repairedBy(AdvisedStep.RAISE_FILE_LIMIT).ifDiagnosedAs(CauseCode.UNREACHABLE, AdvisedStep.READ_LOG),
                slow("a member of a new cluster uses a follower's addresses", Victim.FOLLOWER,
                        Set.of(CauseCode.LOST_DATA), scene -> started(scene, command -> with(
                                with(command, "--peers", scene.victim().id + "=" + scene.victim().location.advertisedPeerUrl()),
                                "--data-dir",
                                fresh(scene))))
                        .repairedBy(AdvisedStep.RESTORE_DATA_DIRECTORY),
                slow("the disk of a follower has room for 8 MiB more", Victim.FOLLOWER, Set.of(CauseCode.DISK_FULL),
                        scene -> onOwnDisk(scene, files -> "size=" + (files.stream().mapToLong(File::length).sum() + (8 << 20))))
                        .repairedBy(AdvisedStep.FREE_SPACE),
                slow("the disk of a follower has no inodes left", Victim.FOLLOWER, Set.of(CauseCode.DISK_FULL),
                        scene -> {
                            ActiveFault disk = onOwnDisk(scene, files -> "nr_inodes=" + (files.size() + 4));
                            // the fault has no effect until the member has filled its existing files
                            for (int i = 0; i < WRITES; i++) {
                                scene.other().member.put("inodes", "x".repeat(QUOTA_BYTES / 2), "inodes-" + i);
                            }
                            return disk;
                        }).repairedBy(AdvisedStep.FREE_SPACE));
    }

    /// Starts the victim with one option set to another value.
    static ActiveFault option(Scene scene, String name, String value) throws IOException {
        return started(scene, command -> with(command, name, value));
    }

    static ActiveFault started(Scene scene, UnaryOperator<List<String>> change) throws IOException {
        return started(scene, change, Map.of());
    }

    static ActiveFault started(Scene scene, UnaryOperator<List<String>> change, Map<String, String> environment)
            throws IOException {
        Host victim = scene.victim();
        victim.kill();
        Member wrong = victim.member.withCommand(change, environment);
        wrong.start();
        wrong.awaitEndOfStart();
        return () -> {
            wrong.close();
            victim.start();
        };
    }

    /// Returns the command with this option set to a value.
    static List<String> with(List<String> command, String name, String value) {
        List<String> changed = new ArrayList<>(command);
        int at = changed.indexOf(name);
        if (at < 0) {
            changed.addAll(List.of(name, value));
        } else {
            changed.set(at + 1, value);
        }
        return changed;
    }

    /// Returns the command that starts the only member of another cluster at another address.
    static List<String> foreignClusterCommand(Scene scene, List<String> command, MemberLocation location) {
        List<String> changed = with(with(command, "--listen-client", location.clientUrl()), "--listen-peer", location.listenPeerUrl());
        changed = with(with(changed, "--peers", scene.victim().id + "=" + location.advertisedPeerUrl()), "--data-dir", fresh(scene));
        return changed.stream().map(arg -> location.prefix().contains(arg) || !arg.startsWith("--net=") ? arg : location.prefix().get(1))
                .toList();
    }

    /// Returns the command that makes another program run this one.
    private static List<String> runBy(List<String> command, String... program) {
        List<String> changed = new ArrayList<>(command);
        changed.addAll(changed.indexOf(Dist.command("raftd").getFirst()), List.of(program));
        return changed;
    }

    static String fresh(Scene scene) {
        return data(scene.victim()).resolveSibling(scene.workspace().uniqueName("other")).toString();
    }

    private static String otherPort(String url) {
        return url.substring(0, url.lastIndexOf(':')) + ":2399";
    }

    private static ActiveFault portsSwapped(Scene scene) throws IOException {
        MemberLocation location = scene.victim().location;
        return started(scene,
                command -> with(with(command, "--listen-client", location.listenPeerUrl()), "--listen-peer", location.clientUrl()));
    }

    static void copy(Path from, Path to) throws IOException {
        Machine.run("cp", "-a", from.toString(), to.toString());
    }

    private static void swapData(Scene scene) throws IOException {
        Path one = data(scene.victim());
        Path other = data(scene.other());
        Path away = one.resolveSibling("away");
        scene.victim().kill();
        scene.other().kill();
        Files.move(one, away);
        Files.move(other, one);
        Files.move(away, other);
        scene.victim().startFully();
        scene.other().startFully();
    }

    private static ActiveFault storeFull(Scene scene) throws IOException, InterruptedException {
        String value = "x".repeat(QUOTA_BYTES / WRITES);
        for (int i = 0; i <= WRITES; i++) {
            scene.other().member.put("full-" + i, value, "full-" + i);
        }
        return option(scene, "--quota", QUOTA_BYTES + "B");
    }

    private static ActiveFault rolledBack(Scene scene) throws IOException, InterruptedException {
        Host victim = scene.victim();
        Path data = data(victim);
        Path older = data.resolveSibling("older");
        Path newest = data.resolveSibling("newest");
        victim.kill();
        copy(data, older);
        victim.start();
        scene.cluster().awaitServing(victim, "older");
        for (int i = 0; i < WRITES; i++) {
            victim.member.put("newer", "x", "newer-" + i);
        }
        victim.kill();
        Files.move(data, newest);
        Files.move(older, data);
        victim.startFully();
        return () -> {
            victim.kill();
            Workspace.removeDirectory(data);
            Files.move(newest, data);
            victim.start();
        };
    }

    /// Changes the owner of the directory and starts the member without root's capability to read it anyway.
    private static ActiveFault forbidden(Scene scene) throws IOException {
        String dir = data(scene.victim()).toString();
        scene.victim().kill();
        Machine.run("chown", "-R", NOBODY, dir);
        Machine.run("chmod", "700", dir);
        ActiveFault started = started(scene, command -> runBy(command, "setpriv", "--bounding-set=-dac_override,-dac_read_search", "--"));
        return () -> {
            Machine.run("chown", "-R", "root", dir);
            started.end();
        };
    }

    /// Moves the victim's data to a file system in memory.
    ///
    /// @param limit returns the mount option that limits the file system, given the files to copy
    private static ActiveFault onOwnDisk(Scene scene, Function<List<File>, String> limit) throws IOException {
        Path data = data(scene.victim());
        Path before = data.resolveSibling("before");
        scene.victim().kill();
        copy(data, before);
        List<File> files;
        try (Stream<Path> all = Files.walk(data)) {
            files = all.map(Path::toFile).toList();
        }
        Machine.run("mount", "-t", "tmpfs", "-o", limit.apply(files), "tmpfs", data.toString());
        Machine.run("cp", "-a", before + "/.", data.toString());
        scene.victim().startFully();
        return () -> {
            scene.victim().kill();
            Path after = data.resolveSibling("after");
            copy(data, after);
            Machine.run("umount", data.toString());
            Workspace.removeDirectory(data);
            Workspace.removeDirectory(before);
            Files.move(after, data);
            scene.victim().start();
        };
    }
}
