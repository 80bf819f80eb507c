package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What service managers, containers and monitors expect of the process.
@Timeout(900)
final class ProcessIT {
    /// Prints the datagrams that arrive at a socket. Java has no such sockets.
    private static final String RECEIVER = """
            import socket, sys
            s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            s.bind(sys.argv[1].replace("@", "\\0"))
            print("bound", flush=True)
            while True: print(s.recv(999).decode(), flush=True)
            """;

    @TempDir
    Path dir;

    private static void assumeInstalled(String program) throws IOException, InterruptedException {
        assumeTrue(Dist.run("", List.of("sh", "-c", "command -v " + program)).status() == 0, program + " is not installed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "@"})
    @Tag("gate")
    void systemdIsNotified(String namespace) throws Exception {
        assumeInstalled("python3");
        String socket = namespace + dir.resolve("notify");
        try (BackgroundProcess systemd = new BackgroundProcess(List.of("python3", "-c", RECEIVER, socket)).awaitOut("bound");
                Member member = Member.alone(dir, Map.of("NOTIFY_SOCKET", socket), "--request-timeout", "60s")) {
            member.start();
            assertThat(systemd.awaitOut("READY=1").out()).containsSubsequence("STATUS=reading the data", "STATUS=serving as the leader");
            assertThat(member.put("k", "v", "first").statusCode()).isEqualTo(200);
            assertThat(member.stop()).isZero();
            systemd.awaitOut("STOPPING=1");
        }
    }

    @Test
    void onlyTheStreamThatIsTheJournalGetsPriorities() throws Exception {
        Files.createFile(Files.createDirectories(dir.resolve("member/snap")).resolve("db"));
        List<String> start = Dist.command("raftd", "etcd", "--max-wals=1", "--log-outputs=stdout,stderr", "--data-dir=" + dir);
        String script = "JOURNAL_STREAM=$(stat -L -c %d:%i /proc/self/fd/2) exec \"$@\"";

        Dist.Result result = Dist.run("", Stream.concat(Stream.of("sh", "-c", script, "sh"), start.stream()).toList());

        assertThat(result.err()).contains("<6>{\"level\":\"info\"", "<4>{\"level\":\"warn\"", "<3>raftd: etcd_data: ",
                "<3>  raftd restore");
        assertThat(result.err().lines()).allMatch(line -> line.matches("<[346]>.+"));
        assertThat(result.out().lines()).isNotEmpty().allMatch(line -> line.startsWith("{"));
    }

    /// A script's `&` ignores SIGINT, and `nohup` ignores SIGHUP.
    @Test
    void signalsStopBothProgramsAlthoughTheirParentIgnoresThem() throws Exception {
        try (Member member = Member.alone(dir, Map.of(), "--request-timeout", "60s").withCommand(ProcessIT::ignoringSignals, Map.of())) {
            member.start();
            member.awaitStartOrExit();
            assertThat(Dist.run("", List.of("sh", "-c", "kill -HUP " + member.pid())).status()).isZero();
            assertThat(member.put("k", "seen", "first").statusCode()).isEqualTo(200);
            for (String signal : List.of("INT", "TERM")) {
                try (BackgroundProcess watch = new BackgroundProcess(ignoringSignals(
                        Dist.command("raftctl", "--endpoints", "http://127.0.0.1:" + member.clientPort(), "watch", "k", "--rev", "1")))) {
                    watch.awaitOut("seen").signal(signal);
                    assertThat(watch.status()).as(watch.err()).isEqualTo(signal.equals("INT") ? 0 : 143);
                }
            }
            assertThat(Dist.run("", List.of("sh", "-c", "kill -INT " + member.pid())).status()).isZero();
            assertThat(member.awaitExit()).isZero();
            assertThat(member.output()).contains("Raftd: stopped");
        }
    }

    private static List<String> ignoringSignals(List<String> command) {
        return Stream.concat(Stream.of("sh", "-c", "trap '' INT TERM HUP; exec \"$@\"", "sh"), command.stream()).toList();
    }

    @Test
    void aMemberThatIsStoppedDuringItsStartExitsWithZero() throws Exception {
        List<Integer> ports = Dist.freePorts(3);
        // it waits for a cluster that never answers
        try (ServerSocket cluster = new ServerSocket(ports.get(2), 1, InetAddress.getLoopbackAddress());
                Member member = new Member(2, "http://127.0.0.1:" + ports.get(0), ports.get(1), dir, "--join",
                        "http://127.0.0.1:" + ports.get(2))) {
            member.start();
            try (Socket _ = cluster.accept()) {
                assertThat(member.stop()).as(member.output()).isZero();
            }
        }
    }

    @Test
    void aMemberNeedsNoTemporaryDirectory() throws Exception {
        List<Integer> ports = Dist.freePorts(2);
        String client = "http://127.0.0.1:" + ports.get(0);
        String peer = "http://127.0.0.1:" + ports.get(1);
        Path socket = dir.resolve("client.sock");
        try (Member member = new Member(1, client, dir.resolve("log"),
                Dist.command("raftd", "etcd", "--data-dir", dir.resolve("data").toString(),
                        "--listen-client-urls", client + ",unix://" + socket, "--advertise-client-urls", client, "--listen-peer-urls", peer,
                        "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=" + peer),
                Map.of("RAFTD_JAVA_OPTS", "-Djava.io.tmpdir=/proc/missing -Dio.netty.tmpdir=/proc"))) {
            member.start();
            member.awaitStartOrExit();
            assertThat(member.isRunning()).as(member.output()).isTrue();
            assertThat(Files.readString(Path.of("/proc/" + member.pid() + "/maps"))).contains("netty_transport_native_epoll");
            try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                channel.write(StandardCharsets.US_ASCII.encode("GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"));
                assertThat(Channels.newInputStream(channel).readAllBytes()).asString().contains("etcdserver");
            }
        }
    }

    @Test
    @Tag("gate")
    void etcdsAlertRulesFindTheirMetrics() throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 2)) {
            Member member = cluster.members.getFirst();
            // the metrics of the raft loop are sampled once a second
            cluster.await("the first sample", () -> member.get("/metrics").body().contains("\nraftd_term "));
            assertThat(member.metric("etcd_network_peer_sent_failures_total{To=\"2\"}")).isNotNegative();
            assertThat(member.metric("etcd_network_peer_sent_bytes_total{To=\"2\"}")).isPositive();
            assertThat(member.metric("etcd_network_peer_received_bytes_total{From=\"2\"}")).isPositive();
            assertThat(member.metric("etcd_server_is_learner")).isZero();
            assertThat(member.metric("process_cpu_seconds_total")).isPositive();
            assertThat(member.metric("process_start_time_seconds")).isBetween(Instant.now().getEpochSecond() - 1_000.0,
                    Instant.now().getEpochSecond() + 1.0);
            assertThat(member.metric("process_open_fds")).isBetween(1.0, member.metric("process_max_fds"));
        }
    }

    /// The test sets a cache time of an hour, in place of the JVM's 30 s, so that it needs no time limit.
    @Test
    void aPeerIsFoundAtItsNewAddress() throws Exception {
        Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 one.test\n127.0.0.2 two.test\n");
        List<Integer> ports = Dist.freePorts(4);
        String peers = "1=http://one.test:" + ports.get(0) + ",2=http://two.test:" + ports.get(1);
        Map<String, String> names = Map.of("RAFTD_JAVA_OPTS", "-Dsun.net.inetaddr.ttl=3600 -Djdk.net.hosts.file=" + hosts);
        try (Member one = new Member(1, "http://127.0.0.1:" + ports.get(0), ports.get(2), dir, "--peers", peers)
                .withCommand(command -> command, names);
                Member two = new Member(2, "http://127.0.0.2:" + ports.get(1), ports.get(3), dir, "--peers", peers)
                        .withCommand(command -> command, names);
                Member moved = two.withCommand(command -> command.stream().map(word -> word.replace("127.0.0.2", "127.0.0.3")).toList(),
                        Map.of())) {
            one.start();
            two.start();
            one.awaitStartOrExit();
            two.awaitStartOrExit();
            RealCluster.await("a write", () -> one.put("k", "1", "before").statusCode() == 200, one::output);
            two.kill();
            Files.writeString(hosts, "127.0.0.1 one.test\n127.0.0.3 two.test\n");
            moved.start();
            moved.awaitStartOrExit();
            RealCluster.await("a write after the move", () -> one.put("k", "2", "after").statusCode() == 200, one::output);
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-packages")
    void bothProgramsRunOnAnOlderProcessor() throws Exception {
        assumeInstalled("qemu-x86_64");
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "the distribution is not built for x86-64");
        List<Integer> ports = Dist.freePorts(2);
        String peer = "http://127.0.0.1:" + ports.get(0);
        String client = "http://127.0.0.1:" + ports.get(1);
        try (Member member = new Member(1, client, dir.resolve("log"), emulated("raftd", "start", "--id", "1", "--peers", "1=" + peer,
                "--listen-client", client, "--request-timeout", "2m", "--data-dir", dir.resolve("data").toString()), Map.of())) {
            member.start();
            member.awaitStartOrExit();
            assertThat(member.isRunning()).as(member.output()).isTrue();
            Dist.Result put = Dist.run("", emulated("raftctl", "--endpoints", client, "--timeout", "2m", "put", "k", "v"));
            assertThat(put.status()).as(put.err()).isZero();
            assertThat(member.get("/v1/kv/k").body()).contains("\"v\"");
        }
    }

    /// The program's launcher, with the JVM in an emulator.
    private static List<String> emulated(String program, String... args) throws IOException {
        Path launcher = Dist.HOME.resolve("bin").resolve(program);
        String script = Files.readString(launcher);
        assertThat(script).containsOnlyOnce("exec \"$H/runtime/bin/java\"");
        return Stream.concat(
                Stream.of("sh", "-c", script.replace("exec \"$H/runtime", "exec qemu-x86_64 -cpu Nehalem \"$H/runtime"),
                        launcher.toString()),
                Stream.of(args)).toList();
    }
}
