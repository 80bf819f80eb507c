package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// etcd's Go clients with a member without a vote among their endpoints. etcdctl has the client of 3.5, and the API server that of 3.6.
@Tag("full")
@Tag("soak-etcd")
@Timeout(600)
final class LearnerEndpointIT {
    /// etcdctl starts with a random endpoint.
    private static final int ROUNDS = 12;

    private static List<String> etcdctl(String endpoints, String... words) {
        return Stream.concat(Stream.of("etcdctl", "--endpoints=" + endpoints, "--command-timeout=30s", "--dial-timeout=30s"),
                Stream.of(words)).toList();
    }

    private static void useWithEtcdctl(String endpoints) throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            assertThat(KubernetesTools.output(etcdctl(endpoints, "put", "k", "v" + i))).contains("OK");
            assertThat(KubernetesTools.output(etcdctl(endpoints, "get", "k"))).contains("v" + i);
            String lease = KubernetesTools.output(etcdctl(endpoints, "lease", "grant", "600")).split(" ", 3)[1];
            assertThat(KubernetesTools.output(etcdctl(endpoints, "lease", "keep-alive", "--once", lease))).contains("keepalived");
            try (BackgroundProcess watch = new BackgroundProcess(etcdctl(endpoints, "watch", "--rev=1", "k"))) {
                watch.awaitOut("v" + i);
            }
        }
    }

    private static void join(RealCluster cluster, String peerUrl, Member joiner, boolean asLearner) throws Exception {
        String request = "{\"id\":2,\"peerUrl\":\"" + peerUrl + "\",\"learner\":" + asLearner + "}";
        assertThat(cluster.members.getFirst().post("/v1/members", request).body()).contains("\"members\"");
        joiner.start();
        cluster.await("the new member", () -> RealCluster.statusOrNull(joiner) != null);
    }

    @Test
    void clientsContinueWithAVoter(@TempDir Path dir) throws Exception {
        KubernetesTools.assumeInstalled("etcdctl", ApiServer.PROGRAM);
        try (RealCluster cluster = RealCluster.steady(dir, 1)) {
            Member leader = cluster.awaitLeader();
            Member learner = cluster.joining(2);
            join(cluster, cluster.peerUrl(learner), learner, true);
            String endpoints = learner.clientUrl + "," + leader.clientUrl;
            useWithEtcdctl(endpoints);
            assertThat(Dist.run("", etcdctl(learner.clientUrl, "put", "k", "v")).err()).endsWith("rpc not supported for learner\n");
            try (ApiServer server = new ApiServer(dir, List.of("--etcd-servers=" + endpoints))) {
                server.awaitReady();
                for (int i = 0; i < ROUNDS; i++) {
                    assertThat(server.status("POST", "/api/v1/namespaces", "{\"metadata\":{\"name\":\"n" + i + "\"}}")).isEqualTo(201);
                }
                assertThat(server.log().lines().filter(line -> line.contains("for learner"))).isNotEmpty()
                        .allMatch(line -> line.contains("retrying of unary invoker failed"));
            }
            checkPeerRoutes(URI.create(cluster.peerUrl(leader)), learner);
        }
    }

    private static void checkPeerRoutes(URI peer, Member learner) throws IOException {
        String[] response = exchange(peer, "GET /members", "").split("\r\n\r\n", 2);
        assertThat(response[0]).startsWith("HTTP/1.1 200").contains("X-Etcd-Cluster-Id: ");
        assertThat(ApiJson.lenient().readTree(response[1]).at("/1/clientURLs/0").asText()).isEqualTo(learner.clientUrl);
        assertThat(exchange(peer, "GET /version", "")).contains("{\"etcdserver\":\"3.");
        assertThat(exchange(peer, "GET /raft/probing", "")).contains("{\"OK\":true,");
        assertThat(exchange(peer, "POST /members", "")).startsWith("HTTP/1.1 405");
        assertThat(exchange(peer, "GET /members", "Connection: keep-alive\r\n")).contains("host_not_allowed");
    }

    /// Uses a host name that is in no peer URL.
    private static String exchange(URI peer, String request, String headers) throws IOException {
        try (Socket socket = new Socket(peer.getHost(), peer.getPort())) {
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nHost: srv.test\r\n" + headers + "\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void clientsDoNotWaitForAMemberThatHasNotCaughtUp(@TempDir Path dir) throws Exception {
        KubernetesTools.assumeInstalled("etcdctl");
        try (RealCluster cluster = RealCluster.steady(dir, 1)) {
            Member leader = cluster.awaitLeader();
            Member joiner = cluster.joining(2);
            // the leader cannot reach it there
            join(cluster, "http://127.0.0.1:" + Dist.freePorts(1).getFirst(), joiner, false);
            useWithEtcdctl(joiner.clientUrl + "," + leader.clientUrl);
        }
    }
}
