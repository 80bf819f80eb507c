package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;

import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.ArchiveReport.ListedRange;
import dev.raftd.api.ArchiveReport.ListedTimeline;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.Bytes;
import dev.raftd.api.Evidence;
import dev.raftd.api.KeyValue;
import dev.raftd.api.StatusResponse;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.archive.ArchiveCatalog;
import dev.raftd.server.lifecycle.archive.ArchiveProbe;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.MissingPast;
import dev.raftd.server.lifecycle.archive.RestorableRange;
import dev.raftd.server.lifecycle.archive.Takeover;
import dev.raftd.server.lifecycle.archive.TimelineTree;
import dev.raftd.server.lifecycle.recover.ArchiveComparison;
import dev.raftd.server.lifecycle.recover.ArchiveComparison.Newer;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.lifecycle.recover.Survivor;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveReplay;
import dev.raftd.server.lifecycle.restore.ArchiveVerifier;
import dev.raftd.server.lifecycle.restore.ClusterPosition;
import dev.raftd.server.lifecycle.restore.MemberArchive;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.server.lifecycle.restore.ScratchSpace;
import dev.raftd.server.replica.ArchivedReplica;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.Identity;
import dev.raftd.simulation.deployment.FullDaemon;
import dev.raftd.simulation.deployment.SimBackup;
import dev.raftd.simulation.deployment.SimTarget;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.BrokenInvariant;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.HealthCheck;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the invariants of the archive through its readers. Each write adds a key of its own and none is deleted, so a store is the past of
/// another exactly if that has all its keys.
final class BackupRules {
    static final ScratchSpace SCRATCH = ScratchSpace.unlimited(SimDisk::new);
    /// A leader whose requests hang reports a lag after ten seconds.
    static final long NOTICE_MILLIS = 12_000;

    /// A moment that the archive has listed.
    ///
    /// @param millis when the store was first in this state
    private record Moment(String timeline, long index, long millis, Set<Bytes> keys) {}

    private final World world;
    private final SimBackup backup;
    /// Has no faults, and takes no time.
    private final SimTarget files;
    private final Set<Moment> listed = new LinkedHashSet<>();
    private final Map<String, Long> startMillis = new TreeMap<>();
    private final Set<Long> acceptedGaps = new TreeSet<>();
    /// When the target last had the cluster's whole past.
    private long wholeMillis;

    BackupRules(World world, SimBackup backup) {
        this.world = world;
        this.backup = backup;
        files = new SimTarget(world, backup.files, () -> SimTarget.TargetFault.NONE, _ -> {});
    }

    static Set<Bytes> keys(StoreView view, long lastRevision) {
        try (view) {
            return view.range(Bytes.EMPTY, null, Integer.MAX_VALUE).stream().filter(kv -> kv.modRevision() <= lastRevision)
                    .map(KeyValue::key).collect(Collectors.toSet());
        }
    }

    /// Restores moments of all timelines, and checks that none has vanished that must stay.
    void checkArchive() {
        try {
            ArchiveReport report = ArchiveVerifier.verify(open(null), null);
            for (ArchiveProblem fault : report.faults()) {
                check(fault.detail().contains("for too long") || fault.code().equals("no_snapshot") || "owner".equals(fault.file()),
                        fault.code().equals("gap") ? "KEPT" : "EXACT_RESTORE", fault.detail());
                world.coverage.hit("listed: " + fault.code());
            }
            List<Moment> ends = new ArrayList<>();
            for (ListedTimeline timeline : report.timelines()) {
                world.coverage.hit("timeline: " + timeline.cause());
                if (!timeline.ranges().isEmpty()) {
                    ends.add(checkMoments(timeline, report));
                }
            }
            listed.forEach(moment -> checkKept(moment, report, ends));
        } catch (RecoveryException e) {
            throw new BrokenInvariant("EXACT_RESTORE", String.valueOf(e.getMessage()));
        }
    }

    private ArchiveReader open(@Nullable String timeline) throws RecoveryException {
        return ArchiveReader.open(files, timeline, SCRATCH, _ -> {});
    }

    /// Asks a timeline for the moments of every timeline. It must have its own, and must never answer with another history.
    private Moment checkMoments(ListedTimeline timeline, ArchiveReport report) throws RecoveryException {
        ArchiveReader reader = open(timeline.id());
        Moment end = restore(reader, timeline, new RestoreTarget.AtRevision(timeline.ranges().getLast().to().revision()));
        listed.add(end);
        for (ListedTimeline other : report.timelines()) {
            for (RestoreTarget target : someMoments(other)) {
                try {
                    Moment found = restore(reader, timeline, target);
                    check(end.keys.containsAll(found.keys) || (other.equals(timeline) && found.keys.containsAll(end.keys)), "EXACT_RESTORE",
                            "timeline " + timeline.id() + " has another history at " + target);
                } catch (RecoveryException e) {
                    if (other.equals(timeline) || !isOutside(e)) {
                        throw e;
                    }
                }
            }
        }
        return end;
    }

