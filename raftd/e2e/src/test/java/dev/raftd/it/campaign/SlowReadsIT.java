package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Capacity;
import dev.raftd.api.Evidence;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three real members, of which the leader cannot read from its disk for a while.
@Timeout(300)
@Tag("full")
@Tag("soak-diagnosis")
@Tag("alone")
final class SlowReadsIT {
    private static final String COLD_VALUE = "c".repeat(4 << 10);
    /// Together, these values displace all others from the cache of written values, which has 1 MiB.
    private static final int FILLER_COUNT = 40;
    private static final String FILLER_VALUE = "f".repeat(64 << 10);

    @Test
    void onlyTheReadersOfAValueWaitForTheDisk(@TempDir Path logs) throws Exception {
        String missing = Machine.missing(false, "gcc");
        assumeTrue(missing == null, missing);
        try (Workspace workspace = new Workspace();
                Network network = new Proxies();
                HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
                CampaignCluster cluster = new CampaignCluster(
                        new Environment(workspace, network, PlainVolume::new, Preload.compile(workspace), false, logs, ""), 3,
                        List.of("--election", "5s", "--request-timeout", "30s"))) {
            cluster.awaitServing("start");
            Host leader = cluster.awaitLeader();
            put(leader, "cold", COLD_VALUE);
            for (int i = 0; i < FILLER_COUNT; i++) {
                put(leader, "filler" + i, FILLER_VALUE);
            }
            cluster.awaitEqualApplied();
            long term = leader.member.status().raft().term();

            leader.disk(new DiskFault(DiskFault.Kind.BLOCK_READS, 0));
            URI url = URI.create(leader.location.clientUrl());
            // "Y29sZA==" is "cold" in base64
            List<CompletableFuture<HttpResponse<String>>> readers = List.of(
                    http.sendAsync(HttpRequest.newBuilder(url.resolve(Paths.KV + "/cold")).build(), HttpResponse.BodyHandlers.ofString()),
                    http.sendAsync(HttpRequest.newBuilder(url.resolve(Paths.KV + "?prefix=cold")).build(),
                            HttpResponse.BodyHandlers.ofString()),
                    http.sendAsync(HttpRequest.newBuilder(url.resolve("/v3/kv/range"))
                            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"Y29sZA==\"}")).build(),
                            HttpResponse.BodyHandlers.ofString()));
            cluster.await("all readers to wait for the disk", () -> runningReads(leader) == readers.size());
            cluster.await("why to name the slow reads", () -> reportsSlowReads(cluster, leader));
            for (Host host : cluster.hosts()) {
                put(host, "new" + host.id, COLD_VALUE);
                // a linearizable read needs the leader's loop
                assertThat(host.member.get(Paths.KV + "/new" + host.id).body()).contains(COLD_VALUE);
                assertThat(host.member.status().raft().term()).isEqualTo(term);
            }
            assertThat(readers).noneMatch(CompletableFuture::isDone);

            leader.disk(DiskFault.NONE);
            for (CompletableFuture<HttpResponse<String>> reader : readers) {
                assertThat(reader.get().statusCode()).isEqualTo(200);
            }
            assertThat(readers.getFirst().get().body()).contains(COLD_VALUE);
            assertThat(leader.member.metric("raftd_value_reads_slow_total")).isGreaterThanOrEqualTo(readers.size());
            Capacity capacity = Objects.requireNonNull(leader.member.status().capacity());
            assertThat(capacity.quota().usedBytes()).isGreaterThan((long) FILLER_COUNT * FILLER_VALUE.length())
                    .isLessThan(capacity.disk().usedBytes());
            assertThat(capacity.index().usedBytes()).isBetween(1L, (long) FILLER_VALUE.length());
        }
    }

    private static void put(Host host, String key, String value) throws IOException, InterruptedException {
        HttpResponse<String> response = host.member.put(key, value, key);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static int runningReads(Host host) throws IOException, InterruptedException {
        return Objects.requireNonNull(host.member.get(Paths.WHY + "?index=0", Evidence.class).valueReads()).running();
    }

    private static boolean reportsSlowReads(CampaignCluster cluster, Host slow) throws IOException {
        for (JsonNode cause : Raftctl.why(cluster.hosts().stream().map(host -> host.location.clientUrl()).toList()).path("causes")) {
            if (cause.path("code").asText().equals("slow_reads") && cause.path("member").asLong() == slow.id) {
                return true;
            }
        }
        return false;
    }
}
