package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.Evidence.Lag;
import dev.raftd.api.Evidence.Loop;
import dev.raftd.api.Evidence.Shortage;
import dev.raftd.api.Evidence.Writer;
import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessTroubleTest extends ThreeMembers {
    @Test
    void membersThatLackCpuOrMemoryAreRankedByTheirLongestStall() {
        two.cpu = new Cpu(20, 2_500, 0, 4_000, 300, 0, 0, 90, null);
        three.cpu = new Cpu(20, 2_500, 0, 0, 700, 0, 0, 0, null);
        assertThat(newest().causes()).extracting(Cause::code, Cause::delayMillis).containsExactly(tuple(CauseCode.CPU_STARVED, 700L),
                tuple(CauseCode.MEMORY_SHORT, 300L));
    }

    @Test
    void theDelayOfACpuLimitIsEstimatedIfNoTickWasLate() {
        three.cpu = new Cpu(0, 0, 4_000, 0, 0, 0, 0, 0, null);
        assertThat(newest().first().delayMillis()).isEqualTo(40);
    }

    private Cause firstCauseIfThreeIsSilent() {
        SilentMember silent = new SilentMember(3, "http://client3", SilentMember.FailureKind.NO_ANSWER, "no response");
        return Why.diagnose(new ClusterEvidence(List.of(one.evidence(), two.evidence()), List.of(silent)), new WhyQuestion.Newest())
                .first();
    }

    @Test
    void theDelayOfAMemberThatIsTooSlowToAnswerIsItsLag() {
        one.match(3, 100).lags = List.of(new Lag(3, 20, 2_000, false, 3_000));
        assertThat(firstCauseIfThreeIsSilent()).extracting(Cause::code, Cause::delayMillis).containsExactly(CauseCode.CPU_STARVED, 3_000L);
        two.shortage = new Shortage("memory_short", "garbage collection took 4000 ms of the last 10 s", 2_000);
        two.link(3, "", "");
        assertThat(firstCauseIfThreeIsSilent()).extracting(Cause::code, Cause::delayMillis).containsExactly(CauseCode.MEMORY_SHORT, 3_000L);
    }

    /// A member that is catching up applies thousands of entries in one turn.
    @Test
    void aTurnIsStuckOnlyAfterAnElectionTimeout() {
        three.applied = 100;
        three.loop = new Loop(7, false, 200, 101, 0, -1);
        assertThat(newest().causes()).extracting(Cause::code).doesNotContain(CauseCode.APPLY_STUCK);
        three.loop = new Loop(7, false, 1_000, 101, 0, -1);
        assertThat(newest().first().code()).isEqualTo(CauseCode.APPLY_STUCK);
    }

    @Test
    void aMemberWithADifferentStoreIsReported() {
        three.notServingReason = "state_differs";
        assertThat(newest().first().code()).isEqualTo(CauseCode.STATE_DIFFERS);
        assertThat(newest().first().member()).isEqualTo(3);
    }

    @Test
    void aBusyLeaderIsReported() {
        one.loopAnswers = false;
        one.loop = new Loop(7, false, 5_000, 0, 0, -1);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PAUSED);
        one.loop = new Loop(7, false, 5_000, 118, 0, -1);
        assertThat(newest().first().code()).isEqualTo(CauseCode.APPLY_STUCK);
        assertThat(newest().first().sentence()).isEqualTo("member 1 has been applying entry 118 for 5 s");
    }

    @Test
    void aStalledDiskOfTheLeaderIsReportedWithoutSlowFollowers() {
        one.writer = new Writer(false, 1 << 30, 4, 700, new Evidence.RecentSyncs(3, 3, 0), null);
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_STALLED);
    }

    @Test
    void aCpuLimitIsReportedBeforeTheDiskThatItSlowsDown() {
        three.writer = new Writer(false, 1 << 30, 4, 700, new Evidence.RecentSyncs(6, 3, 0), null);
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_STALLED);
        three.cpu = new Cpu(3, 5_000, 0, 0, 0, 0, 0, 0, null);
        assertThat(newest().first().code()).as("one long pause").isEqualTo(CauseCode.DISK_STALLED);
        three.cpu = new Cpu(20, 2_500, 0, 0, 0, 0, 0, 0, null);
        assertThat(newest().first().code()).isEqualTo(CauseCode.CPU_STARVED);
        three.cpu = new Cpu(0, 0, 4_000, 0, 0, 0, 0, 0, null);
        assertThat(newest().first().sentence()).isEqualTo("member 3 gets too little CPU: its limit stopped it for 4 s in the last 10 s");
        three.cpu = new Cpu(20, 2_500, 0, 4_000, 0, 0, 0, 3, null);
        assertThat(newest().first().code()).as("the heap is nearly empty").isEqualTo(CauseCode.CPU_STARVED);
        three.cpu = new Cpu(20, 2_500, 0, 4_000, 0, 0, 0, 90, null);
        assertThat(newest().first().code()).isEqualTo(CauseCode.MEMORY_SHORT);
        three.cpu = new Cpu(20, 2_500, 28_700, 2_700, 0, 0, 0, 90, null);
        assertThat(newest().first().code()).as("a lack of CPU makes garbage collection slow").isEqualTo(CauseCode.CPU_STARVED);
    }

    @Test
    void aFullDiskAndAFullMailboxAreReported() {
        three.writer = new Writer(true, 0, 4, 0, new Evidence.RecentSyncs(3, 3, 0), null);
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_FULL);
        three.loop = new Loop(10_000, true, 0, 0, 0, -1);
        assertThat(newest().first().code()).as("it explains the other").isEqualTo(CauseCode.DISK_FULL);
        three.writer = new Writer(false, 1 << 30, 0, 0, new Evidence.RecentSyncs(3, 3, 0), null);
        assertThat(newest().first().code()).isEqualTo(CauseCode.MAILBOX_FULL);
    }

    @Test
    void aDiskIsReportedOnlyAfterRecentSlowSyncs() {
        one.committed = two.committed = three.committed = 100;
        one.match(2, 110).match(3, 110);
        two.stable = three.stable = 110;
        assertThat(newest().healthy()).isTrue();
        assertThat(newest().causes()).extracting(Cause::code).containsOnly(CauseCode.IN_FLIGHT);
        two.slowSyncMillis = three.slowSyncMillis = 240;
        assertThat(newest().healthy()).as("a busy machine").isTrue();
        two.slowSyncMillis = 260;
        three.slowSyncMillis = 450;
        Diagnosis slow = newest();
        assertThat(slow.healthy()).isFalse();
        assertThat(slow.causes()).as("the slower disk first").extracting(Cause::member).containsExactly(3L, 2L);
        assertThat(slow.first().sentence()).isEqualTo("member 3's disk delays entries by up to 450 ms: 10 are not durable yet");
    }

    /// A pause during a sync makes the measured sync longer.
    @Test
    void aPauseIsNotReportedAsASlowDisk() {
        one.committed = two.committed = three.committed = 100;
        one.match(3, 110);
        three.stable = 110;
        three.slowSyncMillis = 5_000;
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_STALLED);
        three.loop = new Loop(0, false, 0, 0, 5_000, 4_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PAUSED);
        assertThat(newest().first().sentence()).isEqualTo("member 3 was paused for 5 s and resumed 4 s ago");
        three.loop = new Loop(0, false, 0, 0, 2_000, 4_000);
        assertThat(newest().first().code()).as("the disk is slow, too").isEqualTo(CauseCode.DISK_STALLED);
        three.slowSyncMillis = 400;
        three.loop = new Loop(0, false, 0, 0, 0, -1);
        three.cpu = new Cpu(1, 300, 0, 0, 300, 0, 0, 0, null);
        assertThat(newest().first().code()).as("a short pause").isEqualTo(CauseCode.IN_FLIGHT);
    }

    @Test
    void theLoadOfTheMachineIsEvidenceForALackOfCpu() {
        three.cpu = new Cpu(20, 2_500, 0, 0, 400, 35, 120 << 20, 0, null);
        assertThat(newest().first().evidence()).contains("member 3's machine: processes waited for a CPU 35 % of the time in the last 10 s",
                "member 3: 120 MiB of its memory is swapped out");
    }

    @Test
    void aSteadilySlowDiskIsReportedEvenIfNoEntryWaits() {
        one.steadySyncMillis = 49;
        assertThat(newest().healthy()).isTrue();
        one.steadySyncMillis = 50;
        three.steadySyncMillis = 120;
        assertThat(newest().healthy()).isFalse();
        assertThat(newest().causes()).extracting(Cause::member).containsExactly(3L, 1L);
        assertThat(newest().first().sentence()).isEqualTo("member 3's disk is slow: it delays every entry by 120 ms or more");
    }

    @Test
    void aDiskIsReportedBeforeItIsFull() {
        three.writer = new Writer(false, 8 << 20, 0, 0, three.writer.syncs(), null);
        assertThat(newest().first().sentence()).isEqualTo("member 3's disk is nearly full");
    }

    @Test
    void aDiskWithoutAnyFreeByteIsReportedBeforeAWriteFails() {
        three.writer = new Writer(false, 0, 0, 0, new Evidence.RecentSyncs(3, 3, 0), null);
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_FULL);
        three.writer = new Writer(false, -1, 0, 0, new Evidence.RecentSyncs(3, 3, 0), null);
        assertThat(newest().healthy()).as("the free space is unknown").isTrue();
    }

    @Test
    void repeatedPausesAreReportedBetweenTwoPauses() {
        three.cpu = new Evidence.Cpu(1, 2_000, 0, 0, 2_000, 0, 0, 0, null);
        assertThat(newest().healthy()).as("one pause").isTrue();
        three.cpu = new Evidence.Cpu(5, 4_300, 0, 0, 2_000, 0, 0, 0, null);
        assertThat(newest().first().sentence()).isEqualTo("member 3 pauses repeatedly: it did not run for 4.3 s of the last 10 s");
        three.cpu = new Evidence.Cpu(30, 4_300, 0, 0, 1_000, 0, 0, 0, null);
        assertThat(newest().first().code()).as("many short delays").isEqualTo(CauseCode.CPU_STARVED);
    }

    @Test
    void repeatedDiskStallsAreReportedBetweenTwoStalls() {
        three.slowSyncMillis = 499;
        assertThat(newest().healthy()).isTrue();
        three.slowSyncMillis = 750;
        assertThat(newest().first().sentence()).isEqualTo("member 3's disk stalls repeatedly for 750 ms");
        three.cpu = new Evidence.Cpu(0, 0, 0, 1_500, 0, 0, 0, 0, null);
        assertThat(newest().healthy()).as("garbage collections during two syncs").isTrue();
    }

    @Test
    void repeatedPausesAreReportedEvenIfTheyCauseNoElection() {
        one.cpu = new Evidence.Cpu(3, 1_950, 0, 0, 680, 0, 0, 0, null);
        assertThat(newest().first().sentence()).startsWith("member 1 pauses repeatedly");
        one.cpu = new Evidence.Cpu(2, 800, 0, 0, 680, 0, 0, 0, null);
        assertThat(newest().healthy()).as("a single pause").isTrue();
        one.cpu = new Evidence.Cpu(2, 1_100, 0, 1_200, 550, 0, 0, 0, null);
        assertThat(newest().healthy()).as("two collections").isTrue();
    }
}
