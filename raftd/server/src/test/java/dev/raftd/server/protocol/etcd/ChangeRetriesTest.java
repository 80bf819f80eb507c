package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class ChangeRetriesTest {
    @Test
    void anExceptionInARetryEndsTheCall() throws InterruptedException {
        ChangeRetries retries = new ChangeRetries(10);
        AtomicBoolean attempted = new AtomicBoolean();
        TestCall call = new TestCall(retries.retried(GrpcMethod.unary(EtcdApi.MemberAddRequest.parser(), (request, attempt) -> {
            if (attempted.getAndSet(true)) {
                throw new IllegalStateException("the retry fails");
            }
            attempt.end(ChangeRetries.NOT_YET);
        }))).request(EtcdApi.MemberAddRequest.newBuilder());
        assertThat(call.pending()).isZero();
        retries.tick();
        assertThat(call.end()).isEqualTo(GrpcStatus.INTERNAL_ERROR);
    }
}
