package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.ArchiveException.ArchiveFault;
import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rejects a target that lacks the cluster's timeline, and records what an operator accepts as missing. The record is a file in that
/// target, so every leader finds it, and it applies to no other target.
public record MissingPast(ArchiveTarget target, ArchiveSource source) {
    /// Reads the timelines, and returns null for an empty target in which an archive may begin. Call it after a linearizable read.
    ///
    /// @param knownTimeline see [TimelineRules#missingTimeline]
    /// @throws ArchiveException MISSING, OTHER_CLUSTER
    public @Nullable TimelineTree requireTimeline(long knownTimeline) throws IOException {
        // in this order, a timeline that the leader begins meanwhile does not seem to be missing
        TimelineRules rules = rules();
        TimelineTree tree = TimelineTree.find(target);
        long missing = rules.missingTimeline(unlessRemnant(tree), knownTimeline);
        if (missing == 0 || isAccepted(rules)) {
            return tree;
        }
        if (tree != null && tree.ownerText() != null) {
            var _ = new Descent(target, source, tree);
        }
        throw new ArchiveException(ArchiveFault.MISSING, describe(missing) + "; check that its volume is mounted, or put the archive back, "
                + "or run 'raftctl backup accept' to continue there without the earlier backups");
    }

    /// The files that were being written when a volume was unmounted may name a timeline, but they are not the archive.
    private @Nullable TimelineTree unlessRemnant(@Nullable TimelineTree tree) throws IOException {
        boolean isRemnant = tree != null && tree.ownerText() == null
                && tree.tails(target).values().stream().allMatch(tail -> tail.restorable().index() == 0);
        return isRemnant ? null : tree;
    }

    /// Whether the next leader may write to the target, although it lacks the cluster's timeline.
    public boolean isAccepted() throws IOException {
        return isAccepted(rules());
    }

    private boolean isAccepted(TimelineRules rules) throws IOException {
        return TenureIds.isNewLocation(target.location(), rules.ancestry()) || accepted(target).contains(acceptanceName(rules));
    }

    /// Accepts what the target lacks now, and returns a sentence for each part. Call it after a linearizable read.
    ///
    /// @throws ArchiveException OTHER_CLUSTER
    public List<String> accept() throws IOException {
        TimelineRules rules = rules();
        TimelineTree tree = TimelineTree.find(target);
        ArchivedTimeline home = tree == null ? null : new Descent(target, source, tree).home();
        List<String> sentences = new ArrayList<>();
        long missing = rules.missingTimeline(unlessRemnant(tree), 0);
        if (missing != 0 || home == null || home.id() == 0) {
            target.createRoot();
            target.create(acceptanceName(rules), new byte[0]);
            sentences.add(missing == 0 ? target.location() + " holds no archive" : describe(missing));
        }
        if (home != null) {
            ArchiveTarget files = home.filesIn(target);
            List<ArchiveGap> gaps = Stream.concat(ArchiveCatalog.read(files).gaps().stream(), ArchiveGap.recorded(files).stream()).toList();
            for (ArchiveGap gap : gaps) {
                if (files.create(gap.acceptanceName(), new byte[0])) {
                    sentences.add(gap.sentence(target.location()));
                }
            }
        }
        return sentences;
    }

    static List<String> accepted(ArchiveTarget files) throws IOException {
        return ArchiveNames.list(files, ArchiveNames.ACCEPTED, StoredFile::name);
    }

    private String describe(long timeline) {
        return target.location() + " lacks timeline " + ArchiveNames.hex(timeline) + ", which holds this cluster's backups";
    }

    /// The name changes with the next tenure, so an acceptance does not cover a later loss.
    private static String acceptanceName(TimelineRules rules) {
        Tenure last = rules.lastOwnTenure();
        return ArchiveNames.ACCEPTED + "/tenure-" + ArchiveNames.hex(last == null ? 0 : last.id());
    }

    private TimelineRules rules() {
        return new TimelineRules(source.clusterId(), source.ancestry());
    }
}
