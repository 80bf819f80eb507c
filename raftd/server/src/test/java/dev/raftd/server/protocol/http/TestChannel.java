package dev.raftd.server.protocol.http;

import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;

/// One connection of grpc-java, which obeys flow control and accepts messages of any size.
final class TestChannel implements AutoCloseable {
    private final ManagedChannel channel;

    TestChannel(int port) {
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE).build();
    }

    private <Q extends Message, R extends Message> ClientCall<Q, R> open(String method, Q request, R response) {
        return channel.newCall(MethodDescriptor.newBuilder(ProtoUtils.marshaller(request), ProtoUtils.marshaller(response))
                .setType(MethodDescriptor.MethodType.UNKNOWN).setFullMethodName(method).build(), CallOptions.DEFAULT);
    }

    /// @param response any message of the response's type
    <R extends Message> Future<R> call(String method, Message request, R response) {
        return ClientCalls.futureUnaryCall(open(method, request, response), request);
    }

    Future<EtcdApi.PutResponse> put(EtcdApi.PutRequest request) {
        return call("etcdserverpb.KV/Put", request, EtcdApi.PutResponse.getDefaultInstance());
    }

    /// Opens a stream for one watch.
    WatchCall watch(EtcdApi.WatchCreateRequest.Builder create) {
        WatchCall watch = new WatchCall();
        watch.requests = ClientCalls.asyncBidiStreamingCall(
                open("etcdserverpb.Watch/Watch", EtcdApi.WatchRequest.getDefaultInstance(), EtcdApi.WatchResponse.getDefaultInstance()),
                watch);
        watch.requests.onNext(EtcdApi.WatchRequest.newBuilder().setCreateRequest(create).build());
        return watch;
    }

    static final class WatchCall implements StreamObserver<EtcdApi.WatchResponse> {
        final BlockingQueue<EtcdApi.WatchResponse> responses = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> end = new CompletableFuture<>();
        StreamObserver<EtcdApi.WatchRequest> requests;

        @Override
        public void onNext(EtcdApi.WatchResponse response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable error) {
            end.complete(Status.fromThrowable(error));
        }

        @Override
        public void onCompleted() {
            end.complete(Status.OK);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
