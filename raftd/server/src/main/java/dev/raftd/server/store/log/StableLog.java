package dev.raftd.server.store.log;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The durable part of the log, as readers see it. The log writer adds records after each sync, and recovery adds them while it
/// reads the files. Both use [#apply], so a restart always yields the same state.
///
///     segments (oldest first)   which file has which entries, sparse index
///     terms                     the term of every entry, run-length encoded
///     cache                     the newest entries
///
/// Thread-safe: guarded by its monitor, which is never held during IO.
final class StableLog {
    private final TermIndex terms;
    private final EntryCache cache;
    private final List<Segment> segments = new ArrayList<>();
    /// The segments that know the exact positions of their entries, oldest first.
    private final ArrayDeque<Segment> unapplied = new ArrayDeque<>();
    private HardState hardState = HardState.EMPTY;
    private SnapshotMetadata snapshot = SnapshotMetadata.EMPTY;
    /// Incremented when entries at the end of the log are removed; a concurrent read then starts again.
    private long generation;

    StableLog(long cacheBytes) {
        terms = new TermIndex(0, 0);
        cache = new EntryCache(cacheBytes, 1);
    }

    /// Adds the first existing segment. Its header states which entry precedes the log.
    synchronized void start(Segment first) {
        terms.reset(first.header().before().index(), first.header().before().term());
        cache.reset(first.header().before().index() + 1);
        hardState = first.header().before().hardState();
        roll(first);
    }

    /// Empties the cache.
    synchronized void dropCache() {
        cache.drop(terms.last());
    }

    /// See [SegmentedLog#shrinkCache].
    synchronized void shrinkCache(long index) {
        cache.shrink(index, SegmentedLog.SHRUNK_CACHE_BYTES_MAX);
        while (unapplied.size() > 1 && (unapplied.getFirst().isEmpty() || unapplied.getFirst().last() <= index)) {
            unapplied.removeFirst().forgetPositions();
        }
    }

    /// The position of an entry's record; null if it is not known.
    synchronized @Nullable LogPosition position(long index) {
        for (Segment segment : unapplied) {
            int offset = segment.position(index);
            if (offset >= 0) {
                return new LogPosition(segment.sequence(), offset);
            }
        }
        return null;
    }

    /// Adds the next segment.
    synchronized void roll(Segment next) {
        segments.add(next);
        unapplied.add(next);
    }

    /// Applies records in order. `offsets` holds their positions in the newest segment.
    ///
    /// @throws BadBytesException if a record is inconsistent with the previous ones
    synchronized void apply(List<LogRecord> records, int[] offsets) throws BadBytesException {
        for (int i = 0; i < records.size(); i++) {
            apply(records.get(i), offsets[i]);
        }
    }

    private void apply(LogRecord record, int offset) throws BadBytesException {
        String problem = terms.problem(record);
        if (problem != null) {
            throw new BadBytesException(offset, problem);
        }
        terms.apply(record);
        switch (record) {
            case LogRecord.AppendedEntry a -> {
                cache.append(a.entry());
                segments.getLast().append(a.entry().index(), offset);
            }
            case LogRecord.Truncated t -> truncate(t.index());
            case LogRecord.SnapshotInstalled i -> {
                snapshot = i.metadata();
                truncate(Long.MIN_VALUE);
                cache.reset(i.metadata().index() + 1);
            }
            // a newer snapshot may have been recorded ahead of this batch
            case LogRecord.SnapshotTaken t -> snapshot = t.metadata().index() > snapshot.index() ? t.metadata() : snapshot;
            case LogRecord.HardStateSet s -> hardState = s.state();
        }
    }

    /// Invalidates all entries after `index`.
    private void truncate(long index) {
        cache.truncate(index);
        segments.forEach(s -> s.truncate(index));
        generation++;
    }

    /// Removes the oldest segments that only contain entries up to `index`, but never the newest segment.
    ///
    /// @param bytesMax it stops once the removed segments have this size
    synchronized List<Segment> release(long index, long bytesMax) {
        List<Segment> released = new ArrayList<>();
        long bytes = 0;
        while (bytes < bytesMax && segments.size() > 1 && (segments.getFirst().isEmpty() || segments.getFirst().last() <= index)) {
            bytes += segments.getFirst().header().sizeBytes();
            released.add(segments.removeFirst());
        }
        if (!released.isEmpty()) {
            advanceBase();
        }
        return released;
    }

