package dev.raftd.server.store.mvcc;

import dev.raftd.Invariant;
import dev.raftd.api.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// Keeps the index in the heap: a [KeyTree] of the versions by key, an [EventLog] of the same versions by revision, and a tree of table
/// rows.
///
/// Each version takes about 90 bytes in addition to its key and its value or the value's place, see [KeyVersion#size].
public final class MemoryVersions implements Versions {
    private static final VarHandle OPEN_VIEWS;
    private static final Runnable NO_PIN = () -> {};
    /// [#replace] drops compacted events in batches of this size, because each removal copies a chunk of events.
    private static final int REPLACED_EVENTS_MAX = 256;
    /// With version 0, rows look like tombstones, so their tree must never be compacted.
    private static final VersionMetadata ROW_METADATA = new VersionMetadata(0, 0, 0, 0, 0, 0);

    static {
        try {
            OPEN_VIEWS = MethodHandles.lookup().findVarHandle(MemoryVersions.class, "openViews", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /// What a view reads.
    record VersionsState(Position position, TreeNode keys, TreeNode rows, EventLog events, Usage usage, HeapUse heap) {}

    /// @param heldBytes       memory of the versions in the tree, including compacted ones, and of the rows that count towards the quota
    /// @param releasedBytes   memory of the versions and rows that this instance has discarded so far
    /// @param hasValuesOnDisk whether any version ever had its value on disk
    record HeapUse(long heldBytes, long releasedBytes, boolean hasValuesOnDisk) {}

    private final KeyTree keys;
    private final KeyTree rows;
    private EventLog events;
    private Usage usage;
    private long releasedBytes;
    private long heldBytes;
    private boolean hasValuesOnDisk;
    private ValueFiles files = ValueFiles.NONE;
    private long revision;
    private int sub;
    private long compacted;
    private volatile VersionsState published;

    @SuppressWarnings("unused") // through OPEN_VIEWS
    private volatile int openViews;

    public MemoryVersions() {
        this(Position.EMPTY, new KeyTree(), new KeyTree(), EventLog.EMPTY, Usage.EMPTY, new HeapUse(0, 0, false));
    }

    MemoryVersions(Position position, KeyTree keys, KeyTree rows, EventLog events, Usage usage, HeapUse heap) {
        heldBytes = heap.heldBytes;
        hasValuesOnDisk = heap.hasValuesOnDisk;
        this.keys = keys;
        this.rows = rows;
        this.events = events;
        this.usage = usage;
        revision = position.revision();
        sub = Integer.MAX_VALUE; // the next version must have a new revision
        compacted = position.compacted();
        published = new VersionsState(position, keys.share(), rows.share(), events, usage, heapUse());
    }

    @Override
    public @Nullable VersionMetadata newest(Bytes key) {
        Object slot = KeyTree.get(keys.root(), key.array());
        return slot == null || VersionHistory.live(slot) == 0 ? null : new KeyVersion(VersionHistory.newest(slot)).metadata();
    }

    @Override
    public void add(KeyVersion version) {
        advance(version.modRevision(), version.sub());
        byte[] key = version.key().array();
        byte[] array = version.array();
        Object slot = KeyTree.get(keys.root(), key);
        byte[] before = slot == null ? null : VersionHistory.newest(slot);
        int replaced = before == null || KeyVersion.isTombstone(before) ? 0 : KeyVersion.size(before);
        if (version.isTombstone()) {
            Invariant.check(replaced != 0, "revision %d deletes a key that does not exist", revision);
            usage = usage.delete(version.size(), replaced);
        } else {
            usage = usage.put(array, replaced);
        }
        heldBytes += KeyVersion.heapSize(array);
        hasValuesOnDisk |= version.isOnDisk();
        int liveDelta = version.isTombstone() ? -1 : replaced == 0 ? 1 : 0;
        keys.put(key, VersionHistory.plus(slot, array), liveDelta, revision);
        events = events.plus(array, EventLog.released(array, replaced));
    }

    @Override
    public void replace(KeyVersion version) {
        Invariant.check(version.modRevision() > compacted && usage.versions() == usage.keys(), "revision %d replaces a key with a history",
                version.modRevision());
        byte[] key = version.key().array();
        Object slot = KeyTree.get(keys.root(), key);
        int removed = slot == null ? 0 : KeyVersion.size(VersionHistory.newest(slot));
        int removedOnDisk = slot == null ? 0 : new KeyVersion(VersionHistory.newest(slot)).diskBytes();
        int added = version.isTombstone() ? 0 : version.size();
        int liveDelta = Integer.signum(added) - Integer.signum(removed);
        revision = version.modRevision();
        sub = Integer.MAX_VALUE;
        compacted = revision;
        usage = new Usage(usage.keys() + liveDelta, usage.versions() + liveDelta, usage.liveBytes() + added - removed, 0,
                new Usage.Parts(usage.diskBytes() + version.diskBytes() - removedOnDisk, 0));
        heldBytes += added - removed;
        releasedBytes += removed;
        keys.put(key, version.array(), liveDelta, revision);
        if (version.isTombstone()) {
            // the tombstone is the only version that a compaction can find
            keys.compact(revision + 1, Integer.MAX_VALUE);
        } else {
            events = events.plus(version.array(), 0);
        }
        if (revision % REPLACED_EVENTS_MAX == 0) {
            events = events.from(revision);
        }
    }

    private void advance(long nextRevision, int nextSub) {
        Invariant.check(nextRevision > revision || nextRevision == revision && nextSub > sub, "a version at %d.%d after revision %d",
                nextRevision, nextSub, revision);
        revision = nextRevision;
        sub = nextSub;
    }

    @Override
    public @Nullable Bytes row(SystemTable table, Bytes id) {
        return row(rows.root(), table, id);
    }

    static @Nullable Bytes row(TreeNode rows, SystemTable table, Bytes id) {
        Object row = KeyTree.get(rows, rowKey(table, id));
        return row == null ? null : new KeyVersion((byte[]) row).value();
    }

    static byte[] rowKey(SystemTable table, Bytes id) {
        byte[] key = new byte[1 + id.size()];
        key[0] = (byte) table.ordinal();
        System.arraycopy(id.array(), 0, key, 1, id.size());
        return key;
    }

    @Override
    public void set(SystemTable table, Bytes id, @Nullable Bytes row) {
        int change = set(rows, table, id, row);
        usage = usage.changeRow(change);
        heldBytes += change;
        releasedBytes += Math.max(0, -change);
    }

    /// @return the change in the table's size; 0 if the table does not count towards the quota
    static int set(KeyTree rows, SystemTable table, Bytes id, @Nullable Bytes row) {
        byte[] key = rowKey(table, id);
        byte[] before = (byte[]) KeyTree.get(rows.root(), key);
        byte[] after = row == null ? null : KeyVersion.encode(Bytes.of(key), row, ROW_METADATA);
        if (after != null) {
            rows.put(key, after, 0, 0);
        } else if (before != null) {
            rows.remove(key);
        }
        return table.isCounted() ? (after == null ? 0 : KeyVersion.size(after)) - (before == null ? 0 : KeyVersion.size(before)) : 0;
    }

    @Override
    public View writerView() {
        Position last = published.position;
        Position position = new Position(last.index(), last.term(), last.revision(), last.hash(), compacted);
        return open(new VersionsState(position, keys.root(), rows.root(), events, usage, heapUse()), NO_PIN);
    }

    @Override
    public View publish(Position position) {
        Invariant.check(position.compacted() == compacted, "published compacted revision %d instead of %d", position.compacted(),
                compacted);
        Invariant.check(position.revision() >= revision, "published revision %d after a write at %d", position.revision(), revision);
        published = new VersionsState(position, keys.share(), rows.share(), events, usage, heapUse());
        return published();
    }

    @Override
    public View published() {
        VersionsState state = published;
        if (!state.heap.hasValuesOnDisk) {
            return open(state, NO_PIN);
        }
        // a state that was published before the pin may refer to a file that is closed by now
        Runnable unpin = files.pin();
        return open(published, unpin);
    }

    @Override
    public void attach(ValueFiles valueFiles) {
        files = valueFiles;
    }

    private HeapUse heapUse() {
        return new HeapUse(heldBytes, releasedBytes, hasValuesOnDisk);
    }

    private View open(VersionsState state, Runnable unpin) {
        OPEN_VIEWS.getAndAdd(this, 1);
        return new MemoryView(state, this, files, unpin);
    }

    void closed() {
        OPEN_VIEWS.getAndAdd(this, -1);
    }

    @Override
    public boolean compact(long to, int budget) {
        if (to > compacted) {
            usage = events.compact(usage, compacted, to);
            events = events.from(to);
            compacted = to;
        }
        long droppedBytes = keys.compact(compacted, budget);
        releasedBytes += droppedBytes;
        heldBytes -= droppedBytes;
        return !keys.root().isDue(compacted);
    }

    @Override
    public int openViews() {
        return openViews;
    }
}
