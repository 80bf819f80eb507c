package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence;
import java.io.IOException;
import java.net.BindException;
import java.net.NoRouteToHostException;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleConsumer;

/// Measures how long it takes to open a TCP connection to a peer, every second. The peer's kernel accepts connections even if the
/// member is busy, so this distinguishes a slow network from a slow member. Thread-safe.
final class ConnectTimer {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int SAMPLES = 5;
    private static final long UNKNOWN = -1;

    private final PeerDialer dialer;
    private final PeerUrl url;
    private final DoubleConsumer recordSeconds;
    private final long[] samplesMillis = new long[SAMPLES];
    private int count;
    private final LossProbe loss = new LossProbe(() -> beyondRoundTrip(measure()), Thread::startVirtualThread, System.nanoTime());
    private volatile boolean running;

    /// @param recordSeconds receives each duration, for the metrics
    ConnectTimer(PeerDialer dialer, PeerUrl url, DoubleConsumer recordSeconds) {
        this.dialer = dialer;
        this.url = url;
        this.recordSeconds = recordSeconds;
    }

    void start(String peer) {
        running = true;
        Thread.ofVirtual().name("peer-" + peer + "-timer").start(this::run);
    }

    void close() {
        running = false;
    }

    /// Called when data from the peer arrives.
    void heard(long nowNanos) {
        if (running) {
            loss.heard(nowNanos);
        }
    }

    int lossPercent() {
        return loss.percent(System.nanoTime());
    }

    int gaps() {
        return loss.gaps(System.nanoTime());
    }

    private void run() {
        LockSupport.parkNanos(PERIOD_NANOS);
        while (running) {
            long nextNanos = System.nanoTime() + PERIOD_NANOS;
            add(measure());
            LockSupport.parkNanos(nextNanos - System.nanoTime());
        }
    }

    long measure() {
        // resolved first, so that a slow name server does not count as a slow network
        SocketAddress address;
        try {
            address = dialer.resolve(url).getFirst();
        } catch (UnknownHostException e) {
            return 0;
        }
        long startNanos = System.nanoTime();
        try {
            dialer.knock(address, (int) Evidence.Link.CONNECT_MILLIS_MAX);
        } catch (SocketTimeoutException e) {
            // the JDK rounds its deadline to milliseconds, so the measured time may be just below the timeout
            recordSeconds.accept((System.nanoTime() - startNanos) / NANOS_PER_SECOND);
            return Evidence.Link.CONNECT_MILLIS_MAX;
        } catch (NoRouteToHostException | BindException e) {
            // neither error takes a round trip: the peer's machine is turned off, or this machine has no free port
            return Evidence.Link.CONNECT_MILLIS_MAX;
        } catch (IOException e) {
            // a refused connection takes one round trip as well
        }
        recordSeconds.accept((System.nanoTime() - startNanos) / NANOS_PER_SECOND);
        return Math.min(PeerLink.millisSince(startNanos), Evidence.Link.CONNECT_MILLIS_MAX);
    }

    /// Without the shortest recent round trip, so that a long distance does not look like a retransmission. A timeout stays as it is.
    synchronized long beyondRoundTrip(long millis) {
        long shortest = Arrays.stream(samplesMillis, 0, Math.min(count, SAMPLES)).min().orElse(0);
        return millis >= Evidence.Link.CONNECT_MILLIS_MAX ? millis : Math.max(0, millis - shortest);
    }

    synchronized void add(long millis) {
        samplesMillis[count++ % SAMPLES] = millis;
    }

    /// How many of the last five connections timed out.
    synchronized int timeouts() {
        return (int) Arrays.stream(samplesMillis).filter(millis -> millis >= Evidence.Link.CONNECT_MILLIS_MAX).count();
    }

    /// The second longest of the last five samples, so that a single lost packet does not count as a slow network. Returns the timeout if
    /// the last two connections timed out, and -1 if there are too few samples.
    synchronized long millis() {
        if (count < 2) {
            return UNKNOWN;
        }
        long recent = Math.min(samplesMillis[(count - 1) % SAMPLES], samplesMillis[(count - 2) % SAMPLES]);
        if (recent >= Evidence.Link.CONNECT_MILLIS_MAX) {
            return recent;
        }
        long[] sorted = Arrays.stream(samplesMillis, 0, Math.min(count, SAMPLES)).filter(m -> m < Evidence.Link.CONNECT_MILLIS_MAX).sorted()
                .toArray();
        return sorted.length < 2 ? UNKNOWN : sorted[sorted.length - 2];
    }
}
