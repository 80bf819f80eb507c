package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Measures three members with a large store, and prints the results. Needs a quiet machine.
///
///     mvn verify -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=SpeedOfLargeStore -Dstore.keys=1000000 -Dstore.minutes=60
final class SpeedOfLargeStore {
    private static final int KEYS = Integer.getInteger("store.keys", 1_000_000);
    private static final int MINUTES = Integer.getInteger("store.minutes", 5);
    /// Keys that are overwritten per second while the memory is measured.
    private static final int RATE = Integer.getInteger("store.rate", 5_000);
    private static final int FEW_KEYS = 10_000;
    private static final int KEYS_PER_TRANSACTION = 125;
    private static final int ROUNDS = 4;
    /// Long enough to contain a snapshot of a store with a million keys.
    private static final String ROUND = "45s";
    /// For the members' JIT compilers.
    private static final String WARMUP = "50s";
    private static final String VALUE = "v".repeat(256);

    @TempDir
    private Path dir;

    @Test
    void throughputAndRestart() throws Exception {
        try (RealCluster small = filled("small", FEW_KEYS); RealCluster large = filled("large", KEYS)) {
            bench(small, FEW_KEYS, "--duration", WARMUP);
            bench(large, KEYS, "--duration", WARMUP);
            for (int round = 0; round < ROUNDS; round++) {
                double few = bench(small, FEW_KEYS, "--duration", ROUND).get("opsPerSecond").asDouble();
                double many = bench(large, KEYS, "--duration", ROUND).get("opsPerSecond").asDouble();
                print("puts per second: %.0f with %d keys, %.0f with %d keys, ratio %.2f", few, FEW_KEYS, many, KEYS, many / few);
            }
            for (Member member : large.members) {
                restart(large, member);
            }
        }
    }

    /// With the default options, each round contains about one compaction and one snapshot.
    @Test
    void latencyWithAndWithoutCompactionsAndSnapshots() throws Exception {
        try (RealCluster with = filled("with", FEW_KEYS);
                RealCluster without = filled("without", FEW_KEYS, "--auto-compaction-retention", "0", "--snapshot-log-size", "4GiB")) {
            bench(with, FEW_KEYS, "--duration", WARMUP);
            bench(without, FEW_KEYS, "--duration", WARMUP);
            for (int round = 0; round < ROUNDS; round++) {
                JsonNode first = atFixedRate(with);
                JsonNode second = atFixedRate(without);
                print("p99 with and without: %s µs at %.0f puts per second, %s µs at %.0f", first.get("p99Micros"),
                        first.get("opsPerSecond").asDouble(), second.get("p99Micros"), second.get("opsPerSecond").asDouble());
            }
        }
    }

    /// Overwrites random keys in transactions, so that even a small machine reaches the rate.
    @Test
    void memoryWhileKeysAreOverwritten() throws Exception {
        try (RealCluster cluster = filled("memory", KEYS)) {
            Member leader = cluster.awaitLeader();
            Random random = new Random(1);
            long startNanos = System.nanoTime();
            long written = 0;
            for (int minute = 0; minute <= MINUTES; minute++) {
                while (System.nanoTime() - startNanos < TimeUnit.MINUTES.toNanos(minute)) {
                    put(cluster, leader, random.ints(0, KEYS).distinct().limit(KEYS_PER_TRANSACTION));
                    written += KEYS_PER_TRANSACTION;
                    LockSupport.parkNanos(startNanos + TimeUnit.SECONDS.toNanos(written) / RATE - System.nanoTime());
                }
                print("minute %d: %d keys overwritten, resident MB %s", minute, written, residentMegabytes(cluster));
            }
        }
    }

    private RealCluster filled(String name, int keys, String... options) throws Exception {
        RealCluster cluster = new RealCluster(Files.createDirectory(dir.resolve(name)), 3, options);
        Member leader = cluster.awaitLeader();
        try {
            IntStream.range(0, keys / KEYS_PER_TRANSACTION).parallel().forEach(
                    number -> put(cluster, leader, IntStream.range(number * KEYS_PER_TRANSACTION, (number + 1) * KEYS_PER_TRANSACTION)));
            return cluster;
        } catch (AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static void put(RealCluster cluster, Member member, IntStream keys) {
        String body = keys.mapToObj(key -> "{\"put\":\"" + key(key) + "\",\"value\":\"" + VALUE + "\"}")
                .collect(Collectors.joining(",", "{\"then\":[", "]}"));
        cluster.await("a transaction", () -> member.post("/v1/txn", body).statusCode() == 200);
    }

    /// The name that `raftctl bench` uses.
    private static String key(int number) {
        return String.format(Locale.ROOT, "bench/%08d", number);
    }

    private static void restart(RealCluster cluster, Member member) throws Exception {
        RaftLogStatus log = member.status().log();
        member.kill();
        long startNanos = System.nanoTime();
        member.start();
        cluster.await("the client port", () -> RealCluster.statusOrNull(member) != null);
        cluster.await("a linearizable read", () -> member.get("/v1/kv/" + key(0)).statusCode() == 200);
        print("member %d served a read %.1f s after kill -9, with %d entries to replay", member.id,
                (System.nanoTime() - startNanos) / 1e9, log.applied() - log.snapshot().snapshotIndex());
    }

    /// With few clients, a short stall would keep the load generator behind its schedule, and that backlog would dominate the p99.
    /// So would the first seconds of the generator itself.
    private static JsonNode atFixedRate(RealCluster cluster) throws Exception {
        return bench(cluster, FEW_KEYS, 512, "--rate", "5000", "--warmup", "15s", "--duration", "45s");
    }

    private static JsonNode bench(RealCluster cluster, int keys, String... options) throws Exception {
        return bench(cluster, keys, 64, options);
    }

    private static JsonNode bench(RealCluster cluster, int keys, int clients, String... options) throws Exception {
        List<String> command = new ArrayList<>(Dist.command("raftctl", "bench", "put", "--grpc", "--keep", "--clients", "" + clients,
                "--keys", "" + keys, "-o", "json", "-e", cluster.awaitLeader().clientUrl));
        command.addAll(List.of(options));
        Process bench = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        JsonNode result = Member.JSON.readTree(bench.getInputStream());
        assertThat(bench.waitFor()).isZero();
        return result;
    }

    private static List<Long> residentMegabytes(RealCluster cluster) throws IOException {
        List<Long> sizes = new ArrayList<>();
        for (Member member : cluster.members) {
            String status = Files.readString(Path.of("/proc/" + member.pid() + "/status"));
            sizes.add(Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+).*", "$1")) * 1_024 / 1_000_000);
        }
        return sizes;
    }

    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
