package dev.raftd.server.network.transport;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Messages queued for one peer. Limits their number and total size; rejects everything while the peer is disconnected. Thread-safe.
///
/// Every read causes a heartbeat. Behind a slow link, these would fill the queue, and the leader would send everything in flight again after
/// each loss. So a new heartbeat replaces the queued one, whose commit index and reads it includes.
public final class SendQueue {
    /// Enough to keep a fast link working between two turns of the raft loop.
    private static final long BUSY_BYTES = 1 << 20;

    /// @param bytes the size of the encoded message
    public record QueuedMessage(Message message, int bytes) {}

    private final int messagesMax;
    private final long bytesMax;
    private final Queue<QueuedMessage> queue = new ArrayDeque<>();
    /// Is sent in the place of the only heartbeat in the queue; null if there is none.
    private @Nullable QueuedMessage heartbeat;
    private long bytes;
    private boolean accepting = true;

    public SendQueue(int messagesMax, long bytesMax) {
        this.messagesMax = messagesMax;
        this.bytesMax = bytesMax;
    }

    /// Returns false if the queue is full or the peer is disconnected.
    public synchronized boolean offer(Message m) {
        int size = Codec.sizeOf(m);
        QueuedMessage queued = new QueuedMessage(m, size);
        boolean isHeartbeat = m.type() == MessageType.MSG_HEARTBEAT;
        if (isHeartbeat && heartbeat != null) {
            bytes += size - heartbeat.bytes;
            heartbeat = queued;
            return true;
        }
        if (!accepting || queue.size() >= messagesMax || bytes + size > bytesMax) {
            return false;
        }
        queue.add(queued);
        heartbeat = isHeartbeat ? queued : heartbeat;
        bytes += size;
        return true;
    }

    /// See [dev.raftd.server.replica.host.Transport#isBusy].
    public synchronized boolean isBusy() {
        return !accepting || bytes >= BUSY_BYTES || 2 * queue.size() >= messagesMax;
    }

    /// Number of queued messages.
    public synchronized int size() {
        return queue.size();
    }

    /// Size of the queued messages.
    synchronized long bytes() {
        return bytes;
    }

    /// The next message, or null if there is none.
    public synchronized @Nullable QueuedMessage poll() {
        QueuedMessage next = queue.poll();
        if (next != null && next.message.type() == MessageType.MSG_HEARTBEAT) {
            next = heartbeat;
            heartbeat = null;
        }
        if (next != null) {
            bytes -= next.bytes;
        }
        return next;
    }

    /// Like [#poll()], and reports the message's size before another thread can see that the queue lacks it.
    synchronized @Nullable QueuedMessage poll(IntConsumer taken) {
        QueuedMessage next = poll();
        if (next != null) {
            taken.accept(next.bytes);
        }
        return next;
    }

    /// Starts accepting messages for a new connection.
    public synchronized void accept() {
        accepting = true;
    }

    /// Drops all queued messages and rejects new ones until [#accept].
    ///
    /// @return the number of dropped messages
    public synchronized int refuse() {
        int dropped = queue.size();
        queue.clear();
        heartbeat = null;
        bytes = 0;
        accepting = false;
        return dropped;
    }
}
