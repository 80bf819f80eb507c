package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The clients of a large cluster, on members with the heap of a machine with 1 GiB.
@Tag("soak-load")
@Timeout(900)
final class ManyClientsIT {
    private static final Map<String, String> HEAP = Map.of("RAFTD_JAVA_OPTS", "-Xmx410m");
    private static final String[] STEADY = RealCluster.STEADY.toArray(String[]::new);
    private static final EtcdApi.WatchCreateRequest KEYS = EtcdApi.WatchCreateRequest.newBuilder().setKey(text("k")).setRangeEnd(text("l"))
            .build();

    private final Path dir;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Watchers watchers = new Watchers();

    ManyClientsIT(@TempDir Path dir) {
        this.dir = dir;
    }

    @AfterEach
    void disconnect() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }

    /// Counts the responses of any number of watches.
    private static final class Watchers implements StreamObserver<EtcdApi.WatchResponse> {
        private final AtomicInteger created = new AtomicInteger();
        private final AtomicInteger events = new AtomicInteger();
        private final Set<String> errors = ConcurrentHashMap.newKeySet();

        @Override
        public void onNext(EtcdApi.WatchResponse response) {
            if (response.getCanceled()) {
                errors.add("cancelled: " + response.getCancelReason());
            }
            created.addAndGet(response.getCreated() ? 1 : 0);
            events.addAndGet(response.getEventsCount());
        }

        @Override
        public void onError(Throwable error) {
            errors.add(error.toString());
        }

        @Override
        public void onCompleted() {
            errors.add("completed");
        }

        void await(AtomicInteger counter, int count, Member member) {
            RealCluster.await(count + " responses", () -> counter.get() >= count || !errors.isEmpty(), member::output);
            assertThat(errors).isEmpty();
            assertThat(counter).hasValue(count);
        }
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static EtcdApi.PutRequest put(String key, int valueBytes) {
        return EtcdApi.PutRequest.newBuilder().setKey(text(key)).setValue(text("x".repeat(valueBytes))).build();
    }

    private static EtcdApi.WatchRequest create(EtcdApi.WatchCreateRequest.Builder watch) {
        return EtcdApi.WatchRequest.newBuilder().setCreateRequest(watch).build();
    }

    private EtcdClient connect(Member member) {
        EtcdClient client = EtcdClient.unlimited("raftd", member.clientPort(), null);
        clients.add(client);
        return client;
    }

    private static void burst(EtcdClient client, Method method, int count, Message request) throws InterruptedException {
        for (Future<Message> call : Stream.generate(() -> client.start(method, request)).limit(count).toList()) {
            assertThat(client.await(call)).isInstanceOf(EtcdClient.Answer.Response.class);
        }
    }

    private static void deleteKeys(EtcdClient client) throws InterruptedException {
        burst(client, Method.DELETE, 1, EtcdApi.DeleteRangeRequest.newBuilder().setKey(text("k")).setRangeEnd(text("l")).build());
    }

    @Test
    @Tag("gate")
    void aFollowerServesBursts() throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 3, HEAP, STEADY)) {
            Member leader = cluster.awaitLeader();
            EtcdClient client = connect(cluster.members().stream().filter(member -> member != leader).findAny().orElseThrow());
            burst(client, Method.PUT, 32, put("k", 1_000_000));
            burst(client, Method.PUT, 400, put("k", 100_000));
            burst(client, Method.PUT, 1, put("k", 50_000));
            burst(client, Method.RANGE, 3_000, EtcdApi.RangeRequest.newBuilder().setKey(text("k")).build());
        }
    }

    @Test
    void aJsonWatchReceivesTheDeletionOfHalfTheStore() throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 1, HEAP, STEADY); HttpClient http = HttpClient.newHttpClient()) {
            Member member = cluster.awaitLeader();
            EtcdClient client = connect(member);
            for (int batch = 0; batch < 1_000; batch++) {
                EtcdApi.TxnRequest.Builder puts = EtcdApi.TxnRequest.newBuilder();
                for (int i = 0; i < 100; i++) {
                    puts.addSuccessBuilder().setRequestPut(put("k" + (100 * batch + i), 250));
                }
                burst(client, Method.TXN, 1, puts.build());
            }
            HttpRequest watch = HttpRequest.newBuilder(URI.create(member.clientUrl + "/v3/watch")).POST(
                    HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"aw==\",\"range_end\":\"bA==\",\"prev_kv\":true}}"))
                    .build();
            try (BufferedReader lines = new BufferedReader(
                    new InputStreamReader(http.send(watch, HttpResponse.BodyHandlers.ofInputStream()).body(), StandardCharsets.UTF_8))) {
                assertThat(lines.readLine()).contains("created");
                deleteKeys(client);
                assertThat(lines.readLine().split("\"prev_kv\"", -1).length - 1).isEqualTo(100_000);
            }
        }
    }

    /// Each stream would exceed its part of the heap if it loaded a value before its turn.
    @Test
    void manyWatchesReceiveTheDeletionOfLargeValues() throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 1, HEAP, STEADY)) {
            Member member = cluster.awaitLeader();
            List<EtcdClient> all = Stream.generate(() -> connect(member)).limit(100).toList();
            for (int i = 0; i < 3; i++) {
                burst(all.getFirst(), Method.PUT, 1, put("k" + i, 1_500_000));
            }
            IntStream.range(0, 400)
                    .forEach(i -> all.get(i / 4).watch(watchers).onNext(create(KEYS.toBuilder().setPrevKv(true).setFragment(i % 2 == 0))));
            watchers.await(watchers.created, 400, member);
            deleteKeys(all.getFirst());
            watchers.await(watchers.events, 1_200, member);
        }
    }

    @Test
    void whyNamesTheClientThatHoldsTheMostStreams() throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 1, HEAP, STEADY)) {
            Member member = cluster.awaitLeader();
            EtcdClient client = connect(member);
            for (int i = 0; i < 9_900; i++) {
                client.watch(watchers).onNext(create(KEYS.toBuilder()));
            }
            watchers.await(watchers.created, 9_900, member);
            burst(connect(member), Method.PUT, 1, put("other", 1));
            assertThat(Dist.run("raftctl", "--endpoints", member.clientUrl, "why").out()).contains("grpc-java", "9900 streams");
        }
    }

    private SslContext writeCertificates() throws Exception {
        Credentials ca = CertificateRequest.authority("ca", Duration.ofDays(90)).issue(null);
        Credentials pair = CertificateRequest.member("apiserver", List.of("127.0.0.1"), Duration.ofDays(90)).issue(ca);
        Files.write(dir.resolve("ca"), Pem.encode(ca.leaf()));
        Files.write(dir.resolve("cert"), Pem.encode(pair.leaf()));
        Files.write(dir.resolve("key"), Pem.encode(pair.key()));
        return GrpcSslContexts.forClient().trustManager(dir.resolve("ca").toFile())
                .keyManager(dir.resolve("cert").toFile(), dir.resolve("key").toFile()).build();
    }

    private Member startWithTls(List<Integer> ports) throws IOException {
        Member member = new Member(1, "http://127.0.0.1:" + ports.get(2), dir.resolve("log"),
                Dist.command("raftd", "etcd", "--data-dir=" + dir.resolve("data"), "--log-format=console",
                        "--listen-client-urls=https://127.0.0.1:" + ports.get(0), "--listen-peer-urls=http://127.0.0.1:" + ports.get(1),
                        "--initial-advertise-peer-urls=http://127.0.0.1:" + ports.get(1),
                        "--listen-metrics-urls=http://127.0.0.1:" + ports.get(2), "--cert-file=" + dir.resolve("cert"),
                        "--key-file=" + dir.resolve("key"), "--trusted-ca-file=" + dir.resolve("ca"), "--client-cert-auth",
                        "--max-connections-per-address=12000"),
                HEAP);
        member.start();
        return member;
    }

    @Test
    void aMemberHoldsTenThousandTlsConnectionsWithAWatchEachAndWarnsBeforeItsLimit() throws Exception {
        SslContext tls = writeCertificates();
        List<Integer> ports = Dist.freePorts(3);
        try (Member member = startWithTls(ports)) {
            member.awaitStartOrExit();
            List<ManagedChannel> channels = new ArrayList<>();
            while (channels.size() < 10_000) {
                ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", ports.get(0)).sslContext(tls).directExecutor().build();
                channels.add(channel);
                clients.add(channel::shutdownNow);
                ClientCalls.asyncBidiStreamingCall(channel.newCall(EtcdClient.WATCH, CallOptions.DEFAULT), watchers)
                        .onNext(create(KEYS.toBuilder()));
                if (channels.size() % 200 == 0) {
                    watchers.await(watchers.created, channels.size(), member);
                }
            }
            ClientCalls.blockingUnaryCall(channels.getFirst(), Method.PUT.descriptor, CallOptions.DEFAULT, put("k", 10_000));
            watchers.await(watchers.events, 10_000, member);
            RealCluster.await("the warning", () -> member.output().contains("% of its --max-connections-per-address of 12000"),
                    member::output);
        }
    }
}
