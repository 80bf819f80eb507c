package dev.raftd.server.archive;

import dev.raftd.server.archive.ArchivedTimeline.BranchCause;
import dev.raftd.server.archive.TimelineTree.Ancestor;
import dev.raftd.server.kv.Ancestry.LostChanges;
import dev.raftd.server.kv.Ancestry.StorePoint;
import dev.raftd.server.kv.TimelineCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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
    /// The id for a new archive or timeline. Retries use the same one, so that they leave no unused timelines behind.
    private long nextId;
    private volatile List<LostChanges> uncommittedLosses = List.of();

    TimelineChoice(ArchiveTarget target, ArchiveSource source, Archiver.Environment environment) {
        this.target = target;
        this.source = source;
        this.environment = environment;
        nextId = environment.newId();
    }

    /// The losses of a rollback that the store does not know yet, because no branch could be made.
    List<LostChanges> uncommittedLosses() {
        return uncommittedLosses;
    }

    /// @param archivedMillis see [Ancestry#archivedMillis]
    /// @throws ArchiveException OTHER_CLUSTER, DAMAGED, NEWER_FORMAT
    ArchiveClaim claim(long term, long archivedMillis) throws IOException {
        Descent.requireQuorum(target, source);
        TimelineTree tree = TimelineTree.find(target);
        if (tree == null || tree.ownerText() == null) {
            writeOwner(tree);
            tree = TimelineTree.read(target);
        }
        Descent descent = new Descent(target, source, tree);
        ArchivedTimeline timeline = descent.home();
        if (timeline.id() == nextId) {
            nextId = environment.newId();
        }
        ArchiveTail tail = ArchiveTail.read(timeline.filesIn(target));
        TimelineRules.Verdict verdict = descent.judge(tail);
        BranchCause cause = verdict.branch();
        if (cause == null) {
            uncommittedLosses = List.of();
        } else {
            timeline = branch(tree, descent, cause, verdict.shared());
            tail = ArchiveTail.read(timeline.filesIn(target));
        }
        TimelineCommand.BeginTenure begin = new TimelineCommand.BeginTenure(timeline.id(), environment.newId(), term,
                tail.restorableMillis() == 0 ? archivedMillis : tail.restorableMillis(), uncommittedLosses);
        if (cause != null) {
            source.commit(begin);
            uncommittedLosses = List.of();
            nextId = environment.newId();
        }
        return new ArchiveClaim(target, source, new ArchiveClaim.Proof(tree, timeline, tail, verdict.shared()), begin);
    }

    /// @param remains what the other files show; null for an empty target
    private void writeOwner(@Nullable TimelineTree remains) throws IOException {
        ArchiveOwner owner = new ArchiveOwner(source.clusterId(), nextId);
        if (remains != null) {
            var _ = new Descent(target, source, remains);
            ArchivedTimeline first = remains.timelines().getFirst();
            owner = new ArchiveOwner(first.clusterId(), first.id() == 0 ? nextId : first.id());
        }
        target.createRoot();
        // the members come first, so that a crash cannot leave an archive that no cluster may use
        if (owner.archiveId() == nextId) {
            for (long directory : source.directoryIds()) {
                target.create(ArchivedTimeline.first(owner).memberName(directory), new byte[0]);
            }
        }
        owner.create(target);
    }

    private ArchivedTimeline branch(TimelineTree tree, Descent descent, BranchCause cause, StorePoint shared) throws IOException {
        ArchivedTimeline parent = descent.home();
        Map<ArchivedTimeline, ArchiveTail> tails = tree.tails(target);
        uncommittedLosses = cause == BranchCause.ROLLBACK ? descent.rules().losses(tree, tails, new Ancestor(parent, shared)) : List.of();
        String reason = switch (cause) {
            case FIRST, RESTORE -> "this cluster was restored or recovered";
            case ROLLBACK -> "this cluster was rolled back";
            case UNPROVEN -> "the leader cannot prove that it has the entries of the archive";
        };
        String obstacle = source.timelinesObstacle();
        if (obstacle != null) {
            throw new IOException(target.location() + " is left unchanged, because " + reason + "; " + obstacle
                    + "; run this release on all members without --max-format-level, or use another --backup-to");
        }
        long startedMillis = environment.clock().millis();
        for (Map.Entry<ArchivedTimeline, ArchiveTail> each : tails.entrySet()) {
            if (each.getKey().id() == nextId && each.getKey().parent() == parent.id()) {
                return each.getKey();
            }
            nextId = each.getKey().id() == nextId ? environment.newId() : nextId;
            startedMillis = Math.max(startedMillis, Math.max(each.getKey().startedMillis(), each.getValue().lastMillis()) + 1);
        }
        ArchivedTimeline child = new ArchivedTimeline(nextId, source.clusterId(), cause, parent.id(), shared, startedMillis);
        target.create(child.name(), new byte[0]);
        LOG.warn("the backup continues in timeline {} of {}, because {}; it branches from timeline {} at revision {}", child.label(),
                target.location(), reason, parent.label(), shared.revision());
        return child;
    }
}
