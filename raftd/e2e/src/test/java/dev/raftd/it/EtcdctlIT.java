package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.it.Dist.Result;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Every command of `etcdctl` with a cluster of three raftd members. Those for users are in [UsersIT]. Only
/// `migrate` is missing: it converts the v2 keys in etcd's data
/// directory and never contacts a server.
@Timeout(900)
@Tag("full")
@Tag("soak-etcd")
final class EtcdctlIT {
    private static final String PROGRAM = "etcdctl";

    @TempDir
    private static Path dir;
    private static RealCluster cluster;

    private String endpoints = all();

    @BeforeAll
    static void startCluster() throws IOException {
        assumeTrue(isInstalled(PROGRAM), "etcdctl is not installed; run .ci/install-tools");
        cluster = RealCluster.steady(dir, 3);
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    static boolean isInstalled(String program) {
        return List.of(System.getenv("PATH").split(":")).stream().anyMatch(d -> Files.isExecutable(Path.of(d, program)));
    }

    private static String all() {
        return String.join(",", cluster.members.stream().map(m -> m.clientUrl).toList());
    }

    private List<String> command(String... words) {
        List<String> command = new ArrayList<>(
                List.of("env", "ETCDCTL_API=3", PROGRAM, "--endpoints=" + endpoints, "--command-timeout=60s", "--dial-timeout=30s"));
        command.addAll(List.of(words));
        return command;
    }

    private String etcdctl(String... words) throws IOException, InterruptedException {
        Result result = Dist.run("", command(words));
        assertThat(result.status()).as("%s: %s%s", String.join(" ", words), result.out(), result.err()).isZero();
        return result.out();
    }

    private String refusal(String... words) throws IOException, InterruptedException {
        Result result = Dist.run("", command(words));
        assertThat(result.status()).as(result.out()).isNotZero();
        return result.err();
    }

    /// A command that runs until it is stopped.
    private final class Running implements AutoCloseable {
        private final Path out = Files.createTempFile(dir, "running", ".txt");
        private final Process process;

        Running(String... words) throws IOException {
            process = new ProcessBuilder(command(words)).redirectErrorStream(true).redirectOutput(out.toFile()).start();
        }

        String output() throws IOException {
            return Files.readString(out, StandardCharsets.UTF_8);
        }

        void await(String expected) {
            RealCluster.await(expected, () -> output().contains(expected), this::output);
        }

        void stop() {
            process.destroy();
            process.onExit().join();
        }

        @Override
        public void close() {
            stop();
        }
    }

    @Test
    void keysAndLeasesOnEachMember() throws Exception {
        // every member accepts all requests; followers forward some of them to the leader
        for (Member member : cluster.members) {
            endpoints = member.clientUrl;
            keys("m" + member.id);
            leases("l" + member.id);
        }
    }

    @Test
    void whyExplainsTheWatchesLocksAndLeasesOfEtcdClients() throws Exception {
        Member member = cluster.members.getFirst();
        endpoints = member.clientUrl;
        try (Running holder = new Running("lock", "why/lock")) {
            holder.await("why/lock/");
            String lease = holder.output().strip().substring("why/lock/".length());
            assertThat(why("--lock", "why/lock")).startsWith("why/lock is held by ").contains(lease);
            assertThat(why("--lease", lease)).contains("unless its client renews it");
        }
        String revision = revision(etcdctl("put", "why/key", "first", "-w", "json"));
        try (Running watcher = new Running("watch", "why/key", "--rev=" + revision)) {
            watcher.await("first");
            Dist.run("", List.of("kill", "-STOP", Long.toString(watcher.process.pid())));
            try {
                cluster.await("the slow watch to be reported", () -> {
                    member.put("why/key", "x".repeat(500_000), "why-" + System.nanoTime());
                    return why().contains("slow watches: 1;");
                });
                assertThat(why("--watches")).startsWith("1 watch is behind").contains("why/key");
            } finally {
                watcher.process.destroyForcibly();
            }
        }
    }

    private String why(String... question) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(Dist.command("raftctl", "why", "-e", endpoints, "--timeout", "30s"));
        command.addAll(List.of(question));
        return Dist.run("", command).out();
    }

