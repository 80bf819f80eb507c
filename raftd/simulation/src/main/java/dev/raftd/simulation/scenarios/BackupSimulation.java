package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.Bytes;
import dev.raftd.server.lifecycle.archive.ArchiveOwner;
import dev.raftd.server.lifecycle.recover.ArchiveComparison.Newer;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.Founders.Founder;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.SeenRevision;
import dev.raftd.server.lifecycle.recover.SingleMemberCluster;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveRestore;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.server.lifecycle.restore.RestoredMoment;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.TimelineCommand;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.FullDaemon;
import dev.raftd.simulation.deployment.SimBackup;
import dev.raftd.simulation.deployment.SimService;
import dev.raftd.simulation.deployment.SimTarget;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.BrokenInvariant;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Simulates a cluster with `--backup-to` and `--self-repair` through disasters, on a target that fails in all its ways.
///
/// | invariant | meaning |
/// |---|---|
/// | `EXACT_RESTORE` | every listed moment restores to the store that its timeline had then |
/// | `TRUE_STATUS` | the reported revision is restorable, and the reported lag is not less than the real one |
/// | `KEPT` | only the cluster's own past is deleted, and only after the retention period |
/// | `NO_FOUNDING` | no member founds a cluster beside an archive, unless an operator asks for it |
/// | `ALARM` | a rollback, and nothing else, raises the alarm, which survives restarts and elections |
/// | `FORMAT_LEVEL` | the cluster stays at a level that its members support |
/// | `REFUSES` | after an unaccepted rollback that the store or a readable archive shows, no write or linearizable read succeeds |
/// | `SERVES` | an archive that cannot be read never stops a cluster that has its data |
/// | `NEW_REVISIONS` | after an accepted rollback or a restore, the revision and the compaction pass all that clients have seen |
/// | `BACKUP_RESUMES` | once the faults end, the backup works again without a command |
/// | `NOT_OK` | while the target lacks the cluster's timeline or a part of it, `why --check` does not print OK |
/// | `ADVICE` | a survivor is preferred to the archive only if it has all archived writes |
/// | `OWN_HISTORY` | a cluster neither changes nor reverts to another cluster's history |
/// | `ONE_WRITER` | of two running clusters, the later one reports the other, and stays out until an operator hands it the archive |
public final class BackupSimulation {
    private static final int EPISODES = 3;
    private static final long RECOVERY_NANOS = 150 * SECOND;
    private static final Pattern LAST_TIMELINE = Pattern.compile("--timeline (\\p{XDigit}+) for the last one");

    /// The volumes of all machines at one moment.
    private record VolumeCopies(long clusterId, List<SimDisk> disks, Ancestry ancestry, Map<Long, Long> reachedMillis) {}

    private final Deployment cluster;
    private final World world;
    private final SimBackup backup;
    private final BackupRules rules;
    private final BackupClients clients;
    private final SeededRandom random;
    private final List<VolumeCopies> copies = new ArrayList<>();
    /// The keys up to the newest revision that a leader has reported as restorable.
    private Set<Bytes> promised = Set.of();
    private boolean mayHaveAlarm;
    /// The timeline that the cluster wrote when its target was swapped; 0 while the real target is in place.
    private long swappedTimeline;
    private boolean isAccepted;
    /// The last timeline that a leader has reported as restorable.
    private long writtenTimeline;
    /// Whether the machines stand in for a second cluster, to which the promises of the first do not apply.
    private boolean isStaging;

    private BackupSimulation(Deployment cluster) {
        this.cluster = cluster;
        world = cluster.world;
        backup = new SimBackup(cluster);
        cluster.backup = backup;
        rules = new BackupRules(world, backup);
        clients = new BackupClients(cluster);
        random = world.random.fork("episodes");
    }

    public static SimulationResult run(long seed) {
        BackupSimulation simulation = new BackupSimulation(new Deployment(seed, List.of(3), 2 << 10));
        return simulation.world.run(simulation::play);
    }