    private static boolean isOutside(RecoveryException e) {
        return e.code() == RecoveryFault.NOT_IN_ARCHIVE || e.code() == RecoveryFault.GAP;
    }

    private List<RestoreTarget> someMoments(ListedTimeline timeline) throws RecoveryException {
        List<RestoreTarget> moments = new ArrayList<>();
        for (ListedRange range : timeline.ranges()) {
            long from = Instant.parse(range.from().time()).toEpochMilli();
            long to = Instant.parse(range.to().time()).toEpochMilli();
            moments.add(new RestoreTarget.AtRevision(someRevision(timeline, range.from().revision(), range.to().revision())));
            moments.add(new RestoreTarget.AtTime(world.random.between(from, to)));
        }
        return moments;
    }

    /// No store has had the revisions that an accepted rollback skips. The keys show which ones exist.
    private long someRevision(ListedTimeline timeline, long first, long last) throws RecoveryException {
        if (last - first < Ancestry.REVISION_STEP) {
            return world.random.between(first, last);
        }
        try (ArchiveReplay replay = open(timeline.id()).replayTo(new RestoreTarget.AtRevision(last));
                StoreView view = replay.store().view()) {
            Stream<Long> written = view.range(Bytes.EMPTY, null, Integer.MAX_VALUE).stream().map(KeyValue::modRevision);
            return world.random.pick(Stream.concat(Stream.of(first), written.filter(revision -> revision > first)).toList());
        }
    }

    private Moment restore(ArchiveReader reader, ListedTimeline timeline, RestoreTarget target) throws RecoveryException {
        try (ArchiveReplay replay = reader.replayTo(target)) {
            KvStore store = replay.store();
            long millis = backup.firstMillis(store.hash());
            boolean isRight = switch (target) {
                case RestoreTarget.AtRevision(long revision) -> store.revision() == revision;
                case RestoreTarget.AtTime(long requested) -> millis <= requested;
                case RestoreTarget.AtEnd() -> true;
            };
            check(isRight && millis != Long.MAX_VALUE, "EXACT_RESTORE", "no member had the store of " + target + " in " + timeline.id());
            return new Moment(timeline.id(), store.appliedIndex(), millis, keys(store.view(), Long.MAX_VALUE));
        }
    }

    private void checkKept(Moment moment, ArchiveReport report, List<Moment> ends) {
        boolean isListed = report.timelines().stream().filter(each -> each.id().equals(moment.timeline))
                .flatMap(each -> each.ranges().stream())
                .anyMatch(range -> range.from().index() <= moment.index && moment.index <= range.to().index());
        check(isListed || moment.millis <= nowMillis() - backup.retention.toMillis(), "KEPT",
                "entry " + moment.index + " of " + moment.timeline + " was deleted within the retention period");
        check(ends.stream().anyMatch(end -> end.keys.containsAll(moment.keys)), "KEPT",
                "the only copy of the writes up to entry " + moment.index + " of " + moment.timeline + " was deleted");
    }

    /// Runs `why --check` if the target has lacked a part of the cluster's past for long enough.
    ///
    /// @param timeline the one that the target must hold
    void checkDiagnosis(SimProcess leader, long timeline) {
        if (!lacksPast(timeline)) {
            wholeMillis = nowMillis();
        } else if (nowMillis() - wholeMillis > NOTICE_MILLIS) {
            leader.replica().inspection().why(0, result -> {
                if (result instanceof Result.Ok<Evidence>(Evidence evidence)) {
                    world.events.after(0, () -> checkNotOk(evidence, timeline));
                }
            });
            leader.wakeLoop();
        }
    }

    /// The diagnosis must name the backup, so that another fault of the simulation cannot hide its silence.
    private void checkNotOk(Evidence leader, long timeline) {
        StatusResponse status = leader.status();
        BackupStatus reported = status == null ? null : status.backup();
        if (reported != null && reported.writing() && !reported.checking() && lacksPast(timeline)) {
            HealthCheck health = HealthCheck.of(new ClusterEvidence(List.of(leader), List.of()));
            boolean isNamed = health.diagnosis().causes().stream().anyMatch(cause -> cause.code() == CauseCode.BACKUP_BEHIND);
            check(isNamed && health.severity() != HealthCheck.Severity.OK, "NOT_OK", "the archive lacks its past, but " + reported);
            world.coverage.hit(reported.gap() == null ? "not OK: backup fails" : "not OK: gap");
        }
    }

    /// Whether a timeline is absent, or has a gap that the operator has not accepted.
    private boolean lacksPast(long timeline) {
        try {
            TimelineTree tree = TimelineTree.find(files);
            for (ArchivedTimeline each : tree == null ? List.<ArchivedTimeline>of() : tree.timelines()) {
                if (each.id() == timeline) {
                    return ArchiveCatalog.read(each.filesIn(files)).gaps().stream()
                            .anyMatch(gap -> !acceptedGaps.contains(gap.firstIndex()));
                }
            }
            return true;
        } catch (IOException e) {
            return true;
        }
    }

