package dev.raftd.server.archive;

import dev.raftd.server.archive.ArchiveException.ArchiveFault;
import dev.raftd.server.archive.ArchiveTarget.StoredFile;
import dev.raftd.server.kv.KvStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What an archive contains, according to the names of its files. Immutable.
///
/// @param snapshots all snapshot files, by index
/// @param chunks    all chunks, by last index, including those that no range needs
/// @param ranges    oldest first; empty if nothing can be restored
/// @param gaps      between the ranges, and after the last one if the archive is known to have reached further
public record ArchiveCatalog(long clusterId, List<ArchivedSnapshot> snapshots, List<ArchivedChunk> chunks, List<RestorableRange> ranges,
        List<ArchiveGap> gaps) {
    private static final long ORIGIN_REVISION = new KvStore().publish().revision();

    /// Lists the archive, which the cluster may be writing meanwhile.
    ///
    /// @throws ArchiveException MISSING, DAMAGED, NEWER_FORMAT
    public static ArchiveCatalog read(ArchiveTarget target) throws IOException {
        return read(target, Long.MAX_VALUE);
    }

    /// @throws ArchiveException also TOO_LARGE, if there are more than `chunksMax` chunks
    public static ArchiveCatalog read(ArchiveTarget target, long chunksMax) throws IOException {
        ArchiveOwner owner = ArchiveOwner.read(target);
        if (owner == null) {
            throw new ArchiveException(ArchiveFault.MISSING, target.location() + " is not an archive, because it has no file '"
                    + ArchiveOwner.NAME + "'; use the value of the cluster's --backup-to");
        }
        // Marks and snapshots are written after the chunks that they cover. In this order, a running writer causes no apparent gap.
        List<CompletionMark> marks = list(target, ArchiveNames.COMPLETE, "", CompletionMark::parse);
        List<ArchivedSnapshot> snapshots = list(target, ArchiveNames.SNAPSHOTS, "", ArchivedSnapshot::parse);
        List<ArchivedChunk> chunks = listChunks(target, chunksMax);
        List<ArchiveGap> recorded = list(target, ArchiveNames.GAPS, "", ArchiveGap::parse);
        ArchiveCatalog catalog = of(owner.clusterId(), snapshots, chunks, marks, recorded);
        if (chunks.isEmpty() || catalog.gaps.stream().allMatch(ArchiveGap::isRecorded)) {
            return catalog;
        }
        // A listing can miss a file that is created meanwhile and still show a later one. Retention may also have deleted files.
        long lastIndex = chunks.getLast().lastIndex();
        chunks = listChunks(target, chunksMax).stream().filter(c -> c.lastIndex() <= lastIndex).toList();
        Set<ArchivedSnapshot> remaining = Set.copyOf(list(target, ArchiveNames.SNAPSHOTS, "", ArchivedSnapshot::parse));
        return of(owner.clusterId(), snapshots.stream().filter(remaining::contains).toList(), chunks, marks, recorded);
    }

    private static List<ArchivedChunk> listChunks(ArchiveTarget target, long chunksMax) throws IOException {
        List<ArchivedChunk> chunks = new ArrayList<>();
        target.list(ArchiveNames.CHANGES, "", file -> {
            ArchivedChunk chunk = ArchivedChunk.parse(file);
            return chunk == null || (chunks.add(chunk) && chunks.size() <= chunksMax);
        });
        if (chunks.size() > chunksMax) {
            throw new ArchiveException(ArchiveFault.TOO_LARGE, target.location() + " has more than " + chunksMax
                    + " chunks, which do not fit into memory; use 'raftd backup' or 'raftd restore', or a larger heap");
        }
        return List.copyOf(chunks);
    }

    static <T> List<T> list(ArchiveTarget target, String folder, String after, Function<StoredFile, @Nullable T> parser)
            throws IOException {
        List<T> found = new ArrayList<>();
        target.list(folder, after, file -> {
            T parsed = parser.apply(file);
            if (parsed != null) {
                found.add(parsed);
            }
            return true;
        });
        return List.copyOf(found);
    }

    static ArchiveCatalog of(long clusterId, List<ArchivedSnapshot> snapshots, List<ArchivedChunk> chunks, List<CompletionMark> marks,
            List<ArchiveGap> recorded) {
        List<ArchivedChunk> byFirst = chunks.stream().sorted(Comparator.comparingLong(ArchivedChunk::firstIndex)).toList();
        List<ArchivedSnapshot> bases = new ArrayList<>(snapshots);
        if (!byFirst.isEmpty() && byFirst.getFirst().firstIndex() == 1) {
            long millis = byFirst.getFirst().time().earliestMillis();
            bases.addFirst(new ArchivedSnapshot(0, 0, ORIGIN_REVISION, 0,
                    new CommitTime(millis, millis > 0 ? millis : byFirst.getFirst().time().latestMillis()), 0));
        }
        List<RestorableRange> ranges = ranges(bases, byFirst, marks);
        long reached = Math.max(marks.isEmpty() ? 0 : marks.getLast().index(), chunks.isEmpty() ? 0 : chunks.getLast().lastIndex());
        List<ArchiveGap> gaps = new ArrayList<>();
        for (int i = 0; i < ranges.size(); i++) {
            long first = ranges.get(i).lastIndex() + 1;
            long last = i + 1 < ranges.size() ? ranges.get(i + 1).firstIndex() : reached;
            if (first <= last) {
                boolean isRecorded = recorded.stream().anyMatch(gap -> gap.firstIndex() <= first && first <= gap.lastIndex());
                gaps.add(new ArchiveGap(first, last, isRecorded));
            }
        }
        return new ArchiveCatalog(clusterId, snapshots, chunks, ranges, List.copyOf(gaps));
    }

    private static List<RestorableRange> ranges(List<ArchivedSnapshot> bases, List<ArchivedChunk> byFirst, List<CompletionMark> marks) {
        List<RestorableRange> ranges = new ArrayList<>();
        int nextChunk = 0;
        int nextBase = 0;
        while (nextBase < bases.size()) {
            int firstBase = nextBase;
            long end = bases.get(firstBase).index();
            List<ArchivedChunk> chain = new ArrayList<>();
            for (; nextChunk < byFirst.size() && byFirst.get(nextChunk).firstIndex() <= end + 1; nextChunk++) {
                ArchivedChunk chunk = byFirst.get(nextChunk);
                if (chunk.lastIndex() > end) {
                    chain.add(chunk);
                    end = chunk.lastIndex();
                }
            }
            while (nextBase < bases.size() && bases.get(nextBase).index() <= end) {
                nextBase++;
            }
            long completeMillis = (chain.isEmpty() ? bases.get(firstBase).time() : chain.getLast().time()).latestMillis();
            for (CompletionMark mark : marks) {
                completeMillis = mark.index() <= end ? Math.max(completeMillis, mark.millis()) : completeMillis;
            }
            ranges.add(new RestorableRange(bases.subList(firstBase, nextBase), chain, completeMillis));
        }
        return List.copyOf(ranges);
    }
}
