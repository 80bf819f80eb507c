package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.hex;

import dev.raftd.api.BackupStatus;
import dev.raftd.api.BackupStatus.LostRevisions;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the archive current while this member leads, and reports the lag. It has no threads: its [#tasks] call [#writeChanges] on one
/// and [#keepUp] on another. [#status] is thread-safe and never blocks.
public final class Archiver {
    public static final String CHUNK_THREAD = "archive";
    private static final long CHUNK_INTERVAL_MILLIS = 1_000;
    private static final long POLL_MILLIS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final long MARK_INTERVAL_MILLIS = 1_500;
    /// A call that takes longer counts as lag, even if no entry waits.
    private static final long SILENCE_MILLIS_MAX = 5_000;
    /// How long clients wait for the first comparison with the archive; less than a request's default timeout.
    private static final long FIRST_ANSWER_MILLIS = 3_000;
    /// The same, once the archive has shown writes that the store lacks, but that may be a second cluster's.
    private static final long FIRST_VERDICT_MILLIS = 10_000;
    private static final long UPKEEP_INTERVAL_MILLIS_MAX = 60_000;
    private static final String REPLACES_FILES = "the server ignores If-None-Match, so two clusters that start an archive at the same "
            + "moment can overwrite each other's files; give each cluster its own prefix";

    /// @param peerUrls those at which the members run now; empty if they are unknown
    public record Environment(InstantSource clock, LongSupplier monotonicMillis, LongSupplier random, Supplier<List<String>> peerUrls) {
        public Environment(InstantSource clock, LongSupplier monotonicMillis, LongSupplier random) {
            this(clock, monotonicMillis, random, List::of);
        }

        Set<String> placeNames() {
            return peerUrls.get().stream().map(ArchivedTimeline::placeName).collect(Collectors.toCollection(TreeSet::new));
        }

        /// Never 0.
        long newId() {
            return random.getAsLong() | 1;
        }
    }

    /// The tasks of [#keepUp] for one writer.
    private record Upkeep(ChunkWriter writer, SnapshotUploader snapshots, ChunkMerger merger, ExpiredFiles expired) {}

    private interface ArchiveTask {
        /// Returns false if the task has neither failed nor succeeded yet.
        boolean run() throws IOException;
    }

    private final ArchiveSettings settings;
    private final ArchiveSource source;
    private final CommitHistory times;
    private final Environment environment;
    private final InstantSource clock;
    private final TimelineChoice timelines;
    private final long startMillis;
    private final TaskFailure writing;
    private final TaskFailure marking;
    private final TaskFailure snapshotting;
    private final TaskFailure listing;
    private final TaskFailure merging;
    private final TaskFailure deleting;
    private volatile @Nullable ChunkWriter writer;
    private volatile boolean isClosed;
    /// When the target last accepted everything it was given, or this member last found that it does not lead; monotonic.
    private volatile long lastSuccessMillis;
    /// The last term in which the target has accepted something.
    private volatile long checkedTerm;
    /// Null until the target has been tested.
    private volatile @Nullable Boolean replacesFiles;
    // confined to the thread of writeChanges
    private long lastMarkMillis;
    // confined to the thread of keepUp
    private @Nullable Upkeep upkeep;
    private long nextUpkeepMillis;
    private boolean isSnapshotWaiting;
    private boolean hasBacklog;

    public Archiver(ArchiveSettings settings, ArchiveSource source, CommitHistory times, Environment environment) {
        this.settings = settings;
        this.source = source;
        this.times = times;
        this.environment = environment;
        clock = environment.clock;
        timelines = new TimelineChoice(settings.target(), source, environment);
        writing = new TaskFailure("the backup", environment.monotonicMillis, 0);
        marking = new TaskFailure("the removal of old marks from the archive", environment.monotonicMillis, 0);
        snapshotting = new TaskFailure("the upload of a snapshot to the archive", environment.monotonicMillis, 0);
        listing = new TaskFailure("the search for gaps in the archive", environment.monotonicMillis, 0);
        merging = new TaskFailure("the merging of old chunks in the archive", environment.monotonicMillis, 0);
        deleting = new TaskFailure("the removal of old files from the archive", environment.monotonicMillis, 0);
        startMillis = clock.millis();
        lastSuccessMillis = environment.monotonicMillis.getAsLong();
        source.beginWait(FIRST_ANSWER_MILLIS);
    }

    /// A snapshot's upload has its own thread, so that it does not delay the chunks.
    public List<Task> tasks() {
        return List.of(new Task("the backup", CHUNK_THREAD, 0, () -> writeChanges(false) ? CHUNK_INTERVAL_MILLIS : POLL_MILLIS),
                Task.of("the upkeep of the archive", "archive-upkeep", POLL_MILLIS, POLL_MILLIS, this::keepUp));
    }

    /// Archives the entries that are applied now. Returns false if this member does not lead.
    ///
    /// @param isLast whether the member is about to stop
    public boolean writeChanges(boolean isLast) {
        long term = source.leadingTerm();
        timelines.noteLeader();
        if (term == 0) {
            writer = null;
            writing.forget();
            marking.forget();
            source.foundLosses(List.of());
            lastSuccessMillis = environment.monotonicMillis.getAsLong();
            return false;
        }
        attempt(writing, () -> {
            ChunkWriter current = writerFor(term);
            return current != null && write(current, isLast);
        });
        reportLosses();
        return true;
    }

    private void reportLosses() {
        source.foundLosses(timelines.uncommittedLosses());
    }

    /// Returns null while the leader watches for another writer.
    private @Nullable ChunkWriter writerFor(long term) throws IOException {
        ChunkWriter current = writer;
        if (current != null && current.claim().term() == term && current.claim().isValid() && current.findsLastMark()) {
            try {
                timelines.review(current.claim(), lastMarkMillis);
            } catch (ArchiveException excluded) {
                writer = null;
                throw excluded;
            }
            return current;
        }
        writer = null;
        ArchiveClaim claim = timelines.claim(term, archivedMillis());
        // only a comparison that has succeeded ends the wait early; clients need not wait for the first round, which may be long
        reportLosses();
        if (source.leadingTerm() == term) {
            source.limitWait(timelines.suspectsRollback() ? FIRST_VERDICT_MILLIS : 0);
        }
        if (claim == null) {
            if (writing.message() == null) {
                lastSuccessMillis = environment.monotonicMillis.getAsLong();
            }
            return null;
        }
        current = new ChunkWriter(claim, source, times, environment);
        LOG.info("writing the backup to {}, after entry {}", current.claim().files().location(), current.archived().index());
        lastMarkMillis = 0;
        writer = current;
        return current;
    }

    private boolean write(ChunkWriter current, boolean isLast) throws IOException {
        ArchiveClaim claim = current.claim();
        claim.register(environment.placeNames());
        testTarget(claim);
        current.gaps().readAcceptances();
        long roundMillis = clock.millis();
        current.checkClock(roundMillis);
        // without the confirmation of a quorum, a newer leader may have committed entries that this member lacks
        boolean isMarkDue = (isLast || Math.abs(roundMillis - lastMarkMillis) >= MARK_INTERVAL_MILLIS) && source.awaitCommitted();
        AppliedState end = source.applied();
        for (boolean isFirst = true; current.archived().index() < end.index(); isFirst = false) {
            // a tenure does not cover the entries of a later term
            if (source.leadingTerm() != claim.term() || (!isFirst && !claim.isValid())) {
                return false;
            }
            if (current.writeChunk(end)) {
                succeeded(claim);
            }
        }
        if (isMarkDue) {
            current.markComplete(roundMillis);
            lastMarkMillis = roundMillis;
            attempt(marking, current::deleteOldMarks);
        }
        // a round without a file to write does not show that a fault has ended
        if (isMarkDue || writing.message() == null) {
            succeeded(claim);
        }
        return isMarkDue;
    }

    private void succeeded(ArchiveClaim claim) {
        lastSuccessMillis = environment.monotonicMillis.getAsLong();
        checkedTerm = claim.term();
        writing.succeeded();
    }

    private void testTarget(ArchiveClaim claim) throws IOException {
        if (replacesFiles == null) {
            boolean replaces = claim.targetReplacesFiles();
            replacesFiles = replaces;
            if (replaces) {
                LOG.warn("{}: {}", settings.target().location(), REPLACES_FILES);
            }
        }
    }

    /// Uploads a snapshot, merges chunks and deletes old files, as far as that is due.
    public void keepUp() {
        Upkeep tasks = upkeepFor(writer);
        if (tasks == null || tasks.writer.archived().index() == 0) {
            return;
        }
        long nowMillis = environment.monotonicMillis.getAsLong();
        boolean isScheduled = nowMillis >= nextUpkeepMillis;
        if (isScheduled) {
            nextUpkeepMillis = nowMillis + Math.min(settings.retention().toMillis() / 4, UPKEEP_INTERVAL_MILLIS_MAX);
        }
        boolean mayWrite = checkedTerm == tasks.writer.claim().term() && writing.message() == null;
        GapWatch gaps = tasks.writer.gaps();
        if (mayWrite && listing.isDue(isScheduled || (!gaps.knowsStart() && !tasks.writer.needsSnapshot()))) {
            attempt(listing, () -> {
                gaps.check(tasks.writer.archived().index(), clock.millis() - settings.retention().toMillis());
                return true;
            });
        }
        if (snapshotting.isDue(isScheduled || isSnapshotWaiting || tasks.writer.needsSnapshot()) && (mayWrite || isScheduled)) {
            isSnapshotWaiting = true;
            attempt(snapshotting, () -> {
                ArchiveTail tail = tasks.snapshots.check();
                isSnapshotWaiting = !(mayWrite && tasks.snapshots.upload(tail));
                return !isSnapshotWaiting;
            });
        }
        // also while writing fails, because the target may be full
        if (deleting.isDue(isScheduled)) {
            attempt(deleting, () -> {
                tasks.expired.delete(tasks.writer.reachedMillis(clock.millis()), tasks.writer.archived().index());
                return true;
            });
        }
        if (mayWrite && merging.isDue(isScheduled || hasBacklog)) {
            attempt(merging, () -> {
                hasBacklog = tasks.merger.mergeNext(tasks.writer.archived().index());
                return true;
            });
        }
    }

    private @Nullable Upkeep upkeepFor(@Nullable ChunkWriter current) {
        Upkeep former = upkeep;
        if (former != null && former.writer.equals(current)) {
            return former;
        }
        upkeep = null;
        if (former != null) {
            attempt(snapshotting, () -> {
                former.snapshots.cancel();
                return false;
            });
            List.of(listing, snapshotting, merging, deleting).forEach(TaskFailure::forget);
        }
        if (current != null) {
            DamagedFiles damaged = new DamagedFiles();
            RetentionRules rules = new RetentionRules(settings.retention());
            upkeep = new Upkeep(current, new SnapshotUploader(current, settings.retention(), source, times, clock, damaged),
                    new ChunkMerger(current.claim(), rules, damaged), new ExpiredFiles(settings.target(), current.claim(), rules, damaged));
            nextUpkeepMillis = Long.MIN_VALUE;
        }
        return upkeep;
    }

    private void attempt(TaskFailure failure, ArchiveTask task) {
        try {
            if (task.run()) {
                failure.succeeded();
            }
        } catch (IOException | RuntimeException e) {
            // a member that stops or loses its leadership fails the requests of the backup, which is not a fault
            if (!isClosed && source.leadingTerm() != 0) {
                failure.failed(e instanceof StorageException unreadable ? explained(unreadable) : e);
            }
        }
    }

    /// A fault of the member's own disk is no bug, although its exception is unchecked.
    private static IOException explained(StorageException fault) {
        return new IOException(fault.getMessage() + "; check this member's disk, and let another member lead", fault);
    }

    public void close() {
        isClosed = true;
    }

    /// What a member that has not read the archive must assume: no change after this time is in it.
    private long archivedMillis() {
        long recorded = source.ancestry().archivedMillis();
        return recorded > 0 ? recorded : startMillis;
    }

    /// Every number derives from the newest state that can be restored. While that is unknown, the lag is an upper bound.
    public BackupStatus status() {
        String location = settings.target().location();
        long term = source.leadingTerm();
        if (term == 0) {
            return new BackupStatus(location, false, 0, 0, 0, 0, null, false, false, null, null, lost(List.of()), null, false);
        }
        long now = clock.millis();
        ChunkWriter current = writer;
        ChunkWriter.Restorable safe = current == null ? ChunkWriter.Restorable.NOTHING : current.restorable();
        long lagEntries = Math.max(0, source.applied().index() - safe.index());
        // the archive's times are ahead after a clock has jumped
        long knownMillis = Math.max(safe.millis() <= now ? safe.millis() : 0, times.timeOf(safe.index() + 1).earliestMillis());
        long sinceMillis = lagEntries == 0 ? now : safe.index() > 0 && knownMillis > 0 ? knownMillis : archivedMillis();
        long silentMillis = environment.monotonicMillis.getAsLong() - lastSuccessMillis;
        boolean isStuck = writing.message() != null || silentMillis > SILENCE_MILLIS_MAX;
        if (isStuck) {
            sinceMillis = Math.min(sinceMillis, now - silentMillis);
        }
        ArchiveGap gap = current == null ? null : current.gaps().unaccepted();
        ArchiveException.ArchiveFault fault = writing.cause() instanceof ArchiveException e ? e.fault() : null;
        ArchivedTimeline rival = current == null ? null : timelines.rival();
        String problem = problem(current);
        boolean isContested = fault == ArchiveException.ArchiveFault.OTHER_WRITER || (problem == null && rival != null);
        if (problem == null && rival != null) {
            problem = "the archive " + location + " has two writers: another cluster writes timeline " + rival.label()
                    + " beside this one; stop that cluster, or give it another --backup-to";
        }
        return new BackupStatus(location, true, safe.index(), safe.revision(), lagEntries, Math.max(0, now - sinceMillis), problem,
                checkedTerm != term && !isStuck, fault == ArchiveException.ArchiveFault.OTHER_CLUSTER,
                current == null ? null : current.claim().proof().timeline().label(),
                Objects.equals(replacesFiles, true) ? REPLACES_FILES : null, lost(timelines.uncommittedLosses()),
                gap == null ? null : gap.sentence(location), isContested);
    }

    private List<LostRevisions> lost(List<LostChanges> uncommitted) {
        return Stream.concat(source.ancestry().losses().stream(), uncommitted.stream()).distinct()
                .map(loss -> new LostRevisions(hex(loss.timeline()), loss.afterRevision() + 1, loss.lastRevision(),
                        ArchiveProbe.restoreOptions(loss.timeline(), loss.lastRevision(), loss.endsAtGap())))
                .toList();
    }

    private @Nullable String problem(@Nullable ChunkWriter current) {
        return Stream.of(writing, snapshotting, deleting, merging, marking, listing).map(TaskFailure::message).filter(Objects::nonNull)
                .findFirst()
                .orElse(current == null ? null : current.claim().proof().tree().ownerFault());
    }
}
