package dev.raftd.server.insight.journey;

import java.util.Arrays;

/// The MsgApps received in this turn, kept until their entries are appended. Confined to the raft loop.
final class ReceivedAppends {
    private static final int FIELDS = 4;

    /// First index, last index, sender and time of each message.
    private long[] values = new long[16 * FIELDS];
    private int count;
    /// The last match. Entries are looked up in order, so the next one is usually in the same message.
    private int lastMatch;

    void add(long first, long last, long from, long nanos) {
        int offset = count++ * FIELDS;
        if (offset == values.length) {
            values = Arrays.copyOf(values, values.length * 2);
        }
        values[offset] = first;
        values[offset + 1] = last;
        values[offset + 2] = from;
        values[offset + 3] = nanos;
    }

    /// A message that contained the index, usually the first one; -1 if there is none.
    int of(long index) {
        if (lastMatch < count && contains(lastMatch, index)) {
            return lastMatch;
        }
        for (int i = 0; i < count; i++) {
            if (contains(i, index)) {
                lastMatch = i;
                return i;
            }
        }
        return -1;
    }

    private boolean contains(int message, long index) {
        return values[message * FIELDS] <= index && index <= values[message * FIELDS + 1];
    }

    long from(int message) {
        return values[message * FIELDS + 2];
    }

    long nanos(int message) {
        return values[message * FIELDS + 3];
    }

    void clear() {
        count = 0;
        lastMatch = 0;
    }
}
