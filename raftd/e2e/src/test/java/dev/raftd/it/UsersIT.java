package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.api.StatusResponse;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `etcdctl` with a cluster of three members that has authentication enabled.
@Timeout(900)
@Tag("full")
@Tag("soak-security")
final class UsersIT {
    private static final String ROOT = "--user=root:root-secret";
    private static final String ALICE = "--user=alice:alice-secret";
    private static final String DENIED = "etcdserver: permission denied";

    @TempDir
    private Path dir;
    private RealCluster cluster;
    private Member leader;
    private Member follower;

    private static List<String> command(Member member, String words) {
        return Stream.concat(
                Stream.of("env", "ETCDCTL_API=3", "etcdctl", "--endpoints=" + member.clientUrl, "--command-timeout=60s",
                        "--dial-timeout=60s"),
                Stream.of(words.split(" "))).toList();
    }

    private static String etcdctl(Member member, String words) throws Exception {
        Dist.Result result = Dist.run("", command(member, words));
        assertThat(result.status()).as("%s: %s%s", words, result.out(), result.err()).isZero();
        return result.out();
    }

    private static String refusal(Member member, String words) throws Exception {
        Dist.Result result = Dist.run("", command(member, words));
        assertThat(result.status()).as("%s: %s", words, result.out()).isNotZero();
        return result.err();
    }