    private void play() {
        // like a cluster with --max-format-level, until its first disaster is over
        cluster.levelMax = random.percent(25) ? FormatLevel.WRITTEN_MIN : FormatLevel.NEWEST;
        clients.run();
        awaitBackup();
        copyVolumes();
        for (int i = 0; i < EPISODES; i++) {
            disturb();
            switch (random.below(10)) {
                case 0 -> loseOneVolume();
                case 1 -> loseTwoVolumes();
                case 2 -> restore();
                case 3 -> unmount();
                case 4 -> returnToSibling();
                case 5 -> rollBackArchive();
                case 6 -> restartWithoutArchive();
                default -> rollBack(random.pick(copies));
            }
            pass(random.between(0, 20 * SECOND));
            rules.checkArchive();
        }
        if (random.percent(50)) {
            stageBeside();
        }
        foundAgain();
    }

    /// A second cluster starts from the data of the first and with its `--backup-to`, while the first runs or restarts.
    private void stageBeside() {
        recover();
        long timeline = writtenTimeline;
        VolumeCopies production = stopAndCopy();
        IdleWriter running = new IdleWriter(world, backup, timeline);
        // with a short retention, the second cluster would expire the past of the first
        boolean isRestarting = backup.retention.toMinutes() > 0 && random.percent(70);
        isStaging = true;
        backup.site = isRestarting || random.percent(50) ? "/staging" : "";
        if (!isRestarting) {
            running.run();
        }
        List<String> before = namesWithoutMarks();
        if (random.percent(50)) {
            attach(production);
        } else {
            restoreArchive();
        }
        if (isRestarting) {
            returnAfterStaging(production);
            return;
        }
        disturb();
        awaitExclusion();
        running.stop();
        disturb();
        awaitExclusion();
        check(before.equals(namesWithoutMarks()), "ONE_WRITER", "a second cluster has changed the archive");
        if (random.percent(50)) {
            rules.takeOver(leaders().findFirst().orElseThrow());
            recover();
            world.coverage.hit("archive taken over");
            backup.site = "";
            attach(production);
            awaitExclusion();
        } else {
            resume(production);
        }
    }

    private void returnAfterStaging(VolumeCopies production) {
        recover();
        long timeline = FullDaemon.backup(leaders().findFirst().orElseThrow()).source().ancestry().tenures().getLast().timeline();
        VolumeCopies staging = stopAndCopy();
        IdleWriter running = new IdleWriter(world, backup, timeline);
        running.run();
        world.events.after(random.between(0, 10 * SECOND), running::stop);
        resume(production);
        world.coverage.hit("returned after a second cluster");
        backup.site = "/staging";
        attach(staging);
        awaitExclusion();
    }

    private void resume(VolumeCopies production) {
        backup.site = "";
        attach(production);
        endFaults();
        await("ONE_WRITER", () -> leaders().anyMatch(leader -> FullDaemon.backup(leader).archiver().status().timeline() != null));
        settle();
        check(leaders().allMatch(leader -> FullDaemon.backup(leader).source().ancestry().losses().equals(production.ancestry.losses())),
                "ALARM",
                "the writes of a second cluster count as a rollback");
    }

    private void awaitExclusion() {
        endFaults();
        await("ONE_WRITER", () -> cluster.isWhole() && leaders().map(leader -> FullDaemon.backup(leader).archiver().status())
                .anyMatch(status -> status.contested() && status.needsAttention() && status.timeline() == null));
        world.coverage.hit("second cluster stays out");
    }

    private List<String> namesWithoutMarks() {
        return backup.files.keySet().stream().filter(name -> !name.contains("complete/")).toList();
    }

    private VolumeCopies stopAndCopy() {
        SimProcess member = cluster.running().stream().max(Comparator.comparingLong(each -> each.turns().store().appliedIndex()))
                .orElse(null);
        long clusterId = cluster.rules.clusterId();
        Ancestry ancestry = member == null ? Ancestry.NONE : FullDaemon.backup(member).source().ancestry();
        endHistory(0);
        return new VolumeCopies(clusterId, cluster.machines.stream().map(machine -> machine.disk().copy()).toList(), ancestry,
                new TreeMap<>(backup.reachedMillis));
    }

    private void loseOneVolume() {
        recover();
        random.pick(cluster.machines).replaceVolume(new SimDisk());
        disturb();
        recover();
    }