    private void keys(String key) throws IOException, InterruptedException {
        assertThat(etcdctl("put", key, "1")).isEqualTo("OK\n");
        assertThat(etcdctl("put", key, "2", "--prev-kv")).isEqualTo("OK\n" + key + "\n1\n");
        assertThat(etcdctl("get", key)).isEqualTo(key + "\n2\n");
        String transaction = "mod(\"" + key + "\") > \"0\"\n\nput " + key + " 3\nget " + key + "\n\nget none\n\n";
        Result done = Dist.run(transaction, command("txn"));
        assertThat(done.out()).as(done.err()).startsWith("SUCCESS").endsWith(key + "\n3\n");
        Result asked = Dist.run(transaction, command("txn", "-i"));
        assertThat(asked.out()).as(asked.err()).startsWith("compares:").contains("success requests").endsWith(key + "\n3\n");
        assertThat(etcdctl("del", key)).isEqualTo("1\n");
        assertThat(refusal("get", key, "--rev", "100000")).contains("etcdserver: mvcc: required revision is a future revision");
    }

    private void leases(String key) throws IOException, InterruptedException {
        String lease = etcdctl("lease", "grant", "300").split(" ")[1];
        etcdctl("put", key, "1", "--lease=" + lease);
        assertThat(etcdctl("lease", "list")).contains(lease);
        assertThat(etcdctl("lease", "timetolive", lease, "--keys")).contains("granted with TTL(300s)").contains("[" + key + "]");
        assertThat(etcdctl("lease", "keep-alive", "--once", lease)).contains("keepalived with TTL(300)");
        assertThat(etcdctl("lock", "lock/" + key, "echo", "held")).isEqualTo("held\n");
        etcdctl("lease", "revoke", lease);
        assertThat(etcdctl("get", key)).isEmpty();
        assertThat(refusal("lease", "revoke", lease)).contains("etcdserver: requested lease not found");
    }

    @Test
    void watches() throws Exception {
        String revision = revision(etcdctl("put", "w", "1", "-w", "json"));
        etcdctl("put", "w", "2");
        etcdctl("del", "w");
        try (Running watch = new Running("watch", "w", "--rev=" + revision, "--prev-kv")) {
            watch.await("PUT\nw\n1\nPUT\nw\n1\nw\n2\nDELETE\nw\n2\nw\n\n");
        }
        try (Running watch = new Running("watch", "-i"); Writer input = watch.process.outputWriter()) {
            input.write("watch w --rev=" + revision + "\n");
            input.flush();
            watch.await("PUT\nw\n1\nPUT\nw\n2\nDELETE\nw\n\n");
        }
    }

    @Test
    void elections() throws Exception {
        try (Running first = new Running("elect", "post", "one")) {
            first.await("\none\n");
            try (Running observer = new Running("elect", "-l", "post"); Running second = new Running("elect", "post", "two")) {
                observer.await("\none\n");
                first.stop();
                second.await("\ntwo\n");
                observer.await("\ntwo\n");
            }
        }
    }

    @Test
    void endpointsAndMaintenance() throws Exception {
        endpoints = cluster.members.getFirst().clientUrl;
        assertThat(etcdctl("endpoint", "status", "--cluster").lines()).hasSize(3).allMatch(line -> line.contains(", 3.6."));
        assertThat(etcdctl("endpoint", "hashkv", "--cluster").lines()).hasSize(3);
        Result health = Dist.run("", command("endpoint", "health", "--cluster"));
        assertThat(health.status()).as(health.err()).isZero();
        assertThat((health.out() + health.err()).lines()).hasSize(3).allMatch(line -> line.contains("is healthy"));
        assertThat(etcdctl("alarm", "list")).isEmpty();
        assertThat(etcdctl("alarm", "disarm")).isEmpty();
        assertThat(etcdctl("auth", "disable")).isEqualTo("Authentication Disabled\n");
        assertThat(etcdctl("user", "list")).isEmpty();
        assertThat(etcdctl("role", "list")).isEmpty();
        assertThat(etcdctl("version")).contains("etcdctl version");
        assertThat(etcdctl("defrag", "--cluster").lines()).hasSize(3);
        etcdctl("put", "old", "1");
        String revision = revision(etcdctl("put", "old", "2", "-w", "json"));
        assertThat(etcdctl("compaction", revision)).isEqualTo("compacted revision " + revision + "\n");
        assertThat(refusal("get", "old", "--rev", "1")).contains("etcdserver: mvcc: required revision has been compacted");
        assertThat(refusal("compaction", revision)).contains("etcdserver: mvcc: required revision has been compacted");
    }

