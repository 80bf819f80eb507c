package dev.raftd.server.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Member;
import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.repair.PeerState.Phase;
import dev.raftd.server.repair.RepairAnswer.Verdict;
import dev.raftd.server.repair.StartStep.AskLeader;
import dev.raftd.server.repair.StartStep.KeepWaiting;
import dev.raftd.server.repair.StartStep.RunMember;
import dev.raftd.server.repair.StartStep.StartKind;
import dev.raftd.server.sim.SimDisk;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.LogConfig;
import dev.raftd.server.storage.Recovery;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The decisions of member 2 of three, in situations that the simulation does not create.
class SelfRepairTest {
    private static final long CLUSTER = 42;
    private static final String ONE = "http://peer1";
    private static final String TWO = "http://peer2";
    private static final String THREE = "http://peer3";
    private static final ArchiveFinding ABSENT = new ArchiveFinding.Absent();
    private static final ArchiveFinding PRESENT = new ArchiveFinding.Present("/backup", CLUSTER, Set.of(), null);
    private static final ArchiveFinding FAILING = new ArchiveFinding.Unknown("the server answered 503", false);
    private static final ArchiveFinding DAMAGED = new ArchiveFinding.Unknown("owner is damaged", true);
    private static final Map<String, PeerState> FOUNDERS = Map.of(ONE, waiting(Phase.FOUNDING, CLUSTER), THREE,
            waiting(Phase.FOUNDING, CLUSTER));
    private static final RepairPlan PLAN = new RepairPlan("m2", TWO, List.of(ONE, THREE), "token", 2, CLUSTER);
    private static final RepairPlan REJOINING = new RepairPlan("m2", TWO, List.of(ONE, THREE), "token", 2, CLUSTER, true);

    private ArchiveFinding archive = ABSENT;
    private SimDisk disk = new SimDisk();
    private SelfRepair repair = new SelfRepair(PLAN, disk);

    private static PeerState waiting(Phase phase, long clusterId) {
        return new PeerState(phase, clusterId, List.of(), null, 0);
    }

    private static PeerState ledByOne(long clusterId) {
        return new PeerState(Phase.RUNNING, clusterId,
                List.of(new Member(1, ONE, null, false, true), new Member(2, TWO, null, false, false),
                        new Member(3, THREE, null, false, false)),
                null, 0);
    }

    private StartStep round(Map<String, PeerState> peers) {
        var _ = repair.inspect();
        return repair.decide(peers, archive, null);
    }

    private void restartOn(SimDisk volume) {
        disk = volume;
        repair = new SelfRepair(PLAN, disk);
    }

    private void storeDamagedData() throws IOException {
        try (DataDir dir = DataDir.open(disk, new Identity(2, CLUSTER))) {
            Recovery.open(dir, new LogConfig(4096, 1 << 20, 0, 0, 0)).log().close();
        }
        ((SimDisk) disk.directory("wal")).replace("segment", new byte[]{7});
        repair.damaged();
    }

    @Test
    void foundingTakesTwoPhases() {
        assertThat(round(Map.of(ONE, waiting(Phase.EMPTY, CLUSTER), THREE, waiting(Phase.EMPTY, CLUSTER)))).isInstanceOf(KeepWaiting.class);
        assertThat(repair.state().phase()).isEqualTo(Phase.FOUNDING);
        assertThat(round(Map.of(ONE, waiting(Phase.FOUNDING, CLUSTER), THREE, waiting(Phase.EMPTY, CLUSTER))))
                .isInstanceOf(KeepWaiting.class);
        assertThat(round(Map.of(ONE, waiting(Phase.FOUNDING, CLUSTER), THREE, waiting(Phase.FOUNDING, CLUSTER))))
                .isEqualTo(new RunMember(2, CLUSTER, StartKind.FOUND));
    }

    @Test
    void anotherListOrAnUnlistedMemberPreventsFounding() {
        assertThat(round(Map.of(ONE, waiting(Phase.EMPTY, CLUSTER), THREE, waiting(Phase.EMPTY, 43))).toString())
                .contains(THREE + " have another list of members or another token");
        assertThat(repair.decide(Map.of(ONE, waiting(Phase.EMPTY, CLUSTER), THREE, waiting(Phase.EMPTY, CLUSTER)), archive,
                "a member connects"))
                .isEqualTo(new KeepWaiting("a member connects"));
        assertThat(repair.state().phase()).isEqualTo(Phase.EMPTY);
    }

