package dev.raftd.server.network.transport;

import static dev.raftd.server.network.transport.HttpTransportTest.emptyAppend;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.DOUBLE;

import dev.raftd.TestPorts;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.SnapshotProgress;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.replica.host.Transport.Snapshots;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The evidence that a member reports about its connections.
class LinkEvidenceTest {
    private static Link onlyLink(TestPeer peer) {
        return peer.transport.links().getFirst();
    }

    @Test
    void aConnectedLinkIsReported() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            Link link = onlyLink(a);
            assertThat(link.peer()).isEqualTo(2);
            assertThat(link.url()).isEqualTo(b.url());
            assertThat(link.connected()).isTrue();
            assertThat(link.cause()).isEmpty();
            assertThat(link.snapshot()).isNull();
        }
    }

    @Test
    void aClosedPortAndARejectedHandshakeHaveDifferentCauses() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer otherMember = new TestPeer(3)) {
            a.transport.members(Map.of(2L, TestPorts.reserveUrl(), 3L, otherMember.url()));
            while (a.transport.links().stream().anyMatch(l -> l.cause().equals("connecting"))) {
                TestPeer.next(a.unreachable);
            }
            List<Link> links = a.transport.links();
            assertThat(links).extracting(Link::peer).containsExactly(2L, 3L);
            assertThat(links).extracting(Link::connected).containsExactly(false, false);
            assertThat(links).extracting(Link::cause).containsExactly("connection_refused", "unknown_member");
        }
    }

    @Test
    void theExitNoticeOfAPeerIsKeptUntilItReconnects() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            // not the URL of b, which would dial back before the notice arrives
            a.transport.members(Map.of(1L, a.url(), 2L, TestPorts.reserveUrl()));
            ProcessNotice notice = new ProcessNotice(78, "corrupt", "a record is damaged: 100 %;\r\nreplace the member");
            // only once, because a repetition could arrive after the reconnection
            notice.send(new PeerDialer(), 2, List.of(a.url()), Duration.ofSeconds(TestPeer.WAIT_SECONDS));
            long endNanos = System.nanoTime() + Duration.ofSeconds(TestPeer.WAIT_SECONDS).toNanos();
            while (onlyLink(a).exit() == null && endNanos - System.nanoTime() > 0) {
                Thread.onSpinWait();
            }
            assertThat(onlyLink(a).exit().status()).isEqualTo(78);
            assertThat(onlyLink(a).exit().code()).isEqualTo("corrupt");
            assertThat(onlyLink(a).exit().message()).isEqualTo(notice.message());
            TestPeer.introduce(a, b);
            assertThat(onlyLink(a).exit()).isNull();
        }
    }

    @Test
    void theShortageOfARunningPeerIsKeptWhenItReconnects() throws Exception {
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            a.transport.members(Map.of(1L, a.url(), 2L, b.url()));
            ProcessNotice notice = new ProcessNotice(null, "cpu_starved", "it waited for 4 s");
            while (onlyLink(a).shortage() == null) {
                notice.send(new PeerDialer(), 2, List.of(a.url()), Duration.ofSeconds(TestPeer.WAIT_SECONDS));
            }
            assertThat(onlyLink(a).exit()).isNull();
            TestPeer.introduce(a, b);
            assertThat(onlyLink(a).shortage().code()).isEqualTo("cpu_starved");
            assertThat(onlyLink(a).shortage().message()).isEqualTo("it waited for 4 s");
        }
    }

    @Test
    void aSingleSlowConnectionIsNotReported() {
        ConnectTimer timer = new ConnectTimer(new PeerDialer(), PeerUrl.get("http://127.0.0.1:1"), _ -> {});
        assertThat(timer.millis()).isEqualTo(-1);
        List.of(1L, 1_000L, 2L, 1L, 1L).forEach(timer::add);
        assertThat(timer.millis()).as("a single lost packet").isEqualTo(2);
        timer.add(150);
        assertThat(timer.millis()).isEqualTo(150);
        timer.add(Link.CONNECT_MILLIS_MAX);
        assertThat(timer.millis()).as("a single failed connection").isEqualTo(2);
        assertThat(timer.timeouts()).isOne();
        timer.add(Link.CONNECT_MILLIS_MAX);
        assertThat(timer.millis()).isEqualTo(Link.CONNECT_MILLIS_MAX);
        timer.add(1);
        assertThat(timer.millis()).as("after the network has recovered").isLessThan(Link.CONNECT_MILLIS_MAX);
    }

    @Test
    void onlyTheTimeBeyondTheRoundTripCanBeARetransmission() {
        ConnectTimer timer = new ConnectTimer(new PeerDialer(), PeerUrl.get("http://127.0.0.1:1"), _ -> {});
        assertThat(timer.beyondRoundTrip(1_000)).as("before the first sample").isEqualTo(1_000);
        List.of(970L, 960L, 1_960L).forEach(timer::add);
        assertThat(timer.beyondRoundTrip(970)).isEqualTo(10);
        assertThat(timer.beyondRoundTrip(1_960)).isEqualTo(1_000);
        assertThat(timer.beyondRoundTrip(Link.CONNECT_MILLIS_MAX)).isEqualTo(Link.CONNECT_MILLIS_MAX);
    }

    @Test
    void everyRoundTripIsMeasured() {
        List<Double> seconds = new ArrayList<>();
        new ConnectTimer(new PeerDialer(), PeerUrl.get("http://127.0.0.1:1"), seconds::add).measure();
        assertThat(seconds).singleElement(DOUBLE).isPositive();
    }

    /// A port that only accepts connections stands for a proxy, or for a process that hangs.
    @Test
    @Timeout(TestPeer.WAIT_SECONDS)
    void etcdsRoundTripsCountOnlyAnswersOfThePeer() throws Exception {
        try (TestPeer a = new TestPeer(1);
                TestPeer b = new TestPeer(2);
                ServerSocket mute = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            b.transport.members(Map.of(1L, a.url(), 2L, b.url()));
            a.transport.members(Map.of(1L, a.url(), 2L, b.url(), 3L, "http://127.0.0.1:" + mute.getLocalPort()));
            String etcds = "etcd_network_peer_round_trip_time_seconds";
            while (samples(a, etcds, "2") == 0 || samples(a, "raftd_peer_round_trip_duration_seconds", "3") == 0) {
                Thread.sleep(10);
            }
            assertThat(samples(a, etcds, "3")).isZero();
        }
    }

    private static long samples(TestPeer at, String histogram, String peer) {
        return ((HistogramSnapshot) at.registry.scrape(histogram::equals).get(0)).getDataPoints().stream()
                .filter(point -> point.getLabels().getValue(0).equals(peer)).mapToLong(point -> point.getCount()).sum();
    }

    /// A file whose second half cannot be read until the test allows it.
    private static final class BlockedFile implements Snapshots.SnapshotBytes {
        static final int BYTES = 100_000;
        final CountDownLatch halfRead = new CountDownLatch(1);
        final CountDownLatch continues = new CountDownLatch(1);

        @Override
        public long sizeBytes() {
            return BYTES;
        }

        @Override
        public int checksum() {
            return 1;
        }

        @Override
        public boolean read(ByteBuffer buffer, long offset) throws IOException {
            if (offset >= BYTES / 2) {
                halfRead.countDown();
                try {
                    continues.await();
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }
            int count = (int) Math.min(Math.min(buffer.remaining(), 10_000), BYTES - offset);
            buffer.position(buffer.position() + count);
            return count > 0;
        }

        @Override
        public void close() {}
    }

    @Test
    void theProgressOfASnapshotTransferIsReported() throws Exception {
        BlockedFile blocked = new BlockedFile();
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            a.source = blocked;
            SnapshotMetadata metadata = new SnapshotMetadata(ConfState.of(List.of(1L, 2L)), 90, 3);
            a.transport.send(
                    Message.builder(MessageType.MSG_SNAP).from(1).to(2).term(3).snapshot(new Snapshot(new byte[0], metadata)).build());
            blocked.halfRead.await();
            SnapshotProgress progress = onlyLink(a).snapshot();
            assertThat(progress.index()).isEqualTo(90);
            assertThat(progress.sentBytes()).isEqualTo(BlockedFile.BYTES / 2);
            assertThat(progress.totalBytes()).isEqualTo(BlockedFile.BYTES);
            blocked.continues.countDown();
            TestPeer.next(a.snapshotsSent);
            assertThat(onlyLink(a).snapshot()).isNull();
        }
    }

    @Test
    void theTimeOfTheLastDroppedMessageIsReported() throws Exception {
        try (TestPeer a = new TestPeer(1)) {
            a.transport.members(Map.of(1L, a.url(), 2L, "http://127.0.0.1:1"));
            TestPeer.next(a.unreachable);
            assertThat(onlyLink(a).droppedAgoMillis()).isEqualTo(-1);
            do {
                a.transport.send(emptyAppend(1, 2, 7));
            } while (a.unreachable.poll() == null);
            assertThat(onlyLink(a).droppedAgoMillis()).isNotNegative();
            assertThat(onlyLink(a).queuedMax()).isPositive();
        }
    }

    @Test
    void anExitNoticeIsDiscardedIfThePeerKeepsSendingMessages() {
        PeerNotices notices = new PeerNotices();
        notices.received(2, new ProcessNotice(69, "address_in_use", "a second process could not listen"));
        notices.heard(2, System.nanoTime());
        assertThat(notices.exit(2)).as("messages that were on their way").isNotNull();
        notices.heard(2, System.nanoTime() + TimeUnit.SECONDS.toNanos(16));
        assertThat(notices.exit(2)).isNull();
    }

    @Test
    void aShortageDoesNotReplaceAnExitNotice() {
        PeerNotices notices = new PeerNotices();
        notices.received(2, new ProcessNotice(0, "stopped", "it received a signal to stop"));
        notices.received(2, new ProcessNotice(null, "memory_short", "its heap of 64 MiB is 87 % full"));
        assertThat(notices.exit(2)).isNotNull();
    }

    @Test
    void exitsAreCountedAcrossReconnectionsUntilThePeerIsStable() {
        PeerNotices notices = new PeerNotices();
        for (int i = 0; i < 3; i++) {
            notices.received(2, new ProcessNotice(0, "stopped", "it received a signal to stop"));
            notices.connected(2);
            notices.received(2, new ProcessNotice(null, "cpu_starved", "it waited for 4 s"));
        }
        assertThat(notices.exits(2, System.nanoTime())).isEqualTo(3);
        assertThat(notices.exits(2, System.nanoTime() + TimeUnit.SECONDS.toNanos(20))).isZero();
    }
}
