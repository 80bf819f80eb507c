package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.testing.Eventually;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Features of gRPC that etcd's clients use.
@Timeout(120)
final class GrpcClientsTest extends ServerTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final int REFUSED_STREAM = 7;
    private static final int CANCEL = 8;

    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private <Q extends Message, R extends Message> ClientCall<Q, R> call(int serverPort, String method, Q request, R response,
            CallOptions options) {
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", serverPort).usePlaintext().build());
        return channels.getLast().newCall(MethodDescriptor.newBuilder(ProtoUtils.marshaller(request), ProtoUtils.marshaller(response))
                .setType(MethodDescriptor.MethodType.UNKNOWN).setFullMethodName("etcdserverpb." + method).build(), options);
    }

    private void putCompressed(int bytes) {
        EtcdApi.PutRequest put = EtcdApi.PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8("x".repeat(bytes))).build();
        ClientCalls.blockingUnaryCall(
                call(port, "KV/Put", put, EtcdApi.PutResponse.getDefaultInstance(), CallOptions.DEFAULT.withCompression("gzip")), put);
    }

    @Test
    void requestsMayBeCompressed() throws IOException {
        putCompressed(500_000);
        assertThat(ask("GET /v1/kv/k").body()).contains("\"" + "x".repeat(500_000) + "\"");
    }

    @Test
    void theSizeLimitAppliesAfterDecompression() {
        assertThatThrownBy(() -> putCompressed(20 << 20)).hasMessageStartingWith("RESOURCE_EXHAUSTED");
    }

    private void assertAllKeepAlivesAreAnswered(int serverPort) throws IOException, InterruptedException {
        ask("POST /v3/lease/grant", "{\"ID\":7,\"TTL\":60}");
        int count = 15_000;
        EtcdApi.LeaseKeepAliveRequest request = EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(7).build();
        AtomicInteger answers = new AtomicInteger();
        CompletableFuture<Integer> end = new CompletableFuture<>();
        requests.delaysResponses = true;
        StreamObserver<EtcdApi.LeaseKeepAliveRequest> stream = ClientCalls.asyncBidiStreamingCall(
                call(serverPort, "Lease/LeaseKeepAlive", request, EtcdApi.LeaseKeepAliveResponse.getDefaultInstance(), CallOptions.DEFAULT),
                new StreamObserver<>() {
                    @Override
                    public void onNext(EtcdApi.LeaseKeepAliveResponse response) {
                        answers.addAndGet(response.getTTL() == 60 ? 1 : 0);
                    }

                    @Override
                    public void onError(Throwable error) {
                        end.completeExceptionally(error);
                    }

                    @Override
                    public void onCompleted() {
                        end.complete(answers.get());
                    }
                });
        for (int i = 0; i < count; i++) {
            stream.onNext(request);
        }
        stream.onCompleted();
        Eventually.until(() -> requests.delayed.size() >= 100);
        // the length of the stall
        Thread.sleep(700);
        requests.delaysResponses = false;
        Eventually.until(() -> {
            for (Runnable answer = requests.delayed.poll(); answer != null; answer = requests.delayed.poll()) {
                answer.run();
            }
            return end.isDone();
        });
        assertThat(end.join()).isEqualTo(count);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void keepAlivesWaitWhileTheLeaderStalls() throws Exception {
        assertAllKeepAlivesAreAnswered(port);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void forwardedKeepAlivesWaitWhileTheLeaderStalls() throws Exception {
        FakeRequests follower = new FakeRequests();
        follower.connect(requests);
        try (ClientServer other = follower.port(2)) {
            assertAllKeepAlivesAreAnswered(FakeRequests.start(other));
            closeChannels();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT_STALLED", "VIEW_REVOKED"})
    void aResponseThatIsAbortedHalfwayIsCancelled(StreamedResponse.AbortReason reason) throws IOException {
        CompletableFuture<StreamedResponse> response = new CompletableFuture<>();
        GrpcMethod large = call -> {
            call.stream(out -> {
                response.complete(out);
                out.write(new byte[1 << 20]);
                out.pace();
            }, call::end);
            return _ -> {};
        };
        try (ClientServer other = requests.port(new HttpConfig(1, "127.0.0.1", Set.of()), Map.of("/test/Large", large));
                RawHttp2Client client = new RawHttp2Client(FakeRequests.start(other))) {
            client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/test/Large"))).await(DATA);
            response.join().abort(reason);
            assertThat(client.await(RawHttp2Client.RST_STREAM).errorCode()).isEqualTo(CANCEL);
        }
    }

    @Test
    void theLimitOnStreamsIsAnnounced() throws IOException {
        try (ClientServer limited = requests.port(new HttpConfig(1, "127.0.0.1", Set.of(), Set.of(), 3, HttpConfig.HttpLimits.DEFAULT));
                RawHttp2Client client = new RawHttp2Client(FakeRequests.start(limited))) {
            assertThat(HexFormat.of().formatHex(client.await(RawHttp2Client.SETTINGS).payload())).contains("0003" + "00000003");
        }
    }

    @Test
    void aDrainingMemberSendsClientsAwayAndRefusesUnstartedCalls() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.await(RawHttp2Client.SETTINGS);
            server.drain();
            assertThat(client.await(RawHttp2Client.GOAWAY).errorCode()).isZero();
            client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.KV/Put")));
            assertThat(client.await(RawHttp2Client.RST_STREAM).errorCode()).isEqualTo(REFUSED_STREAM);
        }
    }

    @Test
    void aMemberThatIsAboutToLeaveAsksItsClientsToReconnect() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.await(RawHttp2Client.SETTINGS);
            server.context.departure().begin(false);
            assertThat(client.await(RawHttp2Client.GOAWAY).errorCode()).isZero();
        }
    }

    @Test
    void connectionsThatCloseDuringTheAnnouncementDoNotEndIt() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.await(RawHttp2Client.SETTINGS);
            AtomicBoolean isStopping = new AtomicBoolean();
            EventLoop loop = server.channels.iterator().next().eventLoop();
            for (int i = 0; i < 20; i++) {
                server.channels.add(new EmbeddedChannel(DefaultChannelId.newInstance()) {
                    @Override
                    public EventLoop eventLoop() {
                        if (!isStopping.get()) {
                            return super.eventLoop();
                        }
                        // all of them leave when the announcement reaches the first one
                        server.channels.removeIf(EmbeddedChannel.class::isInstance);
                        return loop;
                    }
                });
            }
            isStopping.set(true);
            server.drain();
            assertThat(client.await(RawHttp2Client.GOAWAY).errorCode()).isZero();
        }
    }

    @Test
    void aCallThatCrossesTheAnnouncementDoesNotEndTheRunningCalls() throws Exception {
        byte[] headers = RawHttp2Client.call("/etcdserverpb.KV/Put");
        byte[] put = EtcdApi.PutRequest.newBuilder().setKey(KEY).build().toByteArray();
        byte[] message = RawHttp2Client.message(0, put.length, put);
        requests.delaysResponses = true;
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(frame(HEADERS, END_HEADERS, 1, headers)).send(frame(DATA, END_STREAM, 1, message));
            Runnable answer = requests.delayed.take();
            server.drain();
            client.send(frame(HEADERS, END_HEADERS, 3, headers)).send(frame(DATA, END_STREAM, 3, message));
            client.send(frame(RawHttp2Client.RST_STREAM, 0, 3, new byte[4])).send(frame(RawHttp2Client.PING, 0, 0, new byte[8]));
            assertThat(client.await(RawHttp2Client.PING)).as("the answer to a ping after the late call").isNotNull();
            answer.run();
            assertThat(client.end(1).grpcStatus()).isZero();
        }
    }

    @Test
    void aCallThatArrivesBeforeTheAnnouncementIsRefusedToo() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.await(RawHttp2Client.SETTINGS);
            server.context.draining().set(true);
            client.send(frame(HEADERS, END_HEADERS, 1, RawHttp2Client.call("/etcdserverpb.KV/Put")));
            assertThat(client.await(f -> f.type() == RawHttp2Client.GOAWAY || f.stream() == 1).type()).isEqualTo(RawHttp2Client.GOAWAY);
            assertThat(client.await(RawHttp2Client.RST_STREAM).errorCode()).isEqualTo(REFUSED_STREAM);
        }
    }
}
