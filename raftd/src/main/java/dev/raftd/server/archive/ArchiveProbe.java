package dev.raftd.server.archive;

import dev.raftd.server.archive.ArchiveFinding.RestorableEnd;
import java.io.IOException;
import java.time.Instant;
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
            ArchiveNames.COMPLETE, ArchiveNames.GAPS, ArchiveNames.CLOCK);
    private static final Pattern MEMBER = ArchiveNames.pattern(ArchiveNames.MEMBERS + "/H-H");
    /// Keeps the catalog within the heap of a small member.
    private static final long CHUNKS_MAX = 150_000;

    private ArchiveProbe() {}

    /// Blocks for as long as the target does.
    public static ArchiveFinding probe(ArchiveTarget target) {
        ArchiveOwner owner = null;
        try {
            owner = ArchiveOwner.read(target);
            return owner == null
                    ? withoutOwner(target)
                    : new ArchiveFinding.Present(target.location(), owner.clusterId(), directoryIds(target), end(target));
        } catch (IOException e) {
            return new ArchiveFinding.Unknown(String.valueOf(e.getMessage()), owner != null || e instanceof ArchiveException);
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

    private static Set<Long> directoryIds(ArchiveTarget target) throws IOException {
        return ArchiveCatalog.list(target, ArchiveNames.MEMBERS, "", ArchiveTarget.StoredFile::name).stream().map(MEMBER::matcher)
                .filter(Matcher::matches).map(name -> ArchiveNames.hex(name, 2)).collect(Collectors.toSet());
    }

    private static @Nullable RestorableEnd end(ArchiveTarget target) throws IOException {
        ArchiveCatalog catalog = ArchiveCatalog.read(target, CHUNKS_MAX);
        if (catalog.ranges().isEmpty()) {
            return null;
        }
        RestorableRange range = catalog.ranges().getLast();
        long term = range.chunks().isEmpty()
                ? range.snapshots().getLast().term()
                : ChunkFormat.read(target, catalog.clusterId(), range.chunks().getLast()).getLast().entry().term();
        return new RestorableEnd(range.lastIndex(), term, range.lastRevision(), range.completeMillis(), restoreOptions(target, range));
    }

    /// Prefers a time, because a revision omits the changes of leases and users after the last write.
    private static List<String> restoreOptions(ArchiveTarget target, RestorableRange range) throws IOException {
        long millis = range.completeMillis();
        List<ClockJump> jumps = ClockJump.list(target);
        boolean isTimeReliable = range.firstMillis() <= millis && jumps.stream().noneMatch(jump -> jump.contains(millis))
                && range.chunks().stream().allMatch(chunk -> chunk.time().latestMillis() <= millis);
        return isTimeReliable
                ? List.of("--to-time", Instant.ofEpochMilli(millis).toString())
                : List.of("--to-revision", Long.toString(range.lastRevision()));
    }
}
