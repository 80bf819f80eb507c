package dev.raftd.server.start.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Member;
import dev.raftd.server.base.exit.StateDiffersException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.recover.MemberLaunch;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.PeerState.Phase;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairAnswer.Verdict;
import dev.raftd.server.lifecycle.repair.RepairNote;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.start.startup.StartPlan.Admit;
import dev.raftd.server.start.startup.StartPlan.Admit.Kind;
import dev.raftd.server.start.startup.StartPlan.Replace;
import dev.raftd.server.start.startup.StartPlan.Wait;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The decisions of member 2 of three, in situations that the simulation does not create.
class RepairStartTest {
    private static final SortedMap<Long, Address> LIST = new TreeMap<>(
            Map.of(1L, new Address("peer1", 1), 2L, new Address("peer2", 1), 3L, new Address("peer3", 1)));
    private static final long CLUSTER = DerivedIds.cluster(LIST, "token");
    private static final String ONE = "http://peer1:1";
    private static final String TWO = "http://peer2:1";
    private static final String THREE = "http://peer3:1";
    private static final ArchiveFinding ABSENT = new ArchiveFinding.Absent();
    private static final ArchiveFinding PRESENT = new ArchiveFinding.Present("/backup", CLUSTER, Set.of(), null);
    private static final ArchiveFinding FAILING = new ArchiveFinding.Unknown("the server answered 503", false);
    private static final ArchiveFinding DAMAGED = new ArchiveFinding.Unknown("owner is damaged", true);
    private static final Map<String, PeerState> FOUNDERS = Map.of(ONE, waiting(Phase.FOUNDING, CLUSTER), THREE,
            waiting(Phase.FOUNDING, CLUSTER));
    private static final StartSettings PLAN = settings(false);
    private static final StartSettings REJOINING = settings(true);

    private StartHost.Quiet quiet = new StartHost.Quiet(3_000, false);
    private ArchiveFinding archive = ABSENT;
    private SimDisk disk = new SimDisk();
    private RepairStart repair = new RepairStart(PLAN, disk);

    private static PeerState waiting(Phase phase, long clusterId) {
        return new PeerState(phase, clusterId, List.of(), null, 0);
    }

    private static PeerState ledByOne(long clusterId) {
        return new PeerState(Phase.RUNNING, clusterId,
                List.of(new Member(1, ONE, null, false, true, null, null, List.of()),
                        new Member(2, TWO, null, false, false, null, null, List.of()),
                        new Member(3, THREE, null, false, false, null, null, List.of())),
                null, 0);
    }

    private StartPlan round(Map<String, PeerState> peers) {
        var _ = repair.inspect();
        return decide(repair.surveyed(peers, archive, quiet));
    }

    private StartPlan answered(Replace asked, RepairAnswer answer) {
        return decide(repair.answered(asked, answer));
    }

    /// Returns the plan after the changes of the directory.
    private StartPlan decide(StartFacts.Stage stage) {
        StartPlan plan = StartPlan.of(new StartFacts(PLAN, StartFacts.Progress.WAITING, stage, null, null));
        if (plan instanceof StartPlan.SetAside(RepairNote note, StartPlan then)) {
            repair.setAside(note);
            plan = then;
        }
        if (plan instanceof StartPlan.StoreNote(RepairNote note, StartPlan then)) {
            repair.store(note);
            plan = then;
        }
        return plan;
    }

    private static StartSettings settings(boolean rejoins) {
        ClusterConfig cluster = new ClusterConfig(2, "m2", LIST, List.of(), null,
                new ClusterConfig.RepairSettings(LIST.get(2L), 3, rejoins),
                new MemberLaunch(false, "2", Map.of(), "token", MemberLaunch.S3Access.NONE));
        return new StartSettings(cluster, Path.of("data"), TWO, List.of(), false);
    }

    private void restartOn(SimDisk volume) {
        disk = volume;
        repair = new RepairStart(PLAN, disk);
    }

    private void storeDamagedData() throws IOException {
        storeDamagedData(CLUSTER);
    }

    private void storeDamagedData(long clusterId) throws IOException {
        try (DataDir dir = DataDir.open(disk, new Identity(2, clusterId))) {
            CrashRecovery.open(dir, new LogConfig(4096, 1 << 20, 0, 0, 0)).log().close();
        }
        ((SimDisk) disk.directory("wal")).replace("segment", new byte[]{7});
        repair.noteFault(new StateDiffersException(2));
    }

