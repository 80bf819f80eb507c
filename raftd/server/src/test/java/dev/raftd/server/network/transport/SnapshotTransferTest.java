package dev.raftd.server.network.transport;

import static dev.raftd.server.network.transport.HttpTransportTest.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.network.transport.TransportConfig.LinkLimits;
import dev.raftd.server.network.transport.TransportConfig.SnapshotLimits;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import dev.raftd.server.replica.host.Transport.Snapshots;
import dev.raftd.server.store.kv.FormatLevel;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Snapshot transfers between two transports.
class SnapshotTransferTest {
    /// A proxy that closes the first connections after a number of bytes.
    private static final class BreakingProxy implements AutoCloseable {
        private static final int PIECE_BYTES = 4096;

        private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        /// The most bytes that one connection transferred in one direction.
        private final AtomicLong mostBytes = new AtomicLong();
        private volatile long pieceNanos;
        private final int port;
        private final int breakAfterBytes;
        private final AtomicInteger breaks;

        BreakingProxy(int port, int breakAfterBytes, int breaks) throws IOException {
            this.port = port;
            this.breakAfterBytes = breakAfterBytes;
            this.breaks = new AtomicInteger(breaks);
            Thread.ofVirtual().start(this::accept);
        }

        String url() {
            return "http://127.0.0.1:" + listening.getLocalPort();
        }

        private void accept() {
            try {
                while (true) {
                    Socket from = listening.accept();
                    Socket to = new Socket("127.0.0.1", port);
                    Thread.ofVirtual().start(() -> forward(from, to, breakAfterBytes));
                    Thread.ofVirtual().start(() -> forward(to, from, Integer.MAX_VALUE));
                }
            } catch (IOException e) {
                // the proxy was closed
            }
        }

        private void forward(Socket from, Socket to, int bytesMax) {
            byte[] buffer = new byte[PIECE_BYTES];
            long passed = 0;
            long startNanos = System.nanoTime();
            try (from; to; InputStream in = from.getInputStream(); OutputStream out = to.getOutputStream()) {
                for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                    out.write(buffer, 0, n);
                    passed += n;
                    mostBytes.accumulateAndGet(passed, Math::max);
                    LockSupport.parkNanos(startNanos + passed / PIECE_BYTES * pieceNanos - System.nanoTime());
                    if (passed > bytesMax && breaks.getAndDecrement() > 0) {
                        return;
                    }
                }
            } catch (IOException e) {
                // one side closed the connection
            }
        }

