package dev.raftd.server.store.kv;

import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.mvcc.Usage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a store accepts more data. Each check returns null if it does.
record StoreSpace(Usage usage, int level, Membership membership, boolean hasAlarm) {
    @Nullable
    StoreRefusal check(List<StoreChange> changes) {
        long added = 0;
        long onDisk = 0;
        for (StoreChange change : changes) {
            added += addedBytes(change);
            onDisk += change.after().diskBytes();
        }
        return check(added, onDisk);
    }

    static int addedBytes(StoreChange change) {
        return change.after().isTombstone() ? 0 : change.after().size() + LeaseTable.addedBytes(change);
    }

    /// @param onDisk the part of `added` that does not count towards the index
    @Nullable
    StoreRefusal check(long added, long onDisk) {
        if (added == 0) {
            return null;
        }
        return hasAlarm ? StoreRefusal.SPACE_ALARM : checkLimits(added, onDisk);
    }

    /// Like [#check(long, long)], but ignores the alarm.
    @Nullable
    StoreRefusal checkLimits(long added, long onDisk) {
        long change = added - FormatLevel.uncountedBytes(level, usage);
        long quota = membership.quotaBytes();
        if (quota > 0 && usage.bytes() + change > quota) {
            return StoreRefusal.STORE_FULL;
        }
        long indexMax = membership.indexBytesMax();
        return indexMax > 0 && usage.indexBytes() + change - onDisk > indexMax ? StoreRefusal.INDEX_FULL : null;
    }
}
