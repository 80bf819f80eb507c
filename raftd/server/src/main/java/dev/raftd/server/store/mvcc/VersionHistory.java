package dev.raftd.server.store.mvcc;

import dev.raftd.Invariant;
import dev.raftd.server.store.mvcc.KeySizes.RangeSize;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The versions of a key that has more than one: an immutable list, oldest first.
///
/// A list shares its array with the shorter lists that it was made from, so adding a version copies nothing. Most keys have a single
/// version; their slot in the tree holds that version's array instead of a list. The static methods accept both kinds of slot.
final class VersionHistory {
    /// The [#dueRevision] of a slot from which no compaction drops anything.
    static final long NEVER = Long.MAX_VALUE;

    /// The first `size` elements never change.
    private final byte[][] versions;
    private final int size;
    /// Stored here, so that a compaction does not have to read the versions of keys that it leaves unchanged.
    private final long dueRevision;
    /// The sum of the versions' [KeyVersion#size].
    private final long bytes;

    private VersionHistory(byte[][] versions, int size, long dueRevision, long bytes) {
        this.versions = versions;
        this.size = size;
        this.dueRevision = dueRevision;
        this.bytes = bytes;
    }

    private static VersionHistory of(long bytes, byte[]... versions) {
        long afterOldest = KeyVersion.modRevision(versions[0]) + 1;
        long dueRevision = KeyVersion.isTombstone(versions[0]) ? afterOldest : Math.max(afterOldest, KeyVersion.modRevision(versions[1]));
        return new VersionHistory(versions, versions.length, dueRevision, bytes);
    }

    /// The slot after a version was added to it. Each slot may be extended only once.
    static Object plus(@Nullable Object slot, byte[] version) {
        if (slot == null) {
            return version;
        }
        if (slot instanceof VersionHistory history) {
            return history.plus(version);
        }
        return of(bytes(slot) + KeyVersion.size(version), (byte[]) slot, version);
    }

    private VersionHistory plus(byte[] version) {
        byte[][] array = size < versions.length ? versions : Arrays.copyOf(versions, 2 * size);
        Invariant.check(array[size] == null, "the version history was extended twice at position %d", size);
        array[size] = version;
        return new VersionHistory(array, size + 1, dueRevision, bytes + KeyVersion.size(version));
    }

    static byte[] newest(Object slot) {
        return slot instanceof VersionHistory history ? history.versions[history.size - 1] : (byte[]) slot;
    }

    /// The version or tombstone that was current at a revision, or null if the key had none yet.
    static byte @Nullable [] at(Object slot, long revision) {
        byte[] newest = newest(slot);
        if (KeyVersion.modRevision(newest) <= revision) {
            return newest;
        }
        if (slot instanceof VersionHistory history) {
            int count = history.countUpTo(revision);
            return count == 0 ? null : history.versions[count - 1];
        }
        return null;
    }

    /// 1 if the key exists, or else 0.
    static int live(Object slot) {
        return KeyVersion.isTombstone(newest(slot)) ? 0 : 1;
    }

    /// 1 if the key existed at a revision, or else 0.
    static int live(Object slot, long revision) {
        byte[] version = at(slot, revision);
        return version == null || KeyVersion.isTombstone(version) ? 0 : 1;
    }

