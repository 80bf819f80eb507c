package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence;
import dev.raftd.raftpb.Message;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.base.task.Backoff;
import dev.raftd.server.insight.inspect.RecentValues;
import dev.raftd.server.network.tls.HandshakeException;
import dev.raftd.server.replica.host.WakeUpBatch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The outgoing connection to one peer: a queue, and a thread that keeps a stream open. A [StreamWriter] sends the queued messages.
///
///     connecting ── accepted ──> up ── write fails, peer closes, silence ──> down ── pause ──> connecting
///         └───────────────── refused, failed ──────────────────────────────────┘
///
/// Messages are queued while connecting and dropped while down. The peer is reported as unreachable once when the connection goes down,
/// and again for each dropped message. After silence, the link reconnects without a pause and keeps its queue.
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final String CONNECTING = "connecting";
    private static final String SILENT = "silent";
    private static final String REFUSED = "connection_refused";
    /// A member that starts empty at a closed port listens only briefly for its former cluster, before it founds a new one.
    private static final long REFUSED_PAUSE_MILLIS_MAX = 100;
    /// The period over which broken connections are counted.
    private static final int BREAKS_WINDOW_SECONDS = 60;
    /// Several heartbeat intervals, with the default options.
    private static final long UNANSWERED_MILLIS_MIN = 300;
    /// A running peer repeats a rejected handshake every second.
    private static final long UNSUPPORTED_MILLIS = 5_000;

    private final PeerLinkContext context;
    private final SendQueue queue;
    private final SnapshotSender snapshots;
    private final ConnectTimer timer;
    private final EchoProbe echoes;
    private final ArrivalTimer arrivals = new ArrivalTimer();
    /// Whether a message was sent since the last round of the probe.
    private volatile boolean hasSent;
    /// The peer's last report; null if it has sent none since it connected.
    private volatile @Nullable ReceivedDescriptors descriptors;
    private final CountDownLatch closed = new CountDownLatch(1);
    /// A permit ends the pause between two attempts early.
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile @Nullable StreamWriter writer;
    private volatile @Nullable ExpressStream express;
    private volatile @Nullable PeerExchange exchange;
    /// When a message from the peer last arrived, by System.nanoTime.
    private volatile long heardNanos = System.nanoTime();
    /// When the peer's release was last rejected; null if the peer has connected since.
    private volatile @Nullable Long unsupportedNanos;
    /// Confined to the link's thread.
    private boolean wasConnected;
    private boolean reportedUnreachable;
    /// For diagnostics: the last change between up and down, and the last dropped message.
    private volatile LinkStatus status = new LinkStatus(System.nanoTime(), CONNECTING, "");
    private volatile long droppedNanos;
    private volatile boolean hasDropped;
    private final RecentValues breaks = new RecentValues(Long::sum, BREAKS_WINDOW_SECONDS);

    /// @param cause why the link is down; empty if it is up
    private record LinkStatus(long sinceNanos, String cause, String detail) {}

    private record ReceivedDescriptors(Evidence.Descriptors descriptors, long atNanos) {}

    PeerLink(PeerLinkContext context) {
        this.context = context;
        queue = new SendQueue(context.limits().queue().messagesMax(), context.limits().queue().bytesMax());
        snapshots = new SnapshotSender(context);
        timer = new ConnectTimer(context.dialer(), context.url(), context.metrics().roundTrips(context.name()));
        echoes = new EchoProbe(new EchoConnection(context, context.metrics().echoes(context.peer()), this::shortestMillis),
                new EchoConnection(context, _ -> {}, this::shortestMillis), context.dialer().timeouts(), context.url().isSecure(),
                this::isUnanswered, context.receiver()::peerMeasured);
    }

    void start() {
        Thread.ofPlatform().daemon().name("peer-" + context.name()).start(this::run);
    }

    /// Starts measuring how long it takes to connect to the peer, and to get a response from it.
    void startTimer() {
        echoes.start(context.name());
        timer.start(context.name());
    }

    private boolean isUnanswered() {
        boolean isUnanswered = hasSent && millisSince(heardNanos) >= UNANSWERED_MILLIS_MIN;
        hasSent = false;
        return isUnanswered;
    }

    String url() {
        return context.url().toString();
    }

    void send(Message m) {
        if (!hasSent) {
            hasSent = true;
        }
        ExpressStream overtaking = express;
        // reads continue at full speed while a stream is behind, so their originals would fill its queue
        if (overtaking != null && overtaking.copy(m) && queue.isBusy()) {
            return;
        }
        if (!isClosed() && queue.offer(m)) {
            WakeUpBatch.atEnd(this::flush);
            return;
        }
        droppedNanos = System.nanoTime();
        hasDropped = true;
        context.metrics().droppedOut(context.peer(), 1);
        context.receiver().unreachable(context.peer());
    }

    boolean isConnected() {
        return status.cause.isEmpty();
    }

    boolean isBusy() {
        return queue.isBusy();
    }

    private void flush() {
        StreamWriter current = writer;
        if (current != null) {
            current.flush();
        }
    }

    /// The state of this link, for diagnostics. Thread-safe.
    ///
    /// @param exit     how the peer's process ended; null if it sent no notice or has connected since
    /// @param shortage the resource that the peer is short of; null if it sent no notice or the notice has expired
    /// @param exits    how many exits the peer reported recently
    Evidence.Link evidence(Evidence.@Nullable Exit exit, Evidence.@Nullable Shortage shortage, int exits) {
        LinkStatus now = status;
        boolean connected = now.cause.isEmpty();
        return new Evidence.Link(context.peer(), url(), connected, millisSince(now.sinceNanos),
                (int) breaks.at(System.nanoTime()), now.cause,
                now.detail, queue.size(),
                context.limits().queue().messagesMax(), hasDropped ? millisSince(droppedNanos) : -1, timer.millis(),
                new Evidence.PacketLoss(timer.lossPercent(), timer.timeouts(), timer.gaps()), snapshots.progress(),
                exit, shortage, exits, pathEvidence());
    }

    private Evidence.PathEvidence pathEvidence() {
        ReceivedDescriptors last = descriptors;
        return new Evidence.PathEvidence(echoes.millis(), echoes.largeLost(), arrivals.slowest(System.nanoTime()),
                last == null ? null : new Evidence.DescriptorsReport(last.descriptors, millisSince(last.atNanos)));
    }

    static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /// Uses a connection of its own, so that the answer depends neither on the backoff nor on an attempt that started earlier.
    void probe(Runnable refused) {
        Thread.ofVirtual().name("peer-probe").start(() -> {
            if (PortProbe.isRefused(context.dialer(), context.url())) {
                refused.run();
            }
        });
    }

    void sendSnapshot(Message m) {
        snapshots.send(m);
    }

    void heard(long nowNanos) {
        heardNanos = nowNanos;
        timer.heard(nowNanos);
    }

    void restartSilenceTimer() {
        heardNanos = System.nanoTime();
    }

    void reported(Evidence.Descriptors report) {
        descriptors = new ReceivedDescriptors(report, System.nanoTime());
    }

    long roundTripMillis() {
        return echoes.distanceMillis(System.nanoTime());
    }

    private long shortestMillis() {
        return echoes.shortestMillis();
    }

    void reportedRoundTrip(long millis) {
        echoes.reported(millis, System.nanoTime());
    }

    void announce() {
        echoes.hurry();
    }

    /// Called after data on the peer's stream of messages was processed.
    void arrived(ArrivalTimer.PartialFrame frame) {
        arrivals.arrived(frame, System.nanoTime());
    }

    /// The peer has connected to this member, so it is running and the next attempt need not wait for the backoff.
    void peerConnected() {
        unsupportedNanos = null;
        arrivals.restart();
        descriptors = null;
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    /// The peer's handshake has shown an unsupported release. The link stays down while such handshakes arrive, so that the peer does not
    /// follow this member.
    void peerIsUnsupported() {
        unsupportedNanos = System.nanoTime();
        closeExchange();
    }

    private boolean isPeerUnsupported() {
        Long nanos = unsupportedNanos;
        return nanos != null && millisSince(nanos) < UNSUPPORTED_MILLIS;
    }

    void close() {
        closed.countDown();
        wakeUps.release();
        timer.close();
        echoes.close();
        snapshots.close();
        closeExchange();
    }

    private void closeExchange() {
        PeerExchange current = exchange;
        if (current != null) {
            current.close();
        }
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void run() {
        Backoff pauseMillis = new Backoff(context.limits().link().backoffMillisMin(), context.limits().link().backoffMillisMax());
        try {
            while (!isClosed()) {
                queue.accept();
                wasConnected = false;
                DisconnectReason reason = attempt();
                if (isClosed()) {
                    return;
                }
                markDisconnected(reason);
                if (reason.cause.equals(SILENT)) {
                    // the peer may only have ignored requests for pre-votes, and the next message may be the one that it answers
                    report(reason.detail);
                    continue;
                }
                context.metrics().droppedOut(context.peer(), queue.refuse());
                report(reason.detail);
                pause(Math.min(pauseMillis.next(), reason.cause.equals(REFUSED) ? REFUSED_PAUSE_MILLIS_MAX : Long.MAX_VALUE));
                if (wasConnected) {
                    pauseMillis.reset();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Always waits for the shortest backoff, so that two members whose connections keep breaking do not wake each other in a busy loop.
    private void pause(long millis) throws InterruptedException {
        long millisMin = context.limits().link().backoffMillisMin();
        if (!closed.await(millisMin, TimeUnit.MILLISECONDS)) {
            boolean _ = wakeUps.tryAcquire(millis - millisMin, TimeUnit.MILLISECONDS);
        }
    }

    /// Why a connection ended.
    private record DisconnectReason(String cause, String detail) {}

    /// Marks the link as down; keeps the original time if it was down before.
    private void markDisconnected(DisconnectReason reason) {
        LinkStatus before = status;
        boolean isNewOutage = before.cause.isEmpty() || before.cause.equals(CONNECTING);
        if (wasConnected) {
            breaks.add(1, System.nanoTime());
        }
        status = new LinkStatus(isNewOutage ? System.nanoTime() : before.sinceNanos, reason.cause, reason.detail);
    }

    private void report(String why) {
        if (reportedUnreachable && !wasConnected) {
            return;
        }
        reportedUnreachable = true;
        LOG.info("disconnected from peer {} at {}: {}", context.name(), context.url(), why);
        context.receiver().unreachable(context.peer());
    }

    /// Opens a connection and uses it until it ends. An unexpected error ends only the connection, not the link.
    private DisconnectReason attempt() {
        try {
            DisconnectReason reason = stream();
            return isPeerUnsupported()
                    ? new DisconnectReason("unsupported_release", PeerRejection.unsupportedRelease(context.peer()))
                    : reason;
        } catch (RuntimeException | Error e) {
            Uncaught.haltIfBroken(e);
            LOG.error("the connection to peer {} failed", context.name(), e);
            return new DisconnectReason("internal_error", e.toString());
        }
    }

    /// Returns why the connection ended.
    private DisconnectReason stream() {
        try (PeerExchange current = context.dial()) {
            exchange = current;
            if (isClosed() || isPeerUnsupported()) {
                return new DisconnectReason("closed", "closed");
            }
            PeerExchange.Response response = context.openStream(current, PeerPaths.STREAM,
                    context.handshake().add(PeerPaths.KNOWS_EXPRESS, 1));
            if (!response.isContinue()) {
                return new DisconnectReason(PeerLinkContext.cause(response), context.refusal(response));
            }
            echoes.streamAccepted();
            try (StreamWriter opened = new StreamWriter(current.socket(), queue, context, () -> heardNanos);
                    ExpressStream beside = new ExpressStream(context, opened::aheadBytes, () -> heardNanos)) {
                if (response.headers().contains(PeerPaths.KNOWS_EXPRESS)) {
                    beside.start();
                    express = beside;
                }
                markConnected();
                writer = opened;
                opened.run();
            } finally {
                writer = null;
                express = null;
            }
            throw new IOException("the connection was closed");
        } catch (IOException e) {
            return new DisconnectReason(cause(e), Objects.requireNonNullElse(e.getMessage(), "the connection was closed"));
        }
    }

    private static String cause(IOException e) {
        return switch (e) {
            case HandshakeException tls -> tls.code();
            case ConnectException refused -> REFUSED;
            case UnknownHostException unknown -> "unknown_host";
            case StreamWriter.SilentPeerException silent -> SILENT;
            case InterruptedIOException timeout -> "no_answer";
            default -> "connection_broken";
        };
    }

    private void markConnected() {
        wasConnected = true;
        status = new LinkStatus(System.nanoTime(), "", "");
        reportedUnreachable = false;
        heardNanos = System.nanoTime();
        LOG.info("connected to peer {} at {}", context.name(), context.url());
    }
}
