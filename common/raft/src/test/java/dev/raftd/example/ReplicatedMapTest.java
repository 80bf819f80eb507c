package dev.raftd.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import dev.raftd.raft.RawNode;
import java.io.BufferedReader;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs the example of common/README.md as real processes, with only the library and protobuf-java on their class path.
@Tag("full")
@Tag("gate")
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the reservation of ports relies on Linux's SO_REUSEADDR")
class ReplicatedMapTest {
    private static final Path SOURCES = Path.of(System.getProperty("top.dir"), "common/raft/src/example/java/dev/raftd/example");
    private static final String LIBRARY = locationOf(RawNode.class) + File.pathSeparator + locationOf(CodedInputStream.class);
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final String LEADER = "the leader is member ";
    private static final String END = "(end of output)";
    private static final int HEADER_BYTES = 12;

    @TempDir
    static Path classes;
    @TempDir
    Path dir;

    private final List<Socket> reservations = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, String> acknowledged = new TreeMap<>();
    private int writes;

    @BeforeAll
    static void compile() {
        List<String> args = new ArrayList<>(List.of("-proc:none", "-cp", LIBRARY, "-d", classes.toString()));
        for (String name : List.of("ReplicatedMap", "FileStore", "SocketTransport")) {
            args.add(SOURCES.resolve(name + ".java").toString());
        }
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, args.toArray(String[]::new))).isZero();
    }

    /// A member can listen on a port that such a socket holds, but the kernel assigns it to no other socket, even while the member is down.
    @BeforeEach
    void reservePorts() throws IOException {
        for (int i = 0; i < 3; i++) {
            Socket socket = new Socket();
            reservations.add(socket);
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(LOOPBACK, 0));
        }
    }

    @AfterEach
    void cleanUp() throws IOException, InterruptedException {
        killAll();
        for (Socket socket : reservations) {
            socket.close();
        }
    }

    @Test
    void acknowledgedWritesSurviveKillsCompactionAndTornTails() throws IOException, InterruptedException {
        List<Member> group = List.of(start(1), start(2), launch(List.of("-cp", LIBRARY, SOURCES + "/ReplicatedMap.java"), arguments(3)));
        int leader = Integer.parseInt(group.get(2).await(line -> line.startsWith(LEADER)).substring(LEADER.length()));
        int followerId = leader % 3 + 1;
        Member follower = group.get(followerId - 1);
        writeUntilAcknowledged(follower, 5);

        group.get(leader - 1).kill();
        follower.await(line -> line.startsWith(LEADER) && !line.equals(LEADER + leader));
        writeUntilAcknowledged(follower, 135);
        follower.await(line -> line.startsWith("took a snapshot"));

        Member restarted = start(leader);
        restarted.await(line -> line.startsWith("installed the leader's snapshot"));
        assertHasAllWrites(restarted);

        killAll();
        assertDamageStops(followerId);
        Files.write(log(1), Arrays.copyOf(Files.readAllBytes(log(1)), HEADER_BYTES + 8), StandardOpenOption.APPEND);
        Files.write(log(2), new byte[]{0, 0, 1}, StandardOpenOption.APPEND);
        Files.write(log(3), new byte[512], StandardOpenOption.APPEND);
        Files.writeString(log(1).resolveSibling("log.next"), "left by a crash during a compaction");
        group = List.of(start(1), start(2), start(3));
        for (Member member : group) {
            member.await(line -> line.startsWith("cutting off a torn tail"));
            member.await(line -> line.startsWith(LEADER));
            assertHasAllWrites(member);
        }

        group.get(1).kill();
        group.get(2).kill();
        assertThat(group.get(0).ask("put without quorum")).startsWith("unknown:");
    }

    @Test
    void aMemberRejectsBadInputAndKeepsItsDirectoryToItself() throws IOException, InterruptedException {
        Member member = start(1);
        for (String command : List.of("", "get", "get a b", "put a", "delete a", "put a " + "x".repeat(4096))) {
            assertThat(member.ask(command)).startsWith("error:");
        }
        try (Socket socket = new Socket(LOOPBACK, reservations.get(0).getLocalPort())) {
            new DataOutputStream(socket.getOutputStream()).writeInt(Integer.MAX_VALUE);
            member.await(line -> line.contains("a frame has 2147483647 bytes"));
        }
        assertThat(member.ask("")).startsWith("error:");

        startWith(2, 1, dir.resolve("1").toString()).assertStops("another process uses");
        member.kill();
        startWith(2, 1, dir.resolve("1").toString()).assertStops("belongs to member 1, not 2");
    }

    @Test
    void badArgumentsAreExplained() throws IOException, InterruptedException {
        startWith(1, 0, "4").assertStops("usage:");
        startWith(1, 1, dir.resolve("missing/1").toString()).assertStops("inside an existing one");
        startWith(1, 2, "127.0.0.1").assertStops("is not an address");
        startWith(1, 2, arguments(1).get(3)).assertStops("the same address");
    }

    private void assertDamageStops(int id) throws IOException, InterruptedException {
        byte[] intact = Files.readAllBytes(log(id));
        int secondRecord = HEADER_BYTES + ByteBuffer.wrap(intact).getInt();
        // The snapshot; a length, which then points beyond the end of the file; and the last record.
        for (int at : new int[]{HEADER_BYTES, secondRecord, intact.length - 1}) {
            byte[] damaged = intact.clone();
            damaged[at] = (byte) (damaged[at] ^ 1);
            Files.write(log(id), damaged);
            start(id).assertStops("is damaged");
            assertThat(Files.readAllBytes(log(id))).isEqualTo(damaged);
        }
        Files.write(log(id), intact);
    }

    /// Writes each key once. An election on a busy machine can leave a write's outcome unknown, and then nothing is promised for its key.
    private void writeUntilAcknowledged(Member member, int total) throws IOException, InterruptedException {
        while (acknowledged.size() < total) {
            String key = "key" + writes++;
            String value = "the välue of " + key;
            String answer = member.ask("put " + key + " " + value);
            if (!answer.startsWith("unknown:")) {
                assertThat(answer).isEqualTo("ok");
                acknowledged.put(key, value);
            }
        }
    }

    private void assertHasAllWrites(Member member) throws IOException, InterruptedException {
        for (Map.Entry<String, String> write : acknowledged.entrySet()) {
            assertThat(member.ask("get " + write.getKey())).isEqualTo("value " + write.getValue());
        }
        assertThat(member.ask("get absent")).isEqualTo("not found");
    }

    private Path log(int id) {
        return dir.resolve(id + "/log");
    }

    private List<String> arguments(int id) {
        List<String> args = new ArrayList<>(List.of(Integer.toString(id), dir.resolve(Integer.toString(id)).toString()));
        reservations.forEach(socket -> args.add("127.0.0.1:" + socket.getLocalPort()));
        return args;
    }

    private Member start(int id) throws IOException {
        return launch(compiled(), arguments(id));
    }

    /// Starts a member with one argument replaced.
    private Member startWith(int id, int position, String argument) throws IOException {
        List<String> args = arguments(id);
        args.set(position, argument);
        return launch(compiled(), args);
    }

    private static List<String> compiled() {
        return List.of("-cp", classes + File.pathSeparator + LIBRARY, "dev.raftd.example.ReplicatedMap");
    }

    private Member launch(List<String> program, List<String> args) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(program);
        command.addAll(args);
        Process process = new ProcessBuilder(command).start();
        processes.add(process);
        return new Member(process, lines(process.inputReader(UTF_8)), lines(process.errorReader(UTF_8)));
    }

    private void killAll() throws InterruptedException {
        processes.forEach(process -> process.toHandle().destroyForcibly());
        for (Process process : processes) {
            process.waitFor();
        }
    }

    private static BlockingQueue<String> lines(BufferedReader reader) {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                reader.lines().forEach(lines::add);
            } finally {
                lines.add(END);
            }
        });
        return lines;
    }

    private static Path locationOf(Class<?> type) {
        return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    private record Member(Process process, BlockingQueue<String> answers, BlockingQueue<String> events) {
        String ask(String command) throws IOException, InterruptedException {
            process.getOutputStream().write((command + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
            String answer = answers.poll(60, TimeUnit.SECONDS);
            assertThat(answer).as("the answer to '%s', after the events %s", command, events).isNotNull().isNotEqualTo(END);
            return answer;
        }

        String await(Predicate<String> wanted) throws InterruptedException {
            List<String> skipped = new ArrayList<>();
            while (true) {
                String event = events.poll(60, TimeUnit.SECONDS);
                assertThat(event).as("the event after %s", skipped).isNotNull().isNotEqualTo(END);
                if (wanted.test(event)) {
                    return event;
                }
                skipped.add(event);
            }
        }

        void assertStops(String reason) throws InterruptedException {
            assertThat(await(line -> line.startsWith("stopping:"))).contains(reason);
            assertThat(process.waitFor()).isEqualTo(1);
        }

        /// Sends SIGKILL. Unlike the method of `Process`, that of the handle does not close the streams under their readers.
        void kill() throws InterruptedException {
            process.toHandle().destroyForcibly();
            process.waitFor();
        }
    }
}
