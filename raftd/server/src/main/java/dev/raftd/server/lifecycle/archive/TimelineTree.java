package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.ArchiveException.ArchiveFault;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The timelines of an archive. Immutable.
///
/// @param timelines  oldest first, so a parent precedes its children
/// @param ownerText  the content of the file `owner`; null if it is missing
/// @param ownerFault null if that file is intact; otherwise the other files have taken its place
public record TimelineTree(List<ArchivedTimeline> timelines, @Nullable String ownerText, @Nullable String ownerFault) {
    /// A directory with one of these is an archive.
    public static final List<String> TOP_NAMES = List.of(ArchiveOwner.NAME, ArchiveNames.CHANGES, ArchiveNames.SNAPSHOTS,
            ArchiveNames.TIMELINES);

    /// A timeline, as far as it is the past of a descendant or of a cluster.
    public record Ancestor(ArchivedTimeline timeline, StorePoint limit) {}

    /// Returns null only if the target has answered that it holds no archive.
    ///
    /// @throws ArchiveException DAMAGED, NEWER_FORMAT
    public static @Nullable TimelineTree find(ArchiveTarget target) throws IOException {
        String text = ArchiveOwner.text(target);
        ArchiveOwner stated = text == null ? null : ArchiveOwner.parse(target, text);
        List<ArchivedTimeline> branches = ArchiveNames.list(target, ArchiveNames.TIMELINES, ArchivedTimeline::parse);
        ArchiveOwner owner = stated != null ? stated : ArchiveOwner.infer(target, branches);
        if (owner == null && text != null) {
            throw ArchiveException.damaged(target, ArchiveOwner.NAME,
                    "it names no cluster, and there are no snapshots or changes; if this is the right location, delete the file");
        }
        if (owner == null) {
            return null;
        }
        String fault = target.location() + "/" + ArchiveOwner.NAME + (text == null ? " is missing" : " is damaged")
                + ", which does not prevent a restore; " + (text == null ? "" : "delete it, and ") + "the leader writes it again";
        return new TimelineTree(Stream.concat(Stream.of(ArchivedTimeline.first(owner)), branches.stream()).toList(), text,
                stated == null ? fault : null);
    }

    /// @throws ArchiveException MISSING, DAMAGED, NEWER_FORMAT
    public static TimelineTree read(ArchiveTarget target) throws IOException {
        TimelineTree tree = find(target);
        if (tree == null) {
            throw new ArchiveException(ArchiveFault.MISSING, target.location() + " is not an archive, because it has no file '"
                    + ArchiveOwner.NAME + "'; use the value of the cluster's --backup-to, and check its backup with 'raftctl why'");
        }
        return tree;
    }

    /// The timeline itself up to the limit, and then its ancestors.
    public List<Ancestor> lineage(ArchivedTimeline timeline, StorePoint limit) {
        List<Ancestor> lineage = new ArrayList<>(List.of(new Ancestor(timeline, limit)));
        for (ArchivedTimeline older : timelines.reversed()) {
            Ancestor child = lineage.getLast();
            if (!child.timeline.isFirst() && older.id() == child.timeline.parent()) {
                lineage.add(new Ancestor(older, child.limit.min(child.timeline.branch())));
            }
        }
        return lineage;
    }

    /// The end of each timeline, in the order of the timelines.
    public Map<ArchivedTimeline, ArchiveTail> tails(ArchiveTarget target) throws IOException {
        Map<ArchivedTimeline, ArchiveTail> tails = new LinkedHashMap<>();
        for (ArchivedTimeline timeline : timelines) {
            tails.put(timeline, ArchiveTail.read(timeline.filesIn(target)));
        }
        return tails;
    }

    /// Of the timelines that can be restored, the one that was written last. It need not be the one that began last: a cluster continues
    /// its timeline after a restore was rehearsed beside it.
    public ArchivedTimeline newest(ArchiveTarget target) throws IOException {
        ArchivedTimeline newest = timelines.getFirst();
        if (timelines.size() == 1) {
            return newest;
        }
        long newestMillis = 0;
        for (Map.Entry<ArchivedTimeline, ArchiveTail> each : tails(target).entrySet()) {
            long millis = Math.max(each.getKey().startedMillis(), each.getValue().lastMillis());
            AppliedState end = each.getValue().restorable();
            // a new timeline first repeats a part of its parent
            if (end.index() > 0 && end.revision() >= each.getKey().branch().revision() && millis >= newestMillis) {
                newest = each.getKey();
                newestMillis = millis;
            }
        }
        return newest;
    }
}