    private void restartWithoutArchive() {
        recover();
        backup.fault = random.percent(70) ? SimTarget.TargetFault.DOWN : SimTarget.TargetFault.STALLS;
        cluster.machines.forEach(SimNode::restart);
        pass(random.between(0, 20 * SECOND));
        long writes = clients.acknowledgedWrites;
        long reads = clients.servedReads;
        await("SERVES", () -> cluster.isWhole() && clients.acknowledgedWrites > writes && clients.servedReads > reads
                && cluster.running().stream().allMatch(member -> member.replica().requests().outdatedReason() == null));
        world.coverage.hit("served without the archive");
    }

    /// An empty directory takes the place of the archive for a while. The operator may accept it, and later the archive again.
    private void unmount() {
        recover();
        swappedTimeline = writtenTimeline;
        Map<String, byte[]> archive = backup.swap(Map.of());
        disturb();
        endFaults();
        pass(BackupRules.NOTICE_MILLIS * RunParameters.MILLIS + 2 * SECOND);
        if (random.percent(40)) {
            var _ = backup.swap(Map.of());
            acceptTarget();
            swappedTimeline = writtenTimeline;
            var _ = swapWhileStopped(archive);
            acceptTarget();
        } else {
            var _ = backup.swap(archive);
            swappedTimeline = 0;
            recover();
        }
    }

    private void acceptTarget() {
        endFaults();
        await("RECOVERY",
                () -> cluster.isWhole() && leaders().anyMatch(leader -> FullDaemon.backup(leader).archiver().status().problem() != null));
        rules.accept(leaders().findFirst().orElseThrow());
        isAccepted = true;
        recover();
        isAccepted = false;
        swappedTimeline = 0;
        world.coverage.hit("target accepted");
    }

    /// An older copy takes the place of the archive for a while.
    private void rollBackArchive() {
        recover();
        Map<String, byte[]> older = new TreeMap<>(backup.files);
        pass(random.between(0, 20 * SECOND));
        swappedTimeline = writtenTimeline;
        Map<String, byte[]> archive = swapWhileStopped(older);
        disturb();
        var _ = swapWhileStopped(archive);
        recover();
        swappedTimeline = 0;
    }

    private Map<String, byte[]> swapWhileStopped(Map<String, byte[]> content) {
        cluster.machines.forEach(SimNode::stop);
        pass(SimTarget.LATE_NANOS_MAX);
        return backup.swap(content);
    }

    /// Two timelines branch from the same parent, and then the volumes of the first one come back.
    private void returnToSibling() {
        VolumeCopies parent = random.pick(copies);
        attach(parent);
        recover();
        copyVolumes();
        attach(parent);
        recover();
        rollBack(copies.getLast());
    }

    /// The survivor may be behind the archive, and the operator continues with it anyway.
    private void loseTwoVolumes() {
        recover();
        SimNode survivor = random.pick(cluster.machines);
        survivor.stop();
        pass(random.between(0, 5 * SECOND));
        long clusterId = random.nextLong();
        Set<Bytes> archived = promised;
        endHistory(clusterId);
        cluster.machines.stream().filter(machine -> !machine.equals(survivor)).forEach(machine -> machine.replaceVolume(new SimDisk()));
        Newer newer;
        try {
            newer = rules.compare(survivor.disk().copy());
            SingleMemberCluster.make(survivor.disk(), clusterId, "", () -> SeenRevision.NONE);
        } catch (RecoveryException e) {
            throw new AssertionError(e);
        }
        disturb();
        recover();
        check(newer == Newer.ARCHIVE || (newer == Newer.LOG && promised.containsAll(archived)), "ADVICE",
                "the comparison of the survivor with the archive was wrong: " + newer);
        world.coverage.hit("newer: " + newer);
    }

    private void loseAllVolumes() {
        endHistory(0);
        cluster.machines.forEach(machine -> machine.replaceVolume(new SimDisk()));
        if (random.percent(25)) {
            backup.files.computeIfPresent(ArchiveOwner.NAME,
                    (_, text) -> random.percent(50) ? null : Arrays.copyOf(text, random.below(40)));
        }
        disturb();
    }

