package dev.raftd.server.network.transport;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Placement;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.network.transport.TransportConfig.AdmissionLimits;
import dev.raftd.server.network.transport.TransportConfig.LinkLimits;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import dev.raftd.server.replica.statecheck.HashRing;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A transport whose node and snapshot files only record the calls they receive.
public final class TestPeer implements AutoCloseable, Transport.MessageReceiver, Transport.Snapshots, ClusterView {
    static final String CLUSTER = "c-1";
    /// Ends a test that hangs, on the slowest machine.
    static final int WAIT_SECONDS = 120;

    /// Test peers send no heartbeats, so the default limit on silence would close a connection whenever a test pauses.
    static final TransportLimits LIMITS = patient(TransportLimits.DEFAULT);

    record Sent(long peer, boolean ok) {}

    record Loss(long reporter, String what) {}

    private static final AtomicLong STARTS = new AtomicLong();

    final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
    final BlockingQueue<Message> dropped = new LinkedBlockingQueue<>();
    final BlockingQueue<Long> unreachable = new LinkedBlockingQueue<>();
    /// Streams that opened and ended, and exit notices.
    final BlockingQueue<String> signs = new LinkedBlockingQueue<>();
    final BlockingQueue<Sent> snapshotsSent = new LinkedBlockingQueue<>();
    /// Bytes of each chunk written to a snapshot's file.
    final BlockingQueue<Integer> written = new LinkedBlockingQueue<>();
    /// Bytes of each file closed before it was complete.
    final BlockingQueue<Integer> droppedParts = new LinkedBlockingQueue<>();
    final BlockingQueue<byte[]> stored = new LinkedBlockingQueue<>();
    final BlockingQueue<Long> removalReporters = new LinkedBlockingQueue<>();
    final BlockingQueue<Loss> losses = new LinkedBlockingQueue<>();
    final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    final Set<Long> removed = ConcurrentHashMap.newKeySet();
    volatile @Nullable Placement placement;
    final PrometheusRegistry registry = new PrometheusRegistry();
    final HttpTransport transport;
    final int port;
    volatile Map<Long, String> urls;
    volatile boolean mailboxFull;
    volatile @Nullable HashRing hashes;
    volatile byte @Nullable [] file;
    /// Replacements for `file` and for the array that receives a snapshot.
    volatile @Nullable SnapshotBytes source;
    volatile @Nullable Sink sink;
    private final long id;

    TestPeer(long id) throws IOException {
        this(id, 0, LIMITS);
    }

    private static TransportLimits patient(TransportLimits d) {
        int waitMillis = WAIT_SECONDS * 1_000;
        LinkLimits link = new LinkLimits(waitMillis, waitMillis, d.link().backoffMillisMin(), d.link().backoffMillisMax());
        AdmissionLimits admission = new AdmissionLimits(waitMillis, waitMillis, d.admission().pendingHandshakesMax(),
                d.admission().connectionsMax());
        return new TransportLimits(d.frameBytesMax(), d.queue(), admission, link, d.snapshots());
    }

    /// Each start counts as a restart on the same data directory.
    private static IncarnationHistory nextIncarnation(long id) {
        return new IncarnationHistory(new Incarnation(id, STARTS.incrementAndGet(), 5), List.of());
    }

    TestPeer(long id, int port, TransportLimits limits) throws IOException {
        this(id, port, limits, new KnownPeers(nextIncarnation(id), new byte[0], remembered -> {}));
    }

    /// A peer that also serves forwarded requests.
    public TestPeer(long id, ForwardedConnections clients) throws IOException {
        this(id, 0, LIMITS, new KnownPeers(nextIncarnation(id), new byte[0], remembered -> {}), clients);
    }

    TestPeer(long id, int port, TransportLimits limits, KnownPeers knownPeers) throws IOException {
        this(id, port, limits, knownPeers, ForwardedConnections.NONE);
    }

    /// A peer that dials with this TLS; a test binds further addresses.
    TestPeer(long id, PortTls tls) throws IOException {
        this(id, 0, LIMITS, new KnownPeers(nextIncarnation(id), new byte[0], remembered -> {}), ForwardedConnections.NONE,
                new PeerDialer(tls));
    }

    private TestPeer(long id, int port, TransportLimits limits, KnownPeers knownPeers, ForwardedConnections clients) throws IOException {
        this(id, port, limits, knownPeers, clients, new PeerDialer());
    }

