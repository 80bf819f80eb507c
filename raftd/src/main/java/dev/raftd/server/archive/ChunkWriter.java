package dev.raftd.server.archive;

import dev.raftd.raftpb.Entry;
import dev.raftd.server.archive.ArchiveSource.AppliedState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends the log to one archive during one leadership. It queues nothing and does not hold back the truncation of the log. Confined to one
/// thread, except for the accessors.
final class ChunkWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkWriter.class);
    private static final long CHUNK_BYTES = 2 << 20;
    /// Small entries take much more memory than their size.
    private static final long CHUNK_ENTRIES_MAX = 16_384;
    /// The clocks of members may differ by this much.
    private static final long CLOCK_SKEW_MILLIS_MAX = 30_000;

    private final ArchiveTarget target;
    private final ArchiveSource source;
    private final CommitTimeline timeline;
    private final ArchiveClaim claim;
    private final long term;
    /// Marks that the next one replaces.
    private final List<CompletionMark> oldMarks;
    /// No later entry has earlier times.
    private CommitTime floor = CommitTime.NONE;
    private volatile AppliedState archived = new AppliedState(0, 0, 0);
    private volatile long rangeStart;
    private final LongSupplier monotonicMillis;
    /// The archive's time minus the monotonic time, when this writer took over.
    private final long offsetMillis;
    /// The end of the last recorded [ClockJump].
    private long jumpEndMillis;

    ChunkWriter(ArchiveTarget target, ArchiveSource source, CommitTimeline timeline, long term, long nowMillis,
            LongSupplier monotonicMillis) throws IOException {
        this.monotonicMillis = monotonicMillis;
        this.target = target;
        this.source = source;
        this.timeline = timeline;
        this.term = term;
        claim = new ArchiveClaim(target, source);
        ArchivedChunk chunk = claim.tail().lastChunk();
        ArchivedSnapshot snapshot = claim.tail().newestSnapshot();
        if (chunk != null) {
            archived = new AppliedState(chunk.lastIndex(), chunk.revision(), chunk.hash());
            floor = chunk.time();
        } else if (snapshot != null) {
            archived = new AppliedState(snapshot.index(), snapshot.revision(), snapshot.hash());
            floor = snapshot.time();
        }
        CompletionMark mark = claim.lastMark();
        if (mark != null) {
            floor = floor.notBefore(new CommitTime(mark.millis(), mark.millis()));
        }
        offsetMillis = (floor.latestMillis() > 0 ? floor.latestMillis() : nowMillis) - monotonicMillis.getAsLong();
        // a mark before a gap tells how long the range before it stayed current
        List<ArchiveGap> gaps = ArchiveCatalog.list(target, ArchiveNames.GAPS, "", ArchiveGap::parse);
        oldMarks = new ArrayList<>(claim.marks());
        oldMarks.removeIf(old -> !gaps.isEmpty() && old.index() < gaps.getLast().firstIndex());
    }

    long term() {
        return term;
    }

    ArchiveClaim claim() {
        return claim;
    }

    AppliedState archived() {
        return archived;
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

    /// Writes the next chunk of the entries up to `end`, which must be ahead of the archive.
    void writeChunk(AppliedState end) throws IOException {
        long first = archived.index() + 1;
        // the first chunk ends with the founding entries, because its last time is when the archive starts
        long last = Math.min(end.index(), first == 1 ? timeline.endOfRow(1) : first + CHUNK_ENTRIES_MAX - 1);
        List<Entry> entries = source.log().entries(first, last + 1, CHUNK_BYTES);
        if (entries == null) {
            skipTruncated();
            return;
        }
        last = entries.getLast().index();
        AppliedState known = last == end.index() ? end : timeline.lastState(first, last);
        AppliedState state = known != null ? known : new AppliedState(last, archived.revision(), 0);
        List<ArchivedEntry> timed = new ArrayList<>();
        CommitTime time = floor;
        for (Entry entry : entries.subList(0, (int) (state.index() - first + 1))) {
            time = timeline.timeOf(entry.index()).notBefore(time);
            timed.add(new ArchivedEntry(entry, time));
        }
        ChunkFormat.write(target, source.clusterId(), timed, state.revision(), state.hash());
        floor = time;
        archived = state;
    }

    /// Continues after the oldest snapshot that the log follows. [ArchiveUpkeep] uploads it.
    private void skipTruncated() throws IOException {
        long start = source.oldestSnapshotIndex();
        if (start <= archived.index()) {
            throw new IOException("the log no longer has entry " + (archived.index() + 1) + "; the backup continues at the next snapshot");
        }
        if (archived.index() > 0) {
            ArchiveGap gap = new ArchiveGap(archived.index() + 1, start, true);
            target.create(gap.name(), new byte[0]);
            LOG.warn("the archive {} has a gap after revision {}: the log was truncated before the entries {} to {} were archived",
                    target.location(), archived.revision(), gap.firstIndex(), gap.lastIndex());
        }
        oldMarks.clear();
        rangeStart = start;
        AppliedState known = timeline.lastState(start, start);
        archived = known != null ? known : new AppliedState(start, archived.revision(), 0);
    }

    /// Records that the archive has all entries that were committed before a time.
    void markComplete(long millis) throws IOException {
        CompletionMark mark = new CompletionMark(archived.index(), millis);
        target.create(mark.name(), new byte[0]);
        oldMarks.remove(mark);
        oldMarks.add(mark);
        floor = floor.notBefore(new CommitTime(millis, millis));
    }

    void deleteOldMarks() throws IOException {
        while (oldMarks.size() > 1) {
            // Only one attempt: if deleting is forbidden, the list must not grow.
            target.delete(oldMarks.removeFirst().name());
        }
    }
}