    @Test
    void raftdAndEtcdRestoreEachOthersBackups() throws Exception {
        endpoints = cluster.members.getFirst().clientUrl;
        String lease = etcdctl("lease", "grant", "3000").split(" ")[1];
        String first = revision(etcdctl("put", "saved", "old", "-w", "json"));
        etcdctl("put", "saved", "value", "--lease=" + lease);
        String saved = backup("raftd.db");
        try (Member restored = restored(9, saved)) {
            requireRestored(restored, first, lease);
        }
        assumeTrue(isInstalled("etcd"), "etcd is not installed; run .ci/install-tools");
        String peer = "http://127.0.0.1:" + Dist.freePorts(1).getFirst();
        etcdctl("snapshot", "restore", saved, "--data-dir", dir.resolve("restored-etcd").toString(), "--initial-cluster", "default=" + peer,
                "--initial-advertise-peer-urls", peer);
        try (Member etcd = etcd("restored-etcd", peer)) {
            requireRestored(etcd, first, lease);
            etcdctl("put", "from", "etcd");
            try (Member restored = restored(10, backup("etcd.db"))) {
                requireRestored(restored, first, lease);
                assertThat(etcdctl("get", "from")).isEqualTo("from\netcd\n");
            }
        }
    }

    private static String revision(String json) {
        return json.replaceAll("(?s).*\"revision\":([0-9]+).*", "$1");
    }

    private String backup(String name) throws IOException, InterruptedException {
        String file = dir.resolve(name).toString();
        etcdctl("snapshot", "save", file);
        assertThat(etcdctl("snapshot", "status", file).split(", ")).hasSize(4);
        return file;
    }

    private static Member restored(long id, String backup) throws IOException, InterruptedException {
        List<Integer> ports = Dist.freePorts(2);
        String peer = "http://127.0.0.1:" + ports.getFirst();
        Result restored = Dist.run("raftd", "restore", backup, "--id", Long.toString(id), "--data-dir",
                dir.resolve("node-" + id).toString(),
                "--peer-url", peer, "--bump-revision", "0");
        assertThat(restored.status()).as(restored.err()).isZero();
        Member member = new Member(id, peer, ports.getLast(), dir);
        member.start();
        return ready(member);
    }

    private static Member etcd(String name, String peer) throws IOException {
        String client = "http://127.0.0.1:" + Dist.freePorts(1).getFirst();
        Member etcd = new Member(0, client, dir.resolve(name + ".log"), List.of("etcd", "--data-dir", dir.resolve(name).toString(),
                "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer,
                "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=" + peer), Map.of());
        etcd.start();
        return ready(etcd);
    }

    private static Member ready(Member member) {
        RealCluster.await("the member to be ready", () -> member.output().contains("ready to serve client requests")
                || member.output().contains("serving insecure client requests"), member::output);
        return member;
    }

    private void requireRestored(Member member, String revision, String lease) throws IOException, InterruptedException {
        endpoints = member.clientUrl;
        assertThat(etcdctl("get", "saved")).isEqualTo("saved\nvalue\n");
        assertThat(etcdctl("get", "saved", "--rev=" + revision)).isEqualTo("saved\nold\n");
        assertThat(etcdctl("lease", "timetolive", lease, "--keys")).contains("granted with TTL(3000s)").contains("[saved]");
    }

