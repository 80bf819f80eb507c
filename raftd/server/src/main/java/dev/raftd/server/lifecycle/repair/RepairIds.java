package dev.raftd.server.lifecycle.repair;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// The ids that the leader gives to repaired and joining members. They are stored, so the layout must not change.
///
///     id = 0 (1 bit), 1 (1 bit), CRC32C of the peer URL (lowest 28 bits), seconds since 1970 (34 bits)
public final class RepairIds {
    private static final int TIME_BITS = 34;
    private static final int HASH_BITS = 28;
    /// The ids that a leader suggests to an operator have a time below this, which no clock shows.
    private static final long SUGGESTED_SECONDS = 10_000;

    private RepairIds() {}

    static long of(String peerUrl, long seconds) {
        CRC32C hash = new CRC32C();
        hash.update(peerUrl.getBytes(StandardCharsets.UTF_8));
        long tag = (1L << HASH_BITS) | (hash.getValue() & ((1L << HASH_BITS) - 1));
        return (tag << TIME_BITS) | seconds(seconds);
    }

    /// Whether a leader created the id for a member at this URL.
    public static boolean isFor(String peerUrl, long id) {
        return of(peerUrl, seconds(id)) == id;
    }

    /// Whether a leader proposed the id itself, for a member at this URL.
    static boolean wasOffered(String peerUrl, long id) {
        return isFor(peerUrl, id) && seconds(id) >= SUGGESTED_SECONDS;
    }

    static long seconds(long id) {
        return id & ((1L << TIME_BITS) - 1);
    }

    /// Whether `id` was given to the member at this URL after it had `formerId`.
    public static boolean succeeds(String peerUrl, long id, long formerId) {
        return isFor(peerUrl, id) && (!isFor(peerUrl, formerId) || id > formerId);
    }
}
