package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.store.kv.Ancestry.StorePoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which files of an archive may be deleted, because they have expired or because another file replaces them.
record RetentionRules(Duration retention) {
    private static final long WINDOW_MILLIS_MAX = 600_000;
    private static final long MERGED_BYTES_MAX = 4 << 20;
    /// Writing larger chunks a second time would cost more than it saves.
    private static final long PART_BYTES_MAX = 512 << 10;
    private static final int PARTS_MAX = 1_024;

    /// The files of a timeline up to an index may go.
    ///
    /// @param kept the snapshot at that index, which replaces them and must be verified first; null if the whole timeline has expired
    record Expiry(long index, @Nullable ArchivedSnapshot kept) {}

    /// For the timeline that the cluster writes: everything before the newest snapshot that is older than the retention period.
    ///
    /// @param reachedMillis a time that has surely been reached
    /// @param ownIndex      the last entry that is known to be the cluster's own
    @Nullable
    Expiry expiry(List<ArchivedSnapshot> snapshots, long reachedMillis, long ownIndex) {
        long cutoffMillis = reachedMillis - retention.toMillis();
        return before(snapshots, snapshot -> snapshot.time().latestMillis() <= cutoffMillis && snapshot.index() <= ownIndex);
    }

    /// For an ancestor, once the cluster's own timeline covers the retention period. Changes beyond the branch point stay, and so do the
    /// files that a restore of them needs.
    ///
    /// @param leftMillis when the cluster left the ancestor; if it was written later, another cluster continues it
    static @Nullable Expiry ancestorExpiry(ArchiveTail ancestor, StorePoint limit, long leftMillis) {
        if (ancestor.lastMillis() >= leftMillis) {
            return null;
        }
        return ancestor.reachedIndex() <= limit.index()
                ? new Expiry(limit.index(), null)
                : before(ancestor.snapshots(), snapshot -> snapshot.index() <= limit.index());
    }

    private static @Nullable Expiry before(List<ArchivedSnapshot> snapshots, Predicate<ArchivedSnapshot> isOld) {
        List<ArchivedSnapshot> old = snapshots.stream().takeWhile(isOld).toList();
        return old.isEmpty() ? null : new Expiry(old.getLast().index(), old.getLast());
    }

    /// Divides chunks into groups that one file can replace. The last group is left out, because it can still grow. The groups depend only
    /// on the names, so a new leader completes an interrupted merge.
    List<List<ChunkCover>> groups(List<ChunkCover> chunks, Set<String> damaged) {
        List<List<ChunkCover>> groups = new ArrayList<>();
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < chunks.size(); i++) {
            ArchivedChunk chunk = chunks.get(i).chunk();
            bytes += chunk.sizeBytes();
            boolean fits = bytes <= MERGED_BYTES_MAX && i - first < PARTS_MAX
                    && chunk.lastIndex() - chunks.get(first).chunk().firstIndex() < ChunkWriter.CHUNK_ENTRIES_MAX;
            if (i > 0 && !(fits && belongTogether(chunks.get(i - 1).chunk(), chunk, damaged))) {
                groups.add(chunks.subList(first, i));
                first = i;
                bytes = chunk.sizeBytes();
            }
        }
        return groups;
    }

    private boolean belongTogether(ArchivedChunk before, ArchivedChunk next, Set<String> damaged) {
        long windowMillis = Math.clamp(retention.toMillis() / 8, 1, WINDOW_MILLIS_MAX);
        // the name of the first chunk tells when the cluster was founded
        return before.firstIndex() > 1 && next.firstIndex() <= before.lastIndex() + 1
                && before.time().latestMillis() / windowMillis == next.time().latestMillis() / windowMillis
                && Stream.of(before, next).allMatch(chunk -> chunk.sizeBytes() <= PART_BYTES_MAX && !damaged.contains(chunk.name()));
    }

    /// The files that a chunk with all entries of a group replaces. Each has fewer entries, so two leaders never delete each other's copy.
    static List<String> replaced(List<ChunkCover> group) {
        long first = group.getFirst().chunk().firstIndex();
        long last = group.getLast().chunk().lastIndex();
        return group.stream().flatMap(cover -> cover.all().stream()).filter(chunk -> chunk.firstIndex() > first || chunk.lastIndex() < last)
                .map(ArchivedChunk::name).toList();
    }
}
