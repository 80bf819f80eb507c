package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A leader with the smallest supported heap has a full store, and clients fill its budgets at the same time. A leader forwards nothing,
/// so the budget for that stays empty. Also left out: `repeated_writes` and `journeys`, which need 100,000 writes or more, and
/// `watch_history`, which clients cannot keep full.
@Tag("full")
@Tag("soak-load")
@Timeout(900)
final class MemoryIT {
    /// The largest value that stays in the heap.
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(256));
    /// Reads the keys that fill the store.
    private static final String RANGE = "{\"key\":\"aw==\",\"range_end\":\"bA==\",\"serializable\":true}";

    private final List<AutoCloseable> clients = new ArrayList<>();
    private Member leader;
    /// Connects before the connections are used up.
    private EtcdClient etcd;

    private interface Load {
        void add() throws IOException;
    }

    /// Adds load until the budget refuses or delays some. The load stays.
    private void fill(String budget, int batch, Load load) throws IOException, InterruptedException {
        String refusals = "raftd_budget_refusals_total{budget=\"" + budget + "\"}";
        double before = leader.metric(refusals);
        RealCluster.await("the budget " + budget + " to fill", () -> {
            for (int i = 0; i < batch; i++) {
                load.add();
            }
            return leader.metric(refusals) > before;
        }, leader::output);
    }

    /// Sends bytes on a new connection, and never reads from it.
    private void send(String text) throws IOException {
        Socket socket = new Socket();
        clients.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), leader.clientPort()));
        try {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        } catch (SocketException e) {
            assertThat(leader.isRunning()).as("the member refused the request, and did not exit").isTrue();
        }
    }

    private static String post(String path, int length) {
        return "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + length + "\r\n\r\n";
    }

    private void fillTheStore() throws InterruptedException {
        int batch = 0;
        while (putKeys("k" + batch + "/") instanceof EtcdClient.Answer.Response) {
            batch++;
        }
        assertThat(batch).isGreaterThan(600);
    }

    private EtcdClient.Answer putKeys(String prefix) throws InterruptedException {
        EtcdApi.TxnRequest.Builder puts = EtcdApi.TxnRequest.newBuilder();
        for (int i = 0; i < 128; i++) {
            puts.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8(prefix + i)).setValue(VALUE);
        }
        return etcd.await(etcd.start(Method.TXN, puts.build()));
    }

    /// Replaces all keys while a response that is not read keeps the old ones.
    private void fillTheSpareStore() throws IOException, InterruptedException {
        send(post("/v3/kv/range", RANGE.length()) + RANGE);
        RealCluster.await("the response to start", () -> ((Socket) clients.getLast()).getInputStream().available() > 0, leader::output);
        long revision = new ObjectMapper().readTree(leader.delete("/v1/kv?prefix=k").body()).get("revision").asLong();
        // the member may have compacted by itself, because the store is full
        leader.post("/v3/kv/compaction", "{\"revision\":" + revision + "}");
        RealCluster.await("the spare store to fill",
                () -> leader.metric("raftd_budget_used{budget=\"spare_store\",unit=\"bytes\"}") > 30_000_000, leader::output);
        fillTheStore();
    }

    private void fillWatches() throws IOException, InterruptedException {
        StreamObserver<EtcdApi.WatchRequest> stream = etcd.watch(new StreamObserver<>() {
            @Override
            public void onNext(EtcdApi.WatchResponse response) {}

            @Override
            public void onError(Throwable error) {}

            @Override
            public void onCompleted() {}
        });
        EtcdApi.WatchRequest create = EtcdApi.WatchRequest.newBuilder()
                .setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("watched"))).build();
        fill("watches", 2_000, () -> stream.onNext(create));
    }

    private void fillCalls() throws IOException, InterruptedException {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", leader.clientPort()).usePlaintext().build();
        clients.add(channel::shutdownNow);
        MethodDescriptor<Message, Message> stream = Method.KEEP_ALIVE.descriptor.toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
        fill("clients", 500, () -> channel.newCall(stream, CallOptions.DEFAULT).start(new ClientCall.Listener<>() {}, new Metadata()));
    }

    private static void signal(String name, Member member) throws IOException, InterruptedException {
        assertThat(Dist.run("", List.of("kill", "-" + name, Long.toString(member.pid()))).status()).isZero();
    }

    /// Leaves out the two blocks that the response with the metrics holds itself, and the few connections that remain.
    private List<String> usedBytes() throws IOException, InterruptedException {
        return leader.get("/metrics").body().lines().filter(line -> !line.endsWith("{budget=\"responses\",unit=\"bytes\"} 131072.0"))
                .filter(line -> !line.contains("budget=\"clients\"") || Double.parseDouble(line.split(" ", -1)[1]) > 100_000)
                .filter(line -> line.startsWith("raftd_budget_used") && line.contains("unit=\"bytes\"") && !line.endsWith(" 0.0")).toList();
    }

    @Test
    void theMemberStaysUp(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 2, Map.of("RAFTD_JAVA_OPTS", "-Xmx400m"), "--election", "10s")) {
            leader = cluster.awaitLeader();
            Member follower = cluster.members().stream().filter(member -> member != leader).findAny().orElseThrow();
            assertThat(leader.output()).doesNotContain("may run out of memory");
            etcd = new EtcdClient("raftd", leader.clientPort());
            clients.add(etcd);
            try {
                fillTheStore();
                fillTheSpareStore();
                fillWatches();
                fillCalls();
                String sorted = "{\"key\":\"aw==\",\"range_end\":\"AA==\",\"sort_target\":\"MOD\",\"sort_order\":\"DESCEND\"}";
                fill("sorts", 5, () -> send(post("/v3/kv/range", sorted.length()) + sorted));
                fill("responses", 10, () -> send(post("/v3/kv/range", RANGE.length()) + RANGE));
                // without its follower, the leader keeps every write
                signal("STOP", follower);
                String delete = "{\"key\":\"" + "eHh4".repeat(250_000) + "\"}";
                fill("requests", 10, () -> send(post("/v3/kv/deleterange", delete.length()) + delete));
                fill("arriving_requests", 10, () -> send(post("/v3/kv/deleterange", delete.length() + 1) + delete));
                fill("clients", 200, () -> send(""));
            } finally {
                signal("CONT", follower);
                for (AutoCloseable client : clients) {
                    client.close();
                }
            }
            RealCluster.await("the budgets to be returned", () -> usedBytes().isEmpty(), () -> usedBytes() + leader.output());
            RealCluster.await("a deletion", () -> leader.delete("/v1/kv/k0").statusCode() == 200, leader::output);
            assertThat(leader.output()).doesNotContain("OutOfMemory");
        }
    }
}
