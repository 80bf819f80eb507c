package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.raftd.server.etcd.EtcdApi.Compare;
import dev.raftd.server.etcd.EtcdApi.PutRequest;
import dev.raftd.server.etcd.EtcdApi.RangeRequest;
import dev.raftd.server.etcd.EtcdApi.RequestOp;
import dev.raftd.server.etcd.EtcdApi.TxnRequest;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the throughput and latency of raftd and etcd, with three members each. `h2load` sends the same requests to both in turn.
///
///     mvn verify -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dit.test=SpeedAgainstEtcd
///
/// It needs `etcd`, `etcdctl` and `h2load` on the PATH and a quiet machine, runs for ten minutes and writes `target/bench/etcd.md`.
final class SpeedAgainstEtcd {
    private static final int MEMBERS = 3;
    private static final int ROUNDS = 3;
    private static final int CELL_SECONDS = 2;
    /// For the JIT compiler, which etcd does not have.
    private static final int WARMUP_SECONDS = 60;
    private static final int VALUE_BYTES = 256;
    private static final int CALLS_PER_CONNECTION = 64;
    private static final int[] IN_FLIGHT = {1, 16, 64, 256, 1000};
    private static final ByteString KEY = ByteString.copyFromUtf8("bench/key");
    private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(VALUE_BYTES));
    private static final String REVISION = "/Status/header/revision";
    private static final Path REPORT = Path.of(System.getProperty("top.dir"), "target", "bench", "etcd.md");

    private enum Operation {
        PUT("put", "Put", PutRequest.newBuilder().setKey(KEY).setValue(VALUE).build()),
        LINEARIZABLE_GET("linearizable get", "Range", RangeRequest.newBuilder().setKey(KEY).build()),
        SERIALIZABLE_GET("serializable get", "Range", RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build()),
        COMPARE_AND_PUT("compare and put", "Txn", TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(KEY).setTarget(Compare.CompareTarget.VERSION)
                        .setResult(Compare.CompareResult.GREATER).setVersion(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY).setValue(VALUE))).build());

        private final String title;
        private final String method;
        private final MessageLite message;

        Operation(String title, String method, MessageLite message) {
            this.title = title;
            this.method = method;
            this.message = message;
        }
    }

    private record Servers(String name, List<Process> processes, List<Integer> clientPorts) {}

    /// The result of one measurement.
    private record Sample(double perSecond, double p50Millis, double p99Millis, double cpuMicros) {
        static Sample median(List<Sample> samples) {
            return samples.stream().sorted((a, b) -> Double.compare(a.perSecond, b.perSecond)).toList().get(samples.size() / 2);
        }
    }

    @Test
    void measure(@TempDir Path dir) throws Exception {
        Servers raftd = start("raftd", dir);
        Servers etcd = start("etcd", dir);
        try {
            List<String> rows = new ArrayList<>(List.of(
                    "| operation | in flight | raftd/s | etcd/s | ratio | raftd p50, p99 ms | etcd p50, p99 ms | CPU µs per call, all members: raftd | etcd |",
                    "|---|--:|--:|--:|--:|--:|--:|--:|--:|"));
            for (Servers servers : List.of(etcd, raftd)) {
                for (Operation operation : Operation.values()) {
                    sample(servers, operation, CALLS_PER_CONNECTION, servers == etcd ? 1 : WARMUP_SECONDS / Operation.values().length, dir);
                }
            }
            for (Operation operation : Operation.values()) {
                for (int inFlight : IN_FLIGHT) {
                    rows.add(cell(raftd, etcd, operation, inFlight, dir));
                    Files.createDirectories(REPORT.getParent());
                    Files.write(REPORT, rows);
                }
            }
            System.out.println(String.join("\n", rows));
        } finally {
            stop(raftd);
            stop(etcd);
        }
    }

    private static String cell(Servers raftd, Servers etcd, Operation operation, int inFlight, Path dir) throws Exception {
        List<Sample> ours = new ArrayList<>();
        List<Sample> theirs = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            ours.add(sample(raftd, operation, inFlight, CELL_SECONDS, dir));
            theirs.add(sample(etcd, operation, inFlight, CELL_SECONDS, dir));
        }
        Sample a = Sample.median(ours);
        Sample b = Sample.median(theirs);
        return String.format(Locale.ROOT, "| %s | %d | %.0f | %.0f | %.2f | %.2f, %.2f | %.2f, %.2f | %.0f | %.0f |", operation.title,
                inFlight,
                a.perSecond, b.perSecond, a.perSecond / b.perSecond, a.p50Millis, a.p99Millis, b.p50Millis, b.p99Millis, a.cpuMicros,
                b.cpuMicros);
    }

    private static Sample sample(Servers servers, Operation operation, int inFlight, int seconds, Path dir) throws Exception {
        Path body = Files.write(dir.resolve("body"), framed(operation.message));
        Path log = dir.resolve("requests.log");
        Files.deleteIfExists(log);
        JsonNode leader = leader(servers);
        int connections = Math.ceilDiv(inFlight, CALLS_PER_CONNECTION);
        List<String> command = List.of("h2load", "-t", "1", "-c", "" + connections, "-m", "" + Math.ceilDiv(inFlight, connections), "-D",
                "" + seconds, "-d", body.toString(), "-H", "content-type: application/grpc", "-H", "te: trailers", "--log-file",
                log.toString(), "http://" + leader.get("Endpoint").asText() + "/etcdserverpb.KV/" + operation.method);
        long cpuMicros = cpuMicros(servers);
        Dist.Result result = Dist.run("", command);
        long usedMicros = cpuMicros(servers) - cpuMicros;
        assertThat(result.out()).as(result.err()).contains(" 0 failed, 0 errored");
        long[] micros = latencies(log);
        if (!operation.method.equals("Range")) {
            // h2load counts gRPC errors as successes
            assertThat(leader(servers).at(REVISION).asLong() - leader.at(REVISION).asLong()).isGreaterThanOrEqualTo(micros.length);
        }
        return new Sample((double) micros.length / seconds, micros[micros.length / 2] / 1e3, micros[micros.length * 99 / 100] / 1e3,
                (double) usedMicros / micros.length);
    }

    /// Reads the latencies from a log with the columns start time, status and microseconds.
    private static long[] latencies(Path log) throws IOException {
        try (var lines = Files.lines(log)) {
            LongStream micros = lines.mapToLong(line -> Long.parseLong(line.split("\t")[2]));
            return micros.sorted().toArray();
        }
    }

    private static byte[] framed(MessageLite message) {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(bytes.length).put(bytes).array();
    }

    private static long cpuMicros(Servers servers) {
        return servers.processes.stream().mapToLong(p -> p.info().totalCpuDuration().orElseThrow().toNanos() / 1000).sum();
    }

    private static JsonNode leader(Servers servers) throws IOException, InterruptedException {
        String endpoints = String.join(",", servers.clientPorts.stream().map(port -> "127.0.0.1:" + port).toList());
        Dist.Result result = Dist.run("",
                List.of("env", "ETCDCTL_API=3", "etcdctl", "--endpoints=" + endpoints, "endpoint", "status", "-w", "json"));
        for (JsonNode member : Member.JSON.readTree(result.out())) {
            if (member.at("/Status/leader").equals(member.at("/Status/header/member_id"))) {
                return member;
            }
        }
        throw new AssertionError("no member leads: " + result);
    }

    private static Servers start(String name, Path dir) throws Exception {
        List<Integer> ports = Dist.freePorts(2 * MEMBERS);
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            peers.add((i + 1) + "=http://127.0.0.1:" + ports.get(i));
        }
        Servers servers = new Servers(name, new ArrayList<>(), ports.subList(MEMBERS, 2 * MEMBERS));
        for (int i = 0; i < MEMBERS; i++) {
            String client = "http://127.0.0.1:" + servers.clientPorts.get(i);
            String peer = "http://127.0.0.1:" + ports.get(i);
            String data = dir.resolve(name + i).toString();
            List<String> command = name.equals("raftd")
                    ? Dist.command("raftd", "start", "--id", "" + (i + 1), "--peers", String.join(",", peers), "--listen-client", client,
                            "--data-dir", data)
                    : List.of("etcd", "--name", "" + (i + 1), "--data-dir", data, "--listen-client-urls", client, "--advertise-client-urls",
                            client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster",
                            String.join(",", peers), "--log-level", "error");
            Path log = dir.resolve(name + i + ".log");
            servers.processes.add(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start());
        }
        RealCluster.await("a leader of " + name, () -> serves(servers), () -> Files.readString(dir.resolve(name + "0.log")));
        return servers;
    }

    private static boolean serves(Servers servers) throws IOException, InterruptedException {
        List<String> put = List.of("env", "ETCDCTL_API=3", "etcdctl", "--endpoints=127.0.0.1:" + servers.clientPorts.getFirst(),
                "--command-timeout=1s", "put", KEY.toStringUtf8(), VALUE.toStringUtf8());
        return Dist.run("", put).status() == 0;
    }

    private static void stop(Servers servers) throws InterruptedException {
        for (Process process : servers.processes) {
            process.destroy();
        }
        for (Process process : servers.processes) {
            process.waitFor(30, TimeUnit.SECONDS);
            process.destroyForcibly();
        }
    }
}