    private TestPeer(long id, int port, TransportLimits limits, KnownPeers knownPeers, ForwardedConnections clients, PeerDialer dialer)
            throws IOException {
        this.id = id;
        transport = new HttpTransport(new TransportConfig(id, CLUSTER, "127.0.0.1", limits), dialer, this, this, this,
                knownPeers,
                registry);
        transport.serve(clients);
        this.port = transport.listen("127.0.0.1", port, null);
        urls = Map.of(id, url());
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    /// Makes two members known to each other and waits until they are connected in both directions.
    static void introduce(TestPeer a, TestPeer b) {
        Map<Long, String> urls = Map.of(a.id, a.url(), b.id, b.url());
        a.transport.members(urls);
        b.transport.members(urls);
        connect(a, b);
        connect(b, a);
    }

    /// Sends messages until one arrives, because a member may reject the other until both know each other.
    static void connect(TestPeer from, TestPeer to) {
        try {
            do {
                from.transport.send(HttpTransportTest.emptyAppend(from.id, to.id, 0));
            } while (to.received.poll(50, TimeUnit.MILLISECONDS) == null);
            Message last = HttpTransportTest.emptyAppend(from.id, to.id, (1L << 62) - 1);
            from.transport.send(last);
            while (!next(to.received).equals(last)) {
                // skip the messages sent above
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        from.unreachable.clear();
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T value = queue.poll(WAIT_SECONDS, TimeUnit.SECONDS);
        if (value == null) {
            throw new AssertionError("no element arrived within " + WAIT_SECONDS + " s");
        }
        return value;
    }

    double counter(String name, String label) {
        return registry.scrape()
                .stream()
                .filter(s -> s.getMetadata().getName().equals(name))
                .flatMap(s -> ((CounterSnapshot) s).getDataPoints().stream())
                .filter(p -> p.getLabels().stream().anyMatch(l -> l.getValue().equals(label)))
                .mapToDouble(CounterSnapshot.CounterDataPointSnapshot::getValue)
                .sum();
    }

    @Override
    public boolean received(Message message) {
        boolean full = mailboxFull;
        (full ? dropped : received).add(message);
        return !full;
    }

    @Override
    public void unreachable(long peer) {
        unreachable.add(peer);
    }

    @Override
    public @Nullable Placement placement() {
        return placement;
    }

    @Override
    public void streamOpened(long peer) {
        signs.add("opened " + peer);
    }

    @Override
    public void streamEnded(long peer) {
        signs.add("ended " + peer);
    }

    @Override
    public void exitAnnounced(long peer) {
        signs.add("exit " + peer);
    }

    @Override
    public void snapshotSent(long peer, boolean ok) {
        snapshotsSent.add(new Sent(peer, ok));
    }

    @Override
    public @Nullable MembersResponse members() {
        List<Member> members = urls.entrySet().stream()
                .map(e -> new Member(e.getKey(), e.getValue(), null, false, false, null, null, List.of())).toList();
        return new MembersResponse(CLUSTER, 7, members, null);
    }

    @Override
    public @Nullable HashResponse hashes(HashRequest question) {
        HashRing ring = hashes;
        return ring == null ? null : ring.answer(question, CLUSTER, id, 1);
    }

    @Override
    public boolean isRemoved(long id) {
        return removed.contains(id);
    }

    @Override
    public boolean isRemovedDurably(long id) {
        return isRemoved(id);
    }

    @Override
    public void removed(long reporter) {
        removalReporters.add(reporter);
    }

    @Override
    public void dataMissing(long reporter) {
        losses.add(new Loss(reporter, "missing"));
    }

    @Override
    public void dataRolledBack(long reporter) {
        losses.add(new Loss(reporter, "rolled back"));
    }

    @Override
    public void failed(Throwable cause) {
        failures.add(cause);
    }

    @Override
    public @Nullable SnapshotBytes openToSend(SnapshotMetadata metadata) {
        if (source != null) {
            return source;
        }
        byte[] bytes = file;
        return bytes == null ? null : new ArraySource(ByteBuffer.wrap(bytes));
    }

    @Override
    public Sink receive(SnapshotMetadata metadata, long sizeBytes) {
        return sink != null ? sink : new ArraySink();
    }

    @Override
    public void close() {
        transport.close();
    }

    private record ArraySource(ByteBuffer bytes) implements SnapshotBytes {
        @Override
        public long sizeBytes() {
            return bytes.capacity();
        }

        @Override
        public int checksum() {
            return bytes.hashCode();
        }

        @Override
        public boolean read(ByteBuffer buffer, long offset) {
            int count = Math.min(buffer.remaining(), bytes.capacity() - (int) offset);
            buffer.put(bytes.slice((int) offset, count));
            return count > 0;
        }

        @Override
        public void close() {}
    }

    private final class ArraySink implements Sink {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private boolean complete;

        @Override
        public void write(ByteBuffer chunk) {
            byte[] array = new byte[chunk.remaining()];
            chunk.get(array);
            bytes.writeBytes(array);
            written.add(array.length);
        }

        @Override
        public void complete() {
            complete = true;
            stored.add(bytes.toByteArray());
        }

        @Override
        public void close() {
            if (!complete) {
                droppedParts.add(bytes.size());
            }
        }
    }
}
