package dev.raftd.server.network.transport;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Measures the round trip to a peer's process every second, and tests whether full-size packets pass. Thread-safe.
///
/// A proxy accepts a connection itself, so [ConnectTimer] does not see its delay. The stream is no help either, because a request would
/// wait behind the entries. Small and large requests have a connection each, since a lost packet blocks its connection.
final class EchoProbe {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SAMPLES = 4;
    /// The distance is the shortest of this many round trips, so that a burst of load does not change it.
    private static final int DISTANCE_SAMPLES = 15;
    /// The first election waits for the distance, so a new connection gets up to [#SAMPLES] requests at once. A round trip below this
    /// needs no confirmation.
    private static final long NEAR_MILLIS = 3;
    private static final long BURST_MILLIS_MAX = 100;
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

    private record Report(long millis, long atNanos) {}

    private final Echoes small;
    private final Echoes large;
    private final PeerTimeouts timeouts;
    private final boolean isSecure;
    private final BooleanSupplier isUnanswered;
    private final ArrayDeque<Long> samplesMillis = new ArrayDeque<>();
    private final Runnable measured;
    /// A permit sends the next small request early.
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile long shortestMillis = -1;
    private volatile boolean isMeasured;
    private volatile @Nullable Report report;
    private volatile boolean isServed;
    private volatile boolean closed;
    private final AtomicInteger largeLost = new AtomicInteger();
    /// Confined to the probe's thread.
    private int roundsSinceLarge;
    private boolean hasLargeTimedOut;
    private final ArrayDeque<Long> distancesMillis = new ArrayDeque<>();

    /// @param isSecure     whether the connections use TLS
    /// @param isUnanswered whether the peer leaves this member's messages unanswered; called once per round
    /// @param measured     called when [#distanceMillis] has become known
    EchoProbe(Echoes small, Echoes large, PeerTimeouts timeouts, boolean isSecure, BooleanSupplier isUnanswered, Runnable measured) {
        this.measured = measured;
        this.small = small;
        this.large = large;
        this.timeouts = timeouts;
        this.isSecure = isSecure;
        this.isUnanswered = isUnanswered;
    }

    void start(String peer) {
        Thread.ofVirtual().name("peer-" + peer + "-echo").start(this::run);
    }

    /// Called when the peer has accepted a stream.
    void streamAccepted() {
        isServed = true;
        hurry();
    }

    /// Sends a small request now, for the sake of its headers.
    void hurry() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    void close() {
        closed = true;
        small.reportShortage();
        small.close();
        large.close();
    }

    private void run() {
        long nextNanos = System.nanoTime() + PERIOD_NANOS;
        try {
            while (!closed) {
                if (System.nanoTime() - nextNanos >= 0) {
                    nextNanos = System.nanoTime() + PERIOD_NANOS;
                    round();
                }
                if (wakeUps.tryAcquire(nextNanos - System.nanoTime(), TimeUnit.NANOSECONDS) && !closed) {
                    earlyRound();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        small.close();
        large.close();
    }

    void round() {
        long millis = sendSmall();
        if (millis < 0) {
            return;
        }
        add(millis);
        addDistance(millis);
        if (millis <= PROMPT_MILLIS_MAX) {
            checkLargePackets();
        }
    }

    /// Adds no sample, because those must be spread over time.
    void earlyRound() {
        long millis = sendSmall();
        if (millis < 0 || isMeasured) {
            return;
        }
        long bestMillis = millis;
        long totalMillis = 0;
        for (int sent = 1; sent < SAMPLES && bestMillis >= NEAR_MILLIS && totalMillis < BURST_MILLIS_MAX; sent++) {
            millis = sendSmall();
            if (millis < 0) {
                return;
            }
            bestMillis = Math.min(bestMillis, millis);
            totalMillis += millis;
        }
        addDistance(bestMillis);
    }

    /// Returns the round trip; -1 if the request failed.
    private long sendSmall() {
        try {
            if (isServed) {
                return small.roundTripMillis(0, timeouts.handshakeMillis());
            }
        } catch (RejectedException e) {
            // the peer logs each rejection, so wait until it accepts another stream
            isServed = false;
        } catch (IOException e) {
            // the next round connects again
        }
        forget();
        return -1;
    }

    /// Keeps the samples from before an outage: the peer has hardly moved, and a process that has just started responds slowly.
    private void addDistance(long millis) {
        distancesMillis.addLast(millis);
        if (distancesMillis.size() > DISTANCE_SAMPLES) {
            distancesMillis.removeFirst();
        }
        shortestMillis = Collections.min(distancesMillis);
        if (!isMeasured) {
            isMeasured = true;
            measured.run();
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
        isMeasured = false;
        hasLargeTimedOut = false;
        largeLost.set(0);
    }

    /// The shortest recent round trip, because a busy process delays only some of them; -1 if there are too few.
    synchronized long millis() {
        return samplesMillis.size() < SAMPLES ? -1 : Collections.min(samplesMillis);
    }

    /// Like [#millis], but over a longer time, and known sooner; -1 if the last request failed.
    ///
    /// The peer's measurement counts, too. A process that has just started overestimates its round trips by tens of milliseconds on a busy
    /// machine, and in a rolling restart, that is when the next leader is chosen.
    long distanceMillis(long nowNanos) {
        if (!isMeasured) {
            return -1;
        }
        Report last = report;
        return last == null || nowNanos - last.atNanos > DISTANCE_SAMPLES * PERIOD_NANOS
                ? shortestMillis
                : Math.min(shortestMillis, last.millis);
    }

    /// What this member tells the peer; -1 if it has never measured. It leaves out the peer's reports, which would otherwise never expire.
    long shortestMillis() {
        return shortestMillis;
    }

    /// Takes the peer's [#shortestMillis].
    void reported(long millis, long nowNanos) {
        if (millis >= 0) {
            report = new Report(millis, nowNanos);
        }
    }

    /// See [dev.raftd.api.Evidence.PathEvidence#largeLost].
    int largeLost() {
        return largeLost.get();
    }
}
