package dev.raftd.it.grpc;

import java.util.Arrays;
import java.util.List;

/// The legitimate differences between the responses of raftd and etcd 3.5 to the requests of these tests. `docs/reference/etcd.md` lists those that affect
/// clients, and the differences in limits.
enum KnownDifference {
    // Fields that ComparableForm ignores.

    /// Each cluster and each member has its own id.
    IDS("etcdserverpb.ResponseHeader.cluster_id", "etcdserverpb.ResponseHeader.member_id"),
    /// The number of elections may differ.
    TERM("etcdserverpb.ResponseHeader.raft_term"),
    /// The remaining time of a lease depends on the time of the call. It is compared only if it is -1, for a lease that does not exist.
    REMAINING_TTL("etcdserverpb.LeaseTimeToLiveResponse.TTL"),
    /// etcd 3.5 does not have this field.
    HASH_REVISION("etcdserverpb.HashKVResponse.hash_revision"),
    /// Nor this one, which etcd 3.8 adds.
    LEADER_ID("etcdserverpb.ResponseHeader.leader_id"),
    /// Tokens are random.
    TOKEN("etcdserverpb.AuthenticateResponse.token"),

    // Responses that are normalized or tolerated.

    /// etcd sorts leases by their remaining time and does not sort their keys.
    LEASE_ORDER,
    /// etcd remembers the hashes of its last ten compactions. raftd remembers the last one, and rejects earlier revisions as compacted.
    HASH_OF_EARLIER_COMPACTION,
    /// The servers group revisions into watch responses differently. With past events, etcd's header has the current revision, and raftd's
    /// the revision that the watch has reached.
    WATCH_BATCHES,
    /// raftd's JSON gateway repeats an error's `message` as `error`, the field that clients of older etcd versions read.
    ERROR_FIELD,
    /// etcd 3.5 refuses a hash with the code Unknown and the prefix `auth`. Later versions use the usual errors.
    REFUSAL_OF_A_HASH,

    // Faults of etcd that its flags in these tests prevent.

    /// etcd 3.5 searches one place beyond the end of its buffer of uncommitted writes, and may find an earlier record of a user or a role
    /// there. Depending on the timer of its commits, it then denies even root's requests. [EtcdServer] makes it commit each write.
    OUTDATED_USER,

    // Requests that StepGenerator leaves out.

    /// A transaction with both a delete without an upper bound and a put that keeps a key's value or lease crashes etcd.
    PUT_AFTER_UNBOUNDED_DELETE,
    /// A range with an unknown sort order in a transaction crashes etcd 3.5. Newer versions reject it.
    UNKNOWN_SORT_ORDER,
    /// If a put keeps the value of a missing key and its lease is unknown, etcd reports the first error in a transaction and the second one
    /// outside of it.
    PUT_WITH_TWO_ERRORS,
    /// With a limit and a sort target, but no sort order, etcd selects the first keys by name and then sorts them. raftd sorts all keys
    /// first, as with a sort order.
    LIMIT_WITHOUT_SORT_ORDER,
    /// After the first compaction, etcd rejects a range at a negative revision in a transaction as compacted. raftd reads the current
    /// revision.
    NEGATIVE_REVISION_IN_TRANSACTION,
    /// raftd rejects a watch at a negative revision. etcd does so only since 3.6.6.
    NEGATIVE_WATCH_REVISION,
    /// raftd also answers a progress request on a stream without watches, because no event is missing there.
    PROGRESS_WITHOUT_WATCHES,
    /// etcd rejects a second compaction at revision 0. It discards nothing, so raftd does not record the first one, and accepts both.
    REPEATED_COMPACTION_AT_ZERO,
    /// etcd sorts more than 12 keys with equal values in an arbitrary order. raftd sorts them by key.
    ORDER_OF_TIES,
    /// etcd reads past events up to 0.1 s later than raftd, and cancels the watch if a compaction removes them first.
    WATCH_BEFORE_COMPACTION,

    // Requests that AuthStepGenerator leaves out.

    /// If a role has two ranges with the same key and the second is granted again, etcd adds a third. raftd replaces the second.
    RANGES_WITH_ONE_START,
    /// Whether etcd permits a range that ends before its key depends on unrelated permissions. raftd needs the permission on the key.
    PERMISSION_ON_INVERTED_RANGE,
    /// etcd hashes a new password before it checks the caller, so it reports a password that is too long to any client.
    LONG_PASSWORD_WITHOUT_ROOT,
    /// etcd shows a permission on all keys for the role root only since 3.6.
    PERMISSION_OF_ROLE_ROOT,
    /// etcd reports the auth status to other users than root only since 3.7.
    AUTH_STATUS_WITHOUT_ROOT,
    /// raftd cancels a watch whose user loses READ, and etcd 3.5.30 permits a watch from a readable key to the end.
    WATCH_PERMISSIONS;

    private final List<String> fields;

    /// @param fields full names of the protobuf fields that may differ
    KnownDifference(String... fields) {
        this.fields = List.of(fields);
    }

    static boolean affects(String field) {
        return Arrays.stream(values()).anyMatch(difference -> difference.fields.contains(field));
    }
}
