package dev.raftd.server.lifecycle.restore;

import dev.raftd.server.lifecycle.archive.ArchiveCatalog;
import dev.raftd.server.lifecycle.archive.ArchiveGap;
import dev.raftd.server.lifecycle.archive.ArchivedChunk;
import dev.raftd.server.lifecycle.archive.ArchivedEntry;
import dev.raftd.server.lifecycle.archive.ArchivedSnapshot;
import dev.raftd.server.lifecycle.archive.ChunkCursor;
import dev.raftd.server.lifecycle.archive.ClockJump;
import dev.raftd.server.lifecycle.archive.RestorableRange;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds a moment in the range that a timeline had when it was opened, and replays the files up to that moment.
final class TimelineReader {
    /// Where a time lies in a range.
    ///
    /// @param index       the last entry that is known to have been committed by then
    /// @param revision    the revision after that entry; 0 if the names of the files do not show it
    /// @param isUncertain whether the next entry may have been committed by then, too
    record TimePosition(TimelineReader reader, RestorableRange range, long index, long revision, boolean isUncertain) {
        ArchiveReplay replay() throws RecoveryException {
            return reader.replayToIndex(range, index);
        }

        /// Replays the archive only if the revision is not known.
        long findRevision() throws RecoveryException {
            if (revision > 0) {
                return revision;
            }
            try (ArchiveReplay replay = replay()) {
                return replay.revision();
            }
        }
    }

    private final ArchiveFiles files;
    private final ScratchSpace space;
    private final ArchiveCatalog catalog;
    private final ArchiveListing listing;

    TimelineReader(ArchiveFiles files, ScratchSpace space) throws RecoveryException {
        this.files = files;
        this.space = space;
        catalog = ArchiveFiles.call(() -> ArchiveCatalog.read(files.target()));
        listing = new ArchiveListing(files.location(), files.timeline(), catalog);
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

    /// Null if nothing can be restored.
    @Nullable
    RestorableRange lastRange() {
        return catalog.ranges().isEmpty() ? null : catalog.ranges().getLast();
    }

    /// The range that has the moment, as far as the names show; null if none does. Of two ranges with a revision, the earlier one has its
    /// creation.
    @Nullable
    RestorableRange rangeOf(RestoreTarget moment) {
        RestorableRange started = startedBy(moment);
        return started == null ? null : switch (moment) {
            case RestoreTarget.AtRevision(long revision) ->
                catalog.ranges().stream().filter(each -> each.firstRevision() <= revision && revision <= each.lastRevision()).findFirst()
                        .orElse(started.mayReachFurther() ? started : null);
            case RestoreTarget.AtTime(long millis) -> millis <= started.completeMillis() ? started : null;
            case RestoreTarget.AtEnd() -> gapAfter(started) == null ? started : null;
        };
    }

    /// The last range that does not start after the moment.
    @Nullable
    RestorableRange startedBy(RestoreTarget moment) {
        return last(catalog.ranges(), range -> switch (moment) {
            case RestoreTarget.AtRevision(long revision) -> range.firstRevision() <= revision;
            case RestoreTarget.AtTime(long millis) -> range.firstMillis() <= millis;
            case RestoreTarget.AtEnd() -> true;
        });
    }

    ArchiveReplay load(ArchivedSnapshot snapshot) throws RecoveryException {
        return new ArchiveReplay(files, space, snapshot);
    }

    ArchiveReplay replayToIndex(RestorableRange range, long index) throws RecoveryException {
        return replay(range, snapshot -> snapshot.index() <= index, chunk -> chunk.firstIndex() <= index,
                replay -> replay.index() >= index);
    }

    /// Stops at the end of the range if that does not reach the revision.
    ArchiveReplay replayToRevision(RestorableRange range, long revision) throws RecoveryException {
        // a cluster cannot start before the first entry
        return replay(range, snapshot -> snapshot.revision() < revision, chunk -> chunk.revision() <= revision,
                replay -> replay.revision() >= revision && replay.index() > 0);
    }

    /// @param isBase     selects the snapshots from which the replay can start
    /// @param isExpected selects the chunks that the replay will probably read, to show the progress
    private ArchiveReplay replay(RestorableRange range, Predicate<ArchivedSnapshot> isBase, Predicate<ArchivedChunk> isExpected,
            Predicate<ArchiveReplay> isDone) throws RecoveryException {
        ArchivedSnapshot base = base(range, isBase);
        ChunkCursor chunks = files.chunks(base.index(), range.lastIndex());
        files.begin("replaying", base.sizeBytes() + ArchiveFiles.call(() -> chunks.bytesAhead(isExpected)));
        ArchiveReplay replay = load(base);
        try {
            while (chunks.hasNext() && !isDone.test(replay)) {
                replay.apply(files.read(chunks), () -> isDone.test(replay));
            }
            return replay;
        } catch (RecoveryException | RuntimeException e) {
            replay.close();
            throw e;
        }
    }

    static ArchivedSnapshot base(RestorableRange range, Predicate<ArchivedSnapshot> isBase) {
        return Objects.requireNonNullElse(last(range.snapshots(), isBase), range.snapshots().getFirst());
    }

    TimePosition locate(RestorableRange range, long millis) throws RecoveryException {
        try {
            requireReliable(millis);
            long start = range.snapshots().stream().takeWhile(snapshot -> snapshot.time().latestMillis() <= millis)
                    .mapToLong(ArchivedSnapshot::index).max().orElse(range.firstIndex());
            // a snapshot has the time of one member's clock, so the chunk that holds its entry must confirm it
            if (start > range.firstIndex() && files.chunks(start - 1, start).peek().time().latestMillis() > millis) {
                start = range.firstIndex();
            }
            ChunkCursor chunks = files.chunks(start, range.lastIndex());
            // a cluster cannot start before the first entry
            long index = Math.max(1, start);
            long revision = 0;
            while (chunks.hasNext() && chunks.peek().time().earliestMillis() <= millis) {
                ArchivedChunk chunk = chunks.peek();
                if (chunk.time().latestMillis() <= millis) {
                    index = Math.min(chunk.lastIndex(), range.lastIndex());
                    revision = chunk.hash() != 0 && index == chunk.lastIndex() ? chunk.revision() : 0;
                    chunks.skip();
                    continue;
                }
                for (ArchivedEntry next : files.read(chunks).entries()) {
                    if (next.entry().index() > index && next.time().latestMillis() > millis) {
                        return new TimePosition(this, range, index, revision, next.time().earliestMillis() <= millis);
                    }
                    if (next.entry().index() > index && index < range.lastIndex()) {
                        index++;
                        revision = 0;
                    }
                }
            }
            return new TimePosition(this, range, index, revision, false);
        } catch (IOException e) {
            throw ArchiveFiles.failure(e);
        }
    }

    private void requireReliable(long millis) throws IOException, RecoveryException {
        ClockJump jump = last(ClockJump.list(files.target()), each -> each.contains(millis));
        if (jump != null) {
            throw new RecoveryException(RecoveryFault.NOT_IN_ARCHIVE,
                    "the archive " + files.location() + " has no reliable times from " + ArchiveListing.time(jump.fromMillis()) + " to "
                            + ArchiveListing.time(jump.toMillis()) + ", because a member's clock was wrong; choose a revision instead");
        }
    }

    @Nullable
    ArchiveGap gapAfter(RestorableRange range) {
        return last(catalog.gaps(), gap -> gap.firstIndex() == range.lastIndex() + 1);
    }

    private static <T> @Nullable T last(List<T> items, Predicate<T> matches) {
        return items.reversed().stream().filter(matches).findFirst().orElse(null);
    }
}
