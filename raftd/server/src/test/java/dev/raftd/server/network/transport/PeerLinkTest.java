package dev.raftd.server.network.transport;

import static dev.raftd.server.network.transport.HttpTransportTest.emptyAppend;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.network.transport.TransportConfig.LinkLimits;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import dev.raftd.server.store.kv.FormatLevel;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Connecting, detecting a silent peer, and reconnecting. The receiver does not know its own URL, so only the link of the test connects to it.
class PeerLinkTest {
    private static final int SILENCE_MILLIS = 500;
    private static final int BACKOFF_MILLIS_MAX = 60_000;

    private final AtomicLong handshakes = new AtomicLong();

    private static TransportLimits limits() {
        TransportLimits d = TransportLimits.DEFAULT;
        return new TransportLimits(d.frameBytesMax(), d.queue(), TestPeer.LIMITS.admission(),
                new LinkLimits(d.link().writeTimeoutMillis(), SILENCE_MILLIS, 1, BACKOFF_MILLIS_MAX), d.snapshots());
    }

    private Handshake handshake(long peer) {
        IncarnationHistory self = new IncarnationHistory(new Incarnation(1, 1, 1), List.of());
        return new Handshake(Handshake.VERSION, TestPeer.CLUSTER, 1, peer, self, handshakes.incrementAndGet(), null, FormatLevel.BASE, "",
                0);
    }

    private PeerLink link(TestPeer from, String url, LongFunction<Handshake> handshake) {
        PeerLink link = new PeerLink(new PeerLinkContext(2, PeerUrl.get(url), new PeerDialer(), limits(), handshake, from, from, from,
                new PeerMetrics(new PrometheusRegistry()), () -> true));
        link.start();
        return link;
    }

    private static long streams(TestPeer receiver) {
        return receiver.signs.stream().filter("opened 1"::equals).count();
    }

    private static void awaitDelivery(PeerLink link, TestPeer peer) throws InterruptedException {
        do {
            link.send(emptyAppend(1, 2, 7));
        } while (peer.received.poll(10, TimeUnit.MILLISECONDS) == null);
    }

