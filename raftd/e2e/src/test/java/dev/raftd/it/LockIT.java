package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.TestPorts;
import dev.raftd.api.CountResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.it.Dist.Result;
import dev.raftd.it.grpc.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `raftctl lock` with real jobs. All processes of a job share the kernel's lock on the file `busy`, which shows when the last has ended.
final class LockIT {
    /// Survives SIGTERM, and works until its file is deleted.
    private static final String WORK = "trap 'echo >terminated' TERM; flock 9; echo >started; while [ -e work ]; do sleep 0.05; done";
    private static final String WRAPPER = "sh work 9>busy; echo >continued";
    /// Leaves its parent, its session and its environment behind.
    private static final String DAEMON = "setsid env -i PATH=\"$PATH\" sh work 9>busy </dev/null >/dev/null 2>&1 &";

    private static RealCluster cluster;
    private static Member member;

    @TempDir
    private Path dir;
    private String name;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        cluster = RealCluster.steady(data, 1);
        member = cluster.members.getFirst();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void writeTheJob() throws IOException {
        name = dir.getFileName().toString();
        Files.writeString(dir.resolve("work"), WORK);
    }

    @AfterEach
    void endTheJob() throws IOException {
        Files.deleteIfExists(dir.resolve("work"));
    }

    private static List<String> raftctl(String... words) {
        return Stream.concat(Dist.command("raftctl", "--timeout", "60s").stream(), Stream.of(words)).toList();
    }

    private static Result run(String... words) throws IOException, InterruptedException {
        return Dist.run("input",
                Stream.concat(Stream.of("env", "RAFTCTL_ENDPOINTS=" + member.clientUrl), raftctl(words).stream()).toList());
    }

    /// Starts raftctl as the leader of a process group.
    private BackgroundProcess background(Map<String, String> environment, String... words) throws IOException {
        return new BackgroundProcess(Stream
                .concat(Stream.of("setsid", "env", "RAFTCTL_ENDPOINTS=" + member.clientUrl), raftctl(words).stream()).toList(), dir,
                environment);
    }

    private BackgroundProcess holder(String script, String... options) throws IOException {
        return holder(Map.of(), script, options);
    }

    private BackgroundProcess holder(Map<String, String> environment, String script, String... options) throws IOException {
        BackgroundProcess holder = background(environment,
                Stream.of(Stream.of("lock"), Stream.of(options), Stream.of(name, "--", "sh", "-c", script)).flatMap(s -> s)
                        .toArray(String[]::new));
        RealCluster.await("the job", () -> Files.exists(dir.resolve("started")), holder::err);
        return holder;
    }

    /// Exits with status 1 if it gets the lock while a process of the job still runs.
    private BackgroundProcess successor() throws IOException {
        return background(Map.of(), "lock", "--ttl", "600", name, "--", "flock", "-n", "busy", "true").awaitErr("waiting: ");
    }

    private boolean hasJobEnded() throws IOException, InterruptedException {
        return Dist.run("", List.of("flock", "-n", dir.resolve("busy").toString(), "true")).status() == 0;
    }

    private KeyValue holdersKey() throws IOException, InterruptedException {
        return member.get("/v1/kv?prefix=" + name + "/", RangeResponse.class).kvs().getFirst();
    }

    private long clients() throws IOException, InterruptedException {
        return member.get("/v1/kv?count&prefix=" + name + "/", CountResponse.class).count();
    }

    @Tag("gate")
    @ParameterizedTest
    @ValueSource(strings = {"Linux", "Darwin"})
    void theLockIsHeldUntilTheLastProcessHasEnded(String system) throws Exception {
        // without subreapers, the guard must see the daemon before its parent exits
        try (BackgroundProcess first = holder(Map.of("RAFTCTL_JAVA_OPTS", "-Draftd.system=" + system),
                DAEMON + (system.equals("Linux") ? "" : " while [ ! -e leave ]; do sleep 0.05; done;") + " exit 3", "--ttl", "600");
                BackgroundProcess second = successor()) {
            Files.createFile(dir.resolve("leave"));
            first.awaitErr("waiting for the processes that sh has started: ");
            assertThat(clients()).isEqualTo(2);
            endTheJob();

            assertThat(first.status()).isEqualTo(3);
            assertThat(second.status()).isZero();
            assertThat(dir.resolve("terminated")).doesNotExist();
        }
    }

