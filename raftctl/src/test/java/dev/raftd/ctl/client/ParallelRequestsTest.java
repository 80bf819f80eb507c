package dev.raftd.ctl.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import dev.raftd.ctl.client.ParallelRequests.MemberAnswer;
import dev.raftd.ctl.client.service.InspectClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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

    @Test
    void eachRequestHasAResultOrAFailureInTheOrderOfTheRequests() {
        CompletableFuture<String> secondStarted = new CompletableFuture<>();
        RequestException refused = RequestException.unreachable("connection refused");
        List<MemberAnswer<String>> answers = ParallelRequests.askWithin(new NetworkClock(() -> 0), Duration.ofHours(1),
                List.of(secondStarted::join, () -> {
                    secondStarted.complete("first");
                    throw refused;
                }));
        assertThat(answers).containsExactly(new MemberAnswer<>("first", null), new MemberAnswer<>(null, refused));
    }

    @Test
    void theDeadlineAndAnInterruptEndTheWaitForASilentMember() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 9, InetAddress.ofLiteral("127.0.0.1"));
                MemberConnections transport = new MemberConnections()) {
            Cluster cluster = new Cluster(transport, List.of(new Endpoint("http://127.0.0.1:" + silent.getLocalPort())),
                    Duration.ofHours(1));
            List<MemberAnswer<Object>> late = ParallelRequests.askWithin(cluster.clock(), Duration.ofMillis(1),
                    List.of(new InspectClient(cluster)::status));
            assertThat(late.getFirst().failure()).hasMessage("unreachable: no answer within 1 ms");

            Thread.currentThread().interrupt();
            List<MemberAnswer<Object>> cancelled = ParallelRequests.askAll(cluster, cluster.endpoints(),
                    member -> new InspectClient(member).status());
            assertThat(Thread.interrupted()).isTrue();
            assertThat(cancelled.getFirst().failure()).hasMessage("interrupted: the request was cancelled");
        }
    }
}