    private void restore() {
        Set<Bytes> expected = promised;
        if (random.percent(50)) {
            startEmptyWithoutRepair();
        }
        loseAllVolumes();
        long seenRevision = clients.seenRevision;
        restoreArchive();
        disturb();
        settle();
        cluster.running().forEach(member -> BackupClients.requireBeyond(seenRevision, member));
        check(!isRolledBack(), "ALARM", "a restored cluster refuses requests");
        check(promised.containsAll(expected), "TRUE_STATUS", "the restored cluster lacks writes that were reported as restorable");
    }

    private void startEmptyWithoutRepair() {
        endHistory(0);
        for (SimNode machine : cluster.machines) {
            machine.replaceVolume(new SimDisk());
            SimService.of(machine).repairsItself = false;
            SimService.of(machine).lastExit = null;
        }
        endFaults();
        await("NO_FOUNDING",
                () -> cluster.machines.stream()
                        .allMatch(machine -> SimService.of(machine).lastExitCode().equals("data_missing")));
        cluster.machines.forEach(machine -> SimService.of(machine).repairsItself = true);
        world.coverage.hit("empty volume beside its archive");
    }

    private void restoreArchive() {
        cluster.machines.forEach(machine -> machine.replaceVolume(new SimDisk()));
        backup.fault = SimTarget.TargetFault.NONE;
        cluster.levelMax = FormatLevel.NEWEST;
        SimTarget target = new SimTarget(world, backup.files, () -> backup.fault, this::pass);
        List<Founder> founders = cluster.machines.stream().map(machine -> new Founder(SimService.of(machine).id, "", machine.url()))
                .toList();
        try {
            ArchiveReport report = ArchiveReader.open(target, BackupRules.SCRATCH, _ -> {}).list();
            RestoreTarget moment = report.faults().isEmpty()
                    ? new RestoreTarget.AtEnd()
                    : new RestoreTarget.AtRevision(report.ranges().getLast().to().revision());
            String timeline = timelineIfAsked(target, moment);
            for (int i = 0; i < founders.size(); i++) {
                SimNode machine = cluster.machines.get(i);
                ArchiveReader archive = ArchiveReader.open(target, timeline, BackupRules.SCRATCH, _ -> {});
                ArchiveRestore.run(archive, moment, new TargetDirectory("", machine::disk,
                        new Founders(founders.get(i), founders, hash -> hash), TargetDirectory.RevisionBump.DEFAULT, ""), true, _ -> {});
                if (i == 0) {
                    cluster.rules.beginHistory(Objects.requireNonNull(DataDir.identityOf(machine.disk())).clusterId());
                }
                // the first members may write their timeline before the last one is restored, but not for a whole retention period
                if (backup.retention.toMinutes() > 0) {
                    machine.start();
                }
                pass(random.between(0, 5 * SECOND));
            }
            // as the fault's message advises
            report.faults().stream().map(ArchiveProblem::file).filter(ArchiveOwner.NAME::equals).forEach(backup.files::remove);
        } catch (RecoveryException e) {
            throw new BrokenInvariant("EXACT_RESTORE", String.valueOf(e.getMessage()));
        }
    }

    /// Null unless the restore asks for `--timeline`. The operator then chooses the last one, which has the promised writes.
    private @Nullable String timelineIfAsked(SimTarget target, RestoreTarget moment) throws RecoveryException {
        List<String> urls = cluster.machines.stream().map(machine -> machine.url()).toList();
        try (RestoredMoment _ = RestoredMoment.of(ArchiveReader.open(target, BackupRules.SCRATCH, _ -> {}), moment, urls)) {
            return null;
        } catch (RecoveryException e) {
            Matcher advice = LAST_TIMELINE.matcher(String.valueOf(e.getMessage()));
            if (!mayHaveAlarm || !advice.find()) {
                throw e;
            }
            world.coverage.hit("restore asks for the timeline");
            return advice.group(1);
        }
    }

    /// The copies may also be from a history that an earlier disaster has ended.
    private void attach(VolumeCopies copy) {
        endHistory(copy.clusterId);
        mayHaveAlarm = true;
        backup.reachedMillis = new TreeMap<>(copy.reachedMillis);
        for (int i = 0; i < copy.disks.size(); i++) {
            cluster.machines.get(i).replaceVolume(copy.disks.get(i).copy());
        }
    }

