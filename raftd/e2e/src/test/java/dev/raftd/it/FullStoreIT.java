package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import dev.raftd.api.StatusResponse;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A member must be able to start with every store that it accepted.
@Tag("full")
@Tag("soak-load")
final class FullStoreIT {
    /// Too small for the quota if large values take up twice their size in the heap.
    private static final Map<String, String> HEAP = Map.of("RAFTD_JAVA_OPTS", "-Xmx96m");
    private static final List<String> OPTIONS = List.of("--quota", "40MiB", "--journey-entries", "0", "--record-events", "0");
    private static final int SMALL = 400;

    /// The store has many small keys and, for the rest of the quota, large values.
    @Test
    @Timeout(600)
    void aFullMemberCanBeRestarted(@TempDir Path dir) throws Exception {
        List<Integer> ports = Dist.freePorts(2);
        String peerUrl = "http://127.0.0.1:" + ports.get(0);
        try (Member member = new Member(1, peerUrl, ports.get(1), dir, "--peers", "1=" + peerUrl)
                .withCommand(command -> Stream.concat(command.stream(), OPTIONS.stream()).toList(), HEAP)) {
            member.start();
            awaitReady(member);
            for (int i = 0; i < SMALL; i++) {
                assertThat(put(member, i, 128, 16).statusCode()).isEqualTo(200);
            }
            int number = SMALL;
            while (put(member, number, 1, 530_000).statusCode() == 200) {
                number++;
            }
            for (int restart = 0; restart < 2; restart++) {
                member.kill();
                member.start();
                awaitReady(member);
                assertThat(member.get(Paths.KV + "/" + (number - 1) + "-0").statusCode()).isEqualTo(200);
                HttpResponse<String> rejected = put(member, number, 1, 530_000);
                assertThat(rejected.statusCode()).isEqualTo(507);
                assertThat(rejected.body()).contains("store_full");
            }
            assertThat(member.delete(Paths.KV + "/" + SMALL + "-0").statusCode()).isEqualTo(200);
        }
    }

    /// Release 0.6.0 had smaller object headers. They count most with tiny keys of two versions, and this quota is the largest one that
    /// raises the index limit.
    @Test
    @Timeout(600)
    void aStoreThatFillsHalfOfTheHeapOfRelease060Starts(@TempDir Path dir) throws Exception {
        String release = Dist.release("5376a700").resolve("bin/raftd").toString();
        try (Member member = Member.alone(dir, Map.of("RAFTD_JAVA_OPTS", "-Xmx400m"), "--quota", "200MiB", "--auto-compaction-retention",
                "24h", "--max-txn-ops", "10000", "--request-timeout", "60s");
                Member old = member.withCommand(command -> Stream.concat(Stream.of(release), command.stream().skip(1)).toList(),
                        Map.of())) {
            old.start();
            awaitReady(old);
            int number = 0;
            for (; old.metric("raftd_store_bytes") < 190 << 20; number++) {
                // that release compacts old versions beyond a quarter of the quota
                for (int version = 0; version < (number % 4 == 0 ? 2 : 1); version++) {
                    assertThat(put(old, number, 5_000, 0).statusCode()).isEqualTo(200);
                }
            }
            StatusResponse.StoreStatus filled = old.status().store();
            old.kill();

            member.start();
            awaitReady(member);

            assertThat(member.get(Paths.KV + "/" + (number - 1) + "-4999").statusCode()).isEqualTo(200);
            assertThat(member.status().store().keys()).isEqualTo(filled.keys());
            assertThat(put(member, number, 1, 0).statusCode()).isEqualTo(200);
        }
    }

    private static void awaitReady(Member member) {
        RealCluster.await("member 1 is ready", () -> {
            assertThat(member.isRunning()).as(member.output()).isTrue();
            return RealCluster.statusOrNull(member) != null && member.get("/readyz").statusCode() == 200;
        }, member::output);
    }

    private static HttpResponse<String> put(Member member, int number, int keys, int valueBytes) throws Exception {
        String value = "x".repeat(valueBytes);
        String puts = IntStream.range(0, keys).mapToObj(key -> "{\"put\":\"" + number + "-" + key + "\",\"value\":\"" + value + "\"}")
                .collect(Collectors.joining(","));
        try {
            return member.post("/v1/txn", "{\"then\":[" + puts + "]}");
        } catch (IOException e) {
            throw new AssertionError("the member did not answer: " + member.output(), e);
        }
    }
}
