package dev.raftd.raft;

import dev.raftd.quorum.AckedIndexer;
import dev.raftd.quorum.JointConfig;
import dev.raftd.raftpb.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads that wait for a quorum to confirm the leadership (thesis, section 6.4).
///
///     reads in this term, in order:   1 2 3 | 4 5 6        confirmed = 3, waiting = 4, 5, 6
///
/// Each heartbeat carries the sequence number of the latest read (here 6). A follower echoes that number in its response, which confirms
/// all reads up to it. The leader assigns the numbers, so two requests with the same context cannot be confused.
final class ReadOnly {
    private static final byte[] NO_CONTEXT = {};

    /// A waiting read.
    ///
    /// @param index the commit index when the read was received
    record ReadIndexRequest(Message request, long index) {}

    private final Deque<ReadIndexRequest> waiting = new ArrayDeque<>();
    private final Map<Long, Long> acks = new TreeMap<>();
    private long confirmed;

    ReadOnly() {}

    ReadOnly(NodeImage.Reads image) {
        image.waiting().forEach(read -> add(read.request(), read.index()));
        acks.putAll(image.acks());
        confirmed = image.confirmed();
    }

    NodeImage.Reads image() {
        List<NodeImage.WaitingRead> reads = waiting.stream().map(w -> new NodeImage.WaitingRead(w.request, w.index)).toList();
        return new NodeImage.Reads(reads, new TreeMap<>(acks), confirmed);
    }

    void add(Message request, long index) {
        waiting.add(new ReadIndexRequest(request, index));
    }

    int size() {
        return waiting.size();
    }

    private long last() {
        return confirmed + waiting.size();
    }

    /// The heartbeat context that covers all waiting reads; empty if there are none.
    byte[] context() {
        return waiting.isEmpty() ? NO_CONTEXT : encoded(last());
    }

    /// Handles a heartbeat response. Ignores contexts that this leader did not send.
    void acknowledge(long from, byte[] context) {
        long number = decoded(context);
        if (number > 0 && number <= last()) {
            acks.merge(from, number, Math::max);
        }
    }

    /// Removes and returns the confirmed reads, in order.
    List<ReadIndexRequest> takeConfirmed(JointConfig voters) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        long number = Math.min(last(), voters.committedIndex(id -> acks.getOrDefault(id, AckedIndexer.UNKNOWN)));
        if (number <= confirmed) {
            return List.of();
        }
        List<ReadIndexRequest> taken = new ArrayList<>();
        while (confirmed < number) {
            taken.add(waiting.remove());
            confirmed++;
        }
        return taken;
    }

    /// Encodes in little-endian order.
    private static byte[] encoded(long number) {
        byte[] bytes = new byte[Long.BYTES];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (number >>> Byte.SIZE * i);
        }
        return bytes;
    }

    private static long decoded(byte[] bytes) {
        if (bytes.length != Long.BYTES) {
            return 0;
        }
        long number = 0;
        for (int i = 0; i < bytes.length; i++) {
            number |= (bytes[i] & 0xffL) << Byte.SIZE * i;
        }
        return number;
    }
}
