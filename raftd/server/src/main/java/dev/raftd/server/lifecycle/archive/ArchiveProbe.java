package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.ArchiveFinding.RestorableEnd;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.lifecycle.archive.TimelineTree.Ancestor;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds out whether a target holds an archive, and how far it reaches. Changes nothing.
public final class ArchiveProbe {
    private static final List<String> FOLDERS = List.of(ArchiveNames.MEMBERS, ArchiveNames.SNAPSHOTS, ArchiveNames.CHANGES,
            ArchiveNames.COMPLETE, ArchiveNames.GAPS, ArchiveNames.CLOCK, ArchiveNames.TENURES);
    private static final Pattern MEMBER = ArchiveNames.pattern(ArchiveNames.MEMBERS + "/H-H");
    private static final int DAMAGED_MAX = 8;

    private ArchiveProbe() {}

    /// Blocks for as long as the target does.
    public static ArchiveFinding probe(ArchiveTarget target) {
        boolean hasFiles = false;
        try {
            hasFiles = ArchiveOwner.text(target) != null;
            TimelineTree tree = TimelineTree.find(target);
            if (tree == null) {
                return withoutOwner(target);
            }
            hasFiles = true;
            return newest(target, tree);
        } catch (IOException e) {
            return new ArchiveFinding.Unknown(String.valueOf(e.getMessage()), hasFiles || e instanceof ArchiveException);
        }
    }

    private static ArchiveFinding.Present newest(ArchiveTarget target, TimelineTree tree) throws IOException {
        List<Ancestor> lineage = tree.lineage(tree.newest(target), StorePoint.UNBOUNDED);
        List<ArchiveFinding.Present> rivals = new ArrayList<>();
        for (int i = 1; i < lineage.size(); i++) {
            ArchivedTimeline ancestor = lineage.get(i).timeline();
            if (ArchiveTail.read(ancestor.filesIn(target)).lastMillis() >= lineage.get(i - 1).timeline().startedMillis()) {
                rivals.add(present(target, ancestor));
            }
        }
        ArchiveFinding.Present newest = present(target, lineage.getFirst().timeline());
        Set<Long> former = new HashSet<>();
        for (ArchivedTimeline other : tree.timelines()) {
            if (other.clusterId() != newest.clusterId()) {
                former.addAll(directoryIds(other.memberNames(target)));
            }
        }
        return new ArchiveFinding.Present(newest.location(), newest.clusterId(), newest.directoryIds(), newest.end(), rivals, former,
                lineage.getFirst().timeline().label(), TimelineSites.read(target, tree));
    }

    private static ArchiveFinding.Present present(ArchiveTarget target, ArchivedTimeline timeline) throws IOException {
        return new ArchiveFinding.Present(target.location(), timeline.clusterId(), directoryIds(timeline.memberNames(target)),
                end(timeline, timeline.filesIn(target), new HashSet<>()));
    }

    private static ArchiveFinding withoutOwner(ArchiveTarget target) throws IOException {
        List<String> names = new ArrayList<>();
        for (String folder : FOLDERS) {
            target.list(folder, "", file -> {
                names.add(file.name());
                return false;
            });
            if (!names.isEmpty()) {
                return new ArchiveFinding.Unknown(
                        target.location() + " contains " + names.getFirst() + ", but no file '" + ArchiveOwner.NAME + "'", true);
            }
        }
        return new ArchiveFinding.Absent();
    }

    private static Set<Long> directoryIds(List<String> memberNames) {
        return memberNames.stream().map(MEMBER::matcher).filter(Matcher::matches).map(name -> ArchiveNames.hex(name, 2))
                .collect(Collectors.toSet());
    }

    /// @param damaged the chunks at the end that cannot be read; the timeline can still be restored up to them
    private static @Nullable RestorableEnd end(ArchivedTimeline timeline, ArchiveTarget files, Set<String> damaged) throws IOException {
        ArchiveTail tail = ArchiveTail.read(files, damaged);
        AppliedState end = tail.restorable();
        if (end.index() == 0) {
            return null;
        }
        ArchivedSnapshot snapshot = tail.newestSnapshot();
        ChunkCursor last = new ChunkCursor(files, timeline.clusterId(), end.index() - 1, end.index());
        try {
            long term = snapshot != null && snapshot.index() == end.index() ? snapshot.term() : termAt(end.index(), last.read());
            long tenure = TenureMark.since(files, term).stream().filter(mark -> mark.term() == term).mapToLong(TenureMark::id).findFirst()
                    .orElse(0);
            return new RestorableEnd(end.index(), term, end.revision(), tail.restorableMillis(),
                    restoreOptions(timeline.id(), end.revision(), tail.reachedIndex() > end.index() || !damaged.isEmpty()), tenure,
                    TenureMark.ends(files, end.index()));
        } catch (ArchiveException e) {
            if (!damaged.add(last.peek().name()) || damaged.size() > DAMAGED_MAX) {
                throw e;
            }
            return end(timeline, files, damaged);
        }
    }

    private static long termAt(long index, ChunkCursor.ChunkContent content) {
        return content.entries().get(Math.toIntExact(index - content.chunk().firstIndex())).entry().term();
    }

    /// The options of `raftd restore` for the end of a timeline. A revision omits the later changes of leases and users, so it is named only
    /// if a gap follows, which a restore does not pass over unasked.
    static List<String> restoreOptions(long timeline, long lastRevision, boolean endsAtGap) {
        return endsAtGap
                ? List.of("--timeline", ArchiveNames.hex(timeline), "--to-revision", Long.toString(lastRevision))
                : List.of("--timeline", ArchiveNames.hex(timeline));
    }
}
