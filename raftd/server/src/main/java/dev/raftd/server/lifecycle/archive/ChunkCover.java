package dev.raftd.server.lifecycle.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A chunk, and the chunks that it makes unnecessary. Both exist during a merge, and after two leaders have written the same entries.
public record ChunkCover(ArchivedChunk chunk, List<ArchivedChunk> covered) {
    /// Several times the number of chunks that one merge replaces.
    private static final int PAGE_FILES = 8_192;

    /// The next chunks that end after an index, by index. Empty at the end of the timeline.
    public static List<ChunkCover> page(ArchiveTarget target, long afterIndex) throws IOException {
        List<ArchivedChunk> chunks = new ArrayList<>();
        ArchiveNames.visit(target, ArchiveNames.CHANGES, afterIndex + 1, ArchivedChunk::parse,
                chunk -> (chunks.size() < PAGE_FILES || chunk.lastIndex() == chunks.getLast().lastIndex()) && chunks.add(chunk));
        return of(chunks);
    }

    /// @param chunks in the order of their names
    static List<ChunkCover> of(List<ArchivedChunk> chunks) {
        List<ChunkCover> covers = new ArrayList<>();
        for (ArchivedChunk chunk : chunks) {
            if (!covers.isEmpty() && covers.getLast().chunk.lastIndex() == chunk.lastIndex()) {
                covers.getLast().covered.add(chunk);
                continue;
            }
            List<ArchivedChunk> covered = new ArrayList<>();
            while (!covers.isEmpty() && covers.getLast().chunk.firstIndex() >= chunk.firstIndex()) {
                covered.addAll(covers.removeLast().all());
            }
            covers.add(new ChunkCover(chunk, covered));
        }
        return covers;
    }

    public List<ArchivedChunk> all() {
        return Stream.concat(covered.stream(), Stream.of(chunk)).toList();
    }
}
