package dev.raftd.server.network.transport;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.DoubleConsumer;
import java.util.stream.DoubleStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts peer port events, and rate-limits the logging of each kind of error. Thread-safe.
final class PeerMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMetrics.class);
    static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final double ROUND_TRIP_SECONDS_MIN = 0.000_031_25;
    private static final int ROUND_TRIP_BUCKETS = 16;
    /// The threshold of etcd's alert rule. Without a bucket that ends there, the rule would fire from 0.128 on.
    private static final double SLOW_ECHO_SECONDS = 0.15;

    private record PeerCounters(CounterDataPoint sentFailures, CounterDataPoint sentBytes, CounterDataPoint receivedBytes) {}

    private final Counter refused;
    private final Counter badFrames;
    private final Counter dropped;
    private final Counter snapshots;
    /// The furthest that a received snapshot has got, so that a transfer that keeps failing does not count as progress.
    final LongAccumulator snapshotBytesMax = new LongAccumulator(Math::max, 0);
    private final Histogram roundTrips;
    private final Histogram echoes;
    private final Counter sentFailures;
    private final Counter sentBytesByPeer;
    private final Counter receivedBytesByPeer;
    private final CounterDataPoint sentMessages;
    private final CounterDataPoint sentBytes;
    private final CounterDataPoint receivedMessages;
    private final CounterDataPoint receivedBytes;
    private final Map<Long, PeerCounters> byPeer = new ConcurrentHashMap<>();
    private final Map<PeerRejection, AtomicLong> refusalLoggedNanos = new EnumMap<>(PeerRejection.class);
    private final AtomicLong notStoredLoggedNanos = new AtomicLong(System.nanoTime() - LOG_INTERVAL_NANOS);
    private final Map<BadFrameException.FrameFault, AtomicLong> badFrameLoggedNanos = new EnumMap<>(BadFrameException.FrameFault.class);

    PeerMetrics(PrometheusRegistry registry) {
        refused = counter(registry, "raftd_peer_refused", "Connections and requests rejected on the peer port", "cause");
        badFrames = counter(registry, "raftd_peer_bad_frames", "Invalid frames, each of which closed its connection", "cause");
        dropped = counter(registry, "raftd_peer_dropped_messages",
                "Dropped messages (out: queue full or peer disconnected; in: mailbox full)",
                "direction");
        // Without a zero before it, Prometheus' increase() misses the first dropped messages.
        dropped.initLabelValues("in");
        dropped.initLabelValues("out");
        snapshots = counter(registry, "raftd_peer_snapshots", "Snapshots sent and received, by result", "direction", "result");
        roundTrips = Histogram.builder().name("raftd_peer_round_trip_duration_seconds")
                .help("Time to open a TCP connection to a member, which takes one round trip").labelNames("peer").classicOnly()
                .classicExponentialUpperBounds(ROUND_TRIP_SECONDS_MIN, 2, ROUND_TRIP_BUCKETS).withoutExemplars().register(registry);
        // etcd's alert rules and dashboards group these by member
        DoubleStream bounds = DoubleStream.iterate(ROUND_TRIP_SECONDS_MIN, bound -> 2 * bound).limit(ROUND_TRIP_BUCKETS);
        echoes = Histogram.builder().name("etcd_network_peer_round_trip_time_seconds").help("Time until a member answered a probe")
                .labelNames("To").classicOnly()
                .classicUpperBounds(DoubleStream.concat(bounds, DoubleStream.of(SLOW_ECHO_SECONDS)).sorted().toArray())
                .withoutExemplars().register(registry);
        sentFailures = counter(registry, "etcd_network_peer_sent_failures", "Messages that could not be sent to a member", "To");
        sentBytesByPeer = counter(registry, "etcd_network_peer_sent_bytes", "Size of the frames sent to a member", "To");
        receivedBytesByPeer = counter(registry, "etcd_network_peer_received_bytes", "Size of the frames received from a member", "From");
        Counter messages = counter(registry, "raftd_peer_messages", "Raft messages exchanged with peers", "direction");
        Counter bytes = counter(registry, "raftd_peer_bytes", "Size of frames exchanged with peers", "direction");
        sentMessages = messages.labelValues("out");
        receivedMessages = messages.labelValues("in");
        sentBytes = bytes.labelValues("out");
        receivedBytes = bytes.labelValues("in");
        long longAgo = System.nanoTime() - LOG_INTERVAL_NANOS;
        for (PeerRejection r : PeerRejection.values()) {
            refusalLoggedNanos.put(r, new AtomicLong(longAgo));
        }
        for (BadFrameException.FrameFault c : BadFrameException.FrameFault.values()) {
            badFrameLoggedNanos.put(c, new AtomicLong(longAgo));
        }
    }

    DoubleConsumer roundTrips(String peer) {
        return roundTrips.labelValues(peer)::observe;
    }

    /// Unlike [#roundTrips], these include the delay of a proxy, and omit a member that is down.
    DoubleConsumer echoes(long peer) {
        return echoes.labelValues(Long.toHexString(peer))::observe;
    }

    private static Counter counter(PrometheusRegistry registry, String name, String help, String... labels) {
        return Counter.builder().name(name).help(help).labelNames(labels).withoutExemplars().register(registry);
    }

    void refused(PeerRejection cause, Object remote, String detail) {
        refused.labelValues(cause.code()).inc();
        if (mayLog(refusalLoggedNanos.get(cause))) {
            LOG.warn("rejected a request to the peer port from {}: {}: {}", remote, cause.code(), detail);
        }
    }

    /// A connection was rejected before it sent a request.
    void refused(String cause) {
        refused.labelValues(cause).inc();
    }

    void badFrame(BadFrameException e, Object remote) {
        badFrames.labelValues(e.reason().name().toLowerCase(Locale.ROOT)).inc();
        if (mayLog(badFrameLoggedNanos.get(e.reason()))) {
            LOG.warn("closed a connection to the peer port from {}: {}", remote, e.getMessage());
        }
    }

    /// The counters of a member, which start at zero.
    private PeerCounters counters(long peer) {
        return byPeer.computeIfAbsent(peer, id -> {
            String label = Long.toHexString(id);
            return new PeerCounters(sentFailures.labelValues(label), sentBytesByPeer.labelValues(label),
                    receivedBytesByPeer.labelValues(label));
        });
    }

    void droppedOut(long peer, int count) {
        counters(peer).sentFailures.inc(count);
        dropped.labelValues("out").inc(count);
    }

    void droppedIn() {
        dropped.labelValues("in").inc();
    }

    void sent(long peer, int messages, long bytes) {
        counters(peer).sentBytes.inc(bytes);
        sentMessages.inc(messages);
        sentBytes.inc(bytes);
    }

    void received(long peer, long bytes) {
        counters(peer).receivedBytes.inc(bytes);
        receivedMessages.inc();
        receivedBytes.inc(bytes);
    }

    void snapshot(String direction, boolean ok) {
        snapshots.labelValues(direction, ok ? "ok" : "failed").inc();
    }

    /// A received snapshot is invalid, or its file could not be written.
    void notStored(long peer, String why) {
        if (mayLog(notStoredLoggedNanos)) {
            LOG.warn("cannot store the snapshot from peer {}: {}", Long.toUnsignedString(peer), why);
        }
    }

    /// Logs an internal error.
    void failed(Throwable cause, Object remote) {
        LOG.error("closed a connection to the peer port from {}", remote, cause);
    }

    private static boolean mayLog(AtomicLong last) {
        long now = System.nanoTime();
        long then = last.get();
        return now - then >= LOG_INTERVAL_NANOS && last.compareAndSet(then, now);
    }
}
