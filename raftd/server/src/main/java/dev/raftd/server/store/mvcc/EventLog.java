package dev.raftd.server.store.mvcc;

import dev.raftd.Invariant;
import java.util.Arrays;

/// Versions of all keys in the order of their revisions, for watches and for compaction: an immutable list.
///
/// A list shares its chunks with the shorter lists that it was made from, so adding a version copies nothing. Each version is stored with
/// the number of bytes that a compaction releases when it reaches that version; see [#released].
final class EventLog {
    static final EventLog EMPTY = new EventLog(new Chunk[0], 0, 0);
    private static final int CHUNK_SIZE = 4096;

    private record Chunk(byte[][] versions, int[] released) {
        Chunk() {
            this(new byte[CHUNK_SIZE][], new int[CHUNK_SIZE]);
        }

        /// A copy without the elements before `first`, so that these can be garbage-collected.
        Chunk from(int first) {
            Chunk copy = new Chunk();
            System.arraycopy(versions, first, copy.versions, first, CHUNK_SIZE - first);
            System.arraycopy(released, first, copy.released, first, CHUNK_SIZE - first);
            return copy;
        }
    }

    private final Chunk[] chunks;
    /// Positions of events are counted from the start of the first chunk.
    private final int begin;
    private final int end;

    private EventLog(Chunk[] chunks, int begin, int end) {
        this.chunks = chunks;
        this.begin = begin;
        this.end = end;
    }

    /// The number of bytes that a compaction releases when it reaches a version: the size of the previous version plus, for a tombstone,
    /// the size of the tombstone itself. Negative for a tombstone, to mark that it releases two versions.
    ///
    /// @param replaced size of the version that existed before, 0 if there was none
    static int released(byte[] version, int replaced) {
        return KeyVersion.isTombstone(version) ? -replaced - KeyVersion.size(version) : replaced;
    }

    /// Appends a version. Each list may be extended only once.
    EventLog plus(byte[] version, int released) {
        Chunk[] all = chunks;
        if (end == chunks.length * CHUNK_SIZE) {
            all = Arrays.copyOf(chunks, chunks.length + 1);
            all[chunks.length] = new Chunk();
        }
        Chunk chunk = all[end / CHUNK_SIZE];
        Invariant.check(chunk.versions[end % CHUNK_SIZE] == null, "the event log was extended twice at position %d", end);
        chunk.versions[end % CHUNK_SIZE] = version;
        chunk.released[end % CHUNK_SIZE] = released;
        return new EventLog(all, begin, end + 1);
    }

    private byte[] get(int position) {
        return chunks[position / CHUNK_SIZE].versions[position % CHUNK_SIZE];
    }

    /// The position of the first event at or after a revision.
    private int search(long revision) {
        int from = begin;
        int to = end;
        while (from < to) {
            int middle = from + to >>> 1;
            if (KeyVersion.modRevision(get(middle)) < revision) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    /// The usage after raising the compacted revision.
    Usage compact(Usage usage, long compacted, long revision) {
        int to = search(revision + 1);
        long bytes = 0;
        long versions = 0;
        long diskBytes = 0;
        long tombstoneBytes = 0;
        for (int position = search(compacted + 1); position < to; position++) {
            int released = chunks[position / CHUNK_SIZE].released[position % CHUNK_SIZE];
            bytes += Math.abs(released);
            versions += released > 0 ? 1 : released < 0 ? 2 : 0;
            diskBytes += Math.abs(released) > KeyVersion.INLINE_BYTES_MAX ? releasedOnDisk(get(position), released) : 0;
            tombstoneBytes += released < 0 ? KeyVersion.size(get(position)) : 0;
        }
        return new Usage(usage.keys(), usage.versions() - versions, usage.liveBytes(), usage.oldBytes() - bytes,
                new Usage.Parts(usage.diskBytes() - diskBytes, usage.tombstoneBytes() - tombstoneBytes));
    }

    /// The replaced version has the same key, so the size of its value follows from the released bytes.
    private static int releasedOnDisk(byte[] version, int released) {
        int withoutValue = KeyVersion.size(version) - KeyVersion.valueSize(version);
        return KeyVersion.diskBytes((released > 0 ? released : -released - withoutValue) - withoutValue);
    }

    /// The events at or after a revision.
    EventLog from(long revision) {
        int first = search(revision);
        if (first == begin) {
            return this;
        }
        Chunk[] kept = Arrays.copyOfRange(chunks, first / CHUNK_SIZE, chunks.length);
        if (kept.length > 0) {
            kept[0] = kept[0].from(first % CHUNK_SIZE);
        }
        return new EventLog(kept, first % CHUNK_SIZE, end - first / CHUNK_SIZE * CHUNK_SIZE);
    }

    int count(long fromRevision) {
        return end - search(fromRevision);
    }

    void visit(long fromRevision, int skipped, Visitor<byte[]> visitor) {
        int position = (int) Math.min(end, (long) search(fromRevision) + skipped);
        while (position < end && visitor.visit(get(position))) {
            position++;
        }
    }
}
