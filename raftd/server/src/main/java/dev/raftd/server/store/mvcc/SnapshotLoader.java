package dev.raftd.server.store.mvcc;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds a store from the rows and versions of a [View], in the order in which the view visits them. This needs no searches, so it is much
/// faster than repeating the writes.
///
/// Throws an `IllegalArgumentException` for versions that are out of order, and for versions that a view would not return.
public final class SnapshotLoader {
    private static final int DIGIT_BITS = 11;
    private static final int EVENTS_MIN = 1024;
    /// Sorts before every valid key.
    private static final byte[] EMPTY_KEY = KeyVersion.tombstone(Bytes.EMPTY, 0, 0).array();

    private final Position position;
    private final KeyTree rows = new KeyTree();
    private final KeyTree.TreeBuilder keys = new KeyTree.TreeBuilder();
    private Usage usage = Usage.EMPTY;
    private long keysHash;
    private long heldBytes;
    private boolean hasValuesOnDisk;
    /// The versions of the current key so far.
    private @Nullable Object slot;
    /// Versions at or above the compacted revision, in key order.
    private final List<byte[]> events = new ArrayList<>();
    /// For each of these events: its revision minus the compacted one, its sub-revision, and its size for [EventLog#released].
    private long[] revisions = new long[EVENTS_MIN];
    private long[] subs = new long[EVENTS_MIN];
    private int[] released = new int[EVENTS_MIN];

    public SnapshotLoader(Position position) {
        this.position = position;
        if (position.compacted() < 0 || position.compacted() > position.revision()) {
            throw new IllegalArgumentException("compacted revision " + position.compacted() + " at revision " + position.revision());
        }
    }

    public void set(SystemTable table, Bytes id, Bytes row) {
        int change = MemoryVersions.set(rows, table, id, row);
        usage = usage.changeRow(change);
        heldBytes += change;
    }

    public void add(KeyVersion version) {
        startKeyIfNew(version);
        byte[] before = slot == null ? null : VersionHistory.newest(slot);
        requireNext(version, before);
        int size = before == null || KeyVersion.isTombstone(before) ? 0 : KeyVersion.size(before);
        if (version.modRevision() > position.compacted()) {
            countCompacted();
            require(size > 0 || !version.isTombstone(), version, "deletes nothing");
            usage = version.isTombstone() ? usage.delete(version.size(), size) : usage.put(version.array(), size);
        }
        if (version.modRevision() >= position.compacted()) {
            addEvent(version, size);
        }
        slot = VersionHistory.plus(slot, version.array());
        heldBytes += KeyVersion.heapSize(version.array());
        hasValuesOnDisk |= version.isOnDisk();
    }

    /// The size of the index so far.
    public long indexBytes() {
        return usage.indexBytes();
    }

    private void startKeyIfNew(KeyVersion version) {
        byte[] last = slot == null ? EMPTY_KEY : VersionHistory.newest(slot);
        int order = KeyVersion.compareKeys(last, version.array());
        if (order < 0) {
            finishKey();
            slot = null;
        } else if (order > 0 || slot == null) {
            throw new IllegalArgumentException("key " + version.key() + " after " + Bytes.of(KeyVersion.key(last)));
        }
    }

    private void finishKey() {
        if (slot != null) {
            countCompacted();
            keysHash += KeyVersion.hash(VersionHistory.newest(slot));
            keys.add(slot);
        }
    }

    /// Of a key's versions up to the compacted revision, only the last one counts towards the usage. Called once that version is known.
    private void countCompacted() {
        byte[] last = slot == null ? null : VersionHistory.newest(slot);
        if (last != null && KeyVersion.modRevision(last) <= position.compacted() && !KeyVersion.isTombstone(last)) {
            usage = usage.put(last, 0);
        }
    }

    private void requireNext(KeyVersion version, byte @Nullable [] before) {
        long revision = version.modRevision();
        long compacted = position.compacted();
        require(revision <= position.revision(), version, "is newer than the store");
        require(before == null || version.isAfter(new KeyVersion(before)), version, "is out of order");
        require(revision >= compacted || !version.isTombstone(), version, "is compacted");
        require(before == null || revision > compacted || KeyVersion.modRevision(before) == compacted, version,
                "replaces a compacted version");
    }

    private static void require(boolean holds, KeyVersion version, String fault) {
        if (!holds) {
            throw new IllegalArgumentException(version + " " + fault);
        }
    }

    private void addEvent(KeyVersion version, int replaced) {
        int at = events.size();
        if (at == released.length) {
            revisions = Arrays.copyOf(revisions, 2 * at);
            subs = Arrays.copyOf(subs, 2 * at);
            released = Arrays.copyOf(released, 2 * at);
        }
        revisions[at] = version.modRevision() - position.compacted();
        subs[at] = version.sub();
        released[at] = EventLog.released(version.array(), replaced);
        events.add(version.array());
    }

    /// The finished store.
    public MemoryVersions finish() {
        finishKey();
        return new MemoryVersions(position, keys.build(), rows, eventLog(), usage,
                new MemoryVersions.HeapUse(heldBytes, 0, hasValuesOnDisk));
    }

    /// The sum of the hashes of all existing keys; complete after [#finish]. Summing them later would read every key from memory again.
    public long keysHash() {
        return keysHash;
    }

    private EventLog eventLog() {
        int[] order = new int[events.size()];
        Arrays.setAll(order, i -> i);
        EventLog log = EventLog.EMPTY;
        for (int i : sort(sort(order, subs), revisions)) {
            log = log.plus(events.get(i), released[i]);
        }
        return log;
    }

    /// Sorts positions by the corresponding numbers; the sort is stable. Uses a radix sort, because a comparison sort would spend
    /// most of its time waiting for memory.
    private static int[] sort(int[] positions, long[] numbers) {
        long bits = 0;
        for (long number : numbers) {
            bits |= number;
        }
        int[] sorted = positions;
        for (int shift = 0; shift < Long.SIZE && bits >>> shift != 0; shift += DIGIT_BITS) {
            sorted = sortByDigit(sorted, numbers, shift);
        }
        return sorted;
    }

    private static int[] sortByDigit(int[] positions, long[] numbers, int shift) {
        int[] starts = new int[(1 << DIGIT_BITS) + 1];
        for (int i = 0; i < positions.length; i++) {
            starts[digit(numbers[i], shift) + 1]++;
        }
        for (int i = 1; i < starts.length; i++) {
            starts[i] += starts[i - 1];
        }
        int[] sorted = new int[positions.length];
        for (int position : positions) {
            sorted[starts[digit(numbers[position], shift)]++] = position;
        }
        return sorted;
    }

    private static int digit(long number, int shift) {
        return (int) (number >>> shift) & (1 << DIGIT_BITS) - 1;
    }
}
