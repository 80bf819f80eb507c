package dev.raftd.raft;

import dev.raftd.Invariant;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An in-memory [Storage], for tests, the lab, and programs that need no durability.
///
///     lastCompacted | firstIndex ... lastIndex        the snapshot may be newer than lastCompacted
///
/// Expected failures are returned as values. Confined to one thread.
public final class MemoryStorage implements Storage {
    private static final int CAPACITY_MIN = 16;

    /// The result of a write.
    public enum AppendOutcome {
        DONE("ok"),
        COMPACTED("requested index is unavailable due to compaction"),
        SNAPSHOT_OUT_OF_DATE("requested index is older than the existing snapshot");

        private final String text;

        AppendOutcome(String text) {
            this.text = text;
        }

        /// etcd's error message.
        @Override
        public String toString() {
            return text;
        }
    }

    private HardState hardState = HardState.EMPTY;
    private Snapshot snapshot = Snapshot.EMPTY;
    /// The entry before the first one; only its term and index are kept.
    private EntryId lastCompacted = new EntryId(0, 0);
    /// Slots are written only once, so that views of the array stay valid.
    private Entry[] array = new Entry[CAPACITY_MIN];
    private int end;

    @Override
    public InitialState initialState() {
        return new InitialState(hardState, snapshot.metadata().confState());
    }

    public void setHardState(HardState newHardState) {
        hardState = newHardState;
    }

    @Override
    public @Nullable List<Entry> entries(long lo, long hi, long sizeBytesMax) {
        if (lo <= lastCompacted.index()) {
            return null;
        }
        Invariant.check(hi <= lastIndex() + 1, "entries' hi(%d) is out of bound lastindex(%d)", hi, lastIndex());
        return Entries.limited(new Entries(array, slot(lo), slot(hi)), sizeBytesMax);
    }

    private int slot(long index) {
        return (int) (index - lastCompacted.index() - 1);
    }

    @Override
    public long term(long index) {
        if (index < lastCompacted.index()) {
            return COMPACTED;
        }
        if (index > lastIndex()) {
            return UNAVAILABLE;
        }
        return index == lastCompacted.index() ? lastCompacted.term() : array[slot(index)].term();
    }

    @Override
    public long firstIndex() {
        return lastCompacted.index() + 1;
    }

    @Override
    public long lastIndex() {
        return lastCompacted.index() + end;
    }

    @Override
    public Snapshot snapshot() {
        return snapshot;
    }

    /// Replaces everything except the hard state with a snapshot. A snapshot with index 0 only carries a configuration.
    public AppendOutcome applySnapshot(Snapshot s) {
        long current = snapshot.metadata().index();
        if (current != 0 && current >= s.metadata().index()) {
            return AppendOutcome.SNAPSHOT_OUT_OF_DATE;
        }
        snapshot = s;
        lastCompacted = new EntryId(s.metadata().term(), s.metadata().index());
        replaceArray(new Entry[CAPACITY_MIN], 0);
        return AppendOutcome.DONE;
    }

    /// Replaces the snapshot with the state machine's data as of `index`; the log does not change. See [#snapshot].
    ///
    /// @param confState the configuration at `index`, null if unchanged since the previous snapshot
    public AppendOutcome createSnapshot(long index, @Nullable ConfState confState, byte[] data) {
        if (index <= snapshot.metadata().index()) {
            return AppendOutcome.SNAPSHOT_OUT_OF_DATE;
        }
        Invariant.check(index <= lastIndex(), "snapshot %d is out of bound lastindex(%d)", index, lastIndex());
        ConfState current = confState == null ? snapshot.metadata().confState() : confState;
        snapshot = new Snapshot(data, new SnapshotMetadata(current, index, term(index)));
        return AppendOutcome.DONE;
    }

    /// Drops the entries up to `index`, which must already be applied.
    public AppendOutcome compact(long index) {
        if (index <= lastCompacted.index()) {
            return AppendOutcome.COMPACTED;
        }
        Invariant.check(index <= lastIndex(), "compact %d is out of bound lastindex(%d)", index, lastIndex());
        List<Entry> kept = new Entries(array, slot(index) + 1, end);
        lastCompacted = new EntryId(term(index), index);
        replaceArray(new Entry[Math.max(CAPACITY_MIN, kept.size())], 0);
        add(kept);
        return AppendOutcome.DONE;
    }

    /// Appends entries and replaces all existing ones from the first new index on. Skips entries that are already compacted.
    public void append(List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        long index = entries.get(0).index();
        if (index + entries.size() <= firstIndex()) {
            return;
        }
        if (index < firstIndex()) {
            append(entries.subList((int) (firstIndex() - index), entries.size()));
            return;
        }
        Invariant.check(index <= lastIndex() + 1, "missing log entry [last: %d, append at: %d]", lastIndex(), index);
        if (index <= lastIndex()) {
            truncateFrom(index);
        }
        add(entries);
    }

    private void truncateFrom(long index) {
        List<Entry> kept = new Entries(array, 0, slot(index));
        replaceArray(new Entry[Math.max(CAPACITY_MIN, kept.size())], 0);
        add(kept);
    }

    private void add(List<Entry> entries) {
        if (end + entries.size() > array.length) {
            Entry[] larger = new Entry[end * 2 + entries.size()];
            System.arraycopy(array, 0, larger, 0, end);
            replaceArray(larger, end);
        }
        Entries.copy(entries, array, end);
        end += entries.size();
    }

    private void replaceArray(Entry[] newArray, int newEnd) {
        array = newArray;
        end = newEnd;
    }
}