    @Test
    void aLoneMemberThatKnowsAnotherDirectoryDoesNotPreventTheStart() throws IOException {
        try (DataDir dir = DataDir.open(disk, new Identity(2, CLUSTER))) {
            CrashRecovery.open(dir, new LogConfig(4096, 1 << 20, 0, 0, 0)).log().close();
            var _ = dir.start(20, 1);
        }
        Incarnation other = new Incarnation(21, 1, 1);
        PeerState leftover = new PeerState(Phase.RUNNING, CLUSTER, List.of(), other, 0);
        assertThat(round(Map.of(THREE, leftover))).isEqualTo(new Admit(2, CLUSTER, Kind.CONTINUE));
        assertThat(round(Map.of(ONE, leftover, THREE, leftover))).isInstanceOf(Wait.class);
        assertThat(round(Map.of(THREE, new PeerState(Phase.RUNNING, CLUSTER, ledByOne(CLUSTER).members(), other, 0))))
                .isInstanceOf(Wait.class);
    }

    @Test
    void aMemberThatHasServedWritesBesideALoneWitnessOfARollbackRestarts() throws IOException {
        try (DataDir dir = DataDir.open(disk, new Identity(2, CLUSTER))) {
            CrashRecovery.Recovered recovered = CrashRecovery.open(dir, new LogConfig(4096, 1 << 20, 0, 0, 0));
            recovered.verdicts().marks().parted(3);
            recovered.log().close();
            var _ = dir.start(20, 1);
        }
        Incarnation later = new Incarnation(20, 5, 9);
        assertThat(round(Map.of(THREE, new PeerState(Phase.RUNNING, CLUSTER, List.of(), later, 0))))
                .isEqualTo(new Admit(2, CLUSTER, Kind.CONTINUE));
        assertThat(round(Map.of(THREE, new PeerState(Phase.RUNNING, CLUSTER, ledByOne(CLUSTER).members(), later, 0))))
                .isNotInstanceOf(Admit.class);
    }

    @Test
    void foundingTakesTwoPhases() {
        assertThat(round(Map.of(ONE, waiting(Phase.EMPTY, CLUSTER), THREE, waiting(Phase.EMPTY, CLUSTER)))).isInstanceOf(Wait.class);
        assertThat(repair.state().phase()).isEqualTo(Phase.FOUNDING);
        assertThat(round(Map.of(ONE, waiting(Phase.FOUNDING, CLUSTER), THREE, waiting(Phase.EMPTY, CLUSTER))))
                .isInstanceOf(Wait.class);
        assertThat(round(Map.of(ONE, waiting(Phase.FOUNDING, CLUSTER), THREE, waiting(Phase.FOUNDING, CLUSTER))))
                .isEqualTo(new Admit(2, CLUSTER, Kind.FOUND));
    }

    @Test
    void anotherListOrAnUnlistedMemberPreventsFounding() {
        assertThat(round(Map.of(ONE, waiting(Phase.EMPTY, CLUSTER), THREE, waiting(Phase.EMPTY, 43))).toString())
                .contains(THREE + " have another list of members or another token");
        quiet = new StartHost.Quiet(3_000, true);
        assertThat(round(Map.of(ONE, waiting(Phase.EMPTY, CLUSTER), THREE, waiting(Phase.EMPTY, CLUSTER))).toString())
                .contains("a running member that is not listed");
        assertThat(repair.state().phase()).isEqualTo(Phase.EMPTY);
    }

    /// Whether the member founds in the two rounds that this takes.
    private boolean foundsWith(ArchiveFinding finding) {
        archive = finding;
        return IntStream.range(0, 2).anyMatch(_ -> round(FOUNDERS) instanceof Admit);
    }

    @Test
    void foundingWaitsUntilTheTargetAnswers() {
        assertThat(foundsWith(FAILING)).isFalse();
        assertThat(round(FOUNDERS).toString()).contains("the server answered 503");
        assertThat(foundsWith(ABSENT)).isTrue();
    }

    @Test
    void anArchiveThatVanishesPreventsFoundingAfterARestart() {
        for (ArchiveFinding seen : List.of(PRESENT, DAMAGED)) {
            restartOn(new SimDisk());
            archive = seen;
            var _ = round(Map.of());
            restartOn(disk.crash(new SplittableRandom(1)));
            assertThat(foundsWith(ABSENT)).isFalse();
            assertThat(repair.state().phase()).as("which stops the members that see no archive").isEqualTo(Phase.LOST);
        }
    }