    private static String get(Member member, String user, String path) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            String login = Base64.getEncoder().encodeToString((user + ":" + user + "-secret").getBytes(StandardCharsets.UTF_8));
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create(member.clientUrl + path)).header("Authorization", "Basic " + login).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "jwt,sign-method=ES256,priv-key=KEY"})
    void usersWorkOnEveryMember(String tokens) throws Exception {
        assumeTrue(EtcdctlIT.isInstalled("etcdctl"), "etcdctl is not installed; run .ci/install-tools");
        Path key = Files.write(dir.resolve("key.pem"), Pem.encode(CertificateRequest.client("jwt", Duration.ofDays(1)).issue(null).key()));
        String[] options = {"--auth-token", tokens.replace("KEY", key.toString()), "--bcrypt-cost=4", "--election=4s",
                "--request-timeout=60s", "--hash-check=200ms"};
        try (RealCluster started = new RealCluster(dir, 3, options)) {
            cluster = started;
            leader = cluster.awaitLeader();
            follower = cluster.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
            enable();
            keys();
            leasesAndLocks();
            watches();
            administration();
            aFloodOfLoginsCausesNoElection();
            membersCallEachOther(options);
            noSecretIsStored();
            diagnosisNeedsNoQuorum();
        }
    }

    private void enable() throws Exception {
        for (String words : List.of("user add root:root-secret", "user add alice:alice-secret", "role add app",
                "role grant-permission app readwrite app/ --prefix", "user grant-role alice app", "auth enable")) {
            etcdctl(follower, words);
        }
        assertThat(etcdctl(leader, ROOT + " user list")).isEqualTo("alice\nroot\n");
        assertThat(etcdctl(leader, ALICE + " role get app")).contains("[app/, app0) (prefix app/)");
    }

    private void keys() throws Exception {
        for (Member member : cluster.members) {
            etcdctl(member, ALICE + " put app/a " + member.id);
            assertThat(etcdctl(follower, ALICE + " get app/a")).isEqualTo("app/a\n" + member.id + "\n");
        }
        assertThat(refusal(follower, ALICE + " put application/x v")).contains(DENIED);
        assertThat(refusal(follower, "get app/a")).contains("etcdserver: user name is empty");
        assertThat(refusal(follower, "--user=alice:wrong get app/a")).contains("authentication failed, invalid user ID or password");
    }

    private void leasesAndLocks() throws Exception {
        String lease = etcdctl(follower, ALICE + " lease grant 600").split(" ", -1)[1];
        etcdctl(follower, ALICE + " put app/leased v --lease=" + lease);
        assertThat(etcdctl(follower, ALICE + " lease keep-alive --once " + lease)).contains("keepalived with TTL(600)");
        assertThat(etcdctl(follower, ALICE + " lease timetolive --keys " + lease)).contains("[app/leased]");
        etcdctl(follower, ROOT + " put secret v --lease=" + lease);
        for (String words : List.of("keep-alive --once", "timetolive --keys", "revoke")) {
            assertThat(refusal(follower, ALICE + " lease " + words + " " + lease)).as(words).contains(DENIED);
        }
        assertThat(etcdctl(follower, ALICE + " lock app/lock echo locked")).isEqualTo("locked\n");
        assertThat(refusal(follower, ALICE + " lock other echo locked")).contains(DENIED);
    }

    private void watches() throws Exception {
        try (BackgroundProcess watch = new BackgroundProcess(command(follower, ALICE + " watch --rev=1 app/a"))) {
            watch.awaitOut("PUT\napp/a\n3\n");
            etcdctl(leader, ROOT + " user revoke-role alice app");
            etcdctl(leader, ROOT + " put app/a hidden");
            assertThat(watch.awaitErr("watch is canceled by the server").out()).doesNotContain("hidden");
        }
    }

    private void administration() throws Exception {
        String save = " snapshot save " + dir.resolve("backup.db");
        for (String words : List.of(save, " defrag", " compaction 2", " endpoint hashkv")) {
            assertThat(refusal(follower, ALICE + words)).as(words).contains(DENIED);
            etcdctl(follower, ROOT + words);
        }
        assertThat(etcdctl(follower, ALICE + " member list").lines()).hasSize(3);
        etcdctl(follower, ALICE + " endpoint health");
    }

    private long term() throws Exception {
        return Member.JSON.readTree(get(follower, "alice", "/v1/status")).get("term").asLong();
    }

    private void aFloodOfLoginsCausesNoElection() throws Exception {
        // a hash with the default cost
        String hash = Base64.getEncoder()
                .encodeToString(("$2a$10$" + "C".repeat(21) + "." + "C".repeat(31)).getBytes(StandardCharsets.US_ASCII));
        String token = Member.JSON.readTree(leader.post("/v1/auth/authenticate", "{\"name\":\"root\",\"password\":\"root-secret\"}").body())
                .get("token").asText();
        long term = term();
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
                ExecutorService flood = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(client.send(HttpRequest.newBuilder(URI.create(leader.clientUrl + "/v3/auth/user/add")).header("Authorization", token)
                    .POST(HttpRequest.BodyPublishers.ofString("{\"name\":\"target\",\"hashedPassword\":\"" + hash + "\"}")).build(),
                    HttpResponse.BodyHandlers.discarding()).statusCode()).isEqualTo(200);
            List<Future<Integer>> logins = Stream.generate(() -> flood.submit(
                    () -> leader.post("/v1/auth/authenticate", "{\"name\":\"target\",\"password\":\"wrong\"}").statusCode())).limit(200)
                    .toList();

            etcdctl(leader, ROOT + " put during flood");
            for (Future<Integer> login : logins) {
                assertThat(login.get()).isIn(401, 503);
            }
        }
        assertThat(term()).isEqualTo(term);
    }

    private void membersCallEachOther(String[] options) throws Exception {
        cluster.await("a journey with the stages of all members",
                () -> Member.JSON.readTree(get(follower, "root", "/v1/journey/cluster?key=app/a")).get("missing").isEmpty());
        assertThat(Member.JSON.readTree(get(follower, "alice", "/v1/why?leader=true")).get("role").asText()).isEqualTo("StateLeader");
        cluster.await("a comparison of the stores",
                () -> Member.JSON.readValue(get(follower, "alice", "/v1/status"), StatusResponse.class).store().agreedIndex() > 15);

        List<Integer> ports = Dist.freePorts(2);
        String peerUrl = "http://127.0.0.1:" + ports.get(0);
        String add = " member add fourth --learner -w json --peer-urls=" + peerUrl;
        assertThat(refusal(follower, ALICE + add)).contains(DENIED);
        long id = Member.JSON.readTree(etcdctl(follower, ROOT + add).lines().findFirst().orElseThrow()).at("/member/ID").asLong();
        Member fourth = new Member(id, peerUrl, ports.get(1), dir,
                Stream.concat(Stream.of("--join", cluster.peerUrl(leader)), Stream.of(options)).toArray(String[]::new));
        cluster.members.add(fourth);
        fourth.start();
        cluster.await("the promotion",
                () -> Dist.run("", command(follower, ROOT + " member promote " + Long.toHexString(id))).status() == 0);
        cluster.await("the new voter to serve", () -> Dist.run("", command(fourth, ROOT + " get secret")).out().equals("secret\nv\n"));
        assertThat(refusal(fourth, ALICE + " get secret")).contains(DENIED);
    }

    private void noSecretIsStored() throws Exception {
        String token = Member.JSON
                .readTree(follower.post("/v1/auth/authenticate", "{\"name\":\"alice\",\"password\":\"alice-secret\"}").body())
                .get("token").asText();
        List<String> texts = new ArrayList<>();
        for (String path : List.of("/v1/log", "/v1/ready?last=1000", "/v1/process-log", "/v1/record", "/v1/why", "/metrics")) {
            texts.add(get(follower, "root", path));
        }
        try (Stream<Path> files = Files.walk(dir.resolve("node-" + follower.id))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                // the rest of a log segment is preallocated
                try (InputStream in = Files.newInputStream(file)) {
                    texts.add(new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1));
                }
            }
        }
        texts.add(cluster.outputs());
        assertThat(texts.stream().filter(text -> text.contains("$2a$04$")).count()).isPositive();
        assertThat(texts.stream().filter(text -> text.contains("-secret") || text.contains(token.substring(0, 16))).count()).isZero();
    }

    private void diagnosisNeedsNoQuorum() throws Exception {
        cluster.members.stream().filter(member -> member != follower).forEach(Member::kill);
        follower.kill();
        follower.start();
        follower.awaitStartOrExit();

        assertThat(follower.get("/v1/why").statusCode()).isEqualTo(401);
        assertThat(Member.JSON.readTree(get(follower, "alice", "/v1/why")).get("lead").asLong()).isZero();
    }
}
