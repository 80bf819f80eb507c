package dev.raftd.server.lifecycle.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Moves through consecutive chunks in bounded memory, and fetches ahead. It follows a leader that merges chunks meanwhile. Confined to one
/// thread.
public final class ChunkCursor {
    private static final long AHEAD_BYTES_MAX = 4 << 20;
    /// A listing may show neither a merged chunk nor its parts, and a merged chunk may be merged again.
    private static final int ATTEMPTS_MAX = 3;

    /// A chunk may start with entries that the cursor has passed, and may end after the cursor's last index.
    public record ChunkContent(ArchivedChunk chunk, List<ArchivedEntry> entries) {}

    private final ArchiveTarget target;
    private final long clusterId;
    private final long lastIndex;
    private final Deque<ArchivedChunk> listed = new ArrayDeque<>();
    private final Map<ArchivedChunk, TargetCall<List<ArchivedEntry>>> fetches = new HashMap<>();
    private long index;
    private int aheadFiles = 1;

    public ChunkCursor(ArchiveTarget target, long clusterId, long afterIndex, long lastIndex) {
        this.target = target;
        this.clusterId = clusterId;
        this.lastIndex = lastIndex;
        index = afterIndex;
    }

    /// @param chunks consecutive, and just listed
    ChunkCursor(ArchiveTarget target, long clusterId, List<ArchivedChunk> chunks) {
        this(target, clusterId, chunks.getFirst().firstIndex() - 1, chunks.getLast().lastIndex());
        listed.addAll(chunks);
    }

    public boolean hasNext() {
        return index < lastIndex;
    }

    /// The chunk with the next entry. After [#read] has found damage, it is the damaged chunk.
    ///
    /// @throws NoSuchFileException if there is none
    public ArchivedChunk peek() throws IOException {
        for (int attempt = 0; listed.isEmpty() || listed.getFirst().firstIndex() > index + 1; attempt++) {
            if (attempt == ATTEMPTS_MAX) {
                throw new NoSuchFileException(target.location() + "/" + ArchiveNames.CHANGES, null, "no file has entry " + (index + 1));
            }
            listed.clear();
            fetches.clear();
            ChunkCover.page(target, index).forEach(cover -> listed.add(cover.chunk()));
        }
        return listed.getFirst();
    }

    /// The size of the next chunks that meet a condition, as far as one listing shows them.
    public long bytesAhead(Predicate<ArchivedChunk> isExpected) throws IOException {
        if (hasNext()) {
            peek();
        }
        return listed.stream().takeWhile(isExpected).mapToLong(ArchivedChunk::sizeBytes).sum();
    }

    public void skip() throws IOException {
        index = peek().lastIndex();
        fetches.remove(listed.removeFirst());
    }

    /// Reads the chunk with the next entry, and moves past it.
    ///
    /// @throws ArchiveException DAMAGED
    public ChunkContent read() throws IOException {
        for (int attempt = 1;; attempt++) {
            ArchivedChunk chunk = peek();
            TargetCall<List<ArchivedEntry>> next = fetch(chunk);
            fetchAhead();
            try {
                ChunkContent content = new ChunkContent(chunk, next.result());
                skip();
                // a caller that needs only one chunk causes only one request
                aheadFiles = Math.min(2 * aheadFiles, TargetCall.PARALLEL_MAX);
                return content;
            } catch (NoSuchFileException merged) {
                if (attempt == ATTEMPTS_MAX) {
                    throw merged;
                }
                listed.clear();
            }
        }
    }

    private void fetchAhead() {
        long bytes = 0;
        for (ArchivedChunk chunk : listed.stream().limit(aheadFiles).toList()) {
            bytes += chunk.sizeBytes();
            if (bytes <= AHEAD_BYTES_MAX && chunk.firstIndex() <= lastIndex) {
                fetch(chunk);
            }
        }
    }

    private TargetCall<List<ArchivedEntry>> fetch(ArchivedChunk chunk) {
        return fetches.computeIfAbsent(chunk, _ -> new TargetCall<>(target, () -> ChunkFormat.read(target, clusterId, chunk)));
    }
}
