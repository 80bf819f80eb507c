package dev.raftd.server.network.transport;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Measures the round trip to a peer's process every second, and tests whether full-size packets pass. Thread-safe.
///
/// A proxy accepts a connection itself, so [ConnectTimer] does not see its delay. The stream is no help either, because a request would
/// wait behind the entries. Small and large requests have a connection each, since a lost packet blocks its connection.
final class EchoProbe {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SAMPLES = 4;
    private static final long SMALL_TIMEOUT_MILLIS = 5_000;
    private static final long LARGE_TIMEOUT_MILLIS = 1_500;
    /// On a slower path, a large request may time out although none of its packets is lost.
    private static final long PROMPT_MILLIS_MAX = LARGE_TIMEOUT_MILLIS / 5;
    /// While the peer answers this member's messages, only one in this many rounds sends a large request.
    private static final int LARGE_ROUNDS = 10;

    /// The peer responded with an error.
    static final class RejectedException extends IOException {
        private static final long serialVersionUID = 1L;

        RejectedException(int status) {
            super("HTTP status " + status);
        }
    }

    /// A connection that echoes requests.
    interface Echoes {
        /// Connects if necessary; that time is not part of the result.
        ///
        /// @throws SocketTimeoutException if the peer does not respond
        /// @throws RejectedException      if it rejects the request
        long roundTripMillis(int bodyBytes, long timeoutMillis) throws IOException;

        /// Tells the peer if this process is out of file descriptors. Does not wait.
        void reportShortage();

        void close();
    }

    private final Echoes small;
    private final Echoes large;
    private final boolean isSecure;
    private final BooleanSupplier isUnanswered;
    private final ArrayDeque<Long> samplesMillis = new ArrayDeque<>();
    private volatile boolean isServed;
    private volatile boolean closed;
    private final AtomicInteger largeLost = new AtomicInteger();
    /// Confined to the probe's thread.
    private int roundsSinceLarge;
    private boolean hasLargeTimedOut;

    /// @param isSecure     whether the connections use TLS
    /// @param isUnanswered whether the peer leaves this member's messages unanswered; called once per round
    EchoProbe(Echoes small, Echoes large, boolean isSecure, BooleanSupplier isUnanswered) {
        this.small = small;
        this.large = large;
        this.isSecure = isSecure;
        this.isUnanswered = isUnanswered;
    }

    void start(String peer) {
        Thread.ofVirtual().name("peer-" + peer + "-echo").start(this::run);
    }

    /// Called when the peer has accepted a stream.
    void streamAccepted() {
        isServed = true;
    }

    void close() {
        closed = true;
        small.reportShortage();
        small.close();
        large.close();
    }

    private void run() {
        long nextNanos = System.nanoTime() + PERIOD_NANOS;
        while (!closed) {
            if (System.nanoTime() - nextNanos >= 0) {
                nextNanos = System.nanoTime() + PERIOD_NANOS;
                round();
            }
            LockSupport.parkNanos(nextNanos - System.nanoTime());
        }
        small.close();
        large.close();
    }

    void round() {
        if (!isServed) {
            forget();
            return;
        }
        try {
            long millis = small.roundTripMillis(0, SMALL_TIMEOUT_MILLIS);
            add(millis);
            if (millis <= PROMPT_MILLIS_MAX) {
                checkLargePackets();
            }
        } catch (RejectedException e) {
            // the peer logs each rejection, so wait until it accepts another stream
            isServed = false;
            forget();
        } catch (IOException e) {
            forget();
        }
    }

    /// A timeout counts only after the next small request has succeeded, because an outage causes timeouts, too.
    private void checkLargePackets() {
        if (hasLargeTimedOut) {
            largeLost.incrementAndGet();
        }
        boolean isDue = isUnanswered.getAsBoolean() || hasLargeTimedOut || ++roundsSinceLarge >= LARGE_ROUNDS;
        if (isDue) {
            roundsSinceLarge = 0;
            hasLargeTimedOut = largeTimesOut();
            if (!hasLargeTimedOut) {
                largeLost.set(0);
            }
        }
    }

    private boolean largeTimesOut() {
        try {
            // a firewall or a lack of descriptors can block new connections, whatever the size of their packets
            large.roundTripMillis(0, LARGE_TIMEOUT_MILLIS);
        } catch (IOException e) {
            // the certificates in a TLS handshake fill a packet, too
            return isSecure && hasLargeTimedOut && e instanceof SocketTimeoutException;
        }
        try {
            large.roundTripMillis(EchoRequest.BODY_BYTES_MAX, LARGE_TIMEOUT_MILLIS);
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    private synchronized void add(long millis) {
        samplesMillis.addLast(millis);
        if (samplesMillis.size() > SAMPLES) {
            samplesMillis.removeFirst();
        }
    }

    private synchronized void forget() {
        samplesMillis.clear();
        hasLargeTimedOut = false;
        largeLost.set(0);
    }

    /// The shortest recent round trip, because a busy process delays only some of them; -1 if there are too few.
    synchronized long millis() {
        return samplesMillis.size() < SAMPLES ? -1 : Collections.min(samplesMillis);
    }

    /// See [dev.raftd.api.Evidence.PathEvidence#largeLost].
    int largeLost() {
        return largeLost.get();
    }
}
