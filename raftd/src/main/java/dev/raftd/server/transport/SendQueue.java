package dev.raftd.server.transport;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Message;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Messages queued for one peer. Limits their number and total size; rejects everything while the peer is disconnected. Thread-safe.
final class SendQueue {
    /// @param bytes the size of the encoded message
    record QueuedMessage(Message message, int bytes) {}

    private final int messagesMax;
    private final long bytesMax;
    private final Queue<QueuedMessage> queue = new ArrayDeque<>();
    private long bytes;
    private boolean accepting = true;

    SendQueue(int messagesMax, long bytesMax) {
        this.messagesMax = messagesMax;
        this.bytesMax = bytesMax;
    }

    /// Returns false if the queue is full or the peer is disconnected.
    synchronized boolean offer(Message m) {
        int size = Codec.sizeOf(m);
        if (!accepting || queue.size() >= messagesMax || bytes + size > bytesMax) {
            return false;
        }
        queue.add(new QueuedMessage(m, size));
        bytes += size;
        return true;
    }

    /// Number of queued messages.
    synchronized int size() {
        return queue.size();
    }

    /// Size of the queued messages.
    synchronized long bytes() {
        return bytes;
    }

    /// The next message, or null if there is none.
    synchronized @Nullable QueuedMessage poll() {
        QueuedMessage next = queue.poll();
        if (next != null) {
            bytes -= next.bytes;
        }
        return next;
    }

    /// Starts accepting messages for a new connection.
    synchronized void accept() {
        accepting = true;
    }

    /// Drops all queued messages and rejects new ones until [#accept].
    ///
    /// @return the number of dropped messages
    synchronized int refuse() {
        int dropped = queue.size();
        queue.clear();
        bytes = 0;
        accepting = false;
        return dropped;
    }
}