    private void advanceBase() {
        long base = terms.last();
        for (int i = segments.size() - 1; i >= 0; i--) {
            base = segments.get(i).isEmpty() ? base : segments.get(i).first() - 1;
        }
        terms.drop(base);
        cache.drop(base);
    }

    /// Returns true if the segment still has readers. In that case its file must not change, and the last reader closes it.
    synchronized boolean markReleased(Segment segment) {
        return segment.release();
    }

    synchronized void snapshot(SnapshotMetadata newest) {
        snapshot = newest;
    }

    synchronized SnapshotMetadata snapshot() {
        return snapshot;
    }

    synchronized void hardState(HardState state) {
        hardState = state;
    }

    synchronized HardState hardState() {
        return hardState;
    }

    synchronized long base() {
        return terms.base();
    }

    synchronized long last() {
        return terms.last();
    }

    synchronized long lastTerm() {
        return terms.lastTerm();
    }

    synchronized TermIndex copyTerms() {
        return new TermIndex(terms);
    }

    synchronized long term(long index) {
        return terms.of(index);
    }

    synchronized long generation() {
        return generation;
    }

    synchronized long cachedBytes() {
        return cache.bytes();
    }

    synchronized List<Segment> segments() {
        return List.copyOf(segments);
    }

    /// Locates the entries from `lo` up to `hi` or the first cached entry, whichever comes first, and retains their segment. Returns null
    /// if `lo` is compacted or cached.
    synchronized Segment.@Nullable EntrySpan retainSpan(long lo, long hi) {
        if (lo <= terms.base() || lo >= cache.first()) {
            return null;
        }
        long end = Math.min(hi, cache.first());
        for (Segment segment : segments) {
            if (!segment.isEmpty() && segment.first() <= lo && lo <= segment.last()) {
                segment.retain();
                return segment.span(lo, end);
            }
        }
        throw new IllegalStateException("no segment has entry " + lo);
    }

    /// A retained segment and the header of its successor, which is null for the newest segment.
    record RetainedSegment(Segment segment, @Nullable SegmentHeader next) {}

    /// Retains the first segment with this sequence number or a higher one; null if there is none.
    synchronized @Nullable RetainedSegment retainSegment(long sequence) {
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (segment.sequence() >= sequence) {
                segment.retain();
                return new RetainedSegment(segment, i + 1 < segments.size() ? segments.get(i + 1).header() : null);
            }
        }
        return null;
    }

    /// Total size of the durable data in all segments.
    synchronized long durableBytes(LogPosition end) {
        long bytes = 0;
        for (int i = 0; i < segments.size(); i++) {
            SegmentHeader next = i + 1 < segments.size() ? segments.get(i + 1).header() : null;
            bytes += SegmentScrub.end(new RetainedSegment(segments.get(i), next), end);
        }
        return bytes;
    }

    /// True if the caller must close the file.
    synchronized boolean dropReference(Segment segment) {
        return segment.dropReference();
    }

    /// Adds the cached entries `lo <= index < hi` up to the size limit; returns false if `lo` is not cached.
    synchronized boolean addCached(long lo, long hi, SizedEntries into) {
        if (lo < cache.first()) {
            return false;
        }
        long end = Math.min(hi, terms.last() + 1);
        for (long index = lo; index < end && into.add(cache.entry(index)); index++) {
            // the loop's condition adds the entry
        }
        return true;
    }

    /// Collects entries until their encoded size reaches a limit, but always accepts the first. Confined to one thread.
    static final class SizedEntries {
        private final List<Entry> entries = new ArrayList<>();
        private final long sizeBytesMax;
        private long sizeBytes;
        private boolean full;

        SizedEntries(long sizeBytesMax) {
            this.sizeBytesMax = sizeBytesMax;
        }

        /// Returns false if no further entry fits, so that the next one need not be read.
        boolean add(Entry entry) {
            sizeBytes += Codec.sizeOf(entry);
            if (sizeBytes <= sizeBytesMax || entries.isEmpty()) {
                entries.add(entry);
            }
            full = sizeBytes >= sizeBytesMax;
            return !full;
        }

        boolean isFull() {
            return full;
        }

        int count() {
            return entries.size();
        }

        List<Entry> entries() {
            return entries;
        }
    }
}
