package dev.raftd.it.speed;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A client of etcd's gRPC API.
final class Client implements AutoCloseable {
    static final MethodDescriptor<EtcdApi.PutRequest, EtcdApi.PutResponse> PUT = unary("KV/Put", EtcdApi.PutRequest.getDefaultInstance(),
            EtcdApi.PutResponse.getDefaultInstance());
    static final MethodDescriptor<EtcdApi.RangeRequest, EtcdApi.RangeResponse> RANGE = unary("KV/Range",
            EtcdApi.RangeRequest.getDefaultInstance(), EtcdApi.RangeResponse.getDefaultInstance());
    static final MethodDescriptor<EtcdApi.TxnRequest, EtcdApi.TxnResponse> TXN = unary("KV/Txn", EtcdApi.TxnRequest.getDefaultInstance(),
            EtcdApi.TxnResponse.getDefaultInstance());
    static final MethodDescriptor<EtcdApi.DeleteRangeRequest, EtcdApi.DeleteRangeResponse> DELETE = unary("KV/DeleteRange",
            EtcdApi.DeleteRangeRequest.getDefaultInstance(), EtcdApi.DeleteRangeResponse.getDefaultInstance());
    static final MethodDescriptor<EtcdApi.CompactionRequest, EtcdApi.CompactionResponse> COMPACT = unary("KV/Compact",
            EtcdApi.CompactionRequest.getDefaultInstance(), EtcdApi.CompactionResponse.getDefaultInstance());
    static final MethodDescriptor<EtcdApi.MemberAddRequest, EtcdApi.MemberAddResponse> MEMBER_ADD = unary("Cluster/MemberAdd",
            EtcdApi.MemberAddRequest.getDefaultInstance(), EtcdApi.MemberAddResponse.getDefaultInstance());
    static final MethodDescriptor<EtcdApi.MoveLeaderRequest, EtcdApi.MoveLeaderResponse> MOVE_LEADER = unary("Maintenance/MoveLeader",
            EtcdApi.MoveLeaderRequest.getDefaultInstance(), EtcdApi.MoveLeaderResponse.getDefaultInstance());
    private static final MethodDescriptor<EtcdApi.StatusRequest, EtcdApi.StatusResponse> STATUS = unary("Maintenance/Status",
            EtcdApi.StatusRequest.getDefaultInstance(), EtcdApi.StatusResponse.getDefaultInstance());
    private static final MethodDescriptor<EtcdApi.WatchRequest, EtcdApi.WatchResponse> WATCH = unary("Watch/Watch",
            EtcdApi.WatchRequest.getDefaultInstance(), EtcdApi.WatchResponse.getDefaultInstance()).toBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
    private static final int CALL_SECONDS_MAX = 60;

    private final ManagedChannel channel;

    Client(int port) {
        this(port, "benchmark");
    }

    Client(int port, String agent) {
        this(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().userAgent(agent));
    }

    Client(NettyChannelBuilder builder) {
        channel = builder.directExecutor().maxInboundMessageSize(Integer.MAX_VALUE).build();
    }

    private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> unary(String name, Q request, R response) {
        return MethodDescriptor.newBuilder(ProtoUtils.marshaller(request), ProtoUtils.marshaller(response))
                .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("etcdserverpb." + name).build();
    }

    /// Waits for the response. Connects at once if necessary, because gRPC's backoff would count as the member's time to start.
    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        channel.resetConnectBackoff();
        return ClientCalls.blockingUnaryCall(newCall(method), request);
    }

    <Q, R> CompletableFuture<R> start(MethodDescriptor<Q, R> method, Q request) {
        CompletableFuture<R> response = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(newCall(method), request, new Responses<>(response::complete, response::completeExceptionally));
        return response;
    }

    private <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method) {
        return channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS));
    }

    /// Ends gRPC's backoff for all members.
    void reconnect() {
        channel.resetConnectBackoff();
    }

    void connect() throws InterruptedException {
        Wait.until("the connection", () -> channel.getState(true) == ConnectivityState.READY);
    }

    EtcdApi.StatusResponse status() {
        return call(STATUS, EtcdApi.StatusRequest.getDefaultInstance());
    }

    /// Watches until this client is closed. If the stream fails, the responses stop.
    void watch(EtcdApi.WatchCreateRequest request, Consumer<EtcdApi.WatchResponse> responses) {
        watch(List.of(request), responses);
    }

    /// Opens all watches on one stream.
    void watch(List<EtcdApi.WatchCreateRequest> requests, Consumer<EtcdApi.WatchResponse> responses) {
        StreamObserver<EtcdApi.WatchRequest> stream = ClientCalls.asyncBidiStreamingCall(channel.newCall(WATCH, CallOptions.DEFAULT),
                new Responses<>(responses, _ -> {}));
        requests.forEach(request -> stream.onNext(EtcdApi.WatchRequest.newBuilder().setCreateRequest(request).build()));
    }

    /// The end of the range of keys that start with the prefix, which ends with a slash.
    static ByteString endOf(String prefix) {
        return ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1));
    }

    private record Responses<R>(Consumer<R> responses, Consumer<Throwable> failure) implements StreamObserver<R> {
        @Override
        public void onNext(R response) {
            responses.accept(response);
        }

        @Override
        public void onError(Throwable cause) {
            failure.accept(cause);
        }

        @Override
        public void onCompleted() {}
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
