package dev.raftd.server.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.mvcc.SystemTable;
import dev.raftd.server.mvcc.Usage;
import dev.raftd.server.mvcc.View;

/// The format levels. A level determines which commands exist, what they do, and what a snapshot contains.
///
/// Each command starts with the level at which it was proposed, and applying it raises the store to that level. A release stops at a
/// command or snapshot above its own level, so a leader proposes a higher level only when all members support it.
///
/// To add a kind of command, a field or a table, or to change what a command does:
///
/// 1. Add a level here and make it [#NEWEST], unless the newest level is not released yet.
/// 2. Propose the command, or apply the new behaviour, only if the store is at that level: [StoreState#level].
/// 3. Raise the newest version that `DataDir` accepts to [#directoryVersion], and add an archive of the level to the tests.
public final class FormatLevel {
    /// Release 77fb2349: puts and deletes without history. Its commands and snapshots are only read; see [LegacyReplay].
    public static final int LEGACY = 1;
    /// Release cf918151: transactions, history, leases, sessions and alarms. An empty store has this level.
    public static final int BASE = 2;
    /// Adds lease checkpoints, and raises the number of keys that a transaction may compare.
    public static final int LEASE_CHECKPOINTS = 3;
    /// Adds users and roles, and commands that carry a [Requester]. The same level as [#LEASE_CHECKPOINTS].
    public static final int AUTH = 3;
    /// Adds the limit on the index to a member's announcement. The same level as [#LEASE_CHECKPOINTS].
    public static final int INDEX_LIMITS = 3;
    /// Release 0.3.0: adds limits on clients and prefixes.
    public static final int LIMITS = 4;
    /// Release 0.4.0: adds the [Ancestry]. Only a cluster with a continuous backup needs it.
    public static final int TIMELINES = 5;
    /// Release 0.4.0: adds the [FollowState], and etcd's record of a bumped revision. A store gets this level only from its import.
    public static final int FOLLOW = 6;
    /// Release 0.4.0: adds forwarding and the [SwitchAttempt]. A copy reaches it with the first command for either.
    public static final int SWITCH = 7;
    /// Release 0.6.0: tombstones no longer count towards the quota and the index limit. A cluster reaches it when deleting its keys could
    /// fill the store.
    public static final int FREE_TOMBSTONES = 8;
    /// Release 0.7.0: a store that was rolled back refuses changes, and accepting the loss advances its revision. Only such a store reaches
    /// it.
    public static final int ROLLBACKS = 9;
    /// The level to which every cluster rises. It reaches a higher one only when it needs it, so that it can be rolled back until then.
    public static final int AUTOMATIC_MAX = LEASE_CHECKPOINTS;
    /// The highest level that this release supports.
    public static final int NEWEST = ROLLBACKS;

    private FormatLevel() {}

    /// The level at which a member encodes commands and snapshots. A store at [#LEGACY] skips [#BASE], because release cf918151 misreads
    /// its log and must stop.
    public static int toWrite(int storeLevel) {
        return storeLevel == LEGACY ? BASE + 1 : storeLevel;
    }

    /// The version that marks a data directory at this level. Both 77fb2349 and cf918151 accept only version 1.
    public static int directoryVersion(int level) {
        return Math.max(1, level - 1);
    }

    /// The number in the header of a snapshot at this level.
    static int snapshotFormat(int level) {
        return level + 1;
    }

    /// The part of a store that counts towards neither the quota nor the index limit.
    static long uncountedBytes(int level, Usage usage) {
        return level >= FREE_TOMBSTONES ? usage.tombstoneBytes() : 0;
    }

    static int of(View view) {
        Bytes row = view.row(SystemTable.FORMAT_LEVEL, Bytes.EMPTY);
        return row == null ? BASE : Math.toIntExact(Contents.number(row));
    }

    static void set(Contents contents, int level) {
        contents.set(SystemTable.FORMAT_LEVEL, Bytes.EMPTY, Contents.id(level));
    }
}
