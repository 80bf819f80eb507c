package dev.raftd.server.network.transport;

import dev.raftd.server.base.task.Backoff;
import dev.raftd.raftpb.Message;
import dev.raftd.server.replica.host.WakeUpBatch;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A second connection beside one stream of messages. While that stream is behind, this one carries copies of the messages that must not
/// wait; see [ExpressRules]. Its failure loses only copies, so it reconnects without a report. Thread-safe.
final class ExpressStream implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExpressStream.class);
    private static final int QUEUED_MESSAGES_MAX = 1_024;
    private static final long QUEUED_BYTES_MAX = 256 << 10;
    /// Proxies and firewalls drop idle connections, some after 30 s.
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final PeerLinkContext context;
    private final LongSupplier aheadBytes;
    private final LongSupplier heardNanos;
    private final SendQueue queue = new SendQueue(QUEUED_MESSAGES_MAX, QUEUED_BYTES_MAX);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable PeerExchange exchange;
    private volatile @Nullable StreamWriter writer;
    private volatile long usedNanos = System.nanoTime();

    /// @param aheadBytes see [StreamWriter#aheadBytes]
    /// @param heardNanos supplies the time at which data from the peer last arrived
    ExpressStream(PeerLinkContext context, LongSupplier aheadBytes, LongSupplier heardNanos) {
        this.context = context;
        this.aheadBytes = aheadBytes;
        this.heardNanos = heardNanos;
    }

    void start() {
        Thread.ofVirtual().name("peer-" + context.name() + "-express").start(this::run);
    }

    /// Sends a copy of the message if it needs one, and returns whether it did. Never blocks.
    boolean copy(Message m) {
        StreamWriter current = writer;
        if (current == null || !ExpressRules.mayOvertake(m)) {
            return false;
        }
        long nowNanos = System.nanoTime();
        boolean isNeeded = ExpressRules.overtakes(m, aheadBytes.getAsLong()) || nowNanos - usedNanos > IDLE_NANOS_MAX;
        if (!isNeeded || !queue.offer(m)) {
            return false;
        }
        usedNanos = nowNanos;
        WakeUpBatch.atEnd(current::flush);
        return true;
    }

    private void run() {
        TransportConfig.LinkLimits limits = context.limits().link();
        Backoff pauseMillis = new Backoff(limits.backoffMillisMin(), limits.backoffMillisMax());
        try {
            do {
                try {
                    stream();
                } catch (IOException e) {
                    LOG.debug("the express stream to peer {} failed: {}", context.name(), e.getMessage());
                }
            } while (!closed.await(pauseMillis.next(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stream() throws IOException {
        try (PeerExchange current = context.dial()) {
            exchange = current;
            if (closed.getCount() == 0 || !context.openStream(current, PeerPaths.EXPRESS, context.handshake()).isContinue()) {
                return;
            }
            queue.accept();
            try (StreamWriter opened = new StreamWriter(current.socket(), queue, context, heardNanos)) {
                writer = opened;
                opened.run();
            } finally {
                writer = null;
                queue.refuse();
            }
        }
    }

    @Override
    public void close() {
        closed.countDown();
        PeerExchange current = exchange;
        if (current != null) {
            current.close();
        }
    }
}
