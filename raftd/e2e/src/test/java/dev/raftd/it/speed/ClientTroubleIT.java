package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.Paths;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// A client misbehaves on one of three members, and `raftctl why` on another member names the cause, the client and the prefix. The floods
/// come last, because they would take the share of the load from the clients before them.
@Tag("full")
@Tag("soak-diagnosis")
@Tag("alone")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ClientTroubleIT {
    private static RealCluster cluster;
    private static Member troubled;
    private static Member asked;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        cluster = RealCluster.steady(dir, 3);
        troubled = cluster.awaitLeader();
        asked = cluster.members().stream().filter(member -> !member.equals(troubled)).findFirst().orElseThrow();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Client connect(String agent) {
        return new Client(troubled.clientPort(), agent);
    }

    /// Also waits for the cause in the history and in the metrics.
    private static JsonNode awaitCause(String code, String agent, String prefix) throws Exception {
        AtomicReference<JsonNode> found = new AtomicReference<>();
        AtomicReference<String> output = new AtomicReference<>("");
        RealCluster.await(code, () -> {
            assertThat(troubled.put("neighbour", "v", "put-" + System.nanoTime()).statusCode()).isEqualTo(200);
            output.set(Dist.run("raftctl", "why", "-o", "json", "-e", asked.clientUrl).out());
            Member.JSON.readTree(output.get()).path("causes").valueStream()
                    .filter(cause -> cause.get("code").asText().equals(code) && cause.get("sentence").asText().contains(agent))
                    .forEach(found::set);
            return found.get() != null && troubled.metric("raftd_client_trouble{code=\"" + code + "\"}") == 1;
        }, () -> output.get() + asked.get(Paths.CLIENTS).body());
        assertThat(found.get().get("sentence").asText()).contains("client \"127.0.0.1\" (" + agent, '"' + prefix + '"', " % of ");
        assertThat(details(code, "")).anyMatch(detail -> detail.contains(agent) && detail.contains(prefix));
        assertThat(details(code, "?keys=false")).isNotEmpty().noneMatch(detail -> detail.contains(prefix));
        return found.get();
    }

    private static List<String> details(String code, String query) throws Exception {
        return troubled.get(Paths.INCIDENTS + query, IncidentsResponse.class).incidents().stream()
                .filter(incident -> incident.code().equals(code)).map(incident -> incident.shown(true).detail()).toList();
    }

    @Test
    @Order(1)
    void otherMembersKnowTheClientAndItsChanges() throws Exception {
        try (Client client = connect("deployer")) {
            long revision = client.call(Client.PUT, Flood.put("/config/a b", 1)).getHeader().getRevision();
            assertThat(asked.get(Paths.AUTHORS + "?key=/config/a%20b", ChangeAuthors.class).changes()).singleElement().satisfies(change -> {
                assertThat(change.revision()).isEqualTo(revision);
                assertThat(change.client().agent()).startsWith("deployer");
            });
            ClientsResponse all = asked.get(Paths.CLIENTS, ClientsResponse.class);
            assertThat(all.members()).hasSize(3);
            assertThat(all.clients()).anyMatch(row -> row.client().agent().startsWith("deployer") && row.load().writes() == 1);
        }
    }

    @Test
    @Order(2)
    void allRequestsOfAClientAreRefused() throws Exception {
        EtcdApi.PutRequest expired = Flood.put("/sessions/a", 1).toBuilder().setLease(4711).build();
        try (Client client = connect("sessions"); Flood _ = new Flood(1, _ -> client.start(Client.PUT, expired))) {
            assertThat(awaitCause("requests_refused", "sessions", "/sessions/").get("sentence").asText()).contains("lease_not_found");
        }
    }

    @Test
    @Order(3)
    void comparesFailOnAHotKey() throws Exception {
        EtcdApi.TxnRequest stale = EtcdApi.TxnRequest.newBuilder()
                .addCompare(EtcdApi.Compare.newBuilder().setKey(ByteString.copyFromUtf8("/counters/visits")).setVersion(7))
                .addSuccess(EtcdApi.RequestOp.newBuilder().setRequestPut(Flood.put("/counters/visits", 1))).build();
        try (Client client = connect("counter"); Flood _ = new Flood(4, _ -> client.start(Client.TXN, stale))) {
            awaitCause("hot_key", "counter", "/counters/visits");
        }
    }

    @Test
    @Order(4)
    void clientLeaksWatches() throws Exception {
        try (Client client = connect("leaker")) {
            client.watch(IntStream.range(0, 85_000)
                    .mapToObj(i -> EtcdApi.WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("/flags/" + i)).build()).toList(),
                    _ -> {});
            assertThat(awaitCause("watch_leak", "leaker", "/flags/").get("next").asText()).contains("--agent leaker --watches");
        }
        RealCluster.await("the watches to close", () -> asked.get(Paths.CLIENTS, ClientsResponse.class).openWatches() == 0,
                troubled::output);
    }

    @Test
    @Order(5)
    void clientFloodsAPrefixWithPuts() throws Exception {
        try (Client client = connect("importer"); Flood _ = Flood.ofPuts(client, 4_096)) {
            assertThat(awaitCause("write_flood", "importer", Flood.WRITTEN).get("next").asText()).contains("--agent importer --rate");
        }
    }

    @Test
    @Order(6)
    void clientRepeatsARangeOf20Megabytes() throws Exception {
        try (Client filler = connect("filler")) {
            Flood.fillRange(filler);
        }
        try (Client client = connect("reporter"); Flood _ = Flood.ofRanges(client)) {
            awaitCause("heavy_reads", "reporter", Flood.LISTED);
        }
    }
}
