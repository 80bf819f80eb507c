package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `raftd etcd` as a replacement for `etcd` in test suites: starts three members, restarts one and adds a fourth.
@Tag("full")
@Tag("soak-etcd")
final class EtcdCommandIT {
    private static final String READY = "\"msg\":\"ready to serve client requests\"";

    private static Member member(Path dir, int number, int port, Map<String, String> environment, String... flags) {
        String client = "http://127.0.0.1:" + port;
        List<String> command = new ArrayList<>(Dist.command("raftd", "etcd", "--listen-client-urls=" + client, "-advertise-client-urls",
                client, "--data-dir", dir.resolve("m" + number).toString(), "--unsafe-no-fsync", "--initial-cluster-token=it",
                "--election-timeout=3000", "--wait-cluster-ready-timeout=5m"));
        command.addAll(List.of(flags));
        return new Member(number, client, dir.resolve("m" + number + ".log"), command, environment);
    }

    private static void awaitReady(Member member, int times) {
        RealCluster.await("member " + member.id + " to be ready",
                () -> member.output().lines().filter(line -> line.startsWith("{") && line.contains(READY)).count() == times,
                member::output);
        assertReady(member);
    }

    private static void assertReady(Member member) {
        try {
            assertThat(member.get("/health").body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
            assertThat(member.get("/readyz").body()).isEqualTo("ok\n");
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /// Repeats a membership change while the members have been connected for less than five seconds.
    private static String etcdctl(Member member, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("env", "ETCDCTL_API=3", "etcdctl", "--endpoints=" + member.clientUrl,
                "--command-timeout=60s", "--dial-timeout=60s"));
        command.addAll(List.of(words));
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        Dist.Result result = Dist.run("", command);
        while (result.status() != 0 && result.err().contains("etcdserver: unhealthy cluster") && System.nanoTime() - deadlineNanos < 0) {
            result = Dist.run("", command);
        }
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    @Test
    void requestsMayBeAsLargeAsTheFlagAllows(@TempDir Path dir) throws Exception {
        List<Integer> ports = Dist.freePorts(4);
        String cluster = "m0=http://127.0.0.1:" + ports.get(0) + ",m1=http://127.0.0.1:" + ports.get(1);
        List<Member> members = IntStream.range(0, 2)
                .mapToObj(i -> member(dir, i, ports.get(2 + i), Map.of("RAFTD_JAVA_OPTS", "-Xmx1g"), "--name=m" + i,
                        "--listen-peer-urls=http://127.0.0.1:" + ports.get(i),
                        "--initial-advertise-peer-urls=http://127.0.0.1:" + ports.get(i),
                        "--initial-cluster=" + cluster, "--max-request-bytes=33554432"))
                .toList();
        String value = "eHh4".repeat((15 << 20) / 3 - 100);
        try (Member first = members.getFirst(); Member second = members.getLast()) {
            first.start();
            second.start();
            for (Member member : members) {
                awaitReady(member, 1);
            }
            for (Member member : members) {
                assertThat(member.post("/v3/kv/put", "{\"key\":\"aw==\",\"value\":\"" + value + "\"}").body()).contains("revision");
            }
            assertThat(first.post("/v3/kv/put", "{\"key\":\"aw==\",\"value\":\"" + value + "eHh4".repeat(200) + "\"}").body())
                    .contains("request is too large");
            second.kill();
            second.start();
            awaitReady(second, 2);
            assertThat(second.post("/v3/kv/range", "{\"key\":\"aw==\"}").body().contains(value)).isTrue();
        }
    }

    @Test
    @Timeout(900)
    void startsRestartsAndGrowsACluster(@TempDir Path dir) throws Exception {
        assumeTrue(List.of(System.getenv("PATH").split(":")).stream().anyMatch(d -> Files.isExecutable(Path.of(d, "etcdctl"))),
                "etcdctl is not installed; run .ci/install-tools");
        List<Integer> ports = Dist.freePorts(9);
        List<String> cluster = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            cluster.add("infra" + i + "=http://127.0.0.1:" + ports.get(i));
        }
        List<Member> members = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                String url = "http://127.0.0.1:" + ports.get(i);
                members.add(member(dir, i, ports.get(4 + i), Map.of("ETCD_NAME", "infra" + i, "ETCD_LOG_LEVEL", "info"),
                        "--listen-peer-urls", url, "--initial-advertise-peer-urls", url, "--initial-cluster", String.join(",", cluster),
                        "--max-wals=5", "--log-outputs=stderr," + dir.resolve("log-" + i + ".json")));
                members.get(i).start();
            }
            members.forEach(member -> awaitReady(member, 1));
            assertThat(Files.readString(dir.resolve("log-0.json"))).contains("--max-wals has no effect in raftd", READY);
            etcdctl(members.get(0), "put", "k", "v");
            assertThat(etcdctl(members.get(2), "member", "list").lines().toList()).hasSize(3)
                    .allMatch(line -> line.matches("[0-9a-f]+, started, infra[012], .*, false"));

            assertThat(members.get(1).stop()).isZero();
            members.get(1).start();
            awaitReady(members.get(1), 2);
            assertThat(etcdctl(members.get(1), "get", "k")).isEqualTo("k\nv\n");

            moveMember(dir, members, ports, String.join(",", cluster));

            members.add(added(dir, members.getFirst(), ports));
            members.getLast().start();
            awaitReady(members.getLast(), 1);
            assertThat(etcdctl(members.getLast(), "get", "k")).isEqualTo("k\nv\n");
            assertThat(etcdctl(members.getLast(), "member", "list")).contains(", started, infra3, ").doesNotContain("unstarted", "true");

            assertThat(etcdctl(members.getFirst(), "member", "remove", idOf("infra3", members.getFirst())))
                    .contains("removed from cluster");
            assertThat(members.getLast().awaitExit()).as("status after the removal").isZero();
            continueAlone(members);
        } finally {
            members.forEach(Member::close);
        }
    }

