package dev.raftd.server.store.kv;

/// Why the store rejected a command without changing anything. The order is part of the snapshot's format.
public enum StoreRefusal {
    /// A put asks to keep the key's current value or lease, but the key does not exist.
    KEY_NOT_FOUND,
    LEASE_NOT_FOUND,
    LEASE_EXISTS,
    /// The revision is older than the last compaction.
    COMPACTED,
    /// The revision does not exist yet.
    FUTURE_REVISION,
    /// The store has reached its quota.
    STORE_FULL,
    /// The client used this request id for another command.
    REQUEST_ID_REUSED,
    /// The session has ended or never existed.
    SESSION_EXPIRED,
    /// The sequence number is so old that the session does not know whether the command was applied.
    SEQUENCE_TOO_OLD,
    /// The compares of a transaction select more than [Evaluation#KEYS_COMPARED_MAX] keys.
    TOO_MANY_COMPARED,
    /// A client has raised the alarm [StoreAlarm.AlarmCause#CORRUPT].
    CORRUPT,
    /// The alarm [StoreAlarm.AlarmCause#NO_SPACE] is active.
    SPACE_ALARM,
    /// [AlarmTable#ALARMS_MAX] alarms with this cause are active.
    TOO_MANY_ALARMS,
    /// The idempotency key's bucket is full; see [IdempotencyTable].
    TOO_MANY_IDEMPOTENCY_KEYS,
    /// See [WriteResult.WriteRefused#auth]. Never remembered for a [RequestId], so that the client can log in again and retry.
    AUTH,
    /// The index has reached the size that the heap of a member can hold.
    INDEX_FULL,
    /// The write would grow a prefix beyond its quota; see [WriteResult.WriteRefused#quota].
    PREFIX_QUOTA,
    LIMIT_NOT_FOUND,
    /// [LimitTable#LIMITS_MAX] limits are set.
    TOO_MANY_LIMITS,
    /// The store is a copy, so only its source can make this change.
    READ_ONLY,
    /// A [FollowCommand] does not find the state or the term that it expects.
    NOT_FOLLOWING,
    /// An event of the source does not follow from the key's previous version in the copy.
    OTHER_HISTORY,
    /// The store lacks acknowledged writes, and no operator has accepted that. Needs [FormatLevel#ROLLBACKS].
    ROLLED_BACK
}
