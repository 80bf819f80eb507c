package dev.raftd.raft;

import dev.raftd.Invariant;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Entries, and possibly a snapshot, that were accepted but have not yet been reported as stored.
///
///     index       offset     offsetInProgress      offset + length
///                 |  being written  |  to be written  |
///
/// 1. `offset <= offsetInProgress <= offset + length`.
/// 2. With a snapshot, `offset > snapshot.index`. If `offset` is at or before the last index of [Storage], the next write truncates the
///    stored log there.
/// 3. Slots that are visible in a returned view are never overwritten (see [Entries]): appending uses the slots from `end` to `limit`, and
///    truncation makes a copy.
final class Unstable {
    private static final Entry[] NO_ENTRIES = {};
    private static final Entries EMPTY_VIEW = new Entries(NO_ENTRIES, 0, 0);
    private static final int CAPACITY_MIN = 4;
    /// Result of [#term] for an index outside the unstable part.
    static final long UNKNOWN = -1;

    private final LogLines log;
    private @Nullable Snapshot snapshot;
    private boolean snapshotInProgress;
    private long offset;
    private long offsetInProgress;
    private Entry[] array = NO_ENTRIES;
    private int start;
    private int end;
    private int limit;
    /// The last returned view, cached because it is requested for each peer, for storage and for applying.
    private Entries view = EMPTY_VIEW;

    Unstable(long offset, LogLines log) {
        this.offset = offset;
        this.offsetInProgress = offset;
        this.log = log;
    }

    Unstable(NodeImage.UnstableImage image, LogLines log) {
        this(image.offset(), log);
        replaceEntries(image.entries());
        offsetInProgress = image.offsetInProgress();
        snapshot = image.snapshot();
        snapshotInProgress = image.snapshotInProgress();
    }

    NodeImage.UnstableImage image() {
        return new NodeImage.UnstableImage(snapshot, snapshotInProgress, offset, offsetInProgress, slice(offset, offset + length()));
    }

    long offset() {
        return offset;
    }

    long offsetInProgress() {
        return offsetInProgress;
    }

    int length() {
        return end - start;
    }

    @Nullable
    Snapshot snapshot() {
        return snapshot;
    }

    boolean snapshotInProgress() {
        return snapshotInProgress;
    }

    /// The last unstable index, [#UNKNOWN] if there is neither an entry nor a snapshot.
    long lastIndex() {
        if (end != start) {
            return offset + length() - 1;
        }
        return snapshot != null ? snapshot.metadata().index() : UNKNOWN;
    }

    /// The term of the unstable entry or snapshot at `index`, otherwise [#UNKNOWN].
    long term(long index) {
        long i = index - offset;
        if (i >= 0 && i < length()) {
            return array[start + (int) i].term();
        }
        return snapshot != null && snapshot.metadata().index() == index ? snapshot.metadata().term() : UNKNOWN;
    }

    boolean hasNextEntries() {
        return offsetInProgress - offset < length();
    }

    /// The entries that are not being written yet.
    List<Entry> nextEntries() {
        return hasNextEntries() ? slice(offsetInProgress, offset + length()) : List.of();
    }

    /// The snapshot that is not being installed yet.
    @Nullable
    Snapshot nextSnapshot() {
        return snapshotInProgress ? null : snapshot;
    }

    /// Marks all entries and the snapshot as being written.
    void acceptInProgress() {
        offsetInProgress = offset + length();
        snapshotInProgress = snapshot != null;
    }

    /// Removes the entries up to `index`, which are now stable. The caller must ensure that no write in progress can overwrite them.
    void stableTo(long term, long index) {
        long found = term(index);
        if (found == UNKNOWN) {
            log.missingFromUnstable(index);
        } else if (index < offset) {
            log.matchedUnstableSnapshot(index);
        } else if (found != term) {
            log.mismatchedUnstable(index, term, found);
        } else {
            drop((int) (index + 1 - offset));
        }
    }

    private void drop(int count) {
        start += count;
        offset += count;
        offsetInProgress = Math.max(offsetInProgress, offset);
        if (start == end) {
            // Release the array, which would otherwise keep the removed entries alive.
            useArray(NO_ENTRIES, 0, 0);
        }
    }

    void stableSnapTo(long index) {
        if (snapshot != null && snapshot.metadata().index() == index) {
            snapshot = null;
            snapshotInProgress = false;
        }
    }

    /// Replaces the entries with a snapshot; the log continues after the snapshot.
    void restore(Snapshot s) {
        offset = s.metadata().index() + 1;
        offsetInProgress = offset;
        useArray(NO_ENTRIES, 0, 0);
        snapshot = s;
        snapshotInProgress = false;
    }

    /// Appends entries, discarding existing ones at or after the first new index. For example, suppose entries 5 to 8 are unstable and 5 to
    /// 7 are being written. Appending 7 keeps 5 and 6 (being written) and adds 7 (to be written).
    void truncateAndAppend(List<Entry> entries) {
        long from = entries.get(0).index();
        if (from == offset + length()) {
            append(entries);
        } else if (from <= offset) {
            log.replaceUnstable(from);
            offset = from;
            offsetInProgress = from;
            replaceEntries(entries);
        } else {
            log.truncateUnstable(from);
            replaceEntries(Entries.concat(slice(offset, from), entries));
            offsetInProgress = Math.min(offsetInProgress, from);
        }
    }

    private void append(List<Entry> entries) {
        if (start == end) {
            replaceEntries(entries);
            return;
        }
        int count = entries.size();
        if (end + count > limit) {
            Entry[] larger = new Entry[Math.max(CAPACITY_MIN, length() * 2 + count)];
            System.arraycopy(array, start, larger, 0, length());
            useArray(larger, 0, length());
        }
        Entries.copy(entries, array, end);
        end += count;
    }

    /// Replaces the contents with these entries. Shares the array of an [Entries] view instead of copying it.
    private void replaceEntries(List<Entry> entries) {
        if (entries instanceof Entries shared) {
            useArray(shared.array, shared.from, shared.to);
            limit = shared.to; // the slots after the view belong to its creator
            view = shared;
        } else {
            Entry[] copy = new Entry[entries.size()];
            Entries.copy(entries, copy, 0);
            useArray(copy, 0, copy.length);
        }
    }

    private void useArray(Entry[] newArray, int newStart, int newEnd) {
        array = newArray;
        start = newStart;
        end = newEnd;
        limit = newArray.length;
        view = EMPTY_VIEW;
    }

    /// The entries `lo <= index < hi`, all of which must be unstable.
    Entries slice(long lo, long hi) {
        Invariant.check(lo <= hi, "invalid unstable.slice %d > %d", lo, hi);
        Invariant.check(lo >= offset && hi <= offset + length(), "unstable.slice[%d,%d) out of bound, offset %d", lo, hi, offset);
        int from = start + (int) (lo - offset);
        int to = start + (int) (hi - offset);
        if (view.from != from || view.to != to) {
            view = new Entries(array, from, to);
        }
        return view;
    }
}
