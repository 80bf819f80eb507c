package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.PathEvidence;
import dev.raftd.api.Placement;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class EchoProbeTest {
    private static final class FakeEchoes implements EchoProbe.Echoes {
        final List<Integer> requests = new ArrayList<>();
        long millis = 1;
        /// Larger bodies time out.
        int bodyBytesMax = Integer.MAX_VALUE;
        boolean rejects;

        @Override
        public long roundTripMillis(int bodyBytes, long timeoutMillis) throws IOException {
            requests.add(bodyBytes);
            if (rejects) {
                throw new EchoProbe.RejectedException(404);
            }
            if (bodyBytes > bodyBytesMax) {
                throw new SocketTimeoutException();
            }
            return millis;
        }

        @Override
        public void reportShortage() {}

        @Override
        public void close() {}
    }

    private final FakeEchoes small = new FakeEchoes();
    private final FakeEchoes large = new FakeEchoes();
    private boolean isUnanswered = true;

    private EchoProbe probe(boolean isSecure) {
        EchoProbe probe = new EchoProbe(small, large, PeerTimeouts.DEFAULT, isSecure, () -> isUnanswered, () -> {});
        probe.streamAccepted();
        return probe;
    }

    private static EchoProbe rounds(EchoProbe probe, int count) {
        IntStream.range(0, count).forEach(_ -> probe.round());
        return probe;
    }

    @Test
    void onlyALastingDelayCounts() {
        EchoProbe probe = rounds(probe(false), 3);
        assertThat(probe.millis()).isEqualTo(-1);
        small.millis = 250;
        assertThat(rounds(probe, 3).millis()).isEqualTo(1);
        assertThat(rounds(probe, 1).millis()).isEqualTo(250);
    }

    @Test
    void theDistanceIsKnownAtOnceAndOutlastsABurstOfLoadAndAnOutage() {
        EchoProbe probe = probe(false);
        assertThat(probe.distanceMillis(0)).isEqualTo(-1);
        probe.earlyRound();
        assertThat(probe.distanceMillis(0)).isEqualTo(1);
        assertThat(small.requests).as("a short round trip needs no confirmation").hasSize(1);
        small.millis = 250;
        assertThat(rounds(probe, 10).distanceMillis(0)).isEqualTo(1);
        small.bodyBytesMax = -1;
        assertThat(rounds(probe, 1).distanceMillis(0)).isEqualTo(-1);
        small.bodyBytesMax = 0;
        assertThat(rounds(probe, 1).distanceMillis(0)).isEqualTo(1);
        assertThat(rounds(probe, 4).distanceMillis(0)).isEqualTo(250);
    }

    @Test
    void largeRequestsAreLostUntilOnePasses() {
        large.bodyBytesMax = 1_000;
        EchoProbe probe = rounds(probe(false), 3);
        assertThat(probe.largeLost()).isEqualTo(2);
        large.bodyBytesMax = Integer.MAX_VALUE;
        assertThat(rounds(probe, 1).largeLost()).isZero();
    }

    @Test
    void anOutageOrBlockedNewConnectionsDoNotCountAsLostLargePackets() {
        large.bodyBytesMax = -1;
        assertThat(rounds(probe(true), 5).largeLost()).isZero();
        large.bodyBytesMax = 1_000;
        EchoProbe probe = rounds(probe(false), 1);
        small.bodyBytesMax = -1;
        assertThat(rounds(probe, 5).largeLost()).isZero();
    }

    @Test
    void tlsHandshakesThatTimeOutAfterALargeRequestCountAsLost() {
        large.bodyBytesMax = 1_000;
        EchoProbe probe = rounds(probe(true), 1);
        large.bodyBytesMax = -1;
        assertThat(rounds(probe, 2).largeLost()).isEqualTo(2);
    }

    @Test
    void aWorkingLinkGetsFewLargeRequests() {
        isUnanswered = false;
        rounds(probe(false), 20);
        assertThat(large.requests).filteredOn(bytes -> bytes > 0).hasSize(2);
    }

    @Test
    void aPeerGetsRequestsOnlyBetweenAcceptingAStreamAndRejectingOne() {
        rounds(new EchoProbe(small, large, PeerTimeouts.DEFAULT, false, () -> true, () -> {}), 3);
        assertThat(small.requests).isEmpty();
        small.rejects = true;
        rounds(probe(false), 3);
        assertThat(small.requests).hasSize(1);
    }

    @Test
    @Timeout(TestPeer.WAIT_SECONDS)
    @Tag("full")
    @Tag("gate")
    void peersMeasureTheRoundTripAndReportTheirDescriptors() throws IOException {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            PathEvidence path;
            do {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                path = a.transport.links().getFirst().path();
            } while (path.echoMillis() < 0 || path.descriptors() == null);
            assertThat(path.descriptors().descriptors().open()).isBetween(3L, path.descriptors().descriptors().max());
            assertThat(path.losesLargePackets()).isFalse();
        }
    }

    @Test
    void thePeersShorterRoundTripCountsForAWhileAndIsNotReportedBack() {
        small.millis = 49;
        EchoProbe probe = probe(false);
        probe.reported(2, 0);
        probe.reported(-1, 0);
        assertThat(probe.distanceMillis(0)).isEqualTo(-1);
        assertThat(rounds(probe, 1).distanceMillis(0)).isEqualTo(2);
        assertThat(probe.shortestMillis()).isEqualTo(49);
        assertThat(probe.distanceMillis(TimeUnit.SECONDS.toNanos(16))).isEqualTo(49);
        probe.reported(80, 0);
        assertThat(probe.distanceMillis(0)).isEqualTo(49);
    }

    @Test
    @Timeout(TestPeer.WAIT_SECONDS)
    @Tag("full")
    @Tag("gate")
    void aMemberWhoseOwnRequestsAreSlowLearnsTheDistanceFromItsPeer() throws IOException {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2); NarrowPath path = new NarrowPath(b.port)) {
            path.callDelayMillis = 150;
            b.placement = Placement.unknown(2);
            a.transport.members(Map.of(1L, a.url(), 2L, path.url()));
            b.transport.members(Map.of(1L, a.url(), 2L, path.url()));
            while (a.transport.links().getFirst().path().echoMillis() < 0 || a.transport.roundTripMillis(2) >= 300) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                assertThat(Thread.currentThread().isInterrupted()).isFalse();
            }
            assertThat(a.transport.links().getFirst().path().echoMillis()).isGreaterThanOrEqualTo(300);
            assertThat(a.transport.roundTripMillis(2)).isBetween(0L, 299L);
        }
    }

    private static byte[] request(long from, int announcedBytes, int bodyBytes) {
        return ("POST " + PeerPaths.ECHO + " HTTP/1.1\r\nHost: localhost\r\nRaftd-From: " + from + "\r\nContent-Length: " + announcedBytes
                + "\r\n\r\n" + "x".repeat(bodyBytes)).getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void thePortEchoesOnlyBoundedRequestsOfMembers() throws IOException {
        try (TestPeer a = new TestPeer(1); RawPeer member = new RawPeer(a.port); RawPeer outsider = new RawPeer(a.port)) {
            a.transport.members(Map.of(1L, a.url(), 2L, "not a URL"));
            assertThat(member.raw(request(2, 0, 0)).head()).startsWith("HTTP/1.1 200");
            member.raw(request(2, EchoRequest.BODY_BYTES_MAX, EchoRequest.BODY_BYTES_MAX));
            assertThat(member.head()).startsWith("HTTP/1.1 200").contains("content-length: " + EchoRequest.BODY_BYTES_MAX);
            assertThat(member.raw(request(2, EchoRequest.BODY_BYTES_MAX + 1, 0)).rest()).contains("HTTP/1.1 400", "at most 10000");
            assertThat(outsider.raw(request(9, 0, 0)).rest()).contains("unknown_member");
        }
    }
}
