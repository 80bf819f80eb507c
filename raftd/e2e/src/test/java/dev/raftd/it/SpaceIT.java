package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.SpaceResponse;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnRequest.TxnOperation;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `raftctl why` names the client and the prefix behind a store that fills, and behind keys that vanish.
@Tag("full")
@Tag("soak-diagnosis")
@Timeout(600)
final class SpaceIT {
    private static final String AGENT = "culprit/1.0";
    private static final String CLIENT = "client \"127.0.0.1\" (" + AGENT + ")";

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AfterEach
    void closeClient() {
        http.shutdownNow();
    }

    @Test
    void onePrefixFillsTheStore(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3, "--quota", "24MiB")) {
            Member follower = follower(cluster);
            assertThat(follower.put("config", "x".repeat(500_000), "config").statusCode()).isEqualTo(200);
            // 87 % of the quota; puts are rejected from 92 %
            int number = 0;
            while (number < 213) {
                assertThat(putLog(follower, number++)).isEqualTo(200);
            }
            assertThat(awaitCause(cluster, "store_filling")).contains("\"/logs/app/\"", CLIENT, "raftctl du /logs/app/");
            while (putLog(follower, number) == 200) {
                number++;
            }
            assertThat(putLog(follower, number)).isEqualTo(507);
            assertThat(awaitCause(cluster, "store_full")).contains("\"/logs/app/\"", CLIENT, "raftctl limit set --prefix /logs/app/");
            SpaceResponse space = Member.JSON.readValue(raftctl(follower, "du", "/logs/", "-o", "json"), SpaceResponse.class);
            assertThat(space.root().children()).singleElement().extracting(SpaceResponse.SpaceNode::prefix, SpaceResponse.SpaceNode::keys)
                    .containsExactly(Bytes.utf8("/logs/app/"), (long) number);
            assertThat(raftctl(follower, "why", "--since", "10m")).contains("store_full");
        }
    }

    @Test
    void twentyThousandLeasesExpireAtOnce(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 1)) {
            Member member = cluster.awaitLeader();
            for (int batch = 0; batch < 200; batch++) {
                List<CompletableFuture<HttpResponse<String>>> grants = Stream
                        .generate(() -> post(member, Paths.LEASES, "{\"ttlSeconds\":15}")).limit(100).toList();
                List<TxnOperation> puts = new ArrayList<>();
                for (CompletableFuture<HttpResponse<String>> grant : grants) {
                    String lease = Member.JSON.readValue(grant.join().body(), LeaseResponse.class).id();
                    puts.add(TxnOperation.put(Bytes.utf8("/sessions/" + lease), Bytes.utf8("up"), lease));
                }
                assertThat(write(member, puts)).isEqualTo(200);
            }
            assertThat(awaitCause(cluster, "leases_expired")).containsPattern("\\d,\\d{3} leases expired").contains("\"/sessions/\"",
                    CLIENT);
            RealCluster.await("the incident", () -> raftctl(member, "why", "--since", "10m").lines()
                    .anyMatch(line -> line.contains("leases_expired") && line.contains("\"/sessions/\"") && line.contains(CLIENT)),
                    () -> raftctl(member, "why", "--since", "10m"));
        }
    }

    @Test
    void anEarlyCompactionUnderKubernetesIsLoggedAndReported(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 1, "--quota", "4MiB")) {
            Member member = cluster.awaitLeader();
            assertThat(member.put("compact_rev_key", "0", "marker").statusCode()).isEqualTo(200);
            // 95 % of the size at which the store is full
            for (int i = 0; i < 30; i++) {
                assertThat(putLog(member, 0)).isEqualTo(200);
            }
            RealCluster.await("the cause", () -> raftctl(member, "why", "-o", "json").contains("compacted_early"),
                    () -> raftctl(member, "why"));
            assertThat(raftctl(member, "why")).contains("too much for the quota", "Kubernetes relies on", "a larger --quota");
            assertThat(member.output()).contains("the leader compacted the history early");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1h"})
    void aHistoryThatWasAskedForIsWarnedOfAndKeptInAFullStore(String retention, @TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 1, "--quota", "4MiB", "--auto-compaction-retention", retention)) {
            Member member = cluster.awaitLeader();
            for (int i = 0; i < 27; i++) {
                assertThat(putLog(member, 0)).isEqualTo(200);
            }
            RealCluster.await("the warning", () -> raftctl(member, "why").contains("raftctl compact"), () -> raftctl(member, "why"));

            for (int i = 0; i < 20; i++) {
                putLog(member, 0);
            }

            assertThat(putLog(member, 1)).isEqualTo(507);
            assertThat(member.get("/v1/kv/%2Flogs%2Fapp%2F0?revision=2").statusCode()).isEqualTo(200);
            raftctl(member, "compact", "28");
            assertThat(putLog(member, 1)).isEqualTo(200);
        }
    }

    @Test
    void theDefaultHistoryGivesWayInsteadOfAPut(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 1, "--quota", "4MiB")) {
            Member member = cluster.awaitLeader();
            for (int i = 0; i < 100; i++) {
                assertThat(putLog(member, 0)).isEqualTo(200);
            }
        }
    }

    /// The leader does not see the clients of a follower.
    private static Member follower(RealCluster cluster) {
        long leader = cluster.awaitLeader().id;
        return cluster.members().stream().filter(member -> member.id != leader).findFirst().orElseThrow();
    }

    private int putLog(Member member, int number) throws IOException {
        return write(member, List.of(TxnOperation.put(Bytes.utf8("/logs/app/" + number), Bytes.utf8("x".repeat(100_000)), null)));
    }

    private int write(Member member, List<TxnOperation> puts) throws IOException {
        return post(member, "/v1/txn", Member.JSON.writeValueAsString(new TxnRequest(List.of(), puts, List.of()))).join().statusCode();
    }

    private CompletableFuture<HttpResponse<String>> post(Member member, String path, String body) {
        return http.sendAsync(HttpRequest.newBuilder(URI.create(member.clientUrl + path)).header("Content-Type", "application/json")
                .header("User-Agent", AGENT).POST(HttpRequest.BodyPublishers.ofString(body)).build(), HttpResponse.BodyHandlers.ofString());
    }

    /// The sentence and the next step of a cause, once it names a client.
    private static String awaitCause(RealCluster cluster, String code) {
        Member asked = cluster.members().getFirst();
        List<String> found = new ArrayList<>();
        RealCluster.await(code, () -> {
            Member.JSON.readTree(raftctl(asked, "why", "-o", "json")).path("causes").forEach(cause -> {
                if (cause.path("code").asText().equals(code) && cause.path("sentence").asText().contains("client ")) {
                    found.add(cause.path("sentence").asText() + "\n" + cause.path("next").asText());
                }
            });
            return !found.isEmpty();
        }, () -> raftctl(asked, "why"));
        assertThat(found).hasSize(1);
        return found.getFirst();
    }

    private static String raftctl(Member member, String... args) throws IOException, InterruptedException {
        return Dist.run("raftctl", Stream.concat(Stream.of("-e", member.clientUrl), Stream.of(args)).toArray(String[]::new)).out();
    }
}
