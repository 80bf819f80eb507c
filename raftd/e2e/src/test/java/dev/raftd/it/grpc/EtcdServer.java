package dev.raftd.it.grpc;

import com.google.protobuf.ByteString;
import dev.raftd.it.Dist;
import dev.raftd.it.RealCluster;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// An etcd process with one member.
final class EtcdServer implements AutoCloseable {
    /// Prevents [KnownDifference#OUTDATED_USER].
    private static final String COMMIT_EACH_WRITE = "--backend-batch-limit=1";
    private static final int OUTPUT_SHOWN = 4_000;

    private final int port;
    private final Path log;
    private final Process process;

    EtcdServer(String program, Path dir) throws IOException {
        List<Integer> ports = Dist.freePorts(2);
        port = ports.getFirst();
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + ports.getLast();
        log = dir.resolve("etcd.log");
        process = new ProcessBuilder(program, "--name", "etcd", "--data-dir", dir.resolve("etcd").toString(), "--listen-client-urls",
                client,
                "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster",
                "etcd=" + peer, "--bcrypt-cost", "4", COMMIT_EACH_WRITE).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    int port() {
        return port;
    }

    void awaitReady(EtcdClient client) {
        EtcdApi.RangeRequest request = EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
        RealCluster.await("etcd", () -> client.await(client.start(Method.RANGE, request)) instanceof EtcdClient.Answer.Response,
                () -> Files.readString(log));
    }

    boolean isRunning() {
        return process.isAlive();
    }

    /// The end of its log.
    String output() {
        try {
            String all = Files.readString(log);
            return all.substring(Math.max(0, all.length() - OUTPUT_SHOWN));
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
