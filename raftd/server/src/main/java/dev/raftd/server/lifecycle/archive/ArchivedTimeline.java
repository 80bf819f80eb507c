package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.decimal;
import static dev.raftd.server.lifecycle.archive.ArchiveNames.hex;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One unbranched history in an archive.
///
/// @param branch        the parent is known to have the same history up to this point
/// @param startedMillis later than every time that the archive had when the timeline began; 0 for the first timeline
public record ArchivedTimeline(long id, long clusterId, BranchCause cause, long parent, StorePoint branch, long startedMillis) {
    private static final Pattern NAME = ArchiveNames.pattern(ArchiveNames.TIMELINES + "/N-H-H-H-N-N-(restore|rollback|unproven)");

    /// The names are stored.
    public enum BranchCause {
        /// The archive began with this timeline, so it has no parent.
        FIRST,
        /// A new cluster was restored or recovered, or the cluster has moved or taken the archive over.
        RESTORE,
        /// The parent was ahead of the cluster, or contradicted it.
        ROLLBACK,
        /// The leader could not prove that it continues the parent.
        UNPROVEN;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static ArchivedTimeline first(ArchiveOwner owner) {
        return new ArchivedTimeline(owner.archiveId(), owner.clusterId(), BranchCause.FIRST, 0, StorePoint.ORIGIN, 0);
    }

    public boolean isFirst() {
        return cause == BranchCause.FIRST;
    }

    /// The id as users see it.
    public String label() {
        return hex(id);
    }

    /// The path of one of this timeline's files in the archive.
    public String path(String name) {
        return isFirst() ? name : folder() + "/" + name;
    }

    public ArchiveTarget filesIn(ArchiveTarget archive) {
        return isFirst() ? archive : new FolderTarget(archive, folder());
    }

    private String folder() {
        return "timeline-" + label();
    }

    /// The file that registers a member's data directory with this timeline.
    String memberName(long directoryId) {
        return ArchiveNames.MEMBERS + "/" + label() + "-" + hex(directoryId);
    }

    /// The files of the members that have taken part in this timeline.
    public List<String> memberNames(ArchiveTarget archive) throws IOException {
        return ArchiveNames.list(filesIn(archive), ArchiveNames.MEMBERS, StoredFile::name);
    }

    /// The file that registers a peer URL with a timeline. It omits the scheme, because enabling TLS is no move.
    static String placeName(String peerUrl) {
        return ArchiveNames.PLACES + "/" + hex(peerUrl.replaceFirst("^\\w+", "").hashCode());
    }

    /// The files of the peer URLs at which this timeline's cluster has run. Releases before 0.6.0 write none.
    List<String> placeNames(ArchiveTarget archive) throws IOException {
        return ArchiveNames.list(filesIn(archive), ArchiveNames.PLACES, StoredFile::name);
    }

    String name() {
        return ArchiveNames.TIMELINES + "/" + String.join("-", decimal(startedMillis), hex(id), hex(clusterId), hex(parent),
                decimal(branch.index()), decimal(branch.revision()), cause.label());
    }

    static @Nullable ArchivedTimeline parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches()
                ? new ArchivedTimeline(hex(name, 2), hex(name, 3), BranchCause.valueOf(name.group(7).toUpperCase(Locale.ROOT)),
                        hex(name, 4), new StorePoint(decimal(name, 5), decimal(name, 6)), decimal(name, 1))
                : null;
    }
}
