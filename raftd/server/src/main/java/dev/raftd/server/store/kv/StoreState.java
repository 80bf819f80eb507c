package dev.raftd.server.store.kv;

import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.Usage;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The position, size and members of the store: everything that is available without reading keys. Immutable.
///
/// @param spaceAlarm   whether a NOSPACE alarm is active: the store rejects puts and new leases until a client clears the alarm
/// @param corruptAlarm whether a CORRUPT alarm is active: the store rejects all changes until a client clears the alarm
/// @param level        see [FormatLevel]
/// @param follow       null unless the store is or was a copy
public record StoreState(Position position, Usage usage, Membership membership, long leaseCount, boolean spaceAlarm, boolean corruptAlarm,
        int level, AuthState auth, Ancestry ancestry, @Nullable FollowState follow) {
    /// Version of the algorithm that computes [#hash]. Hashes with different versions cannot be compared.
    public static final int HASH_FORMAT = StateHash.FORMAT;

    /// The store counts as full if at most 1/FULL_DIVISOR of its quota is free, or if the largest request may not fit.
    private static final long FULL_DIVISOR = 50;
    private static final long REQUEST_BYTES = 2 << 20;
    /// With a small quota, at most 1/REQUEST_DIVISOR of it is kept free for the largest request.
    private static final long REQUEST_DIVISOR = 4;

    public long revision() {
        return position.revision();
    }

    /// Whether no key, user or role was ever written, and no lease exists.
    public boolean isUnused() {
        return revision() == Position.EMPTY.revision() && leaseCount == 0 && auth.revision() == AuthState.EMPTY.revision();
    }

    /// Whether the data changes only with that of another cluster.
    public boolean isCopy() {
        return follow != null && follow.isReadOnly();
    }

    /// The last of these losses for which the store must refuse requests; null for none.
    public Ancestry.@Nullable LostChanges lacks(List<Ancestry.LostChanges> losses) {
        return Ancestry.LostChanges.lastOpen(losses, follow, revision());
    }

    /// The index of the last applied entry.
    public long appliedIndex() {
        return position.index();
    }

    /// The state hash. Equal on all members whose stores went through the same states up to the applied index.
    public long hash() {
        return position.hash();
    }

    /// The lowest storage limit of all members; 0 for no limit.
    public long quotaBytes() {
        return membership.quotaBytes();
    }

    /// Whether the store is so close to its quota or to the limit on its index that new data is rejected before it is proposed. A command with a [RequestId], or one
    /// that is already in the log, is rejected only if it actually exceeds the quota.
    public boolean isFull() {
        return isAtQuota() || isIndexFull(membership.indexBytesMax());
    }

    /// The size that counts towards the quota.
    public long countedBytes() {
        return usage.bytes() - FormatLevel.uncountedBytes(level, usage);
    }

    /// The size that counts towards the index limit.
    public long countedIndexBytes() {
        return countedBytes() - usage.diskBytes();
    }

    public boolean isAtQuota() {
        return isAtLimit(countedBytes(), quotaBytes());
    }

    /// @param bytesMax 0 for no limit
    public boolean isIndexFull(long bytesMax) {
        return isAtLimit(countedIndexBytes(), bytesMax);
    }

    /// The limit on the index that a member applies: the lowest of its own and the announced ones. 0 for no limit.
    public long indexBytesMax(long ownBytesMax) {
        long announced = membership.indexBytesMax();
        return announced == 0 || ownBytesMax == 0 ? Math.max(announced, ownBytesMax) : Math.min(announced, ownBytesMax);
    }

    private static boolean isAtLimit(long bytes, long limit) {
        return limit > 0 && bytes >= fullBytes(limit);
    }

    /// The size from which a store with this quota or index limit counts as full.
    public static long fullBytes(long limit) {
        return limit - Math.max(limit / FULL_DIVISOR, Math.min(REQUEST_BYTES, limit / REQUEST_DIVISOR));
    }

    /// The members with their URLs, by id.
    public SortedMap<Long, MemberInfo> members() {
        return membership.members();
    }

    /// Whether the id belongs to a removed member and can never be reused.
    public boolean wasRemoved(long id) {
        return membership.removed().containsKey(id);
    }

    /// The index of the entry that removed the member, 0 if it was not removed.
    public long removedAt(long id) {
        return membership.removed().getOrDefault(id, 0L);
    }
}
