package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.DiskFile;
import java.util.Arrays;

/// The readers' view of one log segment: its file, the entries in it that are still valid, and an index to find them.
///
/// The index is sparse to save memory: one 16-byte sample for every [#SAMPLE_BYTES] of the file. Between two samples, the entries in
/// the file are contiguous and valid; an additional sample is added wherever they are not. The exact position of every
/// entry is known only until all entries of the segment are applied.
///
/// Guarded by its [StableLog].
final class Segment {
    private static final int SAMPLE_BYTES = 16 << 10;

    private final SegmentHeader header;
    private final DiskFile file;
    private final String path;
    private long[] indexes = new long[8];
    private int[] offsets = new int[8];
    private int samples;
    /// The offsets of the entries from [#first] on.
    private int[] positions = new int[8];
    private long last;
    /// Whether overwritten entries follow the last valid one in the file. If so, the next entry needs its own sample.
    private boolean truncated;
    private int readers;
    private boolean released;

    /// @param path for messages
    Segment(SegmentHeader header, DiskFile file, String path) {
        this.header = header;
        this.file = file;
        this.path = path;
    }

    SegmentHeader header() {
        return header;
    }

    long sequence() {
        return header.sequence();
    }

    DiskFile file() {
        return file;
    }

    String path() {
        return path;
    }

    /// True if it contains no valid entry.
    boolean isEmpty() {
        return samples == 0;
    }

    /// The lowest valid index; the segment must not be empty.
    long first() {
        return indexes[0];
    }

    /// The highest valid index; the segment must not be empty.
    long last() {
        return last;
    }

    /// Records that the log's next entry is at `offset`.
    void append(long index, int offset) {
        if (samples == 0 || truncated || offset - offsets[samples - 1] >= SAMPLE_BYTES) {
            addSample(index, offset);
            truncated = false;
        }
        last = index;
        int at = (int) (index - first());
        if (at >= positions.length) {
            positions = Arrays.copyOf(positions, at + at / 2 + 1);
        }
        positions[at] = offset;
    }

    /// The offset of an entry's record; -1 if the entry is not valid in this segment, or after [#forgetPositions].
    int position(long index) {
        return isEmpty() || index < first() || index > last || index - first() >= positions.length
                ? -1
                : positions[(int) (index - first())];
    }

    /// Must not be called for the newest segment.
    void forgetPositions() {
        positions = new int[0];
    }

    private void addSample(long index, int offset) {
        if (samples == indexes.length) {
            indexes = Arrays.copyOf(indexes, 2 * samples);
            offsets = Arrays.copyOf(offsets, 2 * samples);
        }
        indexes[samples] = index;
        offsets[samples++] = offset;
    }

    /// Invalidates the entries after `index`.
    void truncate(long index) {
        while (samples > 0 && indexes[samples - 1] > index) {
            samples--;
        }
        last = Math.min(last, index);
        truncated = true;
    }

    /// The position of the entries `lo <= index < hi`, where `lo` must be valid in this segment. The span stops at the segment's end.
    EntrySpan span(long lo, long hi) {
        int from = sampleAtOrBefore(lo);
        int to = sampleAtOrBefore(Math.min(hi - 1, last)) + 1;
        return new EntrySpan(this, Arrays.copyOfRange(indexes, from, to), Arrays.copyOfRange(offsets, from, to), lo,
                Math.min(hi, last + 1));
    }

    private int sampleAtOrBefore(long index) {
        int found = Arrays.binarySearch(indexes, 0, samples, index);
        return found >= 0 ? found : -found - 2;
    }

    /// Registers a reader: the file stays open and unchanged until the reader finishes.
    void retain() {
        readers++;
    }

    /// Unregisters a reader. Returns true if it was the last reader of a released segment; then the caller must close the file.
    boolean dropReference() {
        readers--;
        return released && readers == 0;
    }

    /// Marks the segment as released. Returns true if it still has readers, in which case the file must not be reused.
    boolean release() {
        released = true;
        return readers > 0;
    }

    /// The position of entries in a file.
    ///
    /// @param indexes the sampled indexes; the first one is at or before `from`
    /// @param offsets the positions of their records
    /// @param to      exclusive
    record EntrySpan(Segment segment, long[] indexes, int[] offsets, long from, long to) {}
}
