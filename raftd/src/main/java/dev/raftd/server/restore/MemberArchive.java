package dev.raftd.server.restore;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.ArchiveReport;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.archive.ArchiveTarget;
import dev.raftd.server.archive.ArchivedChunk;
import dev.raftd.server.kv.KeyRange;
import dev.raftd.server.kv.KeyValueScan;
import dev.raftd.server.kv.RangeQuery;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.recovery.RecoveryException.RecoveryFault;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.statecheck.HashRequest;
import dev.raftd.server.statecheck.HashResponse;
import dev.raftd.server.statecheck.HashRing;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Answers questions about the archive of a running member. Each method blocks; its `progress` may throw to cancel it. Thread-safe.
public final class MemberArchive {
    /// A working archive is a few seconds behind at most.
    public static final Duration LAG_MAX = Duration.ofSeconds(30);
    /// The member's own log must be able to grow during a replay.
    private static final long RESERVED_BYTES = 256 << 20;
    private static final long POLL_MILLIS = 250;
    private static final String OFFLINE = "use 'raftd backup verify' or 'raftd restore' on another machine";

    /// The member that reads.
    ///
    /// @param indexBytesMax the part of the heap that is set aside for a second store
    public record ReadingMember(long clusterId, HashRing hashes, Disk dataDir, long indexBytesMax) {}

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
        return open(now, progress).list();
    }

    public ArchiveReport verify(ClusterPosition now, Consumer<ArchiveProgress> progress) throws RecoveryException, InterruptedException {
        ArchiveReader archive = awaitPosition(now, progress);
        return alone(progress, () -> ArchiveVerifier.verify(archive, now));
    }

    /// The store's revision at a time.
    ///
    /// @param now the result of a linearizable read that started after that time
    public long revisionAt(long millis, ClusterPosition now, Consumer<ArchiveProgress> progress)
            throws RecoveryException, InterruptedException {
        ArchiveReader first = open(now, progress);
        boolean isRecent = first.catalog().ranges().isEmpty() || first.catalog().ranges().getLast().completeMillis() < millis;
        ArchiveReader archive = isRecent && first.lastIndex() < now.index() ? awaitPosition(now, progress) : first;
        requireOwnHistory(archive);
        ArchiveReader.TimePosition position = archive.lastIndex() >= now.index()
                ? archive.locateInComplete(millis)
                : archive.locate(millis);
        return alone(progress, () -> archive.revisionAt(position));
    }

    /// Visits the keys with a prefix as of a revision, in key order.
    public void keys(Bytes prefix, long revision, ClusterPosition now, Consumer<ArchiveProgress> progress, Consumer<KeyValue> visitor)
            throws RecoveryException, InterruptedException {
        ArchiveReader first = open(now, progress);
        boolean isRecent = first.catalog().ranges().isEmpty() || first.catalog().ranges().getLast().lastRevision() < revision;
        ArchiveReader archive = isRecent && revision <= now.revision() ? awaitPosition(now, progress) : first;
        requireOwnHistory(archive);
        alone(progress, () -> {
            try (ArchiveReplay replay = archive.replayTo(new RestoreTarget.AtRevision(revision)); StoreView view = replay.store().view()) {
                KeyValueScan scan = view.scan(RangeQuery.of(KeyRange.prefix(prefix)));
                scan.forEach(version -> visitor.accept(scan.keyValue(version)));
                return revision;
            }
        });
    }

    private ArchiveReader open(ClusterPosition now, Consumer<ArchiveProgress> progress) throws RecoveryException {
        // the member may write a snapshot meanwhile
        ScratchSpace space = new ScratchSpace(member::dataDir, RESERVED_BYTES + now.bytes(), member.indexBytesMax(), OFFLINE);
        ArchiveReader archive = ArchiveReader.open(target, space, progress);
        if (archive.catalog().clusterId() != member.clusterId()) {
            throw foreign("cluster " + Identity.hex(archive.catalog().clusterId()));
        }
        return archive;
    }

    /// Returns the archive as it is once it has reached the position, or when the time is up.
    private ArchiveReader awaitPosition(ClusterPosition now, Consumer<ArchiveProgress> progress)
            throws RecoveryException, InterruptedException {
        long startNanos = System.nanoTime();
        for (long pauseMillis = POLL_MILLIS;; pauseMillis += POLL_MILLIS) {
            ArchiveReader archive = open(now, progress);
            if (archive.lastIndex() >= now.index() || System.nanoTime() - startNanos >= lagMax.toNanos()) {
                return archive;
            }
            progress.accept(new ArchiveProgress("waiting for the archive to reach revision " + now.revision(), 0, 0));
            Thread.sleep(pauseMillis);
        }
    }

    /// A cluster that is founded again with the same members has the same id, so the id alone does not show whose keys these are.
    private void requireOwnHistory(ArchiveReader archive) throws RecoveryException {
        for (ArchivedChunk chunk : archive.catalog().chunks().reversed()) {
            HashResponse own = member.hashes().answer(new HashRequest(chunk.lastIndex(), 1, 1), "", 0, 0);
            if (chunk.hash() != 0 && own.to() == chunk.lastIndex() && !own.hashes().isEmpty()) {
                if (own.hashes().getFirst() != chunk.hash()) {
                    throw foreign("an earlier cluster with the same id");
                }
                return;
            }
        }
    }

    private RecoveryException foreign(String owner) {
        return new RecoveryException(RecoveryFault.MIXED, "the archive " + target.location() + " belongs to " + owner
                + "; read it with 'raftd backup' or 'raftd restore', and give this cluster another --backup-to");
    }

    private <T> T alone(Consumer<ArchiveProgress> progress, Replaying<T> job) throws RecoveryException, InterruptedException {
        while (!replays.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            progress.accept(new ArchiveProgress("waiting for another replay to end", 0, 0));
        }
        try {
            return job.run();
        } finally {
            replays.release();
        }
    }
}
