package dev.raftd.server.network.transport;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Message;

/// Decides which messages overtake the data in a peer's stream, as copies on the [ExpressStream].
public final class ExpressRules {
    /// With this much in transit, a stream is behind. A link of 1 Mbit/s needs a quarter of a second for it.
    public static final int BEHIND_BYTES = 32 << 10;
    /// A larger message, such as a batch of thousands of lease renewals, is data itself.
    private static final int MESSAGE_BYTES_MAX = BEHIND_BYTES / 2;

    private ExpressRules() {}

    /// @param aheadBytes what is queued or sent on the stream, and not known to have arrived
    public static boolean overtakes(Message m, long aheadBytes) {
        return aheadBytes >= BEHIND_BYTES && mayOvertake(m);
    }

    /// These messages may arrive twice and in any order. An append that overtook another would be rejected, and both would be sent again.
    static boolean mayOvertake(Message m) {
        return switch (m.type()) {
            case MSG_HEARTBEAT, MSG_HEARTBEAT_RESP, MSG_PRE_VOTE, MSG_PRE_VOTE_RESP, MSG_VOTE, MSG_VOTE_RESP -> true;
            case MSG_READ_INDEX, MSG_READ_INDEX_RESP -> Codec.sizeOf(m) <= MESSAGE_BYTES_MAX;
            case MSG_APP, MSG_APP_RESP, MSG_PROP, MSG_SNAP, MSG_TRANSFER_LEADER, MSG_TIMEOUT_NOW -> false;
            case MSG_HUP, MSG_BEAT, MSG_UNREACHABLE, MSG_SNAP_STATUS, MSG_CHECK_QUORUM, MSG_FORGET_LEADER -> false;
            case MSG_STORAGE_APPEND, MSG_STORAGE_APPEND_RESP, MSG_STORAGE_APPLY, MSG_STORAGE_APPLY_RESP -> false;
        };
    }
}