    @Tag("gate")
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"TERM | " + WRAPPER, "HUP | " + DAEMON})
    void aSignalReachesAllProcessesAndTheLockWaitsForThem(String signal, String script) throws Exception {
        try (BackgroundProcess first = holder(script, "--ttl", "600"); BackgroundProcess second = successor()) {
            first.signal(signal);
            cluster.await("SIGTERM", () -> Files.exists(dir.resolve("terminated")));
            first.awaitErr("waiting for the processes");
            endTheJob();

            assertThat(first.status()).isEqualTo(143);
            assertThat(second.status()).isZero();
            assertThat(dir.resolve("continued")).doesNotExist();
        }
    }

    @Tag("gate")
    @ParameterizedTest
    @ValueSource(strings = {"raftctl", "group", "guard"})
    void theJobDoesNotSurviveAKill(String victim) throws Exception {
        try (BackgroundProcess first = holder(DAEMON + WRAPPER.replace("9>busy", "9>other"), "--ttl", "600")) {
            cluster.await("the daemon", () -> !hasJobEnded());
            long guard = first.handle().children().findFirst().orElseThrow().pid();
            cluster.await("the guard's own session",
                    () -> Files.readString(Path.of("/proc/" + guard + "/status")).contains("NSsid:\t" + guard));
            long pid = victim.equals("guard") ? guard : first.handle().pid();
            Dist.run("", List.of("kill", "-KILL", "--", (victim.equals("group") ? "-" : "") + pid));

            cluster.await("the end of the job", this::hasJobEnded);
            assertThat(first.status()).isEqualTo(victim.equals("guard") ? 7 : 137);
            assertThat(clients()).as("only raftctl releases the lock").isEqualTo(victim.equals("guard") ? 0 : 1);
        }
    }

    @Tag("gate")
    @ParameterizedTest
    @CsvSource({"false, CONT", "true, CONT", "false, STOP"})
    void theHolderNoticesThatItsKeyIsGone(boolean revoke, String signalToGuard) throws Exception {
        try (BackgroundProcess first = holder(WRAPPER, "--ttl", "6000")) {
            Dist.run("", List.of("kill", "-" + signalToGuard, Long.toString(first.handle().children().findFirst().orElseThrow().pid())));
            String lease = Long.toHexString(holdersKey().lease());
            member.delete(revoke ? "/v1/leases/" + lease : "/v1/kv/" + name + "/" + lease);

            assertThat(first.status()).isEqualTo(7);
            assertThat(first.err()).contains("lock_lost: the lock " + name + " was lost: its key was deleted");
            assertThat(hasJobEnded()).isTrue();
        }
    }

    /// The job's cleanup would not survive SIGTERM.
    @Tag("soak-commands")
    @Test
    void ctrlCOnATerminalLetsTheJobCleanUp() throws Exception {
        Files.writeString(dir.resolve("job"), """
                trap 'echo >interrupted; sh -c "while [ -e work ]; do sleep 0.05; done" && exit 5' INT
                echo >started; while :; do sleep 0.05; done
                """);
        Process terminal = new ProcessBuilder("env", "--default-signal=INT", "script", "-qec",
                "exec " + String.join(" ", raftctl("-e", member.clientUrl, "lock", "--ttl", "600", name, "--", "sh", "job")), "/dev/null")
                .directory(dir.toFile()).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        try {
            cluster.await("the job", () -> Files.exists(dir.resolve("started")));
            terminal.outputWriter().append('\3').flush();
            cluster.await("SIGINT", () -> Files.exists(dir.resolve("interrupted")));
            assertThat(run("lock", "--try", name, "--", "true").status()).isEqualTo(75);
            endTheJob();

            assertThat(terminal.waitFor()).isEqualTo(5);
        } finally {
            terminal.destroy();
        }
    }

    @Tag("soak-commands")
    @Test
    void aChangeOfItsKeyOrACompactionDoesNotDisturbTheHolder() throws Exception {
        try (BackgroundProcess first = holder(WRAPPER, "--ttl", "600")) {
            String key = holdersKey().key().asUtf8();
            member.kill();
            first.signal("STOP");
            member.start();
            cluster.awaitLeader();
            assertThat(run("put", "--ignore-lease", key, "other").status()).isZero();
            assertThat(run("compact", run("put", name, "v").out().split(" ", -1)[1]).status()).isZero();
            first.signal("CONT");
            try (BackgroundProcess second = successor()) {
                endTheJob();

                assertThat(first.status()).as(first.err()).isZero();
                assertThat(second.status()).isZero();
            }
        }
    }

    @Tag("soak-deadlines")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theJobIsDeadBeforeTheLeaseEnds(boolean isStopped) throws Exception {
        int port = TestPorts.reserve();
        TcpProxy link = new TcpProxy(port, member.clientPort());
        try (link; BackgroundProcess first = holder(WRAPPER, "-e", "127.0.0.1:" + port); BackgroundProcess second = successor()) {
            if (isStopped) {
                first.signal("STOP");
            } else {
                link.close();
            }

            assertThat(second.status()).isZero();
            first.signal("CONT");
            assertThat(first.status()).isEqualTo(7);
            assertThat(first.err()).contains("could not be renewed");
            assertThat(dir.resolve("terminated")).as("SIGTERM comes first").exists();
            assertThat(dir.resolve("continued")).doesNotExist();
        }
    }

    @Tag("gate")
    @Test
    void tryAndWaitGiveUpWithTheirOwnStatusAndNameTheHolder() throws Exception {
        String holder = System.getProperty("user.name") + "@" + Dist.run("", List.of("uname", "-n")).out().strip() + " (sh, pid ";
        try (BackgroundProcess first = holder(WRAPPER + " # secret", "--ttl", "600")) {
            Result tried = run("lock", "--try", name, "--", "echo", "ran");
            Result waited = run("elect", "--wait", "0.5", name, "v", "--", "echo", "ran");

            assertThat(List.of(tried, waited)).allSatisfy(result -> {
                assertThat(result.status()).isEqualTo(75);
                assertThat(result.out()).isEmpty();
                assertThat(result.err()).contains("lock_busy", holder);
            });
            assertThat(run("lock", "--wait", "2s", "--quiet", name, "--", "echo", "ran")).isEqualTo(new Result(75, "", ""));
            assertThat(run("why", "--lock", name).out()).contains(holder + first.handle().pid() + ") for ", "no client is waiting");
            assertThat(holdersKey().value().asUtf8()).doesNotContain("secret");
            try (BackgroundProcess patient = background(Map.of(), "lock", "--wait", "1h", name, "--", "true").awaitErr("waiting: ")) {
                endTheJob();
                assertThat(patient.status()).isZero();
            }
        }
        assertThat(run("lock", "--wait", "1ms", "--quiet", name, "--", "cat")).isEqualTo(new Result(0, "input", ""));
    }

    /// npm's etcd3 spells the lease in decimal, and the Lock service gives a negative one a minus sign.
    @Tag("gate")
    @ParameterizedTest
    @CsvSource({"4242424242, 4242424242", "-4d, -77", "inner/1a, 26", "plain, 0"})
    void everyKeyUnderTheNameIsAClient(String key, long lease) throws Exception {
        if (lease != 0) {
            member.post("/v3/lease/grant", "{\"TTL\":600,\"ID\":\"" + lease + "\"}");
        }
        member.post("/v1/txn", "{\"then\":[{\"put\":\"" + name + "/" + key + "\",\"value\":\"first\""
                + (lease == 0 ? "" : ",\"lease\":\"" + Long.toHexString(lease) + "\"") + "}]}");

        Result tried = run("lock", "--try", "--quiet", name);
        assertThat(tried.status()).isEqualTo(75);
        assertThat(tried.err().contains("has no lease")).isEqualTo(lease == 0);
        assertThat(run("elect", name).out()).isEqualTo("first\n");
        assertThat(run("why", "--lock", name).out()).contains(name + "/" + key, "ago by 127.0.0.1");
    }

    @Tag("soak-commands")
    @Test
    void theCommandGetsItsOwnEnvironmentAndAnErrorReleasesTheLock() throws Exception {
        String list = "env | grep -v '^RAFTCTL_TOKEN=' | sort";
        List<String> variables = List.of("env", "-i", "PATH=/usr/bin:/bin", "CLASSPATH=mine", "JAVA_TOOL_OPTIONS=-Xbad", "LANG=C", "a.b=é");
        Result direct = Dist.run("", Stream.concat(variables.stream(), Stream.of("sh", "-c", list)).toList());
        Result locked = Dist.run("",
                Stream.concat(variables.stream(), raftctl("-e", member.clientUrl, "lock", "-q", name, "--", "sh", "-c", list).stream())
                        .toList());

        assertThat(locked).isEqualTo(direct);
        assertThat(run("lock", name, "--", "/nowhere").err()).contains("command_not_run: cannot run /nowhere: No such file");
        assertThat(clients()).isZero();
    }
}
