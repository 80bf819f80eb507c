package dev.raftd.server.archive;

import dev.raftd.api.BackupStatus;
import dev.raftd.server.archive.ArchiveSource.AppliedState;
import java.io.IOException;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the archive current while this member leads, and reports the lag. It has no threads: [ArchiveThreads] calls [#writeChanges] on one
/// and [#keepUp] on another. [#status] is thread-safe and never blocks.
public final class Archiver {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final long MARK_INTERVAL_MILLIS = 1_500;
    /// A call that takes longer counts as lag, even if no entry waits.
    private static final long SILENCE_MILLIS_MAX = 5_000;
    private static final long UPKEEP_INTERVAL_MILLIS_MAX = 60_000;
    private static final long UPKEEP_RETRY_MILLIS = 5_000;

    /// The last failure of a repeated task. Only its start and its end are logged, so that an outage does not fill the log.
    private static final class TaskFailure {
        private final String task;
        private volatile @Nullable String message;

        TaskFailure(String task) {
            this.task = task;
        }

        void failed(Exception e) {
            String text = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
            if (message == null) {
                LOG.warn("{} fails and will be retried: {}", task, text);
            }
            message = text;
        }

        void succeeded() {
            if (message != null) {
                LOG.warn("{} works again", task);
            }
            message = null;
        }
    }

    /// @param owner the archive that contradicted the log
    private record Contradiction(ArchiveOwner owner, String message) {}

    private final ArchiveSettings settings;
    private final ArchiveTarget target;
    private final ArchiveSource source;
    private final CommitTimeline timeline;
    private final InstantSource clock;
    private final LongSupplier monotonicMillis;
    private final ArchiveUpkeep upkeep;
    private final TaskFailure writing = new TaskFailure("the backup");
    private final TaskFailure marking = new TaskFailure("the removal of old marks from the archive");
    private final TaskFailure snapshotting = new TaskFailure("the upload of a snapshot to the archive");
    private final TaskFailure deleting = new TaskFailure("the removal of old files from the archive");
    private volatile @Nullable ChunkWriter writer;
    private volatile boolean isClosed;
    /// When the target last accepted everything it was given, or this member last found that it does not lead.
    private volatile long lastSuccessMillis;
    /// The last applied entry when this member last found that it does not lead.
    private volatile long standbyIndex;
    /// Since when the newest chunks lack a snapshot; 0 if they have one.
    private volatile long unrestorableMillis;

    // confined to the thread of writeChanges
    private long lastMarkMillis;
    /// Remembered, because the log may later be truncated and no longer show it.
    private @Nullable Contradiction contradiction;

    // confined to the thread of keepUp
    private @Nullable ChunkWriter keptWriter;
    private long keptRangeStart;
    private long lastUpkeepMillis;

    public Archiver(ArchiveSettings settings, ArchiveSource source, CommitTimeline timeline, InstantSource clock,
            LongSupplier monotonicMillis) {
        this.monotonicMillis = monotonicMillis;
        this.settings = settings;
        this.source = source;
        this.timeline = timeline;
        this.clock = clock;
        target = settings.target();
        upkeep = new ArchiveUpkeep(settings, source, timeline, clock);
        lastSuccessMillis = clock.millis();
    }

    /// Archives the entries that are applied now. Returns false if this member does not lead.
    ///
    /// @param isLast whether the member is about to stop
    public boolean writeChanges(boolean isLast) {
        long term = source.leadingTerm();
        if (term == 0) {
            writer = null;
            writing.message = null;
            marking.message = null;
            standbyIndex = source.applied().index();
            lastSuccessMillis = clock.millis();
            return false;
        }
        try {
            write(writerFor(term), isLast);
            lastSuccessMillis = clock.millis();
            writing.succeeded();
        } catch (IOException | RuntimeException e) {
            report(writing, e);
        }
        return true;
    }

    private ChunkWriter writerFor(long term) throws IOException {
        ChunkWriter current = writer;
        if (current != null && current.term() == term && current.claim().isValid()) {
            return current;
        }
        if (current != null) {
            standbyIndex = current.archived().index();
        }
        writer = null;
        if (contradiction != null && contradiction.owner.equals(ArchiveOwner.read(target))) {
            throw new IOException(contradiction.message);
        }
        try {
            current = new ChunkWriter(target, source, timeline, term, clock.millis(), monotonicMillis);
        } catch (ArchiveClaim.OtherHistoryException e) {
            ArchiveOwner owner = ArchiveOwner.read(target);
            contradiction = owner == null ? null : new Contradiction(owner, String.valueOf(e.getMessage()));
            throw e;
        }
        LOG.info("writing the backup to {}, after entry {}", target.location(), current.archived().index());
        lastMarkMillis = 0;
        writer = current;
        return current;
    }

    private void write(ChunkWriter current, boolean isLast) throws IOException {
        current.claim().registerMembers();
        long startMillis = clock.millis();
        current.checkClock(startMillis);
        // without the confirmation of a quorum, a newer leader may have committed entries that this member lacks
        boolean isMarkDue = (isLast || Math.abs(startMillis - lastMarkMillis) >= MARK_INTERVAL_MILLIS) && source.awaitCommitted();
        AppliedState end = source.applied();
        for (boolean isFirst = true; current.archived().index() < end.index(); isFirst = false) {
            if (!isFirst && (source.leadingTerm() != current.term() || !current.claim().isValid())) {
                return;
            }
            current.writeChunk(end);
            lastSuccessMillis = clock.millis();
            writing.succeeded();
        }
        if (isMarkDue) {
            current.markComplete(startMillis);
            lastMarkMillis = startMillis;
            attempt(marking, current::deleteOldMarks);
        }
    }

    /// Uploads a snapshot and deletes old files, if that is due.
    public void keepUp() {
        ChunkWriter current = writer;
        if (current == null || !current.equals(keptWriter) || writing.message != null) {
            snapshotting.message = null;
            deleting.message = null;
            attempt(snapshotting, upkeep::cancel);
            keptWriter = current;
            lastUpkeepMillis = 0;
            unrestorableMillis = current == null ? 0 : unrestorableMillis;
        }
        if (current == null || current.archived().index() == 0 || writing.message != null || !isUpkeepDue(current)) {
            return;
        }
        keptRangeStart = current.rangeStart();
        attempt(snapshotting, () -> {
            upkeep.saveSnapshot(current, () -> unrestorableMillis = unrestorableMillis == 0 ? clock.millis() : unrestorableMillis);
            unrestorableMillis = upkeep.isWaiting() ? unrestorableMillis : 0;
        });
        if (!upkeep.isWaiting()) {
            attempt(deleting, () -> upkeep.deleteExpired(current));
        }
        lastUpkeepMillis = clock.millis();
    }

    private boolean isUpkeepDue(ChunkWriter current) {
        long intervalMillis = Math.min(settings.retention().toMillis() / 4,
                snapshotting.message == null && deleting.message == null ? UPKEEP_INTERVAL_MILLIS_MAX : UPKEEP_RETRY_MILLIS);
        return upkeep.isWaiting() || current.rangeStart() != keptRangeStart
                || Math.abs(clock.millis() - lastUpkeepMillis) >= intervalMillis;
    }

    private interface ArchiveTask {
        void run() throws IOException;
    }

    private void attempt(TaskFailure failure, ArchiveTask task) {
        try {
            task.run();
            failure.succeeded();
        } catch (IOException | RuntimeException e) {
            report(failure, e);
        }
    }

    /// A member that stops or loses its leadership fails the requests of the backup, which is not a fault.
    private void report(TaskFailure failure, Exception e) {
        if (!isClosed && source.leadingTerm() != 0) {
            failure.failed(e);
        }
    }

    public void close() {
        isClosed = true;
    }

    public BackupStatus status() {
        if (source.leadingTerm() == 0) {
            return BackupStatus.standby(target.location());
        }
        long now = clock.millis();
        ChunkWriter current = writer;
        AppliedState archived = current == null ? new AppliedState(0, 0, 0) : current.archived();
        long safeIndex = current == null ? standbyIndex : archived.index();
        long lagEntries = Math.max(0, source.applied().index() - safeIndex);
        long sinceMillis = lagEntries == 0 ? now : timeline.timeOf(safeIndex + 1).latestMillis();
        if (writing.message != null || now - lastSuccessMillis > SILENCE_MILLIS_MAX) {
            sinceMillis = Math.min(sinceMillis, lastSuccessMillis);
        }
        long unrestorable = unrestorableMillis;
        if (unrestorable != 0) {
            sinceMillis = Math.min(sinceMillis, unrestorable);
        }
        return new BackupStatus(target.location(), true, archived.index(), archived.revision(), lagEntries, Math.max(0, now - sinceMillis),
                problem());
    }

    private @Nullable String problem() {
        for (TaskFailure failure : new TaskFailure[]{writing, snapshotting, deleting, marking}) {
            String message = failure.message;
            if (message != null) {
                return message;
            }
        }
        return null;
    }
}