        @Override
        public void close() throws IOException {
            listening.close();
        }
    }

    private static TransportLimits limits(int chunkBytes, long bytesPerSecond) {
        TransportLimits d = TestPeer.LIMITS;
        return new TransportLimits(d.frameBytesMax(), d.queue(), d.admission(),
                new LinkLimits(d.link().writeTimeoutMillis(), d.link().silenceMillis(), 10, 20),
                new SnapshotLimits(d.snapshots().bytesMax(),
                        chunkBytes, bytesPerSecond, d.snapshots().timeoutMillis(), d.snapshots().resumeMillis()));
    }

    /// A file whose content is generated while it is read.
    private record GeneratedFile(long sizeBytes, AtomicLong readBytes) implements Snapshots.SnapshotBytes {
        @Override
        public int checksum() {
            return 1;
        }

        @Override
        public boolean read(ByteBuffer buffer, long offset) {
            int count = (int) Math.min(buffer.remaining(), sizeBytes - offset);
            for (int i = 0; i < count; i += 1000) {
                buffer.put(buffer.position() + i, (byte) (offset + i));
            }
            buffer.position(buffer.position() + count);
            readBytes.addAndGet(count);
            return count > 0;
        }

        @Override
        public void close() {}
    }

    /// Counts the received bytes, and the maximum number of bytes in transit.
    private static final class CountingSink implements Snapshots.Sink {
        private final AtomicLong readBytes;
        private long writtenBytes;
        private long aheadBytesMax;

        CountingSink(AtomicLong readBytes) {
            this.readBytes = readBytes;
        }

        @Override
        public void write(ByteBuffer chunk) {
            writtenBytes += chunk.remaining();
            aheadBytesMax = Math.max(aheadBytesMax, readBytes.get() - writtenBytes);
        }

        @Override
        public void complete() {}

        @Override
        public void close() {}
    }

    @Test
    void aTransferContinuesAfterBrokenConnections() throws Exception {
        byte[] file = new byte[1_000_000];
        new Random(3).nextBytes(file);
        try (TestPeer a = new TestPeer(1, 0, limits(10_000, Long.MAX_VALUE));
                TestPeer b = new TestPeer(2);
                BreakingProxy proxy = new BreakingProxy(b.port, 200_000, 3)) {
            a.transport.members(Map.of(1L, a.url(), 2L, proxy.url()));
            b.transport.members(Map.of(1L, a.url(), 2L, b.url()));
            TestPeer.connect(a, b);
            a.file = file;
            a.transport.send(snapshot(1, 2, 44));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, true));
            assertThat(TestPeer.next(b.stored)).isEqualTo(file);
            assertThat(b.written.stream().mapToInt(n -> n).sum()).as("no byte was written twice").isEqualTo(file.length);
        }
    }

    /// Each chunk takes longer than the write timeout for messages.
    @Test
    @Tag("full")
    @Tag("gate")
    void aSlowTransferContinuesWhileBytesArrive() throws Exception {
        TransportLimits d = TestPeer.LIMITS;
        TransportLimits shortWriteTimeout = new TransportLimits(d.frameBytesMax(), d.queue(), d.admission(),
                new LinkLimits(50, d.link().silenceMillis(), 10, 20), d.snapshots());
        try (TestPeer a = new TestPeer(1, 0, shortWriteTimeout);
                TestPeer b = new TestPeer(2);
                BreakingProxy proxy = new BreakingProxy(b.port, 0, 0)) {
            proxy.pieceNanos = TimeUnit.MILLISECONDS.toNanos(2);
            a.transport.members(Map.of(1L, a.url(), 2L, proxy.url()));
            b.transport.members(Map.of(1L, a.url(), 2L, b.url()));
            TestPeer.connect(a, b);
            a.file = new byte[4 << 20];
            a.transport.send(snapshot(1, 2, 44));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, true));
            assertThat(proxy.mostBytes.get()).as("a single connection transferred the whole file").isGreaterThan(4 << 20);
        }
    }

    @Test
    void aTransferWithoutProgressFails() throws Exception {
        try (TestPeer a = new TestPeer(1, 0, limits(10_000, Long.MAX_VALUE));
                TestPeer b = new TestPeer(2);
                BreakingProxy proxy = new BreakingProxy(b.port, 20_000, 1_000)) {
            a.transport.members(Map.of(1L, a.url(), 2L, proxy.url()));
            b.transport.members(Map.of(1L, a.url(), 2L, b.url()));
            TestPeer.connect(a, b);
            a.file = new byte[10_000_000];
            a.transport.send(snapshot(1, 2, 44));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, false));
            assertThat(b.stored).isEmpty();
        }
    }

    @Test
    void aLargeSnapshotIsNotBufferedInMemory() throws Exception {
        long size = 200L << 20;
        AtomicLong read = new AtomicLong();
        CountingSink sink = new CountingSink(read);
        try (TestPeer a = new TestPeer(1); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            a.source = new GeneratedFile(size, read);
            b.sink = sink;
            a.transport.send(snapshot(1, 2, 44));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, true));
        }
        assertThat(sink.writtenBytes).isEqualTo(size);
        // some chunks on both sides, and the socket buffers
        assertThat(sink.aheadBytesMax).isLessThan(40L << 20);
    }

    @Test
    void aTransferRespectsItsRateLimit() throws Exception {
        try (TestPeer a = new TestPeer(1, 0, limits(1 << 20, 400_000)); TestPeer b = new TestPeer(2)) {
            TestPeer.introduce(a, b);
            a.file = new byte[200_000];
            long start = System.nanoTime();
            a.transport.send(snapshot(1, 2, 44));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, true));
            assertThat(System.nanoTime() - start).isGreaterThan(450_000_000L);
            assertThat(b.written).as("chunks are small, so that data arrives frequently").allMatch(n -> n <= 100_000);
        }
    }

    @Test
    void aTransferToAnUnreachablePeerFailsAfterOneAttempt() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        PeerDialer counting = new PeerDialer() {
            @Override
            PeerSocket dial(PeerUrl url, int timeoutMillis) throws IOException {
                attempts.incrementAndGet();
                return super.dial(url, timeoutMillis);
            }
        };
        IncarnationHistory self = new IncarnationHistory(new Incarnation(1, 1, 1), List.of());
        try (TestPeer a = new TestPeer(1)) {
            a.file = new byte[1_000];
            SnapshotSender sender = new SnapshotSender(new PeerLinkContext(2, PeerUrl.get("http://127.0.0.1:1"), counting,
                    limits(100, 1_000_000),
                    peer -> new Handshake(Handshake.VERSION, TestPeer.CLUSTER, 1, peer, self, 1, null, FormatLevel.BASE, "", 0), a, a, a,
                    new PeerMetrics(new PrometheusRegistry()), () -> true));
            sender.send(snapshot(1, 2, 44));
            assertThat(TestPeer.next(a.snapshotsSent)).isEqualTo(new TestPeer.Sent(2, false));
            assertThat(attempts).hasValue(1);
        }
    }
}
