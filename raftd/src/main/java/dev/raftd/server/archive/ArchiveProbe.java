package dev.raftd.server.archive;

import dev.raftd.server.archive.ArchiveFinding.RestorableEnd;
import dev.raftd.server.archive.ArchiveSource.AppliedState;
import java.io.IOException;
import java.util.ArrayList;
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
            ArchivedTimeline newest = tree.newest(target);
            return new ArchiveFinding.Present(target.location(), newest.clusterId(), directoryIds(newest.memberNames(target)),
                    end(newest, newest.filesIn(target)));
        } catch (IOException e) {
            return new ArchiveFinding.Unknown(String.valueOf(e.getMessage()), hasFiles || e instanceof ArchiveException);
        }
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

    private static @Nullable RestorableEnd end(ArchivedTimeline timeline, ArchiveTarget files) throws IOException {
        ArchiveTail tail = ArchiveTail.read(files);
        AppliedState end = tail.restorable();
        if (end.index() == 0) {
            return null;
        }
        ArchivedSnapshot snapshot = tail.newestSnapshot();
        long term = snapshot != null && snapshot.index() == end.index() ? snapshot.term() : termAt(end.index(), timeline, files);
        return new RestorableEnd(end.index(), term, end.revision(), tail.restorableMillis(),
                restoreOptions(timeline.id(), end.revision(), tail.reachedIndex() > end.index()));
    }

    private static long termAt(long index, ArchivedTimeline timeline, ArchiveTarget files) throws IOException {
        ChunkCursor.ChunkContent content = new ChunkCursor(files, timeline.clusterId(), index - 1, index).read();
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
