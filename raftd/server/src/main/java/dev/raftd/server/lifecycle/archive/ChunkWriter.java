package dev.raftd.server.lifecycle.archive;

import dev.raftd.Invariant;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends the log to one timeline during one leadership. It queues nothing and does not hold back the truncation of the log. Confined to one
/// thread, except for the accessors and [#observed].
final class ChunkWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkWriter.class);
    private static final long CHUNK_BYTES = 2 << 20;
    /// Small entries take much more memory than their size.
    static final long CHUNK_ENTRIES_MAX = 16_384;
    /// The clocks of members may differ by this much.
    static final long CLOCK_SKEW_MILLIS_MAX = 30_000;

    /// The newest state that can be restored.
    ///
    /// @param millis no later entry was committed before this time; 0 if none is known
    record Restorable(long index, long revision, long millis) {
        static final Restorable NOTHING = new Restorable(0, 0, 0);

        Restorable(ArchiveTail tail) {
            this(tail.restorable().index(), tail.restorable().revision(), tail.restorableMillis());
        }
    }

    private final ArchiveTarget target;
    private final ArchiveSource source;
    private final CommitHistory times;
    private final ArchiveClaim claim;
    private final GapWatch gaps;
    private @Nullable CompletionMark lastMark;
    /// Marks that the next one replaces.
    private final List<CompletionMark> oldMarks;
    /// No later entry has earlier times.
    private CommitTime floor;
    /// The end of the chunks, which may lack the snapshot that they continue.
    private volatile AppliedState archived;
    private volatile Restorable restorable;
    private volatile long rangeStart;
    private final LongSupplier monotonicMillis;
    /// The archive's time minus the monotonic time, when this writer took over.
    private final long offsetMillis;
    /// The end of the last recorded [ClockJump].
    private long jumpEndMillis;

    ChunkWriter(ArchiveClaim claim, ArchiveSource source, CommitHistory times, Archiver.Environment environment) throws IOException {
        this.claim = claim;
        this.source = source;
        this.times = times;
        monotonicMillis = environment.monotonicMillis();
        target = claim.files();
        ArchiveTail tail = claim.proof().tail();
        archived = tail.last();
        restorable = new Restorable(tail);
        floor = tail.lastTime();
        offsetMillis = (floor.latestMillis() > 0 ? floor.latestMillis() : environment.clock().millis()) - monotonicMillis.getAsLong();
        // a mark before a gap tells how long the range before it stayed current
        List<ArchiveGap> recorded = ArchiveGap.recorded(target);
        oldMarks = new ArrayList<>(tail.marks());
        oldMarks.removeIf(old -> !recorded.isEmpty() && old.index() < recorded.getLast().firstIndex());
        gaps = new GapWatch(claim, recorded);
        gaps.readAcceptances();
    }

    GapWatch gaps() {
        return gaps;
    }

    /// False if an older copy has replaced the archive. A new writer then fills it from the log.
    boolean findsLastMark() throws IOException {
        if (lastMark == null) {
            return true;
        }
        try (InputStream in = target.read(lastMark.name())) {
            // reading to the end keeps a connection to S3 reusable
            return in.read() < 0;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    ArchiveClaim claim() {
        return claim;
    }

    AppliedState archived() {
        return archived;
    }

    Restorable restorable() {
        return restorable;
    }

    synchronized boolean needsSnapshot() {
        return restorable.index < archived.index();
    }

    /// Corrects [#restorable] with a listing.
    ///
    /// @param archivedIndex the end of the chunks before the listing began
    synchronized void observed(ArchiveTail tail, long archivedIndex) {
        Restorable listed = new Restorable(tail);
        boolean isContinued = listed.index >= Math.max(archivedIndex, rangeStart) && listed.index < archived.index();
        restorable = isContinued ? new Restorable(archived.index(), Math.max(listed.revision, archived.revision()), listed.millis) : listed;
    }

    /// @param millis no entry after the state was committed before this time
    private synchronized void advance(AppliedState state, long millis) {
        Invariant.check(state.index() >= archived.index(), "the archive goes back from entry %d to %d", archived.index(), state.index());
        boolean hadGap = needsSnapshot();
        if (!needsSnapshot() && state.index() >= restorable.index) {
            restorable = new Restorable(state.index(), Math.max(restorable.revision, state.revision()),
                    Math.max(restorable.millis, millis));
        }
        archived = state;
        Invariant.check(!hadGap || needsSnapshot(), "entry %d counts as restorable without its snapshot", state.index());
    }

    /// The index of the local snapshot that the chunks continue, because the log lacked earlier entries; 0 if it never did.
    long rangeStart() {
        return rangeStart;
    }

    /// A time that has surely been reached, even if this member's clock is ahead or jumps forward.
    long reachedMillis(long nowMillis) {
        return Math.min(nowMillis, offsetMillis + monotonicMillis.getAsLong());
    }

    /// Records a [ClockJump] if the archive's times are ahead of the clock.
    void checkClock(long nowMillis) throws IOException {
        long endMillis = floor.latestMillis();
        if (endMillis - nowMillis > CLOCK_SKEW_MILLIS_MAX && endMillis > jumpEndMillis) {
            target.create(new ClockJump(nowMillis, endMillis).name(), new byte[0]);
            jumpEndMillis = endMillis;
            LOG.warn("the archive {} has times up to {}, which is ahead of this member's clock; until then, restore by revision only",
                    target.location(), Instant.ofEpochMilli(endMillis));
        }
    }

    /// Writes the next chunk of the entries up to `end`, which must be ahead of the archive. Returns false if it only skipped entries
    /// that the log has lost.
    boolean writeChunk(AppliedState end) throws IOException {
        long first = archived.index() + 1;
        // the first chunk ends with the founding entries, because its last time is when the archive starts
        long last = Math.min(end.index(), first == 1 ? times.endOfRow(1) : first + CHUNK_ENTRIES_MAX - 1);
        List<Entry> entries = source.log().entries(first, last + 1, CHUNK_BYTES);
        if (entries == null) {
            skipTruncated();
            return false;
        }
        last = entries.getLast().index();
        AppliedState known = last == end.index() ? end : times.lastState(first, last);
        AppliedState state = known != null ? known : new AppliedState(last, archived.revision(), 0);
        List<ArchivedEntry> timed = new ArrayList<>();
        CommitTime time = floor;
        for (Entry entry : entries.subList(0, (int) (state.index() - first + 1))) {
            time = times.timeOf(entry.index()).notBefore(time);
            timed.add(new ArchivedEntry(entry, time));
        }
        checkAppendable(timed);
        ChunkFormat.write(target, source.clusterId(), timed, state.revision(), state.hash());
        floor = time;
        advance(state, time.earliestMillis());
        return true;
    }

    private void checkAppendable(List<ArchivedEntry> chunk) {
        Entry last = chunk.getLast().entry();
        Invariant.check(chunk.getFirst().entry().index() == archived.index() + 1, "a chunk does not continue entry %d", archived.index());
        Invariant.check(last.index() <= source.applied().index(), "entry %d is archived before it is applied", last.index());
        Invariant.check(last.term() <= claim.term(), "an entry of term %d is archived with a claim of term %d", last.term(), claim.term());
        CommitTime before = floor;
        for (ArchivedEntry each : chunk) {
            Invariant.check(each.time().earliestMillis() >= before.earliestMillis() && each.time().latestMillis() >= before.latestMillis(),
                    "the times of the archive decrease at entry %d", each.entry().index());
            before = each.time();
        }
    }

    /// Continues after the oldest snapshot that the log follows. [SnapshotUploader] uploads it.
    private void skipTruncated() throws IOException {
        long start = source.oldestSnapshotIndex();
        if (start <= archived.index()) {
            throw new IOException("the log no longer has entry " + (archived.index() + 1) + "; the backup continues at the next snapshot");
        }
        if (source.leadingTerm() != claim.term()) {
            // the snapshot may be from a later term
            return;
        }
        if (archived.index() > 0 || (claim.continuesTimeline() && start > claim.proof().timeline().branch().index())) {
            ArchiveGap gap = new ArchiveGap(archived.index() + 1, start, true);
            gaps.record(gap);
            LOG.warn("the archive {} has a gap after revision {}: the log was truncated before the entries {} to {} were archived",
                    target.location(), archived.revision(), gap.firstIndex(), gap.lastIndex());
        }
        oldMarks.clear();
        AppliedState known = times.lastState(start, start);
        synchronized (this) {
            rangeStart = start;
            archived = known != null ? known : new AppliedState(start, archived.revision(), 0);
        }
    }

    /// Records that the archive has all entries that were committed before a time.
    void markComplete(long millis) throws IOException {
        CompletionMark mark = new CompletionMark(archived.index(), millis);
        target.create(mark.name(), new byte[0]);
        lastMark = mark;
        oldMarks.remove(mark);
        oldMarks.add(mark);
        advance(archived, millis);
        floor = floor.notBefore(new CommitTime(millis, millis));
    }

    /// Returns false if there were none.
    boolean deleteOldMarks() throws IOException {
        boolean hasOld = oldMarks.size() > 1;
        while (oldMarks.size() > 1) {
            // Only one attempt: if deleting is forbidden, the list must not grow.
            target.delete(oldMarks.removeFirst().name());
        }
        return hasOld;
    }
}
