package dev.raftd.server.restore;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ArchiveReport;
import dev.raftd.server.archive.ArchiveCatalog;
import dev.raftd.server.archive.ArchiveGap;
import dev.raftd.server.archive.ArchiveTarget;
import dev.raftd.server.archive.ArchivedChunk;
import dev.raftd.server.archive.ArchivedEntry;
import dev.raftd.server.archive.ArchivedSnapshot;
import dev.raftd.server.archive.ClockJump;
import dev.raftd.server.archive.RestorableRange;
import dev.raftd.server.recovery.RecoveryException.RecoveryFault;
import dev.raftd.server.recovery.RecoveryException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds a moment in the files that an archive had when it was opened, and replays them up to that moment.
public final class ArchiveReader {
    /// Where a time lies in a range.
    ///
    /// @param index       the last entry that is known to have been committed by then
    /// @param isUncertain whether the next entry may have been committed by then, too
    record TimePosition(RestorableRange range, long index, boolean isUncertain) {}

    /// The default retention period at one chunk per second, with the time between two snapshots.
    private static final long CHUNKS_OF_A_DAY = 150_000;
    /// An estimate for the catalog of one reader, with room for a second one.
    private static final long BYTES_PER_CHUNK = 256;

    private final ArchiveCatalog catalog;
    private final ArchiveFiles files;
    private final ScratchSpace space;
    private final ArchiveListing listing;

    private ArchiveReader(ArchiveCatalog catalog, ArchiveFiles files, ScratchSpace space) {
        this.catalog = catalog;
        this.files = files;
        this.space = space;
        listing = new ArchiveListing(files.location(), catalog);
    }

    /// Lists the files.
    ///
    /// @param progress may throw an unchecked exception to cancel the work
    public static ArchiveReader open(ArchiveTarget target, ScratchSpace space, Consumer<ArchiveProgress> progress)
            throws RecoveryException {
        progress.accept(new ArchiveProgress("listing the archive", 0, 0));
        try {
            ArchiveCatalog catalog = ArchiveCatalog.read(target, Math.max(CHUNKS_OF_A_DAY, space.indexBytesMax() / BYTES_PER_CHUNK));
            return new ArchiveReader(catalog, new ArchiveFiles(target, catalog.clusterId(), progress), space);
        } catch (IOException e) {
            throw ArchiveFiles.failure(e);
        }
    }

    public ArchiveReport list() {
        return listing.report(listing.faults(), null);
    }

    ArchiveCatalog catalog() {
        return catalog;
    }

    ArchiveFiles files() {
        return files;
    }

    ArchiveListing listing() {
        return listing;
    }

    /// The last entry that can be restored; 0 if there is none.
    long lastIndex() {
        return catalog.ranges().isEmpty() ? 0 : catalog.ranges().getLast().lastIndex();
    }

    ArchiveReplay load(ArchivedSnapshot snapshot) throws RecoveryException {
        return new ArchiveReplay(files, space, snapshot);
    }

    /// The store at a moment. The caller must close the result.
    public ArchiveReplay replayTo(RestoreTarget target) throws RecoveryException {
        return switch (target) {
            case RestoreTarget.AtRevision(long revision) -> replayToRevision(revision);
            case RestoreTarget.AtTime(long millis) -> replayTo(locate(millis));
            case RestoreTarget.AtEnd() -> {
                if (catalog.ranges().isEmpty() || gapAfter(catalog.ranges().getLast()) != null) {
                    throw outside("its last entry", catalog.ranges().isEmpty() ? null : catalog.ranges().getLast());
                }
                yield replayTo(new TimePosition(catalog.ranges().getLast(), lastIndex(), false));
            }
        };
    }

    ArchiveReplay replayTo(TimePosition position) throws RecoveryException {
        long index = position.index();
        return replay(position.range(), snapshot -> snapshot.index() <= index, chunk -> chunk.firstIndex() <= index,
                replay -> replay.index() >= index);
    }

    private ArchiveReplay replayToRevision(long revision) throws RecoveryException {
        // of two ranges with this revision, the earlier one has its creation
        RestorableRange range = catalog.ranges().stream()
                .filter(each -> each.firstRevision() <= revision && revision <= each.lastRevision())
                .findFirst().orElse(last(catalog.ranges(), each -> each.firstRevision() <= revision));
        if (range == null || (revision > range.lastRevision() && (range.chunks().isEmpty() || range.chunks().getLast().hash() != 0))) {
            throw outside("revision " + revision, range);
        }
        // a cluster cannot start before the first entry
        ArchiveReplay replay = replay(range, snapshot -> snapshot.revision() < revision, chunk -> chunk.revision() <= revision,
                each -> each.revision() >= revision && each.index() > 0);
        if (replay.revision() != revision) {
            replay.close();
            throw outside("revision " + revision, range);
        }
        return replay;
    }

