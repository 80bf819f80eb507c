package dev.raftd.server.network.transport;

import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Keeps only the newest connection of each sender. Thread-safe.
///
/// Connections are ordered by the sender's start counter, then by the sequence number in their handshake.
final class ActiveStreams {
    /// An accepted connection.
    static final class PeerStream {
        private final Handshake handshake;
        private final Runnable close;
        private volatile boolean superseded;
        private volatile boolean hasEnded;
        private volatile long arrivedNanos;

        private PeerStream(Handshake handshake, Runnable close) {
            this.handshake = handshake;
            this.close = close;
        }

        long peer() {
            return handshake.from();
        }

        /// Whether a newer connection replaced this one, or the peer is no longer a member. If so, any further data is ignored.
        boolean isSuperseded() {
            return superseded;
        }

        void ended() {
            hasEnded = true;
        }

        void arrived(long nowNanos) {
            arrivedNanos = nowNanos;
        }

        /// Whether the connection is open, and bytes have arrived on it since that time.
        boolean hasFlowedSince(long nanos) {
            return !superseded && !hasEnded && arrivedNanos - nanos >= 0;
        }

        private void supersede() {
            superseded = true;
            close.run();
        }
    }

    private static final class Sender {
        private @Nullable PeerStream newest;
        private long startCount;
        private long sequence;
    }

    private final Map<Long, Sender> senders = new HashMap<>();

    /// Makes the connection the active one; returns null if its handshake is not newer than the last one.
    ///
    /// @param close closes the connection
    synchronized @Nullable PeerStream open(Handshake h, Runnable close) {
        Sender sender = senders.get(h.from());
        if (sender == null) {
            sender = new Sender();
            senders.put(h.from(), sender);
        } else if (!isNewer(h, sender)) {
            return null;
        }
        if (sender.newest != null) {
            sender.newest.supersede();
        }
        sender.startCount = h.incarnation().startCount();
        sender.sequence = h.sequence();
        PeerStream stream = new PeerStream(h, close);
        sender.newest = stream;
        return stream;
    }

    /// Two incarnations with the same start counter never get here, because [KnownPeers] accepts only one of them.
    private static boolean isNewer(Handshake h, Sender sender) {
        return h.incarnation().startCount() == sender.startCount
                ? h.sequence() > sender.sequence
                : h.incarnation().startCount() > sender.startCount;
    }

    /// The newest connection of the process that has sent this handshake; null if there is none.
    synchronized @Nullable PeerStream ofProcess(Handshake h) {
        Sender sender = senders.get(h.from());
        PeerStream newest = sender == null ? null : sender.newest;
        return newest != null && newest.handshake.incarnation().equals(h.incarnation()) ? newest : null;
    }

    synchronized boolean isOpen(long peer) {
        Sender sender = senders.get(peer);
        return sender != null && sender.newest != null && !sender.newest.hasEnded;
    }

    /// Whether the peer's newest stream is from the process with this start id.
    synchronized boolean isFrom(long peer, long startId) {
        Sender sender = senders.get(peer);
        return sender != null && sender.newest != null && sender.newest.handshake.incarnation().startId() == startId;
    }

    /// Closes the connections of peers that are not members any more.
    synchronized void retain(LongPredicate isMember) {
        for (Map.Entry<Long, Sender> e : senders.entrySet()) {
            PeerStream newest = e.getValue().newest;
            if (newest != null && !isMember.test(e.getKey())) {
                newest.supersede();
            }
        }
    }
}
