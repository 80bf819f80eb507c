package dev.raftd.node;

import java.util.ArrayList;
import java.util.List;

/// Events queued for the loop. Thread-safe.
///
///     completions   never rejected
///     peers         messages, and events about peers; rejected when full
///     requests      all other offered events; rejected when full
///
/// Peers and requests have separate limits, so that a flood of peer messages does not cause client requests to be rejected: a member that
/// was suspended may answer ten thousand heartbeats at once. The loop swaps the filled lists for empty ones, so it holds the lock only
/// briefly.
final class Mailbox {
    private static final class MailboxQueue {
        private List<Event> events = new ArrayList<>();
        private long bytes;
        /// Whether an event has been rejected since the queue was last drained.
        private boolean hasRejected;

        void add(Event event, long size) {
            events.add(event);
            bytes += size;
        }

        List<Event> drain() {
            if (events.isEmpty()) {
                return List.of();
            }
            List<Event> drained = events;
            events = new ArrayList<>();
            bytes = 0;
            hasRejected = false;
            return drained;
        }
    }

    /// All queued events, to be stepped in this order.
    record Mail(List<Event> completions, List<Event> peers, List<Event> requests) {}

    private final int eventsMax;
    private final long bytesMax;
    private final Runnable wake;
    private final MailboxQueue completions = new MailboxQueue();
    private final MailboxQueue peers = new MailboxQueue();
    private final MailboxQueue requests = new MailboxQueue();

    /// @param eventsMax maximum number of events in each bounded queue
    /// @param bytesMax  maximum size of each bounded queue; a larger event is accepted if the queue is empty
    /// @param wake      called whenever an event arrives in an empty queue, even if the other queues are not empty
    Mailbox(int eventsMax, long bytesMax, Runnable wake) {
        this.eventsMax = eventsMax;
        this.bytesMax = bytesMax;
        this.wake = wake;
    }

    boolean offer(Event event) {
        MailboxQueue queue = event.isAboutPeer() ? peers : requests;
        long size = event.sizeBytes();
        boolean wasEmpty;
        synchronized (this) {
            int count = queue.events.size();
            if (count >= eventsMax || count > 0 && queue.bytes + size > bytesMax) {
                queue.hasRejected = true;
                return false;
            }
            wasEmpty = count == 0;
            queue.add(event, size);
        }
        wakeIf(wasEmpty);
        return true;
    }

    void post(Event event) {
        boolean wasEmpty;
        synchronized (this) {
            wasEmpty = completions.events.isEmpty();
            completions.add(event, 0);
        }
        wakeIf(wasEmpty);
    }

    private void wakeIf(boolean wasEmpty) {
        if (wasEmpty) {
            wake.run();
        }
    }

    synchronized boolean isEmpty() {
        return completions.events.isEmpty() && peers.events.isEmpty() && requests.events.isEmpty();
    }

    synchronized Mail drain() {
        return new Mail(completions.drain(), peers.drain(), requests.drain());
    }

    synchronized boolean isFull() {
        return isFull(peers) || isFull(requests);
    }

    private boolean isFull(MailboxQueue queue) {
        return queue.events.size() >= eventsMax || queue.bytes >= bytesMax || queue.hasRejected;
    }

    synchronized int size() {
        return completions.events.size() + peers.events.size() + requests.events.size();
    }
}