    @Test
    void anUnexpectedErrorClosesTheConnectionButNotTheLink() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            b.transport.members(Map.of(1L, a.url()));
            PeerLink link = link(a, b.url(), peer -> {
                if (handshakes.get() == 0) {
                    handshakes.incrementAndGet();
                    throw new IllegalStateException("thrown by the test");
                }
                return handshake(peer);
            });
            awaitDelivery(link, b);
            assertThat(link.evidence(null, null, 0).connected()).isTrue();
            link.close();
        }
    }

    @Test
    void theConnectionToASilentPeerIsClosed() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            b.transport.members(Map.of(1L, a.url()));
            PeerLink link = link(a, b.url(), this::handshake);
            long startNanos = System.nanoTime();
            while (streams(b) == 0 || System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(2 * SILENCE_MILLIS)) {
                // a time in the future, so that a delay of this thread does not count as silence of the peer
                link.heard(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
                link.send(emptyAppend(1, 2, 7));
                b.received.poll(10, TimeUnit.MILLISECONDS);
            }
            assertThat(streams(b)).as("no reconnection while messages arrive").isEqualTo(1);
            link.heard(System.nanoTime());
            while (streams(b) == 1) {
                awaitDelivery(link, b);
            }
            assertThat(a.unreachable).containsOnly(2L);
            link.close();
        }
    }

    /// The last message before an idle period is often a response, to which the peer sends nothing back.
    @Test
    @Timeout(120)
    @Tag("full")
    @Tag("soak-deadlines")
    void anIdlePeriodDoesNotCountAsSilenceOfThePeer() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            b.transport.members(Map.of(1L, a.url()));
            PeerLink link = link(a, b.url(), this::handshake);
            // a new connection resets this time, so it is set again until a message has arrived
            do {
                link.heard(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
                link.send(emptyAppend(1, 2, 7));
            } while (b.received.poll(10, TimeUnit.MILLISECONDS) == null);
            link.heard(System.nanoTime());
            deliver(link, b, 10);
            assertThat(b.received.poll(2 * SILENCE_MILLIS, TimeUnit.MILLISECONDS)).isNull();
            long before = streams(b);
            deliver(link, b, 11);
            link.heard(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
            awaitDelivery(link, b);
            assertThat(streams(b)).isEqualTo(before);
            link.heard(System.nanoTime());
            while (streams(b) == before) {
                // messages that are always further apart than the limit must still detect a silent peer
                link.send(emptyAppend(1, 2, 12));
                b.received.poll(SILENCE_MILLIS, TimeUnit.MILLISECONDS);
                b.received.poll(2 * SILENCE_MILLIS, TimeUnit.MILLISECONDS);
            }
            link.close();
        }
    }

    /// Sends one message and waits until it arrives.
    private static void deliver(PeerLink link, TestPeer peer, long commit) throws InterruptedException {
        Message sent = emptyAppend(1, 2, commit);
        link.send(sent);
        Message received;
        do {
            received = TestPeer.next(peer.received);
        } while (!received.equals(sent));
    }

    /// Accepts connections and closes them immediately or after the handshake.
    private static final class ClosingServer implements AutoCloseable {
        private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

        ClosingServer() throws IOException {}

        String url() {
            return "http://127.0.0.1:" + listening.getLocalPort();
        }

        void accept(boolean handshake) throws IOException {
            try (Socket socket = listening.accept(); InputStream in = socket.getInputStream()) {
                if (handshake) {
                    StringBuilder head = new StringBuilder();
                    while (head.indexOf("\r\n\r\n") < 0) {
                        head.append((char) in.read());
                    }
                    socket.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
            }
        }

        @Override
        public void close() throws IOException {
            listening.close();
        }
    }

    @Test
    @Timeout(TestPeer.WAIT_SECONDS)
    void brokenConnectionsAreCounted() throws Exception {
        try (TestPeer a = new TestPeer(1); ClosingServer peer = new ClosingServer()) {
            PeerLink link = link(a, peer.url(), this::handshake);
            peer.accept(false);
            for (int i = 0; i < 3; i++) {
                peer.accept(true);
            }
            // the link reconnects only after it has counted the last break
            peer.accept(false);
            assertThat(link.evidence(null, null, 0).breaks()).isEqualTo(3);
            link.close();
        }
    }

    /// A loaded machine may lengthen any pause, so the test waits for a short one.
    @Test
    @Timeout(TestPeer.WAIT_SECONDS)
    @Tag("full")
    @Tag("gate")
    void theBackoffGrowsWithEachFailureAndIsResetByAConnection() throws Exception {
        try (TestPeer a = new TestPeer(1); ClosingServer peer = new ClosingServer()) {
            PeerLink link = link(a, peer.url(), this::handshake);
            long startNanos = System.nanoTime();
            int failures = 10;
            for (int i = 0; i < failures; i++) {
                peer.accept(false);
            }
            // 1 + 2 + 4 + … ms
            long pauses = TimeUnit.MILLISECONDS.toNanos((1 << failures - 1) - 1);
            assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(pauses);
            peer.accept(true);
            long pause = Long.MAX_VALUE;
            while (pause >= pauses) {
                long closedNanos = System.nanoTime();
                peer.accept(true);
                pause = System.nanoTime() - closedNanos;
            }
            link.close();
        }
    }

    /// With their full length, the pauses would take a quarter of an hour.
    @Test
    @Timeout(TestPeer.WAIT_SECONDS)
    void aConnectionFromThePeerEndsTheBackoff() throws Exception {
        try (TestPeer a = new TestPeer(1); ClosingServer peer = new ClosingServer()) {
            PeerLink link = link(a, peer.url(), this::handshake);
            int failures = 30;
            for (int i = 0; i < failures; i++) {
                link.peerConnected();
                peer.accept(false);
            }
            // the link creates a handshake after it has connected, so only the next attempt proves the previous handshake
            link.peerConnected();
            peer.accept(false);
            assertThat(handshakes.get()).isGreaterThanOrEqualTo(failures);
            link.close();
        }
    }

    private static Message append(long index, int bytes) {
        return Message.builder(MessageType.MSG_APP).from(1).to(2).term(7).logTerm(7).index(index)
                .entries(List.of(new Entry(7, index + 1, EntryType.NORMAL, new byte[bytes]))).build();
    }

    /// The sender writes small messages, and the link's thread large ones.
    @Test
    @Timeout(TestPeer.WAIT_SECONDS)
    void smallAndLargeMessagesArriveInOrder() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            b.transport.members(Map.of(1L, a.url()));
            PeerLink link = link(a, b.url(), this::handshake);
            link.send(append(1, 1));
            b.received.take();
            link.heard(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
            for (int index = 2; index < 500; index++) {
                link.send(append(index, index % 50 == 0 ? 2 << 20 : index * 100));
            }
            for (int index = 2; index < 500; index++) {
                assertThat(b.received.take().index()).isEqualTo(index);
            }
            link.close();
        }
    }

    @Test
    @Timeout(60)
    @Tag("full")
    @Tag("soak-deadlines")
    void aPeerThatDoesNotReadIsDisconnectedWithoutBlockingTheSender() throws Exception {
        try (TestPeer a = new TestPeer(1); ClosingServer peer = new ClosingServer()) {
            PeerLink link = link(a, peer.url(), this::handshake);
            try (Socket unread = peer.listening.accept()) {
                unread.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                while (!link.evidence(null, null, 0).connected()) {
                    Thread.yield();
                }
                link.heard(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
                for (int index = 1; index < 500; index++) {
                    link.send(append(index, 100_000));
                }
                assertThat(link.evidence(null, null, 0).queued()).isPositive();
                a.unreachable.take();
                assertThat(link.evidence(null, null, 0).detail()).startsWith("the peer accepted no data");
            }
            link.close();
        }
    }
}
