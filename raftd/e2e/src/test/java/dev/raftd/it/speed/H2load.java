package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.raftd.it.Dist;
import dev.raftd.server.protocol.etcd.EtcdApi.PutRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.RangeRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Repeats one gRPC request with `h2load`, which leaves more of the processor to the members than a gRPC client does.
final class H2load {
    static final String KEY = "bench/key";
    static final PutRequest PUT = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(KEY))
            .setValue(ByteString.copyFromUtf8("v".repeat(256))).build();
    private static final int CALLS_PER_CONNECTION = 64;
    /// In memory, so that the log of the requests does not load the members' disk.
    private static final Path LOG_DIRECTORY = Path.of("/dev/shm");

    enum Operation {
        PUT,
        GET
    }

    record Load(Operation operation, int inFlight, int connections) {
        static Load of(Operation operation, int inFlight) {
            return new Load(operation, inFlight, Math.ceilDiv(inFlight, CALLS_PER_CONNECTION));
        }
    }

    /// @param cpuMicros per call, of all members together
    record Sample(double perSecond, double cpuMicros, Latencies latencies) {}

    private H2load() {}

    /// Sends the requests to the leader.
    static Sample run(Servers servers, Load load, int seconds, Path dir) throws IOException, InterruptedException {
        Path log = Files.createTempFile(LOG_DIRECTORY, "h2load", ".tsv");
        try {
            return run(servers, load, seconds, dir, log);
        } finally {
            Files.delete(log);
        }
    }

    private static Sample run(Servers servers, Load load, int seconds, Path dir, Path log) throws IOException, InterruptedException {
        boolean isPut = load.operation == Operation.PUT;
        Path body = Files.write(dir.resolve("body"), framed(isPut ? PUT : RangeRequest.newBuilder().setKey(PUT.getKey()).build()));
        Server leader = servers.leader();
        long revision = leader.client.status().getHeader().getRevision();
        double cpuSeconds = servers.cpuSeconds();
        Dist.Result result = Dist.run("",
                List.of("h2load", "-t", "1", "-c", "" + load.connections, "-m", "" + Math.ceilDiv(load.inFlight, load.connections),
                        "--log-file", log.toString(),
                        "-D", "" + seconds, "-d", body.toString(), "-H", "content-type: application/grpc", "-H", "te: trailers",
                        leader.clientUrl + "/etcdserverpb.KV/" + (isPut ? "Put" : "Range")));
        double usedSeconds = servers.cpuSeconds() - cpuSeconds;
        assertThat(result.out()).as(result.err()).contains(" 0 failed, 0 errored");
        long calls = count("(\\d+) succeeded", result);
        // h2load counts gRPC errors as successes; they have no body and create no revision
        if (isPut) {
            assertThat(leader.client.status().getHeader().getRevision() - revision).isGreaterThanOrEqualTo(calls);
        } else {
            assertThat(count("\\((\\d+)\\) data", result)).isGreaterThanOrEqualTo(calls * PUT.getValue().size());
        }
        return new Sample((double) calls / seconds, usedSeconds * 1e6 / calls, latencies(log));
    }

    /// Each line has the start time, the HTTP status and the duration in microseconds.
    private static Latencies latencies(Path log) throws IOException {
        Latencies latencies = new Latencies();
        try (Stream<String> lines = Files.lines(log)) {
            lines.forEach(line -> latencies.addMicros(Long.parseLong(line.split("\t", -1)[2])));
        }
        return latencies;
    }

    private static long count(String pattern, Dist.Result result) {
        return Long.parseLong(result.out().replaceFirst("(?s).* " + pattern + ".*", "$1"));
    }

    private static byte[] framed(MessageLite message) {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(bytes.length).put(bytes).array();
    }
}
