package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same requests to the JSON gateways of raftd and etcd, and compares the responses.
@Tag("gate")
final class GatewayIT {
    /// A path and a body on each line. The key is `k`, the lock is `l` and the election is `e`.
    private static final String EQUAL_RESPONSES = """
            kv/put {"key":"aw==","value":"dg=="}
            kv/range {"key":"aw=="}
            kv/txn {"success":[{"request_put":{"key":"aw==","prev_kv":true}}]}
            kv/deleterange {"key":"aw==","prev_kv":true}
            kv/compaction {"revision":"3"}
            kv/range {"key":"aw==","revision":"2"}
            lease/grant {"ID":"9","TTL":"1000"}
            lease/leases {}
            kv/lease/leases {}
            lease/timetolive {"ID":"8"}
            kv/lease/timetolive {"ID":"8"}
            lock/lock {"name":"bA==","lease":"9"}
            lock/unlock {"key":"bC85"}
            election/campaign {"name":"ZQ==","lease":"9","value":"YQ=="}
            election/proclaim {"leader":{"name":"ZQ==","key":"ZS85","rev":"7","lease":"9"},"value":"Yg=="}
            election/leader {"name":"ZQ=="}
            election/resign {"leader":{"name":"ZQ==","key":"ZS85","rev":"7","lease":"9"}}
            kv/lease/revoke {"ID":"9"}
            lease/revoke {"ID":"9"}
            cluster/member/add {}
            cluster/member/update {"ID":"8","peerURLs":["http://127.0.0.1:1"]}
            cluster/member/promote {"ID":"8"}
            cluster/member/remove {"ID":"8"}
            maintenance/transfer-leadership {"targetID":"8"}
            auth/authenticate {"name":"x","password":"y"}
            """;
    /// The values in these responses describe the server, so only the fields are compared.
    private static final List<String> EQUAL_FIELDS = List.of("cluster/member/list", "maintenance/status", "maintenance/hash",
            "maintenance/alarm", "maintenance/defragment");

    private record JsonResponse(int status, JsonNode body) {}

    /// The client of the JDK cannot read the trailers of etcd's error responses.
    private final OkHttpClient http = new OkHttpClient();

    @Test
    @Timeout(300)
    void raftdRespondsLikeEtcd(@TempDir(factory = DifferenceIT.Memory.class) Path dir) throws Exception {
        assumeTrue(List.of(System.getenv("PATH").split(":")).stream().anyMatch(d -> Files.isExecutable(Path.of(d, "etcd"))),
                "etcd is not installed; run .ci/install-tools");
        try (RealCluster cluster = RealCluster.steady(dir, 1);
                EtcdServer etcd = new EtcdServer("etcd", dir);
                EtcdClient probe = new EtcdClient("etcd", etcd.port())) {
            etcd.awaitReady(probe);
            int raftdPort = cluster.awaitLeader().clientPort();
            SoftAssertions softly = new SoftAssertions();
            for (String line : EQUAL_RESPONSES.lines().toList()) {
                String[] request = line.split(" ");
                softly.assertThat(post(raftdPort, request[0], request[1])).as(line)
                        .isEqualTo(post(etcd.port(), request[0], request[1]));
            }
            softly.assertAll();
            for (String path : EQUAL_FIELDS) {
                JsonResponse ours = post(raftdPort, path, "{}");
                JsonResponse theirs = post(etcd.port(), path, "{}");
                assertThat(ours.status).as(path).isEqualTo(theirs.status).isEqualTo(200);
                assertThat(fields(ours.body)).as(path).containsAll(fields(theirs.body));
            }
        }
    }

    /// Ignores [KnownDifference#IDS], [KnownDifference#TERM], [KnownDifference#LEADER_ID] and [KnownDifference#ERROR_FIELD].
    private JsonResponse post(int port, String path, String body) throws IOException {
        Request request = new Request.Builder().url("http://127.0.0.1:" + port + "/v3/" + path).post(RequestBody.create(body, null))
                .build();
        try (Response response = http.newCall(request).execute()) {
            JsonNode json = Member.JSON.readTree(response.body().string());
            json.findValues("header")
                    .forEach(header -> ((ObjectNode) header).remove(List.of("cluster_id", "member_id", "raft_term", "leader_id")));
            if (json.has("error") && json.get("error").equals(json.get("message"))) {
                ((ObjectNode) json).remove("error");
            }
            return new JsonResponse(response.code(), json);
        }
    }

    /// The names of all fields, at any depth.
    private static Set<String> fields(JsonNode json) {
        Set<String> names = new TreeSet<>();
        json.properties().stream().map(Map.Entry::getKey).forEach(names::add);
        json.forEach(child -> names.addAll(fields(child)));
        return names;
    }
}
