package dev.raftd.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.http.GrpcStatus;
import dev.raftd.server.kv.KvStore;
import dev.raftd.server.kv.StoreView;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ChunkedCallTest {
    @Test
    void aCancelledCallKeepsTheViewUntilItsChunkIsCreated() throws InterruptedException {
        BlockingQueue<Runnable> background = new LinkedBlockingQueue<>();
        BlockingQueue<String> steps = new LinkedBlockingQueue<>();
        TestCall call = new TestCall(GrpcMethod.oneRequest(c -> new ChunkedCall(c, "snapshot", background::add, new ChunkedCalls(0)) {
            @Override
            public void message(byte[] message) {
                start(emptyView(), () -> {
                    steps.add("chunk");
                    return new ResponseChunk(List.of(), false);
                }, () -> steps.add("release"));
            }
        })).request(EtcdApi.SnapshotRequest.newBuilder());
        Runnable createChunk = background.take();
        call.cancel();
        call.execute(() -> steps.add("cancelled"));
        assertThat(steps.take()).isEqualTo("cancelled");
        createChunk.run();
        assertThat(List.of(steps.take(), steps.take())).containsExactly("chunk", "release");
    }

    @Test
    void aFailedChunkEndsTheCallAndReleasesTheView() throws InterruptedException {
        ChunkedCalls openCalls = new ChunkedCalls(0);
        AtomicInteger releases = new AtomicInteger();
        GrpcMethod failing = GrpcMethod.oneRequest(call -> new ChunkedCall(call, "snapshot", CompletableFuture::runAsync, openCalls) {
            @Override
            public void message(byte[] message) {
                start(emptyView(), () -> {
                    throw new IllegalStateException("test failure");
                }, releases::incrementAndGet);
            }
        });
        TestCall call = new TestCall(failing).request(EtcdApi.SnapshotRequest.newBuilder());
        assertThat(call.end().code()).isEqualTo(GrpcStatus.GrpcCode.INTERNAL);
        assertThat(releases).hasValue(1);
        assertThat(openCalls.isEmpty()).isTrue();
    }

    private static StoreView emptyView() {
        KvStore store = new KvStore();
        store.publish();
        return store.view();
    }
}
