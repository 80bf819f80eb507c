package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// Starts members on the data that a release wrote. Clusters use the ports of their archive, because the peer URLs are part of the data.
abstract class ArchivedMembers {
    private static final Path ARCHIVES = Path.of(System.getProperty("top.dir"), "raftd/server/src/test/resources/releases");

    final List<Member> members = new ArrayList<>();
    @TempDir
    Path dir;

    @AfterEach
    void stopMembers() {
        members.forEach(Member::close);
    }

    Path unpack(String archive) throws IOException {
        Path target = dir.resolve(archive);
        try (FileSystem zip = FileSystems.newFileSystem(ARCHIVES.resolve(archive + ".zip"));
                Stream<Path> files = Files.walk(zip.getPath(""))) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(file.toString()));
            }
        }
        return target;
    }

    void start(long id, Path data, int clientPort, int peerPort, String... options) throws IOException {
        start(Dist.HOME, id, data, clientPort, peerPort, options);
    }

    void start(Path dist, long id, Path data, int clientPort, int peerPort, String... options) throws IOException {
        String clientUrl = "http://127.0.0.1:" + clientPort;
        List<String> command = Dist.command(dist, "raftd", "start", "--id", Long.toString(id), "--data-dir", data.toString(),
                "--listen-client", clientUrl, "--listen-peer", "http://127.0.0.1:" + peerPort, "--segment-size", "64KiB", "--reserve-size",
                "0B", "--auto-compaction-retention", "0", "--hash-check", "200ms");
        command.addAll(RealCluster.STEADY);
        command.addAll(List.of(options));
        Member member = new Member(id, clientUrl, dir.resolve(clientPort + ".log"), command, Map.of());
        members.add(member);
        member.start();
    }

    static String run(String program, String... args) throws IOException, InterruptedException {
        Dist.Result result = Dist.run(program, args);
        assertThat(result.status()).as(result.out() + result.err()).isZero();
        return result.out();
    }

    /// Creates a cluster with a command of `raftd`, and starts its member.
    Member createCluster(String... command) throws IOException, InterruptedException {
        return createCluster(List.of(), command);
    }

    Member createCluster(List<String> startOptions, String... command) throws IOException, InterruptedException {
        List<Integer> ports = Dist.freePorts(2);
        Path data = dir.resolve("new-" + ports.getFirst());
        List<String> args = new ArrayList<>(List.of(command));
        args.addAll(List.of("--id", "9", "--data-dir", data.toString(), "--peer-url", "http://127.0.0.1:" + ports.getLast()));
        run("raftd", args.toArray(String[]::new));
        start(9, data, ports.getFirst(), ports.getLast(), startOptions.toArray(String[]::new));
        awaitHealthy(members.getLast());
        return members.getLast();
    }

    static void awaitHealthy(Member member) throws IOException {
        member.awaitStartOrExit();
        assertThat(member.isRunning()).as(member.output()).isTrue();
        RealCluster.await("a healthy member", () -> member.get("/health").statusCode() == 200, member::output);
    }
}
