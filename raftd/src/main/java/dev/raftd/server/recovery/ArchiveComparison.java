package dev.raftd.server.recovery;

import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.archive.ArchiveFinding.RestorableEnd;
import dev.raftd.server.repair.MemberSite.AppliedPast;
import dev.raftd.server.repair.MemberSite.LogEnd;
import dev.raftd.server.storage.Identity;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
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
}
