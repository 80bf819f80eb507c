package dev.raftd.server.archive;

import java.util.ArrayList;
import java.util.List;

/// A snapshot and the entries that follow it without a gap. Every state in the range can be restored.
///
/// @param snapshots      by index, at least one; the first may be the [origin][ArchivedSnapshot#isOrigin]
/// @param chunks         by last index; each one continues or overlaps the previous one, and ends after it
/// @param completeMillis no entry after the range was committed before this time
public record RestorableRange(List<ArchivedSnapshot> snapshots, List<ArchivedChunk> chunks, long completeMillis) {
    public RestorableRange {
        snapshots = List.copyOf(snapshots);
        chunks = List.copyOf(chunks);
    }

    public long firstIndex() {
        return snapshots.getFirst().index();
    }

    public long lastIndex() {
        return chunks.isEmpty() ? firstIndex() : chunks.getLast().lastIndex();
    }

    public long firstRevision() {
        return snapshots.getFirst().revision();
    }

    /// The highest revision that the names show. The entries can reach further if the last chunk has no hash.
    public long lastRevision() {
        return Math.max(snapshots.getLast().revision(), chunks.stream().mapToLong(ArchivedChunk::revision).max().orElse(0));
    }

    /// The first time at which the store is known to have been in a state of this range.
    public long firstMillis() {
        return snapshots.getFirst().time().latestMillis();
    }

    /// The chunks with the entries after an index. A chunk may start with entries that precede the index or are in the previous chunk.
    public List<ArchivedChunk> chunksAfter(long index) {
        List<ArchivedChunk> after = new ArrayList<>(chunks);
        after.removeIf(chunk -> chunk.lastIndex() <= index);
        return after;
    }
}