    private void rollBack(VolumeCopies copy) {
        long superseding = writtenTimeline;
        attach(copy);
        long answers = clients.answers();
        boolean isReadable = cluster.levelMax == FormatLevel.NEWEST && random.percent(40);
        if (!isReadable) {
            disturb();
        }
        settle();
        if (isReadable && isRolledBack()) {
            check(clients.answers() == answers, "REFUSES", "a rolled-back cluster has served clients before it read its archive");
            world.coverage.hit("rollback found before the first answer");
        }
        cluster.machines.forEach(SimNode::restart);
        settle();
        Tenure last = copy.ancestry.tenures().isEmpty() ? null : copy.ancestry.tenures().getLast();
        if (last != null && !last.isInherited() && rules.hasOtherWrites(last.timeline(), promised)) {
            check(cluster.running().stream().noneMatch(member -> FullDaemon.backup(member).archiver().status().lost().isEmpty()
                    || BackupClients.openLosses(member).isEmpty()), "ALARM", "the cluster has lost archived writes, but has no alarm");
            world.coverage.hit("alarm after a rollback");
        }
        if (last != null && !last.isInherited() && rules.hasOtherWrites(superseding, promised)) {
            check(leaders().allMatch(
                    leader -> BackupClients.openLosses(leader).stream().anyMatch(loss -> loss.timeline() == superseding)),
                    "ALARM", "no alarm names the timeline that was written last");
        }
        if (random.percent(50)) {
            recover();
        } else if (random.percent(50)) {
            restore();
        }
    }

    private void foundAgain() {
        loseAllVolumes();
        isStaging = false;
        endFaults();
        pass(SECOND);
        List<String> names = List.copyOf(backup.files.keySet());
        cluster.rules.beginHistory(Deployment.foundedBy(cluster.machines.size()));
        cluster.machines.forEach(machine -> machine.disk().replace(KeptCopies.PERMISSION_FILE, new byte[0]));
        await("RECOVERY", cluster::isWhole);
        for (int i = 0; i < 5; i++) {
            pass(2 * SECOND);
            cluster.running().forEach(rules::checkRevert);
        }
        check(names.equals(List.copyOf(backup.files.keySet())), "OWN_HISTORY", "a cluster that was founded again has changed the archive");
        check(leaders().allMatch(leader -> FullDaemon.backup(leader).archiver().status().needsAttention()), "TRUE_STATUS",
                "a cluster without a backup reports no fault");
    }

    /// Cuts the power of all machines.
    ///
    /// @param nextClusterId 0 if no cluster may start
    private void endHistory(long nextClusterId) {
        cluster.machines.forEach(SimNode::stop);
        pass(SimTarget.LATE_NANOS_MAX);
        rules.checkArchive();
        cluster.rules.beginHistory(nextClusterId);
        promised = Set.of();
    }

    private void copyVolumes() {
        if (cluster.isWhole()) {
            SimProcess member = random.pick(cluster.running());
            copies.add(new VolumeCopies(FullDaemon.backup(member).source().clusterId(),
                    cluster.machines.stream().map(m -> m.disk().copy()).toList(),
                    FullDaemon.backup(member).source().ancestry(), new TreeMap<>(backup.reachedMillis)));
        }
    }

    private void disturb() {
        for (int i = 1 + random.below(3); i > 0; i--) {
            backup.fault = random.pick(List.of(SimTarget.TargetFault.values()));
            world.trace.line(0, "the target has the fault " + backup.fault);
            for (int j = 1 + random.below(5); j > 0; j--) {
                cluster.machines.forEach(SimNode::start);
                SimNode machine = leaders().findFirst().map(leader -> leader.node()).orElse(random.pick(cluster.machines));
                switch (random.below(8)) {
                    case 0 -> machine.restart();
                    case 1 -> cluster.machines.forEach(SimNode::restart);
                    case 2 -> world.net.isolate(machine);
                    case 3, 4 -> copyVolumes();
                    default -> cluster.running().forEach(rules::checkRevert);
                }
                cluster.nemesis.strike(random);
                pass(random.between(0, 6 * SECOND));
                cluster.nemesis.healAll();
            }
        }
    }

    private void endFaults() {
        backup.fault = SimTarget.TargetFault.NONE;
        cluster.machines.forEach(SimNode::start);
    }