    @Test
    void membersAndTheLeader() throws Exception {
        Member leader = cluster.awaitLeader();
        Member next = cluster.members.stream().filter(m -> m != leader).findFirst().orElseThrow();
        assertThat(etcdctl("move-leader", Long.toHexString(next.id))).contains("Leadership transferred");
        assertThat(etcdctl("member", "list").lines()).hasSize(3).allMatch(line -> line.matches(".*, started, member-[123], .*, false"));
        String url = "http://127.0.0.1:" + Dist.freePorts(1).getFirst();
        String id = etcdctl("member", "add", "new", "--learner", "--peer-urls=" + url).split(" +")[1];
        assertThat(members()).contains(id + ", unstarted, , " + url + ", , true");
        assertThat(refusal("member", "add", "other", "--peer-urls=" + url)).contains("etcdserver: Peer URLs already exists");
        assertThat(refusal("member", "update", Long.toHexString(next.id), "--peer-urls=" + url))
                .contains("etcdserver: Peer URLs already exists");
        assertThat(refusal("member", "promote", id))
                .contains("etcdserver: can only promote a learner member which is in sync with leader");
        assertThat(refusal("member", "promote", "1")).contains("etcdserver: can only promote a learner member");
        assertThat(etcdctl("member", "remove", id)).contains("removed from cluster");
        assertThat(refusal("member", "remove", id)).contains("etcdserver: member not found");
        String voter = etcdctl("member", "add", "voter", "--peer-urls=" + url).split(" +")[1];
        assertThat(members()).as("it needs no promotion by the client")
                .contains(voter + ", unstarted, , " + url + ", , false");
        etcdctl("member", "remove", voter);
        assertThat(members().lines()).hasSize(3);
    }

    /// etcdctl reads the list from any member, which may not have applied the last change yet.
    private String members() throws IOException, InterruptedException {
        cluster.awaitApplied(cluster.awaitLeader().status().log().committed());
        return etcdctl("member", "list");
    }

    /// Uses its own cluster, because the other tests expect three members.
    @Test
    void aLearnerIsPromotedAfterItCatchesUp(@TempDir Path ownDir) throws Exception {
        try (RealCluster single = RealCluster.steady(ownDir, 1)) {
            Member leader = single.awaitLeader();
            endpoints = leader.clientUrl;
            List<Integer> ports = Dist.freePorts(2);
            String url = "http://127.0.0.1:" + ports.getFirst();
            String id = etcdctl("member", "add", "new", "--learner", "--peer-urls=" + url).split(" +")[1];
            try (Member learner = new Member(Long.parseUnsignedLong(id, 16), url, ports.getLast(), ownDir, "--join",
                    single.peerUrl(leader))) {
                learner.start();
                RealCluster.await("the promotion", () -> Dist.run("", command("member", "promote", id)).out().contains("promoted"),
                        learner::output);
                assertThat(etcdctl("member", "list").lines()).hasSize(2).allMatch(line -> line.endsWith(", false"));
            }
        }
    }

    @Test
    void disarmingAnAlarmAllowsWritesAgain() throws Exception {
        Member member = cluster.awaitLeader();
        endpoints = member.clientUrl;
        String alarm = "memberID:" + member.id + " alarm:NOSPACE";
        // etcdctl cannot raise an alarm
        String request = "{\"action\":\"ACTIVATE\",\"memberID\":\"" + member.id + "\",\"alarm\":\"NOSPACE\"}";
        assertThat(member.post("/v3/maintenance/alarm", request).statusCode()).isEqualTo(200);
        try {
            assertThat(etcdctl("alarm", "list")).contains(alarm);
            assertThat(refusal("put", "alarmed", "1")).contains("etcdserver: mvcc: database space exceeded");
        } finally {
            assertThat(etcdctl("alarm", "disarm")).contains(alarm);
        }
        assertThat(etcdctl("alarm", "list")).isEmpty();
        assertThat(etcdctl("put", "alarmed", "1")).isEqualTo("OK\n");
    }

    @Test
    void mirrorsToAndFromEtcd() throws Exception {
        assumeTrue(isInstalled("etcd"), "etcd is not installed; run .ci/install-tools");
        try (Member etcd = etcd("etcd", "http://127.0.0.1:" + Dist.freePorts(1).getFirst())) {
            mirror(all(), etcd.clientUrl, "out/");
            mirror(etcd.clientUrl, cluster.members.getFirst().clientUrl, "in/");
        }
    }

    private void mirror(String from, String to, String prefix) throws Exception {
        endpoints = from;
        etcdctl("put", prefix + "before", "1");
        try (Running mirror = new Running("make-mirror", "--prefix", prefix, "--dest-insecure-transport=true", to.replace("http://", ""))) {
            awaitKey(to, prefix + "before", mirror);
            endpoints = from;
            etcdctl("put", prefix + "after", "2");
            awaitKey(to, prefix + "after", mirror);
        }
    }

    private void awaitKey(String at, String key, Running mirror) {
        endpoints = at;
        RealCluster.await(key, () -> etcdctl("get", key).startsWith(key), mirror::output);
    }
}
