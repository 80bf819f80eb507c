package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.protocol.http.FakeRequests;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A client sends requests faster than the watch thread handles them.
final class WatchFloodTest {
    @Test
    void onlyTheFloodingStreamIsPaused() throws InterruptedException {
        FakeRequests requests = new FakeRequests();
        EtcdServices services = requests.etcd(1);
        TestCall flooding = new TestCall(services.methods().get("/etcdserverpb.Watch/Watch"));
        TestCall other = new TestCall(services.methods().get("/etcdserverpb.Watch/Watch"));
        EtcdApi.WatchRequest.Builder progress = EtcdApi.WatchRequest.newBuilder()
                .setProgressRequest(EtcdApi.WatchProgressRequest.getDefaultInstance());
        CompletableFuture<Void> busy = new CompletableFuture<>();
        requests.watches.execute(busy::join);
        for (int i = 0; i < 2_000; i++) {
            flooding.send(progress);
        }
        flooding.pending();
        for (int i = 0; i < 10; i++) {
            other.send(progress);
        }
        assertThat(other.pending()).as("the other stream stays open").isZero();
        assertThat(flooding.requestsPaused).isTrue();
        assertThat(other.requestsPaused).isFalse();
        busy.complete(null);
        for (int i = 0; i < 2_000; i++) {
            flooding.next(EtcdApi.WatchResponse.class);
        }
        CompletableFuture.runAsync(() -> {}, requests.watches::execute).join();
        assertThat(flooding.pending()).isZero();
        assertThat(flooding.requestsPaused).isFalse();
        other.next(EtcdApi.WatchResponse.class);
    }
}
