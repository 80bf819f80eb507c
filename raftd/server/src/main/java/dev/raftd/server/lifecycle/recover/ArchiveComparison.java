package dev.raftd.server.lifecycle.recover;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.archive.ArchiveFinding.RestorableEnd;
import dev.raftd.server.lifecycle.archive.ArchiveProbe;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.MemberSite.AppliedPast;
import dev.raftd.server.lifecycle.repair.MemberSite.LogEnd;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides whether a surviving log or the archive has the newer data. No IO.
///
/// @param log null if no member has usable data
public record ArchiveComparison(@Nullable LogEnd log, String location, ArchiveFinding archive) {
    private static final String LATER_UNUSABLE = "; later entries are missing or damaged, as 'raftd backup verify' shows";

    public enum Newer {
        ARCHIVE,
        /// The log has every entry of the archive.
        LOG,
        /// The target cannot be read.
        UNKNOWN,
        /// The target holds nothing of this cluster. Its real archive may be elsewhere, or not mounted.
        UNRELATED,
        /// Each has entries that the other lacks, as after a rollback.
        DIVERGED
    }

    /// Compares with the timeline of the log's cluster, even if a copy of that cluster has written later.
    public ArchiveComparison {
        if (log != null && archive instanceof ArchiveFinding.Present newest && newest.clusterId() != log.clusterId()) {
            archive = newest.rivals().stream().filter(rival -> rival.clusterId() == log.clusterId()).findFirst().orElse(newest);
        }
    }

    public Newer newer() {
        RestorableEnd end = end();
        if (archive instanceof ArchiveFinding.Unknown) {
            return Newer.UNKNOWN;
        }
        if (end != null && isSuperseded()) {
            return Newer.ARCHIVE;
        }
        if (end == null || isOfOtherCluster()) {
            return Newer.UNRELATED;
        }
        AppliedPast past = log == null ? null : log.past();
        if (past != null && end.tenure() != 0 && past.contradicts(end.tenure(), end.index())) {
            return Newer.DIVERGED;
        }
        // Archived entries are committed. A longer log of an older term ends with entries that a later leader has replaced.
        return log != null && log.index() >= end.index() && log.term() >= end.term() ? Newer.LOG : Newer.ARCHIVE;
    }

    private @Nullable RestorableEnd end() {
        return archive instanceof ArchiveFinding.Present present ? present.end() : null;
    }

    /// Whether the log is that of a cluster which a restore or a recovery has replaced.
    private boolean isSuperseded() {
        return log != null && archive instanceof ArchiveFinding.Present present && present.clusterId() != log.clusterId()
                && !Collections.disjoint(log.directoryIds(), present.formerDirectoryIds());
    }

    private boolean isOfOtherCluster() {
        if (log == null || !(archive instanceof ArchiveFinding.Present present)) {
            return false;
        }
        boolean isFoundedAgain = !log.directoryIds().isEmpty() && !present.directoryIds().isEmpty()
                && Collections.disjoint(log.directoryIds(), present.directoryIds());
        return present.clusterId() != log.clusterId() || isFoundedAgain;
    }

    /// Whether the archive has later entries of the log's own cluster.
    public boolean continuesLog() {
        return newer() == Newer.ARCHIVE && !isOfOtherCluster();
    }

    /// Whether the archive is known to have every entry that the log's member has applied. A higher index does not show that after a
    /// rollback, or if a copy of the cluster has written.
    boolean containsLog() {
        RestorableEnd end = end();
        AppliedPast past = log == null ? null : log.past();
        if (end == null || !continuesLog()) {
            return false;
        }
        // without tenures, there is only one history
        if (past == null || past.tenureEnds().isEmpty() || end.tenureEnds().isEmpty()) {
            return true;
        }
        return past.tenureEnds().entrySet().stream()
                .anyMatch(own -> past.index() <= Math.min(own.getValue(), end.tenureEnds().getOrDefault(own.getKey(), 0L)));
    }