    /// Whether the member founds in the two rounds that this takes.
    private boolean foundsWith(ArchiveFinding finding) {
        archive = finding;
        return IntStream.range(0, 2).anyMatch(_ -> round(FOUNDERS) instanceof RunMember);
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
            var _ = repair.inspect();
            assertThat(repair.state().phase()).isNotEqualTo(Phase.FOUNDING);
            assertThat(foundsWith(finding)).isFalse();
            assertThat(repair.state().phase()).isNotEqualTo(Phase.FOUNDING);
        }
    }

    @Test
    void aLateFounderJoinsTheClusterThatWroteTheArchive() {
        var _ = round(FOUNDERS);
        archive = PRESENT;
        assertThat(round(Map.of(ONE, ledByOne(CLUSTER)))).isEqualTo(new RunMember(2, CLUSTER, StartKind.FOUND));
    }

    @Test
    void theOverrideAppliesOnlyToTheProcessThatWaits() {
        assertThat(foundsWith(PRESENT)).isFalse();
        disk.replace(SelfRepair.OVERRIDE_FILE, new byte[0]);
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
        var _ = repair.inspect();
        disk.replace(SelfRepair.OVERRIDE_FILE, new byte[0]);
        assertThat(foundsWith(ABSENT)).isFalse();
        assertThat(repair.state().phase()).isEqualTo(Phase.LOST);
    }

    @Test
    void aMemberThatHasSeenAClusterNeverFounds() {
        assertThat(round(Map.of(ONE, ledByOne(CLUSTER)))).isInstanceOf(AskLeader.class);
        restartOn(disk.crash(new SplittableRandom(1)));
        assertThat(round(Map.of(ONE, waiting(Phase.EMPTY, CLUSTER), THREE, waiting(Phase.EMPTY, CLUSTER))))
                .isInstanceOfSatisfying(KeepWaiting.class, step -> assertThat(step.isMajorityLost()).isTrue());
    }

    @Test
    void dataOfAnotherClusterIsNotSetAside() throws IOException {
        storeDamagedData();
        assertThat(round(Map.of(ONE, ledByOne(43))).toString()).contains("the data directory belongs to cluster 000000000000002a");
        assertThat(disk.contents()).containsKeys("identity", "wal/segment");
    }

    @Test
    void aMemberThatAnOperatorRemovedStaysRemoved() throws IOException {
        storeDamagedData();
        AskLeader ask = (AskLeader) round(Map.of(ONE, ledByOne(CLUSTER)));
        assertThat(repair.answered(ask, new RepairAnswer(Verdict.REMOVED, 2, ""))).isEqualTo(new StartStep.StayRemoved(2));
        assertThat(disk.contents()).containsKeys("identity", "wal/segment");
    }

    @Test
    void withRejoinAMemberThatWasRemovedWhileItWasDownJoinsAsANewOne() throws IOException {
        try (DataDir dir = DataDir.open(disk, new Identity(2, CLUSTER))) {
            Recovery.open(dir, new LogConfig(4096, 1 << 20, 0, 0, 0)).log().close();
        }
        repair = new SelfRepair(REJOINING, disk);
        assertThat(round(Map.of(ONE, ledByOne(CLUSTER)))).isEqualTo(new RunMember(2, CLUSTER, StartKind.CONTINUE));

        Map<String, PeerState> without = Map.of(ONE,
                new PeerState(Phase.RUNNING, CLUSTER, List.of(new Member(1, ONE, null, false, true)), null, 0, true));
        AskLeader ask = (AskLeader) round(without);
        assertThat(disk.contents()).containsKey("identity");
        assertThat(repair.answered(ask, new RepairAnswer(Verdict.REMOVED, 2, ""))).isInstanceOf(KeepWaiting.class);
        assertThat(disk.contents()).containsKey("set-aside-1/identity").doesNotContainKey("identity");
        assertThat(round(without)).isEqualTo(new AskLeader(ONE, CLUSTER, new RepairRequest("m2", TWO, "token", 0, 0, false)));
    }

    @Test
    void withRejoinOnlyTheNextProcessUndoesARemoval() {
        Map<String, PeerState> peers = Map.of(ONE, ledByOne(CLUSTER));
        RepairAnswer removed = new RepairAnswer(Verdict.REMOVED, 77, "");
        repair = new SelfRepair(REJOINING, disk);
        var _ = repair.answered((AskLeader) round(peers), new RepairAnswer(Verdict.OFFERED, 77, ""));
        assertThat(repair.answered((AskLeader) round(peers), removed)).isEqualTo(new KeepWaiting(SelfRepair.REMOVED_UNTIL_RESTART));
        assertThat(((AskLeader) round(peers)).request().offeredId()).isEqualTo(77);

        repair = new SelfRepair(REJOINING, disk);
        var _ = repair.answered((AskLeader) round(peers), removed);
        assertThat(((AskLeader) round(peers)).request().offeredId()).isZero();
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
        AskLeader ask = (AskLeader) round(Map.of(ONE, ledByOne(CLUSTER)));
        assertThat(repair.answered(ask, new RepairAnswer(Verdict.GRANTED, 77, ""))).isEqualTo(new RunMember(77, CLUSTER, StartKind.JOIN));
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
    void aNoteOfFormat1StillOpens() throws IOException {
        storeDamagedData();
        try (InputStream sample = getClass().getResourceAsStream("/repair/note-format-1")) {
            disk.replace("self-repair", sample.readAllBytes());
        }
        assertThat(round(Map.of(ONE, ledByOne(CLUSTER))))
                .isEqualTo(new AskLeader(ONE, CLUSTER, new RepairRequest("m2", TWO, "token", 2, 77, true)));
    }

    @Test
    void aNewerNoteStopsTheMemberAndADamagedOnePreventsFounding() {
        disk.replace("self-repair", "raftd self-repair, format 2\n".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(repair::inspect).hasMessageContaining("has format version 2");
        disk.replace("self-repair", new byte[]{0});
        var _ = repair.inspect();
        assertThat(repair.state().phase()).isEqualTo(Phase.LOST);
    }

    @Test
    void idsKeepTheirLayout() {
        assertThat(RepairIds.of(TWO, 1_800_000_000)).isEqualTo(7530955500109287936L);
    }
}