    /// @param isBase     selects the snapshots from which the replay can start
    /// @param isExpected selects the chunks that the replay will probably read, to show the progress
    private ArchiveReplay replay(RestorableRange range, Predicate<ArchivedSnapshot> isBase, Predicate<ArchivedChunk> isExpected,
            Predicate<ArchiveReplay> isDone) throws RecoveryException {
        ArchivedSnapshot newest = last(range.snapshots(), isBase);
        ArchivedSnapshot base = newest == null ? range.snapshots().getFirst() : newest;
        List<ArchivedChunk> chunks = range.chunksAfter(base.index());
        files.begin("replaying", base.sizeBytes() + chunks.stream().filter(isExpected).mapToLong(ArchivedChunk::sizeBytes).sum());
        ArchiveReplay replay = load(base);
        try {
            for (int i = 0; i < chunks.size() && !isDone.test(replay); i++) {
                replay.apply(chunks.get(i), () -> isDone.test(replay));
            }
            return replay;
        } catch (RecoveryException | RuntimeException e) {
            replay.close();
            throw e;
        }
    }

    TimePosition locate(long millis) throws RecoveryException {
        RestorableRange range = last(catalog.ranges(), each -> each.firstMillis() <= millis);
        if (range == null || millis > range.completeMillis()) {
            throw outside("the time " + ArchiveListing.time(millis), range);
        }
        return locate(range, millis);
    }

    /// Like [#locate(long)], if the caller knows that the archive has every entry that was committed by then.
    TimePosition locateInComplete(long millis) throws RecoveryException {
        boolean isAfterEnd = !catalog.ranges().isEmpty() && millis > catalog.ranges().getLast().completeMillis();
        return isAfterEnd ? locate(catalog.ranges().getLast(), millis) : locate(millis);
    }

    private TimePosition locate(RestorableRange range, long millis) throws RecoveryException {
        ClockJump jump = last(files.clockJumps(), each -> each.contains(millis));
        if (jump != null) {
            throw new RecoveryException(RecoveryFault.NOT_IN_ARCHIVE,
                    "the archive " + files.location() + " has no reliable times from " + ArchiveListing.time(jump.fromMillis()) + " to "
                            + ArchiveListing.time(jump.toMillis()) + ", because a member's clock was wrong; choose a revision instead");
        }
        // a cluster cannot start before the first entry
        long index = Math.max(1, range.firstIndex());
        for (ArchivedChunk chunk : range.chunks()) {
            if (chunk.time().latestMillis() <= millis) {
                index = chunk.lastIndex();
            } else if (chunk.time().earliestMillis() > millis) {
                break;
            } else {
                for (ArchivedEntry next : files.read(chunk)) {
                    if (next.entry().index() > index && next.time().latestMillis() > millis) {
                        return new TimePosition(range, index, next.time().earliestMillis() <= millis);
                    }
                    index = Math.max(index, next.entry().index());
                }
            }
        }
        return new TimePosition(range, index, false);
    }

    /// The store's revision at a position. Replays the archive only if the names of the files do not show it.
    long revisionAt(TimePosition position) throws RecoveryException {
        for (ArchivedChunk chunk : position.range().chunks()) {
            if (chunk.lastIndex() == position.index() && chunk.hash() != 0) {
                return chunk.revision();
            }
        }
        try (ArchiveReplay replay = replayTo(position)) {
            return replay.revision();
        }
    }

    /// @param before the range that precedes the moment; null if none does
    private RecoveryException outside(String moment, @Nullable RestorableRange before) {
        ArchiveGap gap = before == null ? null : gapAfter(before);
        if (gap != null) {
            return new RecoveryException(RecoveryFault.GAP,
                    "the archive " + files.location() + " cannot restore " + moment + ": " + listing.describe(gap) + "; "
                            + listing.choices());
        }
        return new RecoveryException(RecoveryFault.NOT_IN_ARCHIVE,
                "the archive " + files.location() + " does not reach " + (before == null ? "back to " : "") + moment + "; "
                        + listing.choices());
    }

    private @Nullable ArchiveGap gapAfter(RestorableRange range) {
        return last(catalog.gaps(), gap -> gap.firstIndex() == range.lastIndex() + 1);
    }

    private static <T> @Nullable T last(List<T> items, Predicate<T> matches) {
        return items.reversed().stream().filter(matches).findFirst().orElse(null);
    }
}
