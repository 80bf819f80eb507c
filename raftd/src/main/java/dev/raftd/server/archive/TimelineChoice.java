package dev.raftd.server.archive;

import dev.raftd.server.archive.ArchivedTimeline.BranchCause;
import dev.raftd.server.kv.Ancestry.LostChanges;
import dev.raftd.server.kv.TimelineCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the timeline to which a leader may append, and creates the archive or a branch if that is needed. Confined to one thread, except
/// for [#uncommittedLosses].
final class TimelineChoice {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineChoice.class);

    private final ArchiveTarget target;
    private final ArchiveSource source;
    private final Archiver.Environment environment;
    // Retries use the same ids, so that they leave no unused files behind.
    private long nextArchiveId;
    private @Nullable ArchivedTimeline uncommittedChild;
    private long claimedTimeline;
    private volatile List<LostChanges> uncommittedLosses = List.of();

    TimelineChoice(ArchiveTarget target, ArchiveSource source, Archiver.Environment environment) {
        this.target = target;
        this.source = source;
        this.environment = environment;
        nextArchiveId = environment.newId();
    }

    /// The losses of a rollback that the store does not know yet, because no branch could be made.
    List<LostChanges> uncommittedLosses() {
        return uncommittedLosses;
    }

    /// @param archivedMillis see [Ancestry#archivedMillis]
    /// @throws ArchiveException MISSING, OTHER_CLUSTER, DAMAGED, NEWER_FORMAT
    ArchiveClaim claim(long term, long archivedMillis) throws IOException {
        Descent.requireQuorum(target, source);
        TimelineTree tree = new MissingPast(target, source).requireTimeline(claimedTimeline);
        if (tree == null || tree.ownerText() == null) {
            writeOwner(tree);
            tree = TimelineTree.read(target);
        }
        Descent descent = new Descent(target, source, tree);
        ArchivedTimeline timeline = descent.home();
        if (timeline.id() == nextArchiveId) {
            nextArchiveId = environment.newId();
        }
        ArchiveTail tail = ArchiveTail.read(timeline.filesIn(target));
        TimelineRules.Verdict verdict = descent.judge(tail);
        boolean isAlone = tree.timelines().size() == 1;
        Map<ArchivedTimeline, ArchiveTail> tails = isAlone && verdict.branch() == null ? Map.of(timeline, tail) : tree.tails(target);
        if (!Objects.equals(tree.ownerText(), ArchiveOwner.text(target))) {
            throw new IOException(target.location() + " was replaced while the leader read it; check that its volume is mounted");
        }
        if (source.leadingTerm() != term) {
            throw new IOException("the leader has changed");
        }
        TimelineRules.Branching branching = descent.rules().branching(tree, tails, timeline, verdict);
        uncommittedLosses = branching == null ? List.of() : branching.losses();
        if (branching != null) {
            timeline = branch(timeline, branching, tails);
            tail = ArchiveTail.read(timeline.filesIn(target));
        }
        TimelineCommand.BeginTenure begin = new TimelineCommand.BeginTenure(timeline.id(),
                TenureIds.of(environment.newId(), target.location()), term,
                tail.restorableMillis() == 0 ? archivedMillis : tail.restorableMillis(), uncommittedLosses);
        if (branching != null) {
            source.commit(begin);
            uncommittedLosses = List.of();
        }
        claimedTimeline = timeline.id();
        return new ArchiveClaim(target, source, new ArchiveClaim.Proof(tree, timeline, tail, verdict.shared()), begin);
    }

    /// @param remains what the other files show; null for an empty target
    private void writeOwner(@Nullable TimelineTree remains) throws IOException {
        ArchiveOwner owner = new ArchiveOwner(source.clusterId(), nextArchiveId);
        if (remains != null) {
            var _ = new Descent(target, source, remains);
            ArchivedTimeline first = remains.timelines().getFirst();
            owner = new ArchiveOwner(first.clusterId(), first.id() == 0 ? nextArchiveId : first.id());
        }
        target.createRoot();
        // the members come first, so that a crash cannot leave an archive that no cluster may use
        if (owner.archiveId() == nextArchiveId) {
            for (long directory : source.directoryIds()) {
                target.create(ArchivedTimeline.first(owner).memberName(directory), new byte[0]);
            }
        }
        owner.create(target);
    }

    private ArchivedTimeline branch(ArchivedTimeline parent, TimelineRules.Branching branching, Map<ArchivedTimeline, ArchiveTail> tails)
            throws IOException {
        String reason = switch (branching.cause()) {
            case FIRST, RESTORE -> "this cluster was restored or recovered";
            case ROLLBACK -> "this cluster was rolled back";
            case UNPROVEN -> "the leader cannot prove that it has the entries of the archive";
        };
        String obstacle = source.timelinesObstacle();
        if (obstacle != null) {
            // The store cannot hold the verdict yet, so an empty timeline does. Release 0.3.0 ignores its file.
            if (branching.cause() == BranchCause.ROLLBACK && !branching.isRecorded()) {
                createChild(parent, branching, tails);
            }
            throw new IOException(target.location() + " is not continued, because " + reason + "; " + obstacle
                    + "; run this release on all members without --max-format-level, or use another --backup-to");
        }
        ArchivedTimeline child = createChild(parent, branching, tails);
        LOG.warn("the backup continues in timeline {} of {}, because {}; it branches from timeline {} at revision {}", child.label(),
                target.location(), reason, parent.label(), child.branch().revision());
        return child;
    }

    private ArchivedTimeline createChild(ArchivedTimeline parent, TimelineRules.Branching branching,
            Map<ArchivedTimeline, ArchiveTail> tails) throws IOException {
        ArchivedTimeline child = uncommittedChild;
        if (child == null || child.parent() != parent.id() || !source.ancestry().tenuresIn(child.id()).isEmpty()) {
            long lastMillis = tails.entrySet().stream()
                    .mapToLong(each -> Math.max(each.getKey().startedMillis(), each.getValue().lastMillis())).max().orElseThrow();
            child = new ArchivedTimeline(environment.newId(), source.clusterId(), branching.cause(), parent.id(), branching.point(),
                    Math.max(environment.clock().millis(), lastMillis + 1));
            uncommittedChild = child;
        }
        target.create(child.name(), new byte[0]);
        return child;
    }
}