    /// Ends the faults, and accepts a rollback, so that the cluster serves and archives new writes.
    private void recover() {
        settle();
        if (isRolledBack()) {
            acceptLosses();
            awaitBackup();
        }
    }

    /// Does what `raftctl backup clear-alarm` does.
    private void acceptLosses() {
        long seenRevision = clients.seenRevision;
        await("RECOVERY", () -> {
            leaders().filter(leader -> !BackupClients.openLosses(leader).isEmpty()).forEach(leader -> {
                leader.replica().requests().write(new TimelineCommand.ClearLosses(), null, _ -> {});
                leader.wakeLoop();
            });
            return cluster.isWhole() && !isRolledBack();
        });
        cluster.running().forEach(member -> BackupClients.requireBeyond(seenRevision, member));
        world.coverage.hit("rollback accepted");
    }

    private boolean isRolledBack() {
        return cluster.running().stream().anyMatch(member -> !BackupClients.openLosses(member).isEmpty());
    }

    /// Like [#recover], but leaves the alarm about a rollback.
    private void settle() {
        if (cluster.levelMax < FormatLevel.NEWEST) {
            check(cluster.running().stream().allMatch(member -> member.turns().store().level() <= cluster.levelMax), "FORMAT_LEVEL",
                    "the cluster has risen above the level that its members support");
            cluster.levelMax = FormatLevel.NEWEST;
            cluster.machines.forEach(SimNode::restart);
        }
        awaitBackup();
    }

    private void awaitBackup() {
        endFaults();
        await("RECOVERY", cluster::isWhole);
        long revision = cluster.running().stream().mapToLong(member -> member.turns().store().revision()).max().orElseThrow();
        await("BACKUP_RESUMES", () -> cluster.isWhole() && leaders().anyMatch(leader -> archivesBeyond(revision, leader)));
        pass(2 * SECOND);
    }

    /// A store that was rolled back gets no new revision, so the archive must have its last one.
    private static boolean archivesBeyond(long revision, SimProcess leader) {
        BackupStatus status = FullDaemon.backup(leader).archiver().status();
        long expected = BackupClients.openLosses(leader).isEmpty() ? revision + 1 : leader.turns().store().revision();
        return status.revision() >= expected && !status.checking() && !status.needsAttention();
    }

    private Stream<SimProcess> leaders() {
        return cluster.running().stream().filter(member -> FullDaemon.backup(member).source().leadingTerm() != 0);
    }

    private void pass(long nanos) {
        long endNanos = world.events.nowNanos() + nanos;
        while (world.events.nowNanos() < endNanos) {
            world.pass(Math.min(endNanos - world.events.nowNanos(), random.between(1, SECOND)));
            leaders().filter(_ -> !isStaging).forEach(this::checkLeader);
        }
    }

    private void checkLeader(SimProcess leader) {
        if (swappedTimeline == 0) {
            rules.checkStatus(FullDaemon.backup(leader));
        }
        BackupStatus status = FullDaemon.backup(leader).archiver().status();
        if (status.timeline() != null && status.index() > 0) {
            writtenTimeline = Long.parseUnsignedLong(status.timeline(), 16);
        }
        check(mayHaveAlarm || status.lost().isEmpty(), "ALARM", "nothing was rolled back, but the leader reports " + status);
        Set<Bytes> keys = BackupRules.keys(leader.turns().openStore(), status.revision());
        promised = keys.size() > promised.size() ? keys : promised;
        long current = status.timeline() == null ? writtenTimeline : Long.parseUnsignedLong(status.timeline(), 16);
        long expected = swappedTimeline != 0 && !isAccepted ? swappedTimeline : current;
        if (expected != 0) {
            rules.checkDiagnosis(leader, expected);
        }
    }

    private void await(String invariant, BooleanSupplier condition) {
        long endNanos = world.events.nowNanos() + RECOVERY_NANOS;
        while (!condition.getAsBoolean()) {
            if (world.events.nowNanos() >= endNanos) {
                throw new BrokenInvariant(invariant, "the faults have ended, but the leader reports "
                        + leaders().map(leader -> FullDaemon.backup(leader).archiver().status()).toList());
            }
            cluster.outwaitRepairLimit();
            pass(SECOND / 2);
        }
    }
}
