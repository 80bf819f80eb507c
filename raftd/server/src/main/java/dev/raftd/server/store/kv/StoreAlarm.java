package dev.raftd.server.store.kv;

import java.util.function.LongPredicate;

/// A cluster-wide alarm, active until a client clears it. Clients can raise alarms through etcd's API. A member started by
/// `raftd etcd` raises [AlarmCause#NO_SPACE] when a write exceeds the quota.
///
/// @param member the member id that the client sent, or 0; not validated
public record StoreAlarm(long member, AlarmCause cause) {
    /// The order is part of the format of commands and snapshots.
    public enum AlarmCause {
        /// The store accepts no puts and no leases.
        NO_SPACE,
        /// The store accepts no writes and no leases. Automatic compaction continues.
        CORRUPT
    }

    /// Whether a CORRUPT alarm for this id is the fence of a switch, which has an id that is no member's.
    public static boolean isFence(long id, LongPredicate isMember) {
        return id != 0 && !isMember.test(id);
    }
}
