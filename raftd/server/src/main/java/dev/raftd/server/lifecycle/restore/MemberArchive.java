package dev.raftd.server.lifecycle.restore;

import dev.raftd.api.AcceptedArchive;
import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveTakeover;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.lifecycle.archive.ArchiveSource;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.Descent;
import dev.raftd.server.lifecycle.archive.MissingPast;
import dev.raftd.server.lifecycle.archive.RestorableRange;
import dev.raftd.server.lifecycle.archive.Takeover;
import dev.raftd.server.lifecycle.archive.TimelineTree;
import dev.raftd.server.lifecycle.archive.TimelineTree.Ancestor;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyValueScan;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.StoreView;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Answers questions about the archive of a running member. Each method blocks; its `progress` may throw to cancel it. A replay
/// may end with [SpareStore.PreemptedException]. Thread-safe.
public final class MemberArchive {
    /// A working archive is a few seconds behind at most.
    public static final Duration LAG_MAX = Duration.ofSeconds(30);
    /// The member's own log must be able to grow during a replay.
    private static final long RESERVED_BYTES = 256 << 20;
    private static final long POLL_MILLIS = 250;
    private static final String OFFLINE = "use 'raftd backup verify' or 'raftd restore' on another machine";

    /// The member that reads.
    public record ReadingMember(ArchiveSource source, Disk dataDir, SpareStore heap) {}

    private interface Replaying<T> {
        T run() throws RecoveryException;
    }

    private final ArchiveTarget target;
    private final ReadingMember member;
    private final Duration lagMax;
    /// The heap has room for one replayed store.
    private final Semaphore replays = new Semaphore(1, true);

    /// @param lagMax how long to wait for the archive to reach the cluster's position
    public MemberArchive(ArchiveTarget target, ReadingMember member, Duration lagMax) {
        this.target = target;
        this.member = member;
        this.lagMax = lagMax;
    }

    public ArchiveReport list(ClusterPosition now, Consumer<ArchiveProgress> progress) throws RecoveryException {
        // needs no quorum, because it returns no keys
        TimelineTree tree = ArchiveFiles.call(() -> TimelineTree.read(target));
        ArchivedTimeline home = ArchiveFiles.call(() -> new Descent(target, member.source(), tree).home());
        return new ArchiveReader(target, tree, new Ancestor(home, StorePoint.UNBOUNDED), space(now), progress).list();
    }

    public ArchiveReport verify(ClusterPosition now, Consumer<ArchiveProgress> progress) throws RecoveryException, InterruptedException {
        awaitOwnArchive(progress);
        ArchiveReader archive = await(now, progress, _ -> false);
        return alone(progress, () -> ArchiveVerifier.verify(archive, now));
    }

    /// Fails if the target lacks the cluster's timeline. If an operator has accepted that, waits until the leader has created the archive.
    private void awaitOwnArchive(Consumer<ArchiveProgress> progress) throws RecoveryException, InterruptedException {
        MissingPast past = new MissingPast(target, member.source());
        ArchiveFiles.Reading<Boolean> isPending = () -> {
            progress.accept(new ArchiveProgress("listing the archive", 0, 0));
            return past.requireTimeline(0) == null && past.isAccepted();
        };
        long startNanos = System.nanoTime();
        while (ArchiveFiles.call(isPending) && System.nanoTime() - startNanos < lagMax.toNanos()) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /// See [MissingPast#accept].
    public AcceptedArchive accept() throws RecoveryException {
        return new AcceptedArchive(ArchiveFiles.call(new MissingPast(target, member.source())::accept));
    }

    /// See [Takeover#record].
    public ArchiveTakeover takeOver() throws RecoveryException {
        return new ArchiveTakeover(target.location(),
                ArchiveFiles.call(() -> Takeover.record(target, member.source(), System.currentTimeMillis())));
    }

    /// The store's revision at a time.
    ///
    /// @param now the result of a linearizable read that started after that time
    public long revisionAt(long millis, ClusterPosition now, Consumer<ArchiveProgress> progress)
            throws RecoveryException, InterruptedException {
        ArchiveReader archive = await(now, progress, range -> range.completeMillis() >= millis);
        RestorableRange last = archive.lastRange();
        // an archive that has reached the cluster has every entry that was committed by then
        TimelineReader.TimePosition position = last != null && last.lastIndex() >= now.index() && millis > last.completeMillis()
                ? archive.reader(archive.timeline()).locate(last, millis)
                : archive.locate(millis);
        return alone(progress, position::findRevision);
    }

    /// Visits the keys with a prefix as of a revision, in key order.
    public void keys(Bytes prefix, long revision, ClusterPosition now, Consumer<ArchiveProgress> progress, Consumer<KeyValue> visitor)
            throws RecoveryException, InterruptedException {
        ArchiveReader archive = await(now, progress, range -> range.lastRevision() >= revision || revision > now.revision());
        alone(progress, () -> {
            try (ArchiveReplay replay = archive.replayTo(new RestoreTarget.AtRevision(revision)); StoreView view = replay.store().view()) {
                KeyValueScan scan = view.scan(RangeQuery.of(KeyRange.prefix(prefix)));
                scan.forEach(version -> visitor.accept(scan.keyValue(version)));
                return revision;
            }
        });
    }

    /// Lists changes in the cluster's own past.
    public void changes(ArchivedChanges changes, ClusterPosition now, Consumer<ArchiveProgress> progress)
            throws RecoveryException, InterruptedException {
        ArchiveReader archive = await(now, progress, range -> range.lastRevision() >= changes.until());
        alone(progress, () -> {
            changes.read(archive);
            return changes;
        });
    }

    private ScratchSpace space(ClusterPosition now) {
        // the member may write a snapshot meanwhile
        return new ScratchSpace(member::dataDir, RESERVED_BYTES + now.bytes(), member.heap(), OFFLINE);
    }

    /// The cluster's own history in the archive.
    private ArchiveReader open(ClusterPosition now, Consumer<ArchiveProgress> progress) throws RecoveryException {
        progress.accept(new ArchiveProgress("listing the archive", 0, 0));
        TimelineTree tree = ArchiveFiles.call(() -> TimelineTree.read(target));
        Ancestor past = ArchiveFiles.call(() -> new Descent(target, member.source(), tree).ownPast());
        return new ArchiveReader(target, tree, past, space(now), progress);
    }

    /// Returns the archive as it is once its last range suffices or has reached the position, or when the time is up.
    private ArchiveReader await(ClusterPosition now, Consumer<ArchiveProgress> progress, Predicate<RestorableRange> suffices)
            throws RecoveryException, InterruptedException {
        long startNanos = System.nanoTime();
        for (long pauseMillis = POLL_MILLIS;; pauseMillis += POLL_MILLIS) {
            ArchiveReader archive = open(now, progress);
            RestorableRange last = archive.lastRange();
            if ((last != null && (last.lastIndex() >= now.index() || suffices.test(last)))
                    || System.nanoTime() - startNanos >= lagMax.toNanos()) {
                return archive;
            }
            progress.accept(new ArchiveProgress("waiting for the archive to reach revision " + now.revision(), 0, 0));
            Thread.sleep(pauseMillis);
        }
    }

    private <T> T alone(Consumer<ArchiveProgress> progress, Replaying<T> job) throws RecoveryException, InterruptedException {
        while (!replays.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            progress.accept(new ArchiveProgress("waiting for another replay to end", 0, 0));
        }
        try {
            return job.run();
        } finally {
            member.heap().endReplay();
            replays.release();
        }
    }
}
