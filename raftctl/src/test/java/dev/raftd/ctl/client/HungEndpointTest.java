package dev.raftd.ctl.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.RequestException.RequestFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The request timeout is so long that a test ends only if the client notices the hang.
@Timeout(120)
class HungEndpointTest {
    private static final String TARGET = "/v1/kv/k";
    private static final ApiRequest<WriteResponse> WRITE = ApiRequest.uniqueWrite("PUT", TARGET, new byte[0], WriteResponse.class);

    /// Like a stopped process, whose kernel still accepts connections.
    private final ServerSocket stopped = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Endpoint hung = new Endpoint("http://127.0.0.1:" + stopped.getLocalPort());
    private final FakeMember one = new FakeMember();
    private final FakeMember two = new FakeMember();
    private final MemberConnections transport = new MemberConnections();

    HungEndpointTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        transport.close();
        stopped.close();
        one.close();
        two.close();
    }

    private Cluster cluster(Endpoint... endpoints) {
        return new Cluster(transport, List.of(endpoints), Duration.ofHours(1));
    }

    @Test
    void aReadGoesToAnEndpointThatResponds() throws RequestException {
        one.on("GET " + TARGET, Samples.got(Bytes.EMPTY));
        Cluster cluster = cluster(hung, new Endpoint(FakeMember.closedUrl()), one.endpoint());
        cluster.send(ApiRequest.read(TARGET, Void.class));
        assertThat(cluster.connected()).isEqualTo(one.endpoint());
    }

    @Test
    void aWriteThatIsLargerThanTheSocketsBuffersGoesToTheNextEndpoint() throws RequestException {
        one.on("PUT " + TARGET, Samples.WRITTEN);
        assertThat(cluster(hung, one.endpoint()).send(ApiRequest.uniqueWrite("PUT", TARGET, new byte[15 << 20], WriteResponse.class)))
                .isEqualTo(Samples.WRITTEN);
    }

    @Test
    void aStreamOpensAtTheNextEndpoint() throws RequestException {
        one.on("GET " + Paths.READY_STREAM, new ReadyTrace(1, 7, "T", "seven"));
        cluster(hung, one.endpoint()).stream(Paths.READY_STREAM, ReadyTrace.class).close();
        assertThat(one.requests()).hasSize(1);
    }

    @Test
    void aWriteWithoutAnIdIsNotSentAgain() {
        Cluster cluster = cluster(hung, one.endpoint()).within(Duration.ofSeconds(1));
        assertThat(catchThrowableOfType(RequestException.class, () -> cluster.send(WRITE.withoutId()))).isNotNull();
        assertThat(one.requests()).isEmpty();
    }

    /// The other endpoint never responds to a probe, so no delay of the first one on a busy machine can make it the better choice.
    @Test
    void aMemberThatRespondsToTheProbeIsKept() throws InterruptedException {
        try (HangDetector detector = new HangDetector(transport, one.endpoint(), List.of(hung))) {
            assertThat(detector.await()).isEqualTo(one.endpoint());
        }
    }

    /// The clock stands still from the first probe on, so the member's response to it is never late.
    @Test
    void aSlowRequestToAResponsiveMemberIsNotRepeated() throws RequestException {
        CompletableFuture<Long> probedAt = new CompletableFuture<>();
        one.onProbe(() -> probedAt.complete(System.nanoTime()));
        one.slow("PUT " + TARGET, Duration.ofMillis(500), Samples.WRITTEN).when(TARGET, probedAt::join);
        two.onProbe(probedAt::join);
        try (MemberConnections pausing = new MemberConnections(ClientSecurity.NONE, () -> probedAt.getNow(System.nanoTime()))) {
            new Cluster(pausing, List.of(one.endpoint(), two.endpoint()), Duration.ofHours(1)).send(WRITE);
        }
        assertThat(two.requests()).isEmpty();
    }

    @Test
    void aWriteThatBothMembersRefuseHasAKnownOutcome() {
        CompletableFuture<Void> repeated = new CompletableFuture<>();
        one.refuse("PUT " + TARGET, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED).when(TARGET, repeated::join);
        two.refuse("PUT " + TARGET, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED).when(TARGET, () -> repeated.complete(null));
        one.onProbe(repeated::join);
        Cluster cluster = cluster(one.endpoint(), two.endpoint());
        assertThat(catchThrowableOfType(RequestException.class, () -> cluster.send(WRITE)).kind()).isEqualTo(RequestFailure.REFUSED);
    }
}
