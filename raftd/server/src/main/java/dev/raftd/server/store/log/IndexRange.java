package dev.raftd.server.store.log;

/// Collects the range of indexes while a segment is read. Confined to one thread.
final class IndexRange implements SegmentReader.BatchVisitor {
    private long last;
    private long commit;
    private long lowest;
    private long highest;

    /// @param header the segment's header
    IndexRange(SegmentHeader header) {
        last = header.before().index();
        commit = header.before().hardState().commit();
    }

    /// The lowest entry index, 0 if there is none.
    long lowest() {
        return lowest;
    }

    long highest() {
        return highest;
    }

    /// The first index that may be affected if the rest of the segment is unreadable. That part may have overwritten uncommitted entries.
    long firstAffected() {
        return Math.min(last, commit) + 1;
    }

    @Override
    public void batch(SegmentReader.Batch batch) {
        for (LogRecord record : batch.records()) {
            switch (record) {
                case LogRecord.AppendedEntry a -> entry(a.entry().index());
                case LogRecord.HardStateSet s -> commit = s.state().commit();
                case LogRecord.Truncated t -> last = t.index();
                case LogRecord.SnapshotInstalled i -> last = i.metadata().index();
                case LogRecord.SnapshotTaken t -> {
                    // entries are unchanged
                }
            }
        }
    }

    private void entry(long index) {
        last = index;
        lowest = lowest == 0 ? index : Math.min(lowest, index);
        highest = Math.max(highest, index);
    }
}
