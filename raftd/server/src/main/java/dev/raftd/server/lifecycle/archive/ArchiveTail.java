package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The snapshots of a timeline, and a summary of the chunks after the newest one. Its size does not depend on the number of chunks.
public final class ArchiveTail {
    /// A request for a small file takes as long as replaying this much.
    private static final long CHUNK_COST_BYTES_MIN = 64 << 10;
    /// Marks pile up only where deleting is forbidden.
    private static final int MARKS_MAX = 1_000;

    private final List<CompletionMark> marks = new ArrayList<>();
    private final List<ArchivedSnapshot> snapshots = new ArrayList<>();
    private final ChunkSpans spans = new ChunkSpans();
    private @Nullable ArchivedChunk lastChunk;
    private long replayCostBytes;

    private ArchiveTail() {}

    public static ArchiveTail read(ArchiveTarget target) throws IOException {
        return read(target, Set.of());
    }

    /// @param damaged the names of files that count as missing
    static ArchiveTail read(ArchiveTarget target, Set<String> damaged) throws IOException {
        ArchiveTail tail = new ArchiveTail();
        ArchiveNames.visit(target, ArchiveNames.COMPLETE, 0, CompletionMark::parse, tail::add);
        ArchiveNames.visit(target, ArchiveNames.SNAPSHOTS, 0, ArchivedSnapshot::parse,
                snapshot -> damaged.contains(snapshot.name()) || tail.snapshots.add(snapshot));
        // a restore prefers a merged chunk to its parts
        List<ArchivedChunk> unusable = damaged.stream().map(name -> ArchivedChunk.parse(new StoredFile(name, 0))).filter(Objects::nonNull)
                .toList();
        ArchiveNames.visit(target, ArchiveNames.CHANGES, tail.base().index(), ArchivedChunk::parse,
                chunk -> unusable.stream().anyMatch(bad -> bad.contains(chunk)) || tail.add(chunk));
        return tail;
    }

    private boolean add(CompletionMark mark) {
        if (marks.size() == MARKS_MAX) {
            marks.removeFirst();
        }
        return marks.add(mark);
    }

    private boolean add(ArchivedChunk chunk) {
        lastChunk = chunk;
        replayCostBytes += Math.max(CHUNK_COST_BYTES_MIN, chunk.sizeBytes());
        spans.add(chunk);
        return true;
    }

    private ArchivedSnapshot base() {
        return snapshots.isEmpty() ? new ArchivedSnapshot(0, 0, 0, 0, CommitTime.NONE, 0) : snapshots.getLast();
    }

    private AppliedState stateAfter(@Nullable ArchivedChunk chunk) {
        ArchivedSnapshot base = base();
        return chunk == null
                ? new AppliedState(base.index(), base.revision(), base.hash())
                : new AppliedState(chunk.lastIndex(), Math.max(base.revision(), chunk.revision()), chunk.hash());
    }

    List<CompletionMark> marks() {
        return marks;
    }

    List<ArchivedSnapshot> snapshots() {
        return snapshots;
    }

    @Nullable
    ArchivedSnapshot newestSnapshot() {
        return snapshots.isEmpty() ? null : snapshots.getLast();
    }

    /// Null if no chunk reaches the newest snapshot.
    @Nullable
    ArchivedChunk lastChunk() {
        return lastChunk;
    }

    /// The state after the last entry in any file; index 0 if there is none.
    public AppliedState last() {
        return stateAfter(lastChunk);
    }

    /// The times before which no later entry was committed.
    CommitTime lastTime() {
        long marked = markedMillis(last().index());
        return (lastChunk == null ? base().time() : lastChunk.time()).notBefore(new CommitTime(marked, marked));
    }

    /// The last entry that the cluster is known to have had, even if no file holds it.
    public long reachedIndex() {
        return Math.max(last().index(), marks.isEmpty() ? 0 : marks.getLast().index());
    }

    /// The time of the last mark; 0 for none.
    long lastMarkMillis() {
        return markedMillis(Long.MAX_VALUE);
    }

    /// When the timeline was last written.
    public long lastMillis() {
        return Math.max(lastTime().latestMillis(), lastMarkMillis());
    }

    /// The state after the last entry that follows the newest snapshot, or else the origin, without a gap.
    public AppliedState restorable() {
        return stateAfter(spans.after(base().index()));
    }

    /// Every entry that was committed before this time can be restored; 0 if no such time is known.
    long restorableMillis() {
        ArchivedChunk span = spans.after(base().index());
        return Math.max((span == null ? base().time() : span.time()).earliestMillis(), markedMillis(restorable().index()));
    }

    private long markedMillis(long lastIndex) {
        return marks.stream().filter(mark -> mark.index() <= lastIndex).mapToLong(CompletionMark::millis).max().orElse(0);
    }

    long replayCostBytes() {
        return replayCostBytes;
    }
}
