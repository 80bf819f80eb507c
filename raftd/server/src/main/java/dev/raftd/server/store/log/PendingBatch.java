package dev.raftd.server.store.log;

import dev.raftd.Invariant;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;

/// Records waiting for the next sync. Tracks the resulting end of the log, so that conflicting entries are detected before they are
/// written. Confined to the log writer.
final class PendingBatch {
    private final List<LogRecord> records = new ArrayList<>();
    private final TermIndex terms;
    private final StableLog stable;
    private long bodyBytes;
    private HardState hardState;
    /// The term and vote that were made durable ahead of this batch. The batch must not revert them.
    private HardState writtenAhead;
    private long snapshotIndex;
    private boolean installsSnapshot;

    PendingBatch(StableLog stable) {
        this.stable = stable;
        terms = stable.copyTerms();
        hardState = stable.hardState();
        writtenAhead = hardState;
        snapshotIndex = stable.snapshot().index();
    }

    void append(HardState newState, List<Entry> entries) {
        if (!entries.isEmpty()) {
            truncateFrom(entries.get(0).index());
        }
        // Write the hard state first, so that its term is never lower than an entry's term, no matter where a reader stops.
        if (!newState.isEmpty()) {
            setHardState(newState);
        }
        for (Entry entry : entries) {
            Invariant.check(entry.index() == terms.last() + 1, "entry %d was appended after entry %d", entry.index(), terms.last());
            terms.append(entry.term());
            add(new LogRecord.AppendedEntry(entry));
        }
        Invariant.check(hardState.commit() <= terms.last(), "commit %d is beyond the last entry %d", hardState.commit(), terms.last());
    }

    private void setHardState(HardState newState) {
        boolean isOlder = newState.term() < writtenAhead.term() || newState.term() == writtenAhead.term() && newState.vote() == 0;
        HardState state = isOlder ? new HardState(writtenAhead.term(), writtenAhead.vote(), newState.commit()) : newState;
        if (!state.equals(hardState)) {
            hardState = state;
            add(new LogRecord.HardStateSet(state));
        }
    }

    /// Keeps this batch from reverting the vote and the snapshot that were written ahead of it.
    void keepWrittenAhead(HardState termAndVote, long writtenSnapshotIndex) {
        writtenAhead = termAndVote;
        snapshotIndex = Math.max(snapshotIndex, writtenSnapshotIndex);
        setHardState(hardState);
    }

    /// Removes the entries from `index` on.
    private void truncateFrom(long index) {
        Invariant.check(index > stable.base(), "entry %d was appended, but the log is compacted up to %d", index, stable.base());
        if (index <= terms.last()) {
            long end = index - 1;
            add(new LogRecord.Truncated(end, terms.of(end)));
            terms.truncate(end);
        }
    }

    void installSnapshot(SnapshotMetadata metadata) {
        Invariant.check(metadata.index() > snapshotIndex, "snapshot %d was installed over snapshot %d", metadata.index(), snapshotIndex);
        snapshotIndex = metadata.index();
        installsSnapshot = true;
        terms.reset(metadata.index(), metadata.term());
        add(new LogRecord.SnapshotInstalled(metadata));
    }

    void markSnapshot(SnapshotMetadata metadata) {
        if (metadata.index() > snapshotIndex) {
            Invariant.check(metadata.index() <= terms.last(), "snapshot %d is beyond the log's last index %d", metadata.index(),
                    terms.last());
            snapshotIndex = metadata.index();
            add(new LogRecord.SnapshotTaken(metadata));
        }
    }

    private void add(LogRecord record) {
        bodyBytes += RecordFormat.sizeOf(record);
        Invariant.check(bodyBytes < SegmentFormat.BATCH_BYTES_MAX, "a batch of %d bytes is too large", bodyBytes);
        records.add(record);
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    List<LogRecord> records() {
        return records;
    }

    long bodyBytes() {
        return bodyBytes;
    }

    boolean installsSnapshot() {
        return installsSnapshot;
    }

    void clear() {
        records.clear();
        bodyBytes = 0;
        installsSnapshot = false;
    }
}
