package dev.raftd.ctl.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ParallelRequestsTest {
    @Test
    void requestsAvoidVirtualThreadsWhichDelayTheExit() throws InterruptedException {
        try (ParallelRequests<Boolean> parallel = new ParallelRequests<>()) {
            parallel.start(() -> Thread.currentThread().isVirtual());
            assertThat(parallel.take()).isFalse();
        }
    }

    @Test
    void cancellingClosesTheConnectionOfAnUnansweredRequest() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                MemberConnections transport = new MemberConnections();
                ParallelRequests<Attempt<Void>> parallel = new ParallelRequests<>()) {
            Endpoint endpoint = new Endpoint("http://127.0.0.1:" + silent.getLocalPort());
            parallel.start(() -> transport.attempt(endpoint, ApiRequest.read(Paths.HEALTH, Void.class), Duration.ofHours(1)));
            try (Socket accepted = silent.accept()) {
                assertThat(accepted.getInputStream().read()).isEqualTo('G');
                parallel.cancel();
                assertThat(parallel.take()).isEqualTo(new Attempt.Cancelled<Void>(true));
                assertThat(accepted.getInputStream().readAllBytes()).endsWith((byte) '\n');
            }
        }
    }
}
