package dev.raftd.server.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2Error;
import org.junit.jupiter.api.Test;

final class GrpcStreamTest {
    @Test
    void onlyReadsReportResourceExhaustedIfTheirResponseHasNoRoom() {
        assertThat(GrpcStream.memoryLimitStatus("/etcdserverpb.KV/Txn").code()).isEqualTo(GrpcStatus.GrpcCode.UNAVAILABLE);
        assertThat(GrpcStream.memoryLimitStatus("/etcdserverpb.KV/Range").code()).isEqualTo(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED);
    }

    @Test
    void anIncompleteResponseDoesNotMakeTheClientRepeatAWrite() {
        assertThat(GrpcStream.resetCode("/etcdserverpb.KV/Txn", GrpcStatus.TIMED_OUT)).isEqualTo(Http2Error.INTERNAL_ERROR);
        assertThat(GrpcStream.resetCode("/etcdserverpb.KV/Range", GrpcStatus.TIMED_OUT)).isEqualTo(Http2Error.CANCEL);
    }

    @Test
    void anOverloadDoesNotEndTheWatchesOfAStream() {
        assertThat(GrpcStream.resumable("/etcdserverpb.Watch/Watch", GrpcStatus.TOO_MANY_REQUESTS).code())
                .isEqualTo(GrpcStatus.GrpcCode.UNAVAILABLE);
        assertThat(GrpcStream.resumable("/etcdserverpb.KV/Put", GrpcStatus.TOO_MANY_REQUESTS)).isEqualTo(GrpcStatus.TOO_MANY_REQUESTS);
    }
}