    /// Whether a recovery from the log loses, or may lose, writes that the archive has.
    public boolean mayLoseWrites() {
        return newer() == Newer.ARCHIVE || newer() == Newer.UNKNOWN || newer() == Newer.DIVERGED;
    }

    /// The options with which `raftd restore` selects the compared end of the archive.
    public List<String> restoreOptions() {
        RestorableEnd end = end();
        return end == null ? List.of() : end.restoreOptions();
    }

    /// What the archive holds.
    public String archiveText() {
        RestorableEnd end = end();
        return "the archive " + location + switch (archive) {
            case ArchiveFinding.Absent _ -> " does not exist";
            case ArchiveFinding.Unknown unknown -> " cannot be read: " + unknown.reason();
            case ArchiveFinding.Present present when end != null && isSuperseded() -> " was continued by the later cluster "
                    + Identity.hex(present.clusterId()) + ", up to revision " + end.revision() + " (" + Instant.ofEpochMilli(end.millis())
                    + ")";
            case ArchiveFinding.Present present when isOfOtherCluster() ->
                " belongs to another cluster (" + Identity.hex(present.clusterId()) + ")";
            case ArchiveFinding.Present _ -> end == null
                    ? " holds nothing that can be restored"
                    : " ends at " + entry(end.index(), end.term()) + " (revision " + end.revision() + ", "
                            + Instant.ofEpochMilli(end.millis()) + ")"
                            + (end.restoreOptions().contains("--to-revision") ? LATER_UNUSABLE : "");
        };
    }

    /// Both positions.
    public String text() {
        return (log == null ? "no log is usable" : "the log ends at " + entry(log.index(), log.term())) + ", and " + archiveText();
    }

    static String entry(long index, long term) {
        return "entry " + index + " of term " + term;
    }

    /// Reads the archive, and the directory of a stopped member.
    public static ArchiveComparison of(@Nullable Survivor survivor, boolean committedOnly, ArchiveTarget target) throws RecoveryException {
        ArchiveFinding found = ArchiveProbe.probe(target);
        if (survivor == null || !survivor.isUsable()) {
            return new ArchiveComparison(null, target.location(), found);
        }
        Disk root = RealDisk.openReadOnly(Path.of(survivor.directory()));
        MemberSite.LogEnd log = survivor.logEnd(committedOnly, Set.copyOf(peerDirectories(root, survivor.identity().clusterId()).values()));
        return new ArchiveComparison(log.withPastOf(survivor.committedStore()), target.location(), found);
    }

    static Map<Long, Long> peerDirectories(Disk root, long clusterId) {
        try {
            return KnownPeers.directoriesIn(DataDir.readPeers(root, clusterId, KnownPeers.BYTES_MAX));
        } catch (IOException | StorageException e) {
            // a recovery does not need this file, and the cluster's id still identifies the archive
            return Map.of();
        }
    }

    /// The next step for directories without a quorum.
    ///
    /// @param fromLog the next step if the log has the newest data
    public static String next(@Nullable ArchiveComparison comparison, String fromLog) {
        if (comparison == null) {
            return fromLog + "; but if the cluster has an archive, first inspect again with its --backup-to, because it may be newer";
        }
        return switch (comparison.newer()) {
            case LOG -> "the log has all that the archive has; " + fromLog;
            case UNKNOWN -> "the archive may be newer, so make it readable and compare again";
            case UNRELATED -> "check --backup-to and its volume, because this cluster's archive may be newer; if it has none, " + fromLog;
            case ARCHIVE -> "the archive is newer, so " + restore(comparison);
            case DIVERGED -> "they have different histories, as after a rollback; to continue with the archive's, " + restore(comparison);
        };
    }

    private static String restore(ArchiveComparison comparison) {
        return "run this for each member, adding its --config-file or its id, list of members and data directory: "
                + PrintedCommand.join("raftd", "restore", comparison.location()) + " " + PrintedCommand.join(comparison.restoreOptions())
                + " " + RestoreScript.SET_ASIDE;
    }
}
