package dev.raftd.simulation.world;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.Consumer;

/// The bandwidth of one direction between two machines. Connections with data take turns, one segment each, so they get equal shares.
final class Wire {
    static final long UNLIMITED = Long.MAX_VALUE;
    private static final int SEGMENT_BYTES_MIN = 1_460;
    /// A segment of 5 ms is short against a tick, and an event for every packet would be most of a run's work.
    private static final int SEGMENTS_PER_SECOND = 200;

    private final EventQueue events;
    private long bytesPerSecond = UNLIMITED;
    private long busyUntilNanos;

    Wire(EventQueue events) {
        this.events = events;
    }

    void limit(long limitBytesPerSecond) {
        bytesPerSecond = limitBytesPerSecond;
    }

    boolean isLimited() {
        return bytesPerSecond != UNLIMITED;
    }

    /// How long a small message on an idle connection waits for the segments of the others.
    long waitNanos() {
        return Math.max(0, busyUntilNanos - events.nowNanos());
    }

    /// The sending side of one connection. Its bytes leave in order, so a small message waits for a large one before it.
    final class Flow {
        private final Consumer<byte[]> sent;
        private final Queue<byte[]> unsent = new ArrayDeque<>();
        private int offset;
        private boolean isSending;

        /// @param sent receives each segment when it has left. Without a limit, it receives the whole data at once
        Flow(Consumer<byte[]> sent) {
            this.sent = sent;
        }

        void send(byte[] data) {
            if (!isLimited()) {
                sent.accept(data);
                return;
            }
            unsent.add(data);
            if (!isSending) {
                sendSegment();
            }
        }

        private void sendSegment() {
            byte[] data = unsent.peek();
            isSending = data != null;
            if (data == null) {
                return;
            }
            int length = (int) Math.min(data.length - offset, Math.max(SEGMENT_BYTES_MIN, bytesPerSecond / SEGMENTS_PER_SECOND));
            busyUntilNanos = Math.max(busyUntilNanos, events.nowNanos()) + length * RunParameters.SECOND / bytesPerSecond;
            events.at(busyUntilNanos, () -> segmentLeft(data, length));
        }

        private void segmentLeft(byte[] data, int length) {
            if (unsent.isEmpty()) {
                return;
            }
            byte[] segment = Arrays.copyOfRange(data, offset, offset + length);
            offset += length;
            if (offset == data.length) {
                unsent.remove();
                offset = 0;
            }
            sendSegment();
            sent.accept(segment);
        }

        boolean isIdle() {
            return unsent.isEmpty();
        }

        /// Drops the data that has not left. The flow cannot be used again.
        void close() {
            unsent.clear();
        }
    }
}