    /// The number of versions up to a revision.
    private int countUpTo(long revision) {
        int from = 0;
        int to = size;
        while (from < to) {
            int middle = from + to >>> 1;
            if (KeyVersion.modRevision(versions[middle]) <= revision) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    /// The number of versions in a slot.
    static int size(@Nullable Object slot) {
        return slot instanceof VersionHistory history ? history.size : slot == null ? 0 : 1;
    }

    /// The size of all versions in a slot.
    static long bytes(Object slot) {
        return slot instanceof VersionHistory history ? history.bytes : KeyVersion.size((byte[]) slot);
    }

    /// The size of the newest version, or 0 if the key is deleted.
    static int liveBytes(Object slot) {
        byte[] newest = newest(slot);
        return KeyVersion.isTombstone(newest) ? 0 : KeyVersion.size(newest);
    }

    /// The size of the versions that count in [Usage]. A tombstone at the compacted revision is kept for watches, but does not count.
    static RangeSize countedSize(Object slot, long compacted) {
        int versions = size(slot);
        long bytes = bytes(slot);
        if (dueRevision(slot) <= compacted + 1) {
            if (!(slot instanceof VersionHistory history)) {
                return RangeSize.NONE; // a single version is due only if it is a tombstone
            }
            int first = history.countUpTo(compacted) - live(slot, compacted);
            versions -= first;
            bytes = history.bytesFrom(first);
        }
        return new RangeSize(live(slot), liveBytes(slot), versions - live(slot), bytes - liveBytes(slot));
    }

    /// The memory of a slot's `count` oldest versions; `count` must be at least 1.
    static long oldestBytes(Object slot, int count) {
        if (!(slot instanceof VersionHistory history)) {
            return KeyVersion.heapSize((byte[]) slot);
        }
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += KeyVersion.heapSize(history.versions[i]);
        }
        return bytes;
    }

    /// The lowest revision at which a compaction drops a version from the slot, or [#NEVER].
    static long dueRevision(Object slot) {
        if (slot instanceof VersionHistory history) {
            return history.dueRevision;
        }
        return KeyVersion.isTombstone((byte[]) slot) ? KeyVersion.modRevision((byte[]) slot) + 1 : NEVER;
    }

    /// The slot after a compaction: unchanged if nothing is dropped, null if everything is dropped.
    static @Nullable Object compact(Object slot, long revision) {
        if (slot instanceof VersionHistory history) {
            int dropped = history.dropped(revision);
            return switch (history.size - dropped) {
                case 0 -> null;
                case 1 -> newest(slot);
                default -> dropped == 0 ? slot : history.from(dropped);
            };
        }
        return isDropped((byte[]) slot, revision) ? null : slot;
    }

    private VersionHistory from(int first) {
        return of(bytesFrom(first), Arrays.copyOfRange(versions, first, size));
    }

    /// Reads only the versions before `first`, so that a compaction does not read those that it keeps.
    private long bytesFrom(int first) {
        long rest = bytes;
        for (int i = 0; i < first; i++) {
            rest -= KeyVersion.size(versions[i]);
        }
        return rest;
    }

    /// The number of versions that a compaction drops. The newest version below `revision` is kept, unless it is a tombstone or was
    /// replaced at `revision`.
    private int dropped(long revision) {
        int below = countUpTo(revision - 1);
        boolean isReplaced = below < size && KeyVersion.modRevision(versions[below]) == revision;
        return below == 0 || isReplaced || KeyVersion.isTombstone(versions[below - 1]) ? below : below - 1;
    }

    private static boolean isDropped(byte[] only, long revision) {
        return KeyVersion.isTombstone(only) && KeyVersion.modRevision(only) < revision;
    }

    /// The versions at or after a revision, without copying them.
    static List<byte[]> since(Object slot, long revision) {
        if (KeyVersion.modRevision(newest(slot)) < revision) {
            return List.of();
        }
        return slot instanceof VersionHistory history
                ? Arrays.asList(history.versions).subList(history.countUpTo(revision - 1), history.size)
                : List.<byte[]>of((byte[]) slot);
    }

    /// The versions that a compaction keeps, without copying them.
    static List<byte[]> kept(Object slot, long compacted) {
        if (slot instanceof VersionHistory history) {
            return Arrays.asList(history.versions).subList(history.dropped(compacted), history.size);
        }
        return isDropped((byte[]) slot, compacted) ? List.of() : List.<byte[]>of((byte[]) slot);
    }

    /// Visits the versions that a compaction keeps.
    static boolean visit(Object slot, long compacted, Visitor<byte[]> visitor) {
        if (slot instanceof VersionHistory history) {
            for (int i = history.dropped(compacted); i < history.size; i++) {
                if (!visitor.visit(history.versions[i])) {
                    return false;
                }
            }
            return true;
        }
        return isDropped((byte[]) slot, compacted) || visitor.visit((byte[]) slot);
    }
}
