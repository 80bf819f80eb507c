package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.Usage;
import dev.raftd.server.store.mvcc.View;

/// The format levels. A level determines which commands exist, what they do, and what a snapshot contains.
///
/// Each command starts with the level at which it was proposed, and applying it raises the store to that level. Members propose at
/// [#WRITTEN_MIN] or above. The levels below it exist only so that stored logs replay as they were first applied. A release stops at a
/// command or snapshot above its own level, so a leader proposes a higher level only if the members support it.
///
/// To add a kind of command, a field or a table, or to change what a command does:
///
/// 1. Add a level here and make it [#NEWEST], unless the newest level is not released yet.
/// 2. Name the level in [Proposal#levelNeeded], or apply the new behaviour only if the store is at that level: [StoreState#level].
/// 3. Raise the newest version that `DataDir` accepts to [#directoryVersion], and add an archive of the level to the tests.
public final class FormatLevel {
    /// Puts and deletes without history; see [StoreFormat].
    public static final int LEGACY = 1;
    /// Transactions, history, leases, sessions and alarms. An empty store has this level, because the oldest logs start from it.
    public static final int BASE = 2;
    /// Adds users and roles, commands that carry a [Requester], lease checkpoints and the announced limit on the index. It also raises
    /// the number of keys that a transaction may compare.
    public static final int AUTH = 3;
    /// Adds limits on clients and prefixes.
    public static final int LIMITS = 4;
    /// Adds the [Ancestry].
    public static final int TIMELINES = 5;
    /// Adds the [FollowState], and etcd's record of a bumped revision.
    public static final int FOLLOW = 6;
    /// Adds forwarding and the [SwitchAttempt].
    public static final int SWITCH = 7;
    /// Tombstones no longer count towards the quota and the index limit.
    public static final int FREE_TOMBSTONES = 8;
    /// A store that was rolled back refuses changes, and accepting the loss advances its revision. Only such a store reaches this level,
    /// so that all others can return to release 0.6.0.
    public static final int ROLLBACKS = 9;
    /// The lowest level of a new command or snapshot. Every release that can be a peer reads it, whatever level it announces.
    public static final int WRITTEN_MIN = FREE_TOMBSTONES;
    /// The highest level that this release supports.
    public static final int NEWEST = ROLLBACKS;

    private FormatLevel() {}

    /// The level at which a member encodes commands and snapshots.
    public static int toWrite(int storeLevel) {
        return Math.max(storeLevel, WRITTEN_MIN);
    }

    /// The version that marks a data directory at this level.
    public static int directoryVersion(int level) {
        return level - 1;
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
