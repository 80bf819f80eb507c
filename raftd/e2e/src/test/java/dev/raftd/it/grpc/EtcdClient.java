package dev.raftd.it.grpc;

import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.util.Iterator;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A client for one server, with grpc-java.
public final class EtcdClient implements AutoCloseable {
    static final MethodDescriptor<EtcdApi.WatchRequest, EtcdApi.WatchResponse> WATCH = MethodDescriptor.<EtcdApi.WatchRequest, EtcdApi.WatchResponse>newBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("etcdserverpb.Watch/Watch")
            .setRequestMarshaller(ProtoUtils.marshaller(EtcdApi.WatchRequest.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(EtcdApi.WatchResponse.getDefaultInstance()))
            .build();
    private static final MethodDescriptor<EtcdApi.HealthCheckRequest, EtcdApi.HealthCheckResponse> WATCH_HEALTH = MethodDescriptor.<EtcdApi.HealthCheckRequest, EtcdApi.HealthCheckResponse>newBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("grpc.health.v1.Health/Watch")
            .setRequestMarshaller(ProtoUtils.marshaller(EtcdApi.HealthCheckRequest.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(EtcdApi.HealthCheckResponse.getDefaultInstance()))
            .build();
    private static final long CALL_SECONDS_MAX = 30;

    private final String name;
    private final ManagedChannel channel;

    /// The result of a call: a response, or the code and message of an error.
    public sealed interface Answer {
        record Response(Message message) implements Answer {}

        record Error(String codeAndText) implements Answer {}

        default String text() {
            return switch (this) {
                case Response response -> ComparableForm.text(response.message);
                case Error error -> error.codeAndText;
            };
        }
    }

    EtcdClient(String name, int port) {
        this(name, port, new Metadata());
    }

    private EtcdClient(String name, int port, Metadata headers) {
        this(name, builder(port, headers));
    }

    private EtcdClient(String name, NettyChannelBuilder builder) {
        this.name = name;
        channel = builder.build();
    }

    private static NettyChannelBuilder builder(int port, Metadata headers) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().directExecutor()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /// A client that accepts responses of any size, as etcd's own does.
    ///
    /// @param token for all calls and watches; null for none
    public static EtcdClient unlimited(String name, int port, @Nullable String token) {
        return new EtcdClient(name, builder(port, tokenHeader(token)).maxInboundMessageSize(Integer.MAX_VALUE));
    }

    private static Metadata tokenHeader(@Nullable String token) {
        Metadata headers = new Metadata();
        if (token != null) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        return headers;
    }

    /// A client whose calls fail if the server has no leader.
    static EtcdClient requiringLeader(String name, int port) {
        return new EtcdClient(name, port, leaderRequired());
    }

    /// A client that requires a leader, and sends its token before the header that says so.
    public static EtcdClient requiringLeader(String name, URI url, String token) {
        Metadata headers = tokenHeader(token);
        headers.merge(leaderRequired());
        return new EtcdClient(name, NettyChannelBuilder.forAddress(url.getHost(), url.getPort()).usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    private static Metadata leaderRequired() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        return headers;
    }

    public Future<Message> start(Method method, Message request) {
        return start(method, request, null);
    }

    Future<Message> start(Method method, Message request, @Nullable String token) {
        Channel withToken = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(tokenHeader(token)));
        return ClientCalls.futureUnaryCall(
                withToken.newCall(method.descriptor, CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)), request);
    }

    public Answer await(Future<Message> call) throws InterruptedException {
        try {
            return new Answer.Response(call.get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StatusRuntimeException status) {
                return new Answer.Error(status.getStatus().getCode() + ": " + status.getStatus().getDescription());
            }
            throw new AssertionError(name + ": the request was not sent", e);
        }
    }

    /// Makes a call that must succeed.
    public <T extends Message> T call(Method method, Message request, Class<T> type) throws InterruptedException {
        return switch (await(start(method, request))) {
            case Answer.Response response -> type.cast(response.message);
            case Answer.Error error -> throw new AssertionError(name + " refused " + method + ": " + error.codeAndText);
        };
    }

    public StreamObserver<EtcdApi.WatchRequest> watch(StreamObserver<EtcdApi.WatchResponse> responses) {
        return ClientCalls.asyncBidiStreamingCall(channel.newCall(WATCH, CallOptions.DEFAULT), responses);
    }

    /// Opens a stream that ends when the server has no leader.
    StreamObserver<EtcdApi.WatchRequest> watchWithLeader(StreamObserver<EtcdApi.WatchResponse> responses) {
        Channel needsLeader = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(leaderRequired()));
        return ClientCalls.asyncBidiStreamingCall(needsLeader.newCall(WATCH, CallOptions.DEFAULT), responses);
    }

    /// The server's current health status, then each change of it.
    Iterator<EtcdApi.HealthCheckResponse> watchHealth() {
        return ClientCalls.blockingServerStreamingCall(channel, WATCH_HEALTH, CallOptions.DEFAULT,
                EtcdApi.HealthCheckRequest.getDefaultInstance());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