    private static String idOf(String name, Member asked) throws IOException, InterruptedException {
        return etcdctl(asked, "member", "list").lines().filter(line -> line.contains(", " + name + ", ")).findFirst().orElseThrow()
                .split(",")[0];
    }

    /// Kills all members and restarts the first as the only member of a new cluster.
    private static void continueAlone(List<Member> members) throws IOException, InterruptedException {
        members.stream().filter(Member::isRunning).forEach(Member::kill);
        Member alone = members.getFirst().withCommand(command -> Stream.concat(command.stream(), Stream.of("--force-new-cluster")).toList(),
                Map.of());
        members.set(0, alone);
        alone.start();
        awaitReady(alone, 2);
        assertThat(etcdctl(alone, "get", "k")).isEqualTo("k\nv\n");
        assertThat(etcdctl(alone, "member", "list").lines()).hasSize(1);
    }

    /// Changes a peer URL as with etcd: first in the cluster, then in the member's flags. `--initial-cluster` keeps the old URL.
    private static void moveMember(Path dir, List<Member> members, List<Integer> ports, String cluster)
            throws IOException, InterruptedException {
        String url = "http://127.0.0.1:" + ports.getLast();
        assertThat(etcdctl(members.get(0), "member", "update", idOf("infra1", members.get(0)), "--peer-urls=" + url))
                .contains("updated in cluster");
        assertThat(members.get(1).stop()).isZero();
        members.set(1, member(dir, 1, ports.get(5), Map.of("ETCD_NAME", "infra1"), "--listen-peer-urls", url,
                "--initial-advertise-peer-urls", url, "--initial-cluster", cluster));
        members.get(1).start();
        awaitReady(members.get(1), 3);
        assertThat(etcdctl(members.get(1), "get", "k")).isEqualTo("k\nv\n");
        assertThat(etcdctl(members.get(1), "member", "list")).contains(", infra1, " + url);
    }

    /// Adds a member and starts it with only the environment variables that `etcdctl member add` prints.
    private static Member added(Path dir, Member existing, List<Integer> ports) throws IOException, InterruptedException {
        String url = "http://127.0.0.1:" + ports.get(3);
        Map<String, String> environment = new HashMap<>();
        for (String line : etcdctl(existing, "member", "add", "infra3", "--peer-urls=" + url).lines().toList()) {
            if (line.startsWith("ETCD_")) {
                environment.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 2, line.length() - 1));
            }
        }
        assertThat(environment).containsEntry("ETCD_INITIAL_CLUSTER_STATE", "existing").containsKey("ETCD_INITIAL_CLUSTER");
        return member(dir, 3, ports.get(7), environment, "--listen-peer-urls=" + url);
    }
}