    /// Whether the archive has listed writes of a timeline that a store lacks.
    boolean hasOtherWrites(long timeline, Set<Bytes> keys) {
        return listed.stream().anyMatch(moment -> moment.timeline.equals(Identity.hex(timeline)) && !keys.containsAll(moment.keys));
    }

    /// Does what `raftctl backup accept` does.
    void accept(SimProcess member) {
        try {
            check(!new MissingPast(files, FullDaemon.backup(member).source()).accept().isEmpty(), "BACKUP_RESUMES",
                    "there is nothing to accept");
            TimelineTree tree = TimelineTree.find(files);
            for (ArchivedTimeline each : tree == null ? List.<ArchivedTimeline>of() : tree.timelines()) {
                ArchiveCatalog.read(each.filesIn(files)).gaps().forEach(gap -> acceptedGaps.add(gap.firstIndex()));
            }
        } catch (IOException e) {
            throw new BrokenInvariant("BACKUP_RESUMES", String.valueOf(e.getMessage()));
        }
    }

    /// Does what `raftctl backup take-over` does.
    void takeOver(SimProcess member) {
        try {
            check(Takeover.record(files, FullDaemon.backup(member).source(), nowMillis()), "ONE_WRITER", "there is nothing to take over");
        } catch (IOException e) {
            throw new BrokenInvariant("ONE_WRITER", String.valueOf(e.getMessage()));
        }
    }

    /// Compares a stopped member with the archive, as `raftd recover inspect` does.
    Newer compare(SimDisk volume) throws RecoveryException {
        try (Survivor survivor = Survivor.open("", volume)) {
            return new ArchiveComparison(survivor.logEnd(false, Set.of()).withPastOf(survivor.committedStore()), "",
                    ArchiveProbe.probe(files)).newer();
        }
    }

    /// Compares what a leader reports with what can be restored.
    void checkStatus(SimBackup.MemberBackup leader) {
        BackupStatus status = leader.archiver().status();
        check(!String.valueOf(status.problem()).contains("Exception"), "NO_BUG", status.toString());
        List<Tenure> tenures = leader.source().ancestry().tenures();
        if (status.timeline() == null && tenures.isEmpty()) {
            return;
        }
        String timeline = status.timeline() != null ? status.timeline() : Identity.hex(tenures.getLast().timeline());
        StorePoint end = endOf(timeline);
        check(status.index() <= end.index() && status.revision() <= end.revision(), "TRUE_STATUS", status + ", but the end is " + end);
        check(status.index() > 0 || status.checking() || status.needsAttention(), "TRUE_STATUS", "there is no warning in " + status);
        long nextMillis = backup.reachedMillis.getOrDefault(leader.source().hashAt(end.index() + 1), Long.MAX_VALUE);
        // the log has no times, so entries from before a timeline count from its start
        long ageMillis = nowMillis() - Math.max(nextMillis, startMillis.computeIfAbsent(timeline, _ -> nowMillis()));
        // a store without a tenure has no time until its first leader has read the archive
        boolean hasBound = end.index() > 0 && (status.index() > 0 || leader.source().ancestry().archivedMillis() > 0);
        check(!hasBound || status.lagMillis() >= ageMillis, "TRUE_STATUS",
                "the entry after " + end + " is " + ageMillis + " ms old, but " + status);
    }

    private StorePoint endOf(String timeline) {
        try {
            ArchivedTimeline found = TimelineTree.read(files).timelines().stream().filter(each -> each.label().equals(timeline)).findFirst()
                    .orElseThrow();
            List<RestorableRange> ranges = ArchiveCatalog.read(found.filesIn(files)).ranges();
            return ranges.isEmpty() ? StorePoint.ORIGIN : new StorePoint(ranges.getLast().lastIndex(), ranges.getLast().lastRevision());
        } catch (IOException e) {
            throw new BrokenInvariant("TRUE_STATUS", String.valueOf(e.getMessage()));
        }
    }

    /// Reads an earlier revision as `raftctl revert` does. That may fail, but must never return the keys of another history.
    void checkRevert(SimProcess member) {
        ArchivedReplica source = FullDaemon.backup(member).source();
        MemberArchive archive = new MemberArchive(backup.target,
                new MemberArchive.ReadingMember(source, new SimDisk(), new SpareStore(Long.MAX_VALUE)), Duration.ZERO);
        AppliedState now = source.applied();
        long revision = Math.max(1, now.revision() - world.random.scaled(1, 200));
        Set<Bytes> expected = keys(member.turns().openStore(), revision);
        world.fibers.start(member, () -> {
            Set<Bytes> read = new TreeSet<>();
            try {
                archive.keys(Bytes.EMPTY, revision, new ClusterPosition(now.index(), now.revision(), now.hash(), 0), _ -> {},
                        kv -> read.add(kv.key()));
            } catch (RecoveryException | InterruptedException e) {
                world.coverage.hit("revert refused");
                return;
            }
            world.coverage.hit("revert served");
            world.events.after(0, () -> check(read.equals(expected), "OWN_HISTORY", "a member read foreign keys at revision " + revision));
        });
    }

    private long nowMillis() {
        return world.wallClock().toEpochMilli();
    }
}
