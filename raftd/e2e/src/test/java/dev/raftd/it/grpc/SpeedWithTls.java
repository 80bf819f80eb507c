package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.tls.CertificateRequest;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Compares raftd with etcd in clear text, and with mutual TLS on both ports and a logged-in user. Four clusters take turns.
///
///     mvn verify -Dit.test=SpeedWithTls
///
/// It needs `etcd`, `etcdctl` and `curl` on the PATH and a quiet machine, runs for five minutes and writes `target/bench/tls.md`. The load
/// comes from grpc-java, because `h2load` cannot send a client certificate.
final class SpeedWithTls {
    private static final int ROUNDS = 5;
    private static final int CELL_SECONDS = 2;
    /// For the JIT compiler, which etcd does not have.
    private static final int WARMUP_SECONDS = 25;
    private static final ByteString KEY = ByteString.copyFromUtf8("bench/key");
    private static final Message PUT = EtcdApi.PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8("v".repeat(256)))
            .build();
    private static final Message GET = EtcdApi.RangeRequest.newBuilder().setKey(KEY).build();
    private static final Path REPORT = Path.of(System.getProperty("top.dir"), "target", "bench", "tls.md");

    private final Path dir;
    private final List<Process> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    SpeedWithTls(@TempDir Path dir) {
        this.dir = dir;
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    @Timeout(1_800)
    void measure() throws Exception {
        Credentials ca = CertificateRequest.authority("ca", Duration.ofDays(90)).issue(null);
        Credentials pair = CertificateRequest.member("", List.of("127.0.0.1"), Duration.ofDays(90)).issue(ca);
        Files.write(dir.resolve("ca"), Pem.encode(ca.leaf()));
        Files.write(dir.resolve("cert"), Pem.encode(pair.leaf()));
        Files.write(dir.resolve("key"), Pem.encode(pair.key()));
        List<Channel> clusters = List.of(start("raftd", false), start("etcd", false), start("raftd", true), start("etcd", true));
        for (int i = 0; i < clusters.size(); i++) {
            rate(clusters.get(i), Method.PUT, 64, i % 2 == 0 ? WARMUP_SECONDS : 1);
            rate(clusters.get(i), Method.RANGE, 64, i % 2 == 0 ? WARMUP_SECONDS / 2 : 1);
        }
        List<String> rows = new ArrayList<>(List.of(
                "| operation | calls in flight | clear text: raftd/s | etcd/s | ratio | TLS and a user: raftd/s | etcd/s | ratio | ratio of the ratios |",
                "|---|--:|--:|--:|--:|--:|--:|--:|--:|"));
        for (Method method : List.of(Method.PUT, Method.RANGE)) {
            rows.add(row(clusters, method, 1));
            rows.add(row(clusters, method, 64));
        }
        Files.createDirectories(REPORT.getParent());
        Files.write(REPORT, rows);
        System.out.println(String.join("\n", rows));
    }

    private static String row(List<Channel> clusters, Method method, int inFlight) throws Exception {
        double[][] rates = new double[clusters.size()][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < rates.length; i++) {
                rates[i][round] = rate(clusters.get(i), method, inFlight, CELL_SECONDS);
            }
        }
        double[] median = Stream.of(rates).mapToDouble(all -> DoubleStream.of(all).sorted().toArray()[ROUNDS / 2]).toArray();
        double clear = median[0] / median[1];
        double secured = median[2] / median[3];
        return String.format(Locale.ROOT, "| %s | %d | %,.0f | %,.0f | %.2f | %,.0f | %,.0f | %.2f | %.2f |",
                method == Method.PUT ? "put" : "linearizable get", inFlight, median[0], median[1], clear, median[2], median[3], secured,
                secured / clear);
    }

    private static double rate(Channel channel, Method method, int inFlight, int seconds) throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<Caller> callers = Stream.generate(() -> new Caller(channel, method, endNanos)).limit(inFlight).toList();
        callers.forEach(Caller::call);
        return callers.stream().mapToLong(caller -> caller.total.join()).sum() / (double) seconds;
    }

    /// Makes one call after another.
    private static final class Caller implements StreamObserver<Message> {
        private final Channel channel;
        private final Method method;
        private final long endNanos;
        private final CompletableFuture<Long> total = new CompletableFuture<>();
        private long count;

        Caller(Channel channel, Method method, long endNanos) {
            this.channel = channel;
            this.method = method;
            this.endNanos = endNanos;
        }

        void call() {
            ClientCalls.asyncUnaryCall(channel.newCall(method.descriptor, CallOptions.DEFAULT), method == Method.PUT ? PUT : GET, this);
        }

        @Override
        public void onNext(Message response) {}

        @Override
        public void onError(Throwable failure) {
            total.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            if (System.nanoTime() - endNanos < 0) {
                count++;
                call();
            } else {
                total.complete(count);
            }
        }
    }

    /// Starts three members, and connects to their leader.
    private Channel start(String program, boolean isSecured) throws Exception {
        List<Integer> ports = Dist.freePorts(9);
        List<String> urls = ports.stream().map(port -> (isSecured ? "https" : "http") + "://127.0.0.1:" + port).toList();
        for (int i = 0; i < 3; i++) {
            List<String> command = program.equals("raftd") ? Dist.command("raftd", "etcd") : new ArrayList<>(List.of("etcd"));
            // with TLS, etcd serves gRPC much faster if its HTTP requests have a port of their own
            command.addAll(List.of("--name=m" + i, "--data-dir=" + ports.get(i), "--listen-client-urls=" + urls.get(i),
                    "--advertise-client-urls=" + urls.get(i), "--listen-peer-urls=" + urls.get(3 + i),
                    "--initial-advertise-peer-urls=" + urls.get(3 + i), "--listen-client-http-urls=" + urls.get(6 + i),
                    "--initial-cluster=m0=" + urls.get(3) + ",m1=" + urls.get(4) + ",m2=" + urls.get(5), "--auth-token-ttl=3600",
                    "--election-timeout=3000", "--log-level=error"));
            if (isSecured) {
                command.addAll(List.of("--cert-file=cert", "--key-file=key", "--trusted-ca-file=ca", "--client-cert-auth",
                        "--peer-cert-file=cert", "--peer-key-file=key", "--peer-trusted-ca-file=ca"));
            }
            processes.add(new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true)
                    .redirectOutput(dir.resolve(ports.get(i) + ".log").toFile()).start());
        }
        String etcdctl = "etcdctl " + (isSecured ? "--cacert ca --cert cert --key key" : "") + " --endpoints="
                + String.join(",", urls.subList(0, 3));
        RealCluster.await(program, () -> shell(etcdctl + " endpoint health").status() == 0,
                () -> Files.readString(dir.resolve(ports.getFirst() + ".log")));
        int leader = 0;
        for (JsonNode member : Member.JSON.readTree(shell(etcdctl + " endpoint status -w json").out())) {
            if (member.at("/Status/leader").equals(member.at("/Status/header/member_id"))) {
                leader = urls.indexOf(member.get("Endpoint").asText());
            }
        }
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress("127.0.0.1", ports.get(leader)).directExecutor();
        channels.add((isSecured
                ? builder.sslContext(GrpcSslContexts.forClient().trustManager(dir.resolve("ca").toFile())
                        .keyManager(dir.resolve("cert").toFile(), dir.resolve("key").toFile()).build())
                : builder.usePlaintext()).build());
        return isSecured ? loggedIn(channels.getLast(), etcdctl, urls.get(6 + leader)) : channels.getLast();
    }

    private Channel loggedIn(Channel channel, String etcdctl, String httpUrl) throws Exception {
        for (String command : List.of("user add root:secret", "user add app:secret", "role add app",
                "role grant-permission app --prefix readwrite bench/", "user grant-role app app", "auth enable")) {
            assertThat(shell(etcdctl + " " + command).status()).as(command).isZero();
        }
        Dist.Result login = shell("curl -sS --cacert ca --cert cert --key key " + httpUrl
                + "/v3/auth/authenticate -d '{\"name\":\"app\",\"password\":\"secret\"}'");
        Metadata token = new Metadata();
        token.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), Member.JSON.readTree(login.out()).get("token").asText());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(token));
    }

    private Dist.Result shell(String line) throws IOException, InterruptedException {
        return Dist.run("", List.of("sh", "-c", "cd '" + dir + "' && " + line));
    }
}
