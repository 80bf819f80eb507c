package dev.raftd.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.http.GrpcStatus;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ChunkedCallTest {
    @Test
    void aFailedChunkEndsTheCallAndReleasesTheView() throws InterruptedException {
        Set<ChunkedCall> openCalls = ConcurrentHashMap.newKeySet();
        AtomicInteger releases = new AtomicInteger();
        GrpcMethod failing = GrpcMethod.oneRequest(call -> new ChunkedCall(call, "snapshot", CompletableFuture::runAsync, openCalls) {
            @Override
            public void message(byte[] message) {
                start(() -> {
                    throw new IllegalStateException("test failure");
                }, releases::incrementAndGet);
            }
        });
        TestCall call = new TestCall(failing).request(EtcdApi.SnapshotRequest.newBuilder());
        assertThat(call.end().code()).isEqualTo(GrpcStatus.GrpcCode.INTERNAL);
        assertThat(releases).hasValue(1);
        assertThat(openCalls).isEmpty();
    }
}
