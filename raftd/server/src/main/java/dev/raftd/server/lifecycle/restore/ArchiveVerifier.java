package dev.raftd.server.lifecycle.restore;

import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.ArchiveReport.Verification;
import dev.raftd.server.lifecycle.archive.ArchivedChunk;
import dev.raftd.server.lifecycle.archive.ArchivedSnapshot;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.ChunkCover;
import dev.raftd.server.lifecycle.archive.ChunkCursor;
import dev.raftd.server.lifecycle.archive.RestorableRange;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads every file of an archive, and replays from each snapshot to the next. A fault is noted, and the check continues.
public final class ArchiveVerifier {
    /// The entries after one index and up to another.
    private record Replayed(long afterIndex, long lastIndex) {}

    private final TimelineReader timeline;
    private final @Nullable ClusterPosition cluster;
    private final List<ArchiveProblem> faults;
    private final List<Replayed> replayed = new ArrayList<>();
    private long entries;
    private ClusterPosition reached = new ClusterPosition(0, 0, 0, 0);
    private @Nullable Long comparedIndex;

    private ArchiveVerifier(TimelineReader timeline, @Nullable ClusterPosition cluster, List<ArchiveProblem> faults) {
        this.timeline = timeline;
        this.cluster = cluster;
        this.faults = faults;
    }

    /// Checks all timelines.
    ///
    /// @param cluster a state that the replay of the followed timeline must pass through; null without a running cluster
    /// @throws RecoveryException if the check cannot be completed, which says nothing about the archive
    public static ArchiveReport verify(ArchiveReader archive, @Nullable ClusterPosition cluster) throws RecoveryException {
        List<ArchiveProblem> faults = archive.faults();
        ArchiveVerifier followed = new ArchiveVerifier(archive.reader(archive.timeline()), cluster, faults);
        long entries = followed.run();
        for (ArchivedTimeline other : archive.tree().timelines()) {
            if (!other.equals(archive.timeline())) {
                entries += new ArchiveVerifier(archive.reader(other), null, faults).run();
            }
        }
        ClusterPosition end = followed.reached;
        return archive.report(List.copyOf(faults),
                new Verification(faults.isEmpty(), entries, end.index(), end.revision(), Identity.hex(end.hash()), followed.comparedIndex));
    }

    /// Returns the number of replayed entries.
    private long run() throws RecoveryException {
        timeline.files().begin("verifying", timeline.catalog().sizeBytes());
        for (RestorableRange range : timeline.catalog().ranges()) {
            List<ArchivedSnapshot> snapshots = range.snapshots();
            for (int i = 0; i < snapshots.size(); i++) {
                replay(range, snapshots.get(i), i + 1 < snapshots.size() ? snapshots.get(i + 1) : null);
            }
        }
        for (long index = 0; index < timeline.catalog().lastIndex();) {
            index = checkOtherChunks(index);
        }
        if (cluster != null && comparedIndex == null) {
            faults.add(new ArchiveProblem("not_compared", null, "the replay did not reach the cluster's index " + cluster.index()
                    + " (revision " + cluster.revision() + "); if the archive is behind, 'raftctl why' shows the cause"));
        }
        return entries;
    }

    /// Checks those chunks of a page that no replay has read. Returns the page's last index.
    private long checkOtherChunks(long afterIndex) throws RecoveryException {
        List<ChunkCover> page = ArchiveFiles.call(() -> ChunkCover.page(timeline.files().target(), afterIndex));
        for (ChunkCover cover : page) {
            long last = cover.chunk().lastIndex();
            boolean wasRead = replayed.stream().anyMatch(part -> part.afterIndex < last && last <= part.lastIndex);
            for (ArchivedChunk chunk : wasRead ? cover.covered() : cover.all()) {
                try {
                    timeline.files().check(chunk);
                } catch (RecoveryException e) {
                    note(chunk.name(), e);
                }
            }
        }
        return page.isEmpty() ? Long.MAX_VALUE : page.getLast().chunk().lastIndex();
    }

    /// @param next the snapshot at which to stop; null for the end of the range
    private void replay(RestorableRange range, ArchivedSnapshot base, @Nullable ArchivedSnapshot next) throws RecoveryException {
        long end = next == null ? range.lastIndex() : next.index();
        long index = base.index();
        String file = base.name();
        try (ArchiveReplay replay = timeline.load(base)) {
            compare(replay);
            for (ChunkCursor chunks = timeline.files().chunks(index, end); chunks.hasNext(); index = replay.index()) {
                file = ArchiveFiles.call(chunks::peek).name();
                replay.apply(timeline.files().read(chunks), () -> {
                    compare(replay);
                    return replay.index() == end;
                });
                compare(replay);
            }
            if (next != null) {
                file = next.name();
                replay.requireHash(file, next.hash());
            }
        } catch (RecoveryException e) {
            note(file, e);
        }
        entries += index - base.index();
        replayed.add(new Replayed(base.index(), index));
    }

    private void compare(ArchiveReplay replay) {
        reached = new ClusterPosition(replay.index(), replay.revision(), replay.hash(), 0);
        if (cluster == null || comparedIndex != null || replay.index() != cluster.index()) {
            return;
        }
        comparedIndex = cluster.index();
        if (replay.hash() != cluster.hash()) {
            faults.add(new ArchiveProblem("hash_differs", null,
                    "at index " + cluster.index() + ", the replay has the hash " + Identity.hex(replay.hash()) + ", but the cluster has "
                            + Identity.hex(cluster.hash()) + "; save a backup with 'raftctl snapshot save', and start a new archive"));
        }
    }

    private void note(String file, RecoveryException e) throws RecoveryException {
        String code = switch (e.code()) {
            case CORRUPT -> "damaged";
            case HASH_DIFFERS -> "hash_differs";
            case MISSING -> "missing";
            default -> throw e;
        };
        ArchiveProblem fault = new ArchiveProblem(code, timeline.files().timeline().path(file), String.valueOf(e.getMessage()));
        // a chunk is read twice if a snapshot lies inside it
        if (!faults.contains(fault)) {
            faults.add(fault);
        }
    }
}