    @Test
    void aStaleFoundingNoteLetsNoMemberFound() {
        assertThat(foundsWith(ABSENT)).isTrue();
        SimDisk stale = disk;
        for (ArchiveFinding finding : List.of(PRESENT, DAMAGED, FAILING)) {
            restartOn(stale.copy());
            assertThat(foundsWith(finding)).isFalse();
            assertThat(repair.state().phase()).isNotEqualTo(Phase.FOUNDING);
        }
    }

    @Test
    void aLateFounderJoinsTheClusterThatWroteTheArchive() {
        var _ = round(FOUNDERS);
        archive = PRESENT;
        assertThat(round(Map.of(ONE, ledByOne(CLUSTER)))).isEqualTo(new Admit(2, CLUSTER, Kind.FOUND));
    }

    @Test
    void theOverrideAppliesOnlyToTheProcessThatWaits() {
        assertThat(foundsWith(PRESENT)).isFalse();
        disk.replace(KeptCopies.PERMISSION_FILE, new byte[0]);
        SimDisk withFile = disk.copy();
        assertThat(foundsWith(PRESENT)).isTrue();
        for (SimDisk copy : List.of(withFile, disk.copy())) {
            restartOn(copy);
            assertThat(foundsWith(PRESENT)).isFalse();
        }
    }

    @Test
    void theOverrideDoesNotDiscardData() throws IOException {
        storeDamagedData();
        var _ = round(Map.of());
        disk.replace(KeptCopies.PERMISSION_FILE, new byte[0]);
        assertThat(foundsWith(ABSENT)).isFalse();
        assertThat(repair.state().phase()).isEqualTo(Phase.LOST);
    }

    @Test
    void aMemberThatHasSeenAClusterNeverFounds() {
        assertThat(round(Map.of(ONE, ledByOne(CLUSTER)))).isInstanceOf(Replace.class);
        restartOn(disk.crash(new SplittableRandom(1)));
        assertThat(round(Map.of(ONE, waiting(Phase.EMPTY, CLUSTER), THREE, waiting(Phase.EMPTY, CLUSTER))))
                .isInstanceOfSatisfying(Wait.class, step -> assertThat(step.isMajorityLost()).isTrue());
    }

    @Test
    void dataOfAnotherClusterIsNotSetAside() throws IOException {
        storeDamagedData();
        assertThat(round(Map.of(ONE, ledByOne(43))).toString()).contains("the data directory belongs to cluster " + Identity.hex(CLUSTER));
        assertThat(disk.contents()).containsKeys("identity", "wal/segment");
    }

    @Test
    void aMemberThatAnOperatorRemovedStaysRemoved() throws IOException {
        storeDamagedData();
        Replace ask = (Replace) round(Map.of(ONE, ledByOne(CLUSTER)));
        assertThat(answered(ask, new RepairAnswer(Verdict.REMOVED, 2, ""))).isInstanceOfSatisfying(StartPlan.Refuse.class,
                refusal -> assertThat(refusal.reason()).hasMessageStartingWith("member 2 was removed"));
        assertThat(disk.contents()).containsKeys("identity", "wal/segment");
    }

    @Test
    void withRejoinAMemberThatWasRemovedWhileItWasDownJoinsAsANewOne() throws IOException {
        try (DataDir dir = DataDir.open(disk, new Identity(2, CLUSTER))) {
            CrashRecovery.open(dir, new LogConfig(4096, 1 << 20, 0, 0, 0)).log().close();
        }
        repair = new RepairStart(REJOINING, disk);
        assertThat(round(Map.of(ONE, ledByOne(CLUSTER)))).isEqualTo(new Admit(2, CLUSTER, Kind.CONTINUE));

        Map<String, PeerState> without = Map.of(ONE,
                new PeerState(Phase.RUNNING, CLUSTER, List.of(new Member(1, ONE, null, false, true, null, null, List.of())), null, 0,
                        true));
        Replace ask = (Replace) round(without);
        assertThat(disk.contents()).containsKey("identity");
        assertThat(answered(ask, new RepairAnswer(Verdict.REMOVED, 2, ""))).isInstanceOf(Wait.class);
        assertThat(disk.contents()).containsKey("set-aside-1/identity").doesNotContainKey("identity");
        assertThat(round(without)).isEqualTo(new Replace(ONE, CLUSTER, new RepairRequest("m2", TWO, "token", 0, 0, false)));
    }

