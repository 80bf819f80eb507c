package dev.raftd.server.archive;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The snapshots of an archive, and a summary of the chunks after the newest one. Its size does not depend on the number of chunks.
final class ArchiveTail {
    /// A request for a small file takes as long as replaying this much.
    private static final long CHUNK_COST_BYTES_MIN = 64 << 10;

    private final List<ArchivedSnapshot> snapshots;
    private @Nullable ArchivedChunk lastChunk;
    private long restorableIndex;
    private long replayCostBytes;

    private ArchiveTail(List<ArchivedSnapshot> snapshots) {
        this.snapshots = snapshots;
        restorableIndex = snapshots.isEmpty() ? 0 : snapshots.getLast().index();
    }

    static ArchiveTail read(ArchiveTarget target) throws IOException {
        ArchiveTail tail = new ArchiveTail(ArchiveCatalog.list(target, ArchiveNames.SNAPSHOTS, "", ArchivedSnapshot::parse));
        target.list(ArchiveNames.CHANGES, ArchiveNames.CHANGES + "/" + ArchiveNames.decimal(tail.restorableIndex), file -> {
            ArchivedChunk chunk = ArchivedChunk.parse(file);
            if (chunk != null) {
                tail.add(chunk);
            }
            return true;
        });
        return tail;
    }

    private void add(ArchivedChunk chunk) {
        lastChunk = chunk;
        replayCostBytes += Math.max(CHUNK_COST_BYTES_MIN, chunk.sizeBytes());
        if (chunk.firstIndex() <= restorableIndex + 1) {
            restorableIndex = chunk.lastIndex();
        }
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

    /// The last entry in any file; 0 if there is none.
    long lastIndex() {
        return lastChunk == null ? restorableIndex : lastChunk.lastIndex();
    }

    /// The last entry that follows the newest snapshot, or else the origin, without a gap.
    long restorableIndex() {
        return restorableIndex;
    }

    long replayCostBytes() {
        return replayCostBytes;
    }
}
