package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.ArchiveException.ArchiveFault;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline.BranchCause;
import dev.raftd.server.lifecycle.archive.WriterRules.Admission;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import dev.raftd.server.store.kv.TimelineCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the timeline to which a leader may append, and creates the archive or a branch if that is needed. Confined to one thread, except
/// for [#uncommittedLosses] and [#rival].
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
    /// The first term in which this process has known a leader; 0 until then.
    private long firstLedTerm;
    private @Nullable Watch watch;
    private boolean suspectsRollback;
    private long reviewedMillis;
    private volatile @Nullable ArchivedTimeline rival;

    /// @param isClaimed whether the leader has since written marks of its own, which a new claim must not take for another cluster's
    private record Watch(long term, WriterWatch writers, boolean isClaimed) {}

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

    /// Whether the last claim waits to see if the writes that the store lacks are a second cluster's.
    boolean suspectsRollback() {
        return suspectsRollback;
    }

    /// The timeline that a second cluster writes, although this one has the right to the archive; null for none.
    @Nullable
    ArchivedTimeline rival() {
        return rival;
    }

    /// Call it regularly, also on a follower.
    void noteLeader() {
        // another leader may since have stored those losses, and an operator may have accepted them
        if (watch != null && watch.term != source.leadingTerm()) {
            uncommittedLosses = List.of();
        }
        if (firstLedTerm == 0) {
            firstLedTerm = source.ledTerm();
        }
    }

    /// Returns null for a few seconds if another cluster may be writing; call it again then.
    ///
    /// @param archivedMillis see [Ancestry#archivedMillis]
    /// @throws ArchiveException MISSING, OTHER_CLUSTER, OTHER_WRITER, DAMAGED, NEWER_FORMAT
    @Nullable
    ArchiveClaim claim(long term, long archivedMillis) throws IOException {
        rival = null;
        suspectsRollback = false;
        Descent.requireQuorum(target, source);
        WriterWatch writers = watch != null && watch.term == term && !watch.isClaimed
                ? watch.writers
                : new WriterWatch(target, environment);
        watch = new Watch(term, writers, false);
        writers.beginRound();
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
        Takeover takeover = Takeover.latest(target);
        Tenure exclusion = exclusion(descent);
        if (exclusion != null && exclusion.id() != takeover.tenure()) {
            throw excluded();
        }
        ArchiveTail tail = ArchiveTail.read(timeline.filesIn(target));
        TimelineRules.Verdict verdict = descent.judge(tail);
        boolean isAlone = tree.timelines().size() == 1;
        Map<ArchivedTimeline, ArchiveTail> tails = isAlone && verdict.branch() == null ? Map.of(timeline, tail) : tree.tails(target);
        List<WriterRules.Sighting> sightings = writers.observe(tails, descent.rules());
        if (!Objects.equals(tree.ownerText(), ArchiveOwner.text(target))) {
            throw new IOException(target.location() + " was replaced while the leader read it; check that its volume is mounted");
        }
        if (source.leadingTerm() != term) {
            throw new IOException("the leader has changed");
        }
        Tenure last = descent.rules().lastOwnTenure();
        WriterRules.Claimant self = new WriterRules.Claimant(verdict.branch(), lastMillis(timeline, tail),
                last == null || last.term() >= firstLedTerm, exclusion != null);
        Admission.Write admission;
        switch (new WriterRules(timeline, takeover).admit(self, sightings)) {
            case Admission.Wait(Admission.Write ifQuiet) -> {
                TimelineRules.Branching likely = descent.rules().branching(tree, tails, timeline, verdict, ifQuiet);
                suspectsRollback = likely != null && !likely.losses().isEmpty();
                return null;
            }
            case Admission.StayOut out -> throw exclude(term, out);
            case Admission.Write write -> admission = write;
        }
        if (exclusion != null && verdict.branch() == BranchCause.ROLLBACK) {
            // the operator has given up the other cluster's writes
            verdict = new TimelineRules.Verdict(BranchCause.RESTORE, verdict.shared());
        }
        TimelineRules.Branching branching = descent.rules().branching(tree, tails, timeline, verdict, admission);
        uncommittedLosses = branching == null ? List.of() : branching.losses();
        if (branching != null) {
            long lastMillis = tails.entrySet().stream().mapToLong(each -> lastMillis(each.getKey(), each.getValue())).max().orElseThrow();
            if (uncommittedChild != null && uncommittedChild.startedMillis() <= takeover.millis()) {
                uncommittedChild = null;
            }
            timeline = branch(timeline, branching, Math.max(lastMillis, takeover.millis()));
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
        watch = new Watch(term, writers, true);
        reviewedMillis = environment.monotonicMillis().getAsLong();
        return new ArchiveClaim(target, source, new ArchiveClaim.Proof(tree, timeline, tail, verdict.shared()), begin);
    }

    /// An exclusion does not cover a new archive in an emptied target.
    private @Nullable Tenure exclusion(Descent descent) throws IOException {
        Tenure exclusion = descent.rules().exclusion(target.location());
        boolean isNew = exclusion != null && source.ancestry().tenuresIn(descent.home().id()).isEmpty()
                && ArchiveTail.read(descent.home().filesIn(target)).reachedIndex() == 0;
        return isNew ? null : exclusion;
    }

    private static long lastMillis(ArchivedTimeline timeline, ArchiveTail tail) {
        return Math.max(timeline.startedMillis(), tail.lastMillis());
    }

    /// Looks for other writers every few seconds.
    ///
    /// @param claim      the last result of [#claim]
    /// @param markMillis the time of this leader's last mark; 0 for none
    /// @throws ArchiveException OTHER_WRITER
    void review(ArchiveClaim claim, long markMillis) throws IOException {
        long nowMillis = environment.monotonicMillis().getAsLong();
        if (nowMillis - reviewedMillis < WriterRules.QUIET_MILLIS) {
            return;
        }
        ArchivedTimeline own = claim.proof().timeline();
        List<WriterRules.Sighting> others = Objects.requireNonNull(watch).writers.others(own);
        Admission.StayOut out = new WriterRules(own, Takeover.latest(target)).review(lastMillis(own, claim.proof().tail()), markMillis,
                others);
        if (out != null) {
            throw exclude(claim.term(), out);
        }
        reviewedMillis = nowMillis;
        rival = others.stream().filter(other -> other.activity() == WriterRules.Activity.LIVE).map(WriterRules.Sighting::timeline)
                .findFirst().orElse(null);
    }

    /// Stores the verdict, so that the cluster also stays out while the other one restarts.
    private ArchiveException exclude(long term, Admission.StayOut out) throws IOException {
        Ancestry ancestry = source.ancestry();
        // a second id in one term would look like a second leader; see Ancestry#contradicts
        long id = ancestry.tenures().reversed().stream().limit(1)
                .filter(own -> own.term() == term && !own.isInherited() && !TenureIds.isExclusion(own))
                .mapToLong(Tenure::id).findFirst().orElse(TenureIds.of(environment.newId(), target.location()));
        source.commit(
                new TimelineCommand.BeginTenure(TenureIds.exclusion(environment.newId()), id, term, ancestry.archivedMillis(), List.of()));
        LOG.warn("this cluster stays out of the archive {}, because {}", target.location(), out.reason());
        return excluded();
    }

    private ArchiveException excluded() {
        return new ArchiveException(ArchiveFault.OTHER_WRITER, "two clusters have used the archive " + target.location()
                + ", and it stays with the other writer, so this cluster has no backup; use another --backup-to, or run "
                + "'raftctl backup take-over' if this cluster replaces the other one");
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

    /// @param lastMillis the latest time in the archive
    private ArchivedTimeline branch(ArchivedTimeline parent, TimelineRules.Branching branching, long lastMillis) throws IOException {
        String reason = switch (branching.cause()) {
            case FIRST, RESTORE -> "this cluster was restored, recovered or moved, or has taken the archive over";
            case ROLLBACK -> "this cluster was rolled back";
            case UNPROVEN -> "the leader cannot prove that it has the entries of the archive";
        };
        ArchivedTimeline child = createChild(parent, branching, lastMillis);
        LOG.warn("the backup continues in timeline {} of {}, because {}; it branches from timeline {} at revision {}", child.label(),
                target.location(), reason, parent.label(), child.branch().revision());
        return child;
    }

    private ArchivedTimeline createChild(ArchivedTimeline parent, TimelineRules.Branching branching, long lastMillis) throws IOException {
        ArchivedTimeline child = uncommittedChild;
        if (child == null || child.parent() != parent.id() || !source.ancestry().tenuresIn(child.id()).isEmpty()) {
            child = new ArchivedTimeline(environment.newId(), source.clusterId(), branching.cause(), parent.id(), branching.point(),
                    Math.max(environment.clock().millis(), lastMillis + 1));
            uncommittedChild = child;
        }
        target.create(child.name(), new byte[0]);
        return child;
    }
}
