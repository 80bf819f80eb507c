package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.sun.management.OperatingSystemMXBean;
import dev.raftd.ctl.command.CommandTree;
import dev.raftd.ctl.command.SlowClock;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Session;
import dev.raftd.it.Dist.Result;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Locks, elections, watches, leases, imports and exports with the packaged command line and three real members.
@Timeout(300)
final class KeysIT {
    @TempDir
    private static Path dir = Path.of("");

    private static RealCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = RealCluster.steady(dir, 3);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String endpoints() {
        return cluster.members.stream().map(member -> member.clientUrl).collect(Collectors.joining(","));
    }

    /// Runs a command in this process, which is faster than starting a new one.
    private static Result runWith(String input, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        ByteArrayInputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        int status;
        try (Session session = new Session(in, lines(out), lines(err), false,
                Map.of("RAFTCTL_ENDPOINTS", endpoints()), SlowClock::nanos)) {
            status = new CommandTree(session)
                    .execute(Stream.concat(Stream.of("--timeout", "60s"), Stream.of(words)).toArray(String[]::new));
        }
        return new Result(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static LineOutput lines(ByteArrayOutputStream bytes) {
        return new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false);
    }

    private static Result run(String... words) {
        return runWith("", words);
    }

    private static String out(String... words) {
        Result result = run(words);
        assertThat(result.status()).as("%s: %s", String.join(" ", words), result.err()).isZero();
        return result.out();
    }

    private static BackgroundProcess start(String... words) throws IOException {
        return new BackgroundProcess(
                Stream.concat(Dist.command("raftctl", "--timeout", "60s", "-e", endpoints()).stream(), Stream.of(words)).toList());
    }

    private static void awaitClients(String name, int count) {
        cluster.await(count + " clients for " + name, () -> out("get", "--prefix", "--count", name + "/").equals(count + "\n"));
    }

    private static long token(String text) {
        return Long.parseLong(text.replaceAll("(?s).*fencing token ([0-9]+).*", "$1"));
    }

    @Test
    @Tag("gate")
    void ctrlCReleasesALockAndTheStatusOfTheCommandIsReturned() throws Exception {
        try (BackgroundProcess first = start("lock", "--ttl", "600", "job").awaitErr("reject its late writes");
                BackgroundProcess second = start("lock", "--ttl", "600", "job", "--", "sh", "-c",
                        "echo \"token $RAFTCTL_TOKEN\"; exit 42")) {
            assertThat(first.err()).contains("lock job held", "pauses for over 600 s");
            awaitClients("job", 2);
            assertThat(second.out()).isEmpty();
            assertThat(out("why", "--lock", "job")).startsWith("job is held by ").contains("1 client is waiting");
            first.signal("INT");
            assertThat(first.status()).isZero();
            assertThat(second.status()).isEqualTo(42);
            assertThat(second.out()).isEqualTo("token " + token(second.err()) + "\n");
            assertThat(token(second.err())).isGreaterThan(token(first.err()));
        }
        awaitClients("job", 0);
    }

    @Test
    @Tag("full")
    @Tag("soak-commands")
    void theLockOfAKilledHolderExpiresAndACommandIsStoppedWithoutItsLock() throws Exception {
        try (BackgroundProcess killed = start("lock", "fragile").awaitErr("pauses for over 10 s").awaitErr("reject its late writes");
                BackgroundProcess next = start("lock", "fragile", "--", "sh", "-c", "echo begun; sleep 1000")) {
            awaitClients("fragile", 2);
            killed.signal("KILL");
            next.awaitOut("begun");
            String lease = out("get", "--prefix", "--keys-only", "fragile/").strip().substring("fragile/".length());
            out("lease", "revoke", lease);
            assertThat(next.status()).as(next.err()).isEqualTo(7);
            assertThat(next.err()).contains("lock_lost: the lock fragile was lost");
        }
    }

    @Test
    @Tag("gate")
    void killedLeaderOfAnElectionIsReplaced() throws Exception {
        assertThat(run("elect", "db").status()).isEqualTo(6);
        try (BackgroundProcess first = start("elect", "--ttl", "600", "db", "10.0.0.1").awaitErr("reject its late writes");
                BackgroundProcess second = start("elect", "--ttl", "600", "db", "10.0.0.2")) {
            awaitClients("db", 2);
            assertThat(out("elect", "db")).isEqualTo("10.0.0.1\n");
            // the position in the queue does not depend on the member that received the request
            Member leader = cluster.awaitLeader();
            leader.kill();
            leader.start();
            leader.awaitStartOrExit();
            cluster.awaitLeader();
            first.signal("TERM");
            second.awaitErr("reject its late writes");
            assertThat(out("elect", "db")).isEqualTo("10.0.0.2\n");
            assertThat(first.err()).contains("elected leader of db, fencing token ");
            assertThat(second.err()).contains("elected leader of db, fencing token ");
            assertThat(token(second.err())).isGreaterThan(token(first.err()));
        }
    }

    @Test
    @Tag("gate")
    void watchReceivesAllChangesAlthoughItsMemberRestarts() throws Exception {
        Member member = cluster.members.get(1);
        BackgroundProcess watch = new BackgroundProcess(
                Dist.command("raftctl", "-e", member.clientUrl, "--timeout", "60s", "watch", "--prefix", "w/", "--from", "1"));
        try (watch) {
            out("put", "w/a", "1");
            watch.awaitOut("put w/a 1");
            member.kill();
            out("put", "w/b", "2");
            out("del", "w/a");
            member.start();
            watch.awaitErr("reconnecting").awaitOut("del w/a");
            out("put", "w/c", "3");
            watch.awaitOut("put w/c 3");
            cluster.await("the journey to show when the change was reported",
                    () -> run("journey", "--key", "w/c").out().contains("reported"));
            assertThat(watch.out().lines().map(line -> line.replaceAll("  revision.*", ""))).containsExactly("put w/a 1", "put w/b 2",
                    "del w/a",
                    "put w/c 3");
            watch.signal("INT");
            assertThat(watch.status()).isZero();
        }
    }

    @Test
    @Tag("soak-commands")
    void watchRunsACommandForEachChange() throws Exception {
        out("put", "config", "first\nsecond");
        try (BackgroundProcess watch = start("watch", "--from", "1", "config", "--", "sh", "-c",
                "echo $RAFTCTL_EVENT $RAFTCTL_KEY; wc -l; exit 3")) {
            assertThat(watch.status()).isEqualTo(3);
            assertThat(watch.out()).isEqualTo("put config\n1\n");
        }
    }

    @Test
    @Tag("soak-commands")
    void aTerminatedWatchEndsItsCommandAndSaysWhereToContinue() throws Exception {
        String revision = out("put", "slow", "v").split(" ")[1];
        try (BackgroundProcess watch = start("watch", "--from", "1", "slow", "--", "sh", "-c", "cat; exec sleep 1000").awaitOut("v")) {
            watch.signal("TERM");
            assertThat(watch.status()).isEqualTo(143);
            assertThat(watch.err()).contains("continue with --from " + revision);
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-commands")
    void leaseIsKeptAliveUntilItIsRevoked() throws Exception {
        String lease = out("lease", "grant", "60").split(" ")[1];
        out("put", "--lease", lease, "leased", "1");
        assertThat(out("lease", "list")).contains(lease);
        try (BackgroundProcess renewal = start("lease", "keep-alive", lease).awaitOut("renewed")) {
            assertThat(out("lease", "ttl", lease)).contains("granted for 60 s").contains("keys leased");
            assertThat(out("why", "--lease", lease)).contains("lease " + lease + " (TTL 60 s) ends in", "unless its client renews it");
            out("lease", "revoke", lease);
            assertThat(renewal.status()).isEqualTo(7);
        }
        assertThat(run("get", "leased").status()).isEqualTo(6);
        assertThat(run("lease", "ttl", lease).status()).isEqualTo(6);
    }

    /// The launcher lets the heap grow to 40 % of the machine's memory, and the limit on the index depends on the heap.
    @Test
    @Tag("soak-commands")
    void theIndexLimitDependsOnTheMemoryOfTheMachine() throws Exception {
        long memory = ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
        long limit = (long) cluster.awaitLeader().metric("raftd_store_index_limit_bytes");
        assertThat(limit).isCloseTo((memory / 10 * 4 - (280L << 20)) / 100 * 36, withinPercentage(5));
    }

    @Test
    @Tag("soak-commands")
    void oldValuesCanBeReadUntilTheyAreCompacted() throws Exception {
        String first = out("put", "old", "1").split(" ")[1];
        String second = out("put", "old", "2").split(" ")[1];
        assertThat(out("get", "old", "--rev", first)).isEqualTo("1\n");
        assertThat(out("history", "old")).contains(first, second);
        try (RealCluster other = RealCluster.steady(Files.createDirectory(dir.resolve("compacted")), 1)) {
            String[] at = {"-e", other.members.getFirst().clientUrl};
            String old = out(at[0], at[1], "put", "old", "1").split(" ")[1];
            String last = out(at[0], at[1], "put", "old", "2").split(" ")[1];
            assertThat(out(at[0], at[1], "compact", last)).isEqualTo("compacted revision " + last + "\n");
            assertThat(run(at[0], at[1], "get", "old", "--rev", old).err()).startsWith("raftctl: revision_compacted: ");
            assertThat(out(at[0], at[1], "get", "old", "--rev", last)).isEqualTo("2\n");
        }
    }

    @Test
    @Tag("soak-commands")
    void exportedKeysCanBeImportedRepeatedly() throws Exception {
        String lines = IntStream.range(0, 2_500).mapToObj(i -> "{\"key\":\"big/" + i + "\",\"value\":\"" + "x".repeat(i) + "\"}\n")
                .collect(Collectors.joining());
        Path file = Files.writeString(dir.resolve("keys.jsonl"), lines + "{\"key\":\"big/binary\",\"value\":{\"base64\":\"AP8=\"},"
                + "\"lease\":\"abc\",\"ttlSeconds\":600}\n");
        assertThat(out("import", file.toString())).startsWith("wrote 2501 keys, 0 were unchanged");
        String exported = out("export", "big/");
        assertThat(exported.lines()).hasSize(2_501)
                .contains("{\"key\":\"big/binary\",\"value\":{\"base64\":\"AP8=\"},\"lease\":\"abc\",\"ttlSeconds\":600}");
        String revision = out("get", "--prefix", "--count", "-o", "json").replaceAll("(?s).*\"revision\":([0-9]+).*", "$1");
        out("del", "--prefix", "big/");
        assertThat(out("export", "big/")).isEmpty();
        assertThat(out("export", "--rev", revision, "big/")).isEqualTo(exported);
        Result again = runWith(exported, "import");
        assertThat(again.out()).startsWith("wrote 2501 keys, 0 were unchanged");
        assertThat(runWith(exported, "import").out()).startsWith("wrote 0 keys, 2501 were unchanged");
        assertThat(out("export", "big/")).isEqualTo(exported);
    }

    @Test
    @Tag("soak-commands")
    void transactionsInTheFormatOfEtcdctlAreAccepted() throws Exception {
        Path file = Files.writeString(dir.resolve("txn"), "version(\"t\") = \"0\"\n\nput t 'a value'\n\nget t\n\n");
        assertThat(out("txn", "--file", file.toString())).startsWith("all conditions held");
        Result second = run("txn", "--file", file.toString());
        assertThat(second.status()).isEqualTo(5);
        assertThat(second.out()).startsWith("a condition did not hold").endsWith("t a value\n");
        assertThat(out("put", "t", "b", "--prev")).endsWith("was a value\n");
        assertThat(run("put", "t", "c", "--if-revision", "0").status()).isEqualTo(5);
    }

    @Test
    @Tag("soak-commands")
    void benchOverGrpcDeletesItsKeysUnlessItShouldKeepThem() {
        out("bench", "put", "--grpc", "--keep", "--keys", "1", "--warmup", "1ms", "--duration", "100ms");
        assertThat(out("get", "--prefix", "--count", "bench/")).isEqualTo("1\n");
        out("bench", "get", "--grpc", "--keys", "5", "--warmup", "1ms", "--duration", "100ms");
        assertThat(out("get", "--prefix", "--count", "bench/")).isEqualTo("0\n");
    }
}