    @Test
    void withRejoinOnlyTheNextProcessUndoesARemoval() {
        Map<String, PeerState> peers = Map.of(ONE, ledByOne(CLUSTER));
        RepairAnswer removed = new RepairAnswer(Verdict.REMOVED, 77, "");
        repair = new RepairStart(REJOINING, disk);
        var _ = answered((Replace) round(peers), new RepairAnswer(Verdict.OFFERED, 77, ""));
        assertThat(answered((Replace) round(peers), removed)).isEqualTo(new Wait(RepairStartRules.REMOVED_UNTIL_RESTART));
        assertThat(((Replace) round(peers)).request().offeredId()).isEqualTo(77);

        repair = new RepairStart(REJOINING, disk);
        var _ = answered((Replace) round(peers), removed);
        assertThat(((Replace) round(peers)).request().offeredId()).isZero();
    }

    @Test
    void oldDataSurvivesAPowerCutAtEveryStepOfItsMove() throws IOException {
        storeDamagedData();
        SimDisk before = disk;
        boolean wasCut = true;
        for (int step = 0; wasCut; step++) {
            restartOn(before.copy().crashAt(step));
            try {
                replace();
                wasCut = false;
            } catch (SimDisk.Crash _) {
                restartOn(disk.crash(new SplittableRandom(step)));
                replace();
            }
            assertThat(disk.contents()).as("step %d", step).containsKeys("set-aside-1/identity", "set-aside-1/wal/segment")
                    .doesNotContainKeys("identity", "wal/segment");
        }
    }

    private void replace() {
        Replace ask = (Replace) round(Map.of(ONE, ledByOne(CLUSTER)));
        assertThat(answered(ask, new RepairAnswer(Verdict.GRANTED, 77, ""))).isEqualTo(new Admit(77, CLUSTER, Kind.JOIN));
    }

    @Test
    void theOldestAndTheNewestCopyAreKept() throws IOException {
        for (byte copy = 1; copy <= 3; copy++) {
            storeDamagedData();
            disk.subdirectory("wal").replace("segment", new byte[]{copy});
            replace();
        }
        assertThat(disk.contents()).containsEntry("set-aside-1/wal/segment", new byte[]{1})
                .containsEntry("set-aside-2/wal/segment", new byte[]{3}).doesNotContainKey("set-aside-3/wal/segment");
    }

    @Test
    void theDirectoryOfAFailedJoinDisplacesNoCopy() throws IOException {
        replaceAfterJoin(_ -> {});

        assertThat(disk.contents()).containsEntry("set-aside-2/wal/segment", new byte[]{2});
        try (DataDir dir = DataDir.open(disk, new Identity(77, CLUSTER))) {
            assertThat(dir.isNew()).isTrue();
            CrashRecovery.open(dir, new LogConfig(4096, 1 << 20, 0, 0, 0)).log().close();
        }
    }

    @Test
    void theDirectoryOfAMemberThatHasStartedIsSetAside() throws IOException {
        replaceAfterJoin(dir -> dir.start(1, 1));

        assertThat(disk.contents()).containsKey("set-aside-2/incarnation").doesNotContainKey("set-aside-2/wal/segment");
    }

    /// Fills both copies, and creates a directory for an id that the leader then replaces.
    private void replaceAfterJoin(Consumer<DataDir> use) throws IOException {
        for (byte copy = 1; copy <= 2; copy++) {
            storeDamagedData();
            disk.subdirectory("wal").replace("segment", new byte[]{copy});
            replace();
        }
        try (DataDir dir = DataDir.open(disk, new Identity(76, CLUSTER))) {
            CrashRecovery.open(dir, new LogConfig(4096, 1 << 20, 0, 0, 0)).log().close();
            use.accept(dir);
        }
        repair.store(new RepairNote(RepairNote.NoteStage.ROLLED_BACK, CLUSTER, 76));
        replace();
    }

    @Test
    void aNoteOfFormat1StillOpens() throws IOException {
        storeDamagedData(42);
        try (InputStream sample = getClass().getResourceAsStream("/repair/note-format-1")) {
            disk.replace("self-repair", sample.readAllBytes());
        }
        assertThat(round(Map.of(ONE, ledByOne(42)))).isEqualTo(new Replace(ONE, 42, new RepairRequest("m2", TWO, "token", 2, 77, true)));
    }

    @Test
    void aNewerNoteStopsTheMemberAndADamagedOnePreventsFounding() {
        disk.replace("self-repair", "raftd self-repair, format 2\n".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(repair::inspect).hasMessageContaining("has format version 2");
        disk.replace("self-repair", new byte[]{0});
        var _ = round(Map.of());
        assertThat(repair.state().phase()).isEqualTo(Phase.LOST);
    }
}
