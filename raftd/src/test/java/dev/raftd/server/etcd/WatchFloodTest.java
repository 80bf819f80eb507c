package dev.raftd.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.http.ClientServer;
import dev.raftd.server.http.FakeRequests;
import dev.raftd.server.http.GrpcStatus;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A client sends requests faster than the watch thread handles them.
final class WatchFloodTest {
    @Test
    void onlyTheFloodingStreamEnds() throws InterruptedException {
        ClientServer.Services services = new FakeRequests().etcd(1).services();
        TestCall flooding = new TestCall(services.grpc().get("/etcdserverpb.Watch/Watch"));
        TestCall other = new TestCall(services.grpc().get("/etcdserverpb.Watch/Watch"));
        EtcdApi.WatchRequest.Builder progress = EtcdApi.WatchRequest.newBuilder()
                .setProgressRequest(EtcdApi.WatchProgressRequest.getDefaultInstance());
        CompletableFuture<Void> busy = new CompletableFuture<>();
        services.watches().execute(busy::join);
        for (int i = 0; i < 110_000; i++) {
            flooding.send(progress);
        }
        flooding.pending();
        for (int i = 0; i < 100; i++) {
            other.send(progress);
        }
        assertThat(other.pending()).as("the other stream stays open").isZero();
        busy.complete(null);
        assertThat(flooding.end().code()).isEqualTo(GrpcStatus.GrpcCode.UNAVAILABLE);
        other.next(EtcdApi.WatchResponse.class);
    }
}
