package dev.raftd.server.lifecycle.archive;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Summarizes a listing of chunks in memory that grows only with the number of gaps.
final class ChunkSpans {
    private final List<ArchivedChunk> spans = new ArrayList<>();
    private long count;
    private long originMillis;

    /// Adds the next chunk in the order of the names.
    void add(ArchivedChunk chunk) {
        if (chunk.firstIndex() == 1 && originMillis == 0) {
            originMillis = chunk.time().earliestMillis() > 0 ? chunk.time().earliestMillis() : chunk.time().latestMillis();
        }
        count++;
        ArchivedChunk span = chunk;
        while (!spans.isEmpty() && spans.getLast().lastIndex() + 1 >= span.firstIndex()) {
            ArchivedChunk before = spans.removeLast();
            span = new ArchivedChunk(Math.min(before.firstIndex(), span.firstIndex()), span.lastIndex(),
                    Math.max(before.revision(), span.revision()), span.hash(), span.time(), before.sizeBytes() + span.sizeBytes());
        }
        spans.add(span);
    }

    /// The longest run of entries that continues an index, with the hash and the time of its last chunk; null if the next entry is missing.
    @Nullable
    ArchivedChunk after(long index) {
        return spans.stream().filter(span -> span.firstIndex() <= index + 1 && index < span.lastIndex()).findFirst().orElse(null);
    }

    /// When the cluster was founded. Valid if a chunk has the first entry.
    long originMillis() {
        return originMillis;
    }

    long lastIndex() {
        return spans.isEmpty() ? 0 : spans.getLast().lastIndex();
    }

    long count() {
        return count;
    }

    long sizeBytes() {
        return spans.stream().mapToLong(ArchivedChunk::sizeBytes).sum();
    }
}
