package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.TestPorts;
import dev.raftd.api.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Patroni manages two PostgreSQL servers through three members. With `-Dpatroni.store=etcd`, the members are etcd's, which shows
/// whether a failure is raftd's or the test's.
@Tag("full")
@Tag("soak-programs")
@Timeout(900)
final class PatroniIT {
    private final List<Member> members = new ArrayList<>();
    private final List<PatroniNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        members.forEach(Member::close);
        for (PatroniNode node : nodes) {
            node.close();
        }
    }

    @Test
    void bootstrapsReplicatesSurvivesALostRaftLeaderAndFailsOver(@TempDir Path dir) throws Exception {
        PatroniNode.assumeInstalled();
        startMembers(dir);

        PatroniNode primary = startNode("first", dir);
        await("the bootstrap", () -> holder().equals(primary.name) && primary.isPrimary());
        assertThat(primary.sql("create table t (n int); insert into t values (1)")).endsWith("INSERT 0 1");
        PatroniNode replica = startNode("second", dir);
        await("the replica's base backup", () -> replica.sql("select sum(n) from t").equals("1"));

        JsonNode lock = leaderKey();
        raftLeader().kill();
        // the lock can outlast its TTL only if Patroni renews the lease on the remaining members
        await("a new Raft leader", () -> !holder().isEmpty());
        long endNanos = System.nanoTime() + Duration.ofSeconds(PatroniNode.TTL_SECONDS + 3).toNanos();
        do {
            assertThat(primary.sql("insert into t values (0)")).as(this::logs).isEqualTo("INSERT 0 1");
            Thread.sleep(500);
        } while (System.nanoTime() < endNanos);
        assertThat(leaderKey()).as(this::logs).isEqualTo(lock);
        assertThat(primary.log()).doesNotContainIgnoringCase("demot");
        assertThat(primary.sql("insert into t values (2)")).isEqualTo("INSERT 0 1");
        await("replication", () -> replica.sql("select sum(n) from t").equals("3"));
        assertThat(replica.isPrimary()).isFalse();

        primary.kill();
        await("the failover", () -> holder().equals(replica.name) && replica.isPrimary());
        assertThat(replica.sql("insert into t values (4)")).isEqualTo("INSERT 0 1");
        assertThat(replica.sql("select sum(n) from t")).isEqualTo("7");
    }

    private void startMembers(Path dir) throws IOException {
        List<String> peers = Stream.generate(TestPorts::reserveUrl).limit(3).toList();
        String cluster = "m0=" + peers.get(0) + ",m1=" + peers.get(1) + ",m2=" + peers.get(2);
        for (int i = 0; i < peers.size(); i++) {
            String client = TestPorts.reserveUrl();
            List<String> command = new ArrayList<>(
                    "etcd".equals(System.getProperty("patroni.store")) ? List.of("etcd") : Dist.command("raftd", "etcd"));
            command.addAll(List.of("--name", "m" + i, "--data-dir", dir.resolve("m" + i).toString(), "--listen-client-urls", client,
                    "--advertise-client-urls", client, "--listen-peer-urls", peers.get(i), "--initial-advertise-peer-urls", peers.get(i),
                    "--initial-cluster", cluster));
            members.add(new Member(i, client, dir.resolve("m" + i + ".log"), command, Map.of()));
            members.getLast().start();
        }
        for (Member member : members) {
            await("the members", () -> call(member, "kv/range", "{\"key\":\"AA==\"}").has("header"));
        }
    }

    private PatroniNode startNode(String name, Path dir) throws IOException {
        String hosts = members.stream().map(member -> "127.0.0.1:" + member.clientPort()).collect(Collectors.joining(","));
        nodes.add(new PatroniNode(name, dir, hosts));
        nodes.getLast().start();
        return nodes.getLast();
    }

    private Member raftLeader() throws InterruptedException {
        for (Member member : members) {
            JsonNode status = call(member, "maintenance/status", "{}");
            if (status.has("leader") && status.path("leader").equals(status.path("header").path("member_id"))) {
                return member;
            }
        }
        throw new AssertionError("no member is the leader\n" + logs());
    }

    /// The name of the node that holds Patroni's leader lock; empty if there is none, or if the store does not answer.
    private String holder() throws InterruptedException {
        return Bytes.base64(leaderKey().path("value").asText()).toString();
    }

    private JsonNode leaderKey() throws InterruptedException {
        Member running = members.stream().filter(Member::isRunning).findFirst().orElseThrow();
        return call(running, "kv/range", "{\"key\":\"" + Bytes.utf8(PatroniNode.LEADER_KEY).toBase64() + "\"}").path("kvs").path(0);
    }

    /// A missing node if the member does not answer.
    private static JsonNode call(Member member, String method, String body) throws InterruptedException {
        try {
            return Member.JSON.readTree(member.post("/v3/" + method, body).body());
        } catch (IOException e) {
            return Member.JSON.missingNode();
        }
    }

    private void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, this::logs);
    }

    private String logs() {
        return PatroniNode.logs(nodes) + Member.outputs(members);
    }
}
