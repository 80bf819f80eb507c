package dev.raftd.server.restore;

import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.ArchiveReport.Verification;
import dev.raftd.api.ArchiveReport;
import dev.raftd.server.archive.ArchiveCatalog;
import dev.raftd.server.archive.ArchivedChunk;
import dev.raftd.server.archive.ArchivedSnapshot;
import dev.raftd.server.archive.RestorableRange;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.storage.Identity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads every file of an archive, and replays from each snapshot to the next. A fault is noted, and the check continues.
public final class ArchiveVerifier {
    private final ArchiveReader archive;
    private final @Nullable ClusterPosition cluster;
    private final List<ArchiveProblem> faults;
    private final Set<ArchivedChunk> checked = new HashSet<>();
    private long entries;
    private ClusterPosition reached = new ClusterPosition(0, 0, 0, 0);
    private @Nullable Long comparedIndex;

    private ArchiveVerifier(ArchiveReader archive, @Nullable ClusterPosition cluster) {
        this.archive = archive;
        this.cluster = cluster;
        faults = new ArrayList<>(archive.listing().faults());
    }

    /// @param cluster a state that the replay must pass through; null without a running cluster
    /// @throws RecoveryException if the check cannot be completed, which says nothing about the archive
    public static ArchiveReport verify(ArchiveReader archive, @Nullable ClusterPosition cluster) throws RecoveryException {
        return new ArchiveVerifier(archive, cluster).run();
    }

    private ArchiveReport run() throws RecoveryException {
        ArchiveCatalog catalog = archive.catalog();
        archive.files().begin("verifying", archive.list().sizeBytes());
        for (RestorableRange range : catalog.ranges()) {
            List<ArchivedSnapshot> snapshots = range.snapshots();
            for (int i = 0; i < snapshots.size(); i++) {
                replay(range, snapshots.get(i), i + 1 < snapshots.size() ? snapshots.get(i + 1) : null);
            }
        }
        for (ArchivedChunk chunk : catalog.chunks()) {
            if (!checked.contains(chunk)) {
                try {
                    archive.files().read(chunk);
                } catch (RecoveryException e) {
                    note(chunk.name(), e);
                }
            }
        }
        if (cluster != null && comparedIndex == null) {
            faults.add(new ArchiveProblem("not_compared", null, "the replay did not reach the cluster's index " + cluster.index()
                    + " (revision " + cluster.revision() + "); if the archive is behind, 'raftctl why' shows the cause"));
        }
        return archive.listing().report(List.copyOf(faults),
                new Verification(faults.isEmpty(), entries, reached.index(), reached.revision(),
                        Identity.hex(reached.hash()), comparedIndex));
    }

    /// @param next the snapshot at which to stop; null for the end of the range
    private void replay(RestorableRange range, ArchivedSnapshot base, @Nullable ArchivedSnapshot next) throws RecoveryException {
        long end = next == null ? range.lastIndex() : next.index();
        String file = base.name();
        try (ArchiveReplay replay = archive.load(base)) {
            compare(replay);
            List<ArchivedChunk> chunks = range.chunksAfter(base.index());
            for (int i = 0; replay.index() < end; i++) {
                file = chunks.get(i).name();
                checked.add(chunks.get(i));
                long before = replay.index();
                replay.apply(chunks.get(i), () -> {
                    compare(replay);
                    return replay.index() == end;
                });
                entries += replay.index() - before;
                compare(replay);
            }
            if (next != null) {
                file = next.name();
                replay.requireHash(file, next.hash());
            }
        } catch (RecoveryException e) {
            note(file, e);
        }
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
        ArchiveProblem fault = new ArchiveProblem(code, file, String.valueOf(e.getMessage()));
        // a chunk is read twice if a snapshot lies inside it
        if (!faults.contains(fault)) {
            faults.add(fault);
        }
    }
}
