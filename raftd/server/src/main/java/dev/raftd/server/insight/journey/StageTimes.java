package dev.raftd.server.insight.journey;

import org.jspecify.annotations.Nullable;

/// A chunk of slots for consecutive indexes, with one array per recorded value. Allocated on first use.
final class StageTimes {
    static final int BITS = 10;
    static final int SLOTS = 1 << BITS;
    static final int MASK = SLOTS - 1;

    // indexes into `stages`, which has one lane (an array of times by slot) per stage; a time is 0 until the stage is reached
    static final int RECEIVED = 0;
    static final int PROPOSED = 1;
    static final int FORWARDED = 2;
    static final int PROPOSAL_RECEIVED = 3;
    static final int APPEND_RECEIVED = 4;
    static final int APPENDED = 5;
    static final int WRITE_BEGUN = 6;
    static final int SYNCED = 7;
    static final int ACK_SENT = 8;
    static final int COMMITTED = 9;
    static final int APPLIED = 10;
    static final int ANSWERED = 11;
    static final int LANES = 12;

    // kinds of entries
    static final byte OTHER = 0;
    static final byte COMMAND = 1;
    static final byte EMPTY = 2;
    static final byte CONF_CHANGE = 3;
    static final byte CONF_CHANGE_V2 = 4;

    /// 0 for an unused slot.
    final long[] index = new long[SLOTS];
    final long[] term = new long[SLOTS];
    final byte[] kind = new byte[SLOTS];
    /// The key's hash, 0 for none.
    final long[] key = new long[SLOTS];
    /// The revision that the entry has created, 0 for none.
    final long[] revision = new long[SLOTS];
    /// The sender of the MsgProp or MsgApp, 0 for none.
    final long[] from = new long[SLOTS];
    /// The member whose acknowledgement completed the quorum; 0 on followers.
    final long[] committedBy = new long[SLOTS];
    final long[][] stages = new long[LANES][SLOTS];
    /// By column: when the MsgApp was sent, and when it was acknowledged.
    private final long[] @Nullable [] sent = new long[PeerColumns.MAX][];
    private final long[] @Nullable [] acked = new long[PeerColumns.MAX][];
    private int columns;

    /// When the MsgApp with the entry was sent to a peer, 0 if it was not.
    long sentAt(int column, int slot) {
        return at(sent[column], slot);
    }

    /// When the peer's acknowledgement arrived, 0 if it has not.
    long ackedAt(int column, int slot) {
        return at(acked[column], slot);
    }

    private static long at(long @Nullable [] lane, int slot) {
        return lane == null ? 0 : lane[slot];
    }

    /// Whether the slot belongs to this entry.
    boolean has(long i, long t) {
        int s = (int) i & MASK;
        return index[s] == i && term[s] == t;
    }

    /// Clears the slot and assigns it to this entry.
    void assign(long i, long t) {
        int s = (int) i & MASK;
        index[s] = i;
        term[s] = t;
        kind[s] = OTHER;
        key[s] = 0;
        revision[s] = 0;
        from[s] = 0;
        committedBy[s] = 0;
        for (long[] stage : stages) {
            stage[s] = 0;
        }
        for (int c = 0; c < columns; c++) {
            clear(sent[c], s);
            clear(acked[c], s);
        }
    }

    private static void clear(long @Nullable [] lane, int slot) {
        if (lane != null) {
            lane[slot] = 0;
        }
    }

    long[] sent(int column) {
        return lane(sent, column);
    }

    long[] acked(int column) {
        return lane(acked, column);
    }

    private long[] lane(long[] @Nullable [] lanes, int column) {
        long[] lane = lanes[column];
        if (lane == null) {
            lane = new long[SLOTS];
            lanes[column] = lane;
            columns = Math.max(columns, column + 1);
        }
        return lane;
    }

    void release(int column) {
        sent[column] = null;
        acked[column] = null;
    }
}
