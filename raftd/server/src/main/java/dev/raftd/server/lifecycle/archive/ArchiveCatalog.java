package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.store.kv.KvStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// What a timeline contains, according to the names of its files. Its size does not depend on the number of chunks. Immutable.
///
/// @param snapshots all snapshot files, by index
/// @param ranges    oldest first; empty if nothing can be restored
/// @param gaps      between the ranges, and before or after them if the archive is known to have reached further
/// @param files     the number of snapshots and chunks
/// @param lastIndex the last entry in any chunk
public record ArchiveCatalog(List<ArchivedSnapshot> snapshots, List<RestorableRange> ranges, List<ArchiveGap> gaps, long files,
        long sizeBytes, long lastIndex) {
    private static final long ORIGIN_REVISION = new KvStore().publish().revision();
    private static final int LISTINGS_MAX = 5;
    private static final int HOLES_RELISTED_MAX = 32;

    /// Lists the files of a timeline, which the cluster may be writing meanwhile.
    public static ArchiveCatalog read(ArchiveTarget target) throws IOException {
        ArchiveCatalog catalog = list(target);
        // A listing is not atomic. It can miss files that are created, merged or expired meanwhile, but not the same ones twice.
        List<Long> confirmed = List.of();
        for (int i = 1; i < LISTINGS_MAX && !confirmed.containsAll(catalog.missingEntries()); i++) {
            confirmed = catalog.missingEntries();
            catalog = list(target);
        }
        return catalog;
    }

    private List<Long> missingEntries() {
        return ranges.isEmpty() ? List.of(0L) : gaps.stream().filter(gap -> !gap.isRecorded()).map(ArchiveGap::firstIndex).toList();
    }

    private static ArchiveCatalog list(ArchiveTarget target) throws IOException {
        // Marks and snapshots are written after the chunks that they cover. In this order, a running writer causes no apparent gap.
        CompletionMark[] lastMark = {new CompletionMark(0, 0)};
        ArchiveNames.visit(target, ArchiveNames.COMPLETE, 0, CompletionMark::parse, mark -> {
            lastMark[0] = mark;
            return true;
        });
        List<ArchivedSnapshot> snapshots = ArchiveNames.list(target, ArchiveNames.SNAPSHOTS, ArchivedSnapshot::parse);
        ChunkSpans spans = spans(target);
        List<RestorableRange> ranges = ranges(snapshots, spans);
        ranges.replaceAll(range -> range.with(lastMark[0]));
        ArchiveNames.visit(target, ArchiveNames.COMPLETE, 0, CompletionMark::parse, mark -> {
            ranges.replaceAll(range -> range.with(mark));
            return true;
        });
        List<ArchiveGap> gaps = gaps(ranges, Math.max(lastMark[0].index(), spans.lastIndex()),
                ArchiveGap.recorded(target));
        return new ArchiveCatalog(snapshots, List.copyOf(ranges), gaps, snapshots.size() + spans.count(),
                snapshots.stream().mapToLong(ArchivedSnapshot::sizeBytes).sum() + spans.sizeBytes(), spans.lastIndex());
    }

    /// Lists again from each hole, because a merged chunk may have filled it meanwhile. While the leader works off a backlog of small
    /// chunks, every listing of the whole folder could have such a hole.
    private static ChunkSpans spans(ArchiveTarget target) throws IOException {
        ChunkSpans spans = new ChunkSpans();
        boolean[] isAtHole = {true};
        for (int holes = 0; isAtHole[0]; holes++) {
            boolean mayStop = holes < HOLES_RELISTED_MAX;
            long listed = spans.lastIndex();
            isAtHole[0] = false;
            ArchiveNames.visit(target, ArchiveNames.CHANGES, listed + 1, ArchivedChunk::parse, chunk -> {
                isAtHole[0] = mayStop && spans.lastIndex() > listed && chunk.firstIndex() > spans.lastIndex() + 1;
                if (!isAtHole[0]) {
                    spans.add(chunk);
                }
                return !isAtHole[0];
            });
        }
        return spans;
    }

    private static List<RestorableRange> ranges(List<ArchivedSnapshot> snapshots, ChunkSpans spans) {
        List<ArchivedSnapshot> bases = new ArrayList<>(snapshots);
        if (spans.after(0) != null) {
            bases.addFirst(new ArchivedSnapshot(0, 0, ORIGIN_REVISION, 0, new CommitTime(0, spans.originMillis()), 0));
        }
        List<RestorableRange> ranges = new ArrayList<>();
        for (int next = 0; next < bases.size(); next += ranges.getLast().snapshots().size()) {
            ArchivedSnapshot base = bases.get(next);
            ArchivedChunk span = spans.after(base.index());
            long end = span == null ? base.index() : span.lastIndex();
            List<ArchivedSnapshot> inside = bases.stream().skip(next).takeWhile(snapshot -> snapshot.index() <= end).toList();
            ranges.add(span == null
                    ? new RestorableRange(inside, end, base.revision(), false, base.time().latestMillis())
                    : new RestorableRange(inside, end, Math.max(inside.getLast().revision(), span.revision()), span.hash() == 0,
                            span.time().latestMillis()));
        }
        return ranges;
    }

    private static List<ArchiveGap> gaps(List<RestorableRange> ranges, long reached, List<ArchiveGap> recorded) {
        List<ArchiveGap> gaps = new ArrayList<>();
        recorded.reversed().stream()
                .filter(gap -> gap.isAtStart() && !ranges.isEmpty() && gap.lastIndex() <= ranges.getFirst().firstIndex())
                .findFirst().ifPresent(gaps::add);
        for (int i = 0; i < ranges.size(); i++) {
            long first = ranges.get(i).lastIndex() + 1;
            long last = i + 1 < ranges.size() ? ranges.get(i + 1).firstIndex() : reached;
            if (first <= last) {
                boolean isRecorded = recorded.stream().anyMatch(gap -> gap.firstIndex() <= first && first <= gap.lastIndex());
                gaps.add(new ArchiveGap(first, last, isRecorded));
            }
        }
        return List.copyOf(gaps);
    }
}
