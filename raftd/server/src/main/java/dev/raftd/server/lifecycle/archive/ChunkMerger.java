package dev.raftd.server.lifecycle.archive;

import dev.raftd.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replaces runs of small chunks with one chunk each. Confined to one thread.
final class ChunkMerger {
    private final ArchiveClaim claim;
    private final ArchiveTarget files;
    private final long clusterId;
    private final RetentionRules rules;
    private final DamagedFiles damaged;
    private long mergedIndex;

    ChunkMerger(ArchiveClaim claim, RetentionRules rules, DamagedFiles damaged) {
        this.claim = claim;
        this.rules = rules;
        this.damaged = damaged;
        files = claim.files();
        clusterId = claim.proof().timeline().clusterId();
    }

    /// Handles one page of chunks, so that a backlog does not delay a snapshot. Returns whether more may be left.
    ///
    /// @param ownIndex the last entry that is known to be the cluster's own
    boolean mergeNext(long ownIndex) throws IOException {
        List<ChunkCover> page = ChunkCover.page(files, mergedIndex);
        page.removeIf(cover -> cover.chunk().lastIndex() > ownIndex);
        List<List<ChunkCover>> groups = rules.groups(page, damaged.names());
        for (List<ChunkCover> group : groups) {
            List<String> replaced = RetentionRules.replaced(group);
            if (!replaced.isEmpty()) {
                ArchivedChunk last = group.getLast().chunk();
                Invariant.check(last.lastIndex() <= ownIndex && (group.size() > 1 || !replaced.contains(last.name())),
                        "a merge deletes the only copy of entry %d, or that of another cluster", last.lastIndex());
                claim.requireValid();
                if (writeMerged(group.stream().map(ChunkCover::chunk).toList())) {
                    TargetCall.deleteAll(files, replaced);
                }
            }
            mergedIndex = group.getLast().chunk().lastIndex();
        }
        return !groups.isEmpty() && page.getLast().chunk().lastIndex() < ownIndex;
    }

    /// Returns whether an intact chunk with all entries of the parts was read back.
    private boolean writeMerged(List<ArchivedChunk> parts) throws IOException {
        List<ArchivedEntry> entries = read(parts);
        if (entries == null || parts.size() == 1) {
            return entries != null;
        }
        long revision = parts.stream().mapToLong(ArchivedChunk::revision).max().orElseThrow();
        ArchivedChunk merged = ChunkFormat.write(files, clusterId, entries, revision, parts.getLast().hash());
        try {
            ChunkFormat.read(files, clusterId, merged);
            return true;
        } catch (ArchiveException e) {
            // a restore would read it instead of its intact parts
            files.delete(merged.name());
            throw e;
        }
    }

    /// Returns null if a chunk is damaged.
    private @Nullable List<ArchivedEntry> read(List<ArchivedChunk> parts) throws IOException {
        List<ArchivedEntry> entries = new ArrayList<>();
        CommitTime time = CommitTime.NONE;
        ChunkCursor cursor = new ChunkCursor(files, clusterId, parts);
        try {
            while (cursor.hasNext()) {
                for (ArchivedEntry next : cursor.read().entries()) {
                    long index = next.entry().index();
                    if (index == parts.getFirst().firstIndex() + entries.size() && index <= parts.getLast().lastIndex()) {
                        time = next.time().notBefore(time);
                        entries.add(new ArchivedEntry(next.entry(), time));
                    }
                }
            }
            return entries;
        } catch (ArchiveException e) {
            damaged.add(cursor.peek().name(), e);
            return null;
        }
    }
}
