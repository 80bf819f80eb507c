package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.Evidence.EntryPlace;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.PacketLoss;
import dev.raftd.api.Evidence.SnapshotProgress;
import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Diagnosis.VoterReason;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Entries that are not committed, or not applied everywhere.
class EntryQuestionTest extends ThreeMembers {
    @Test
    void aLostQuorumIsReportedBeforeMissingMembers() {
        one.committed = 100;
        one.applied = 100;
        one.match(2, 100).match(3, 100).lastHeard(2, 60_000).lastHeard(3, 60_000);
        Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(120),
                List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.NO_ANSWER)), one);
        assertThat(diagnosis.answer()).isEqualTo("entry 120 is not committed");
        assertThat(diagnosis.quorum()).containsExactly("needs 2 of {1,2,3}; has {1}");
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.QUORUM_LOST, CauseCode.PAUSED,
                CauseCode.UNREACHABLE);
        assertThat(diagnosis.voters()).extracting(VoterReason::code).containsExactly(null, CauseCode.UNREACHABLE, CauseCode.PAUSED);
    }

    @Test
    void aSnapshotIsReportedWithItsProgress() {
        one.match(3, 0).match(2, EvidenceBuilder.LAST).state = "StateSnapshot";
        one.link(new Link(3, "http://peer3", true, 9_000, 0, "", "", 0, 100, -1, 1, PacketLoss.NONE,
                new SnapshotProgress(90, 250, 1_000, 700),
                null,
                null, 0, Evidence.PathEvidence.UNKNOWN));
        three.applied = 0;
        three.last = 0;
        assertThat(newest().first().code()).isEqualTo(CauseCode.SNAPSHOT_PENDING);
        assertThat(newest().first().sentence()).isEqualTo("member 3 is receiving the snapshot of index 90: 25 % of 1000 bytes");
    }

    @Test
    void aFullQueueToAMemberIsReported() {
        one.match(3, 0).link(new Link(3, "http://peer3", true, 9_000, 0, "", "", 100, 100, 10, 1, PacketLoss.NONE, null, null, null, 0,
                Evidence.PathEvidence.UNKNOWN));
        three.applied = 0;
        three.last = 0;
        assertThat(newest().first().code()).isEqualTo(CauseCode.SEND_QUEUE_FULL);
    }

    @Test
    void aMemberThatAppliesEntriesSlowlyIsReported() {
        three.applied = 10;
        assertThat(newest().healthy()).as("one batch under load").isTrue();
        three.committed = three.last = three.stable = 20_000;
        assertThat(newest().first().code()).isEqualTo(CauseCode.APPLY_BEHIND);
        assertThat(newest().first().sentence()).isEqualTo("member 3 has entry 120, but has applied only up to 10");
        assertThat(newest().healthy()).isFalse();
    }

    /// Under load, members always have a few entries that they have not applied yet.
    @Test
    void aMemberThatAppliesTheNewestEntriesIsNotReported() {
        three.applied = 118;
        assertThat(newest().healthy()).isTrue();
    }

    @Test
    void aJointConfigurationWithoutBothMajoritiesIsReported() {
        one.votersOutgoing = two.votersOutgoing = three.votersOutgoing = List.of(1L, 3L);
        one.committed = two.committed = three.committed = 100;
        one.match(3, 100);
        assertThat(newest().first().code()).isEqualTo(CauseCode.JOINT_CONFIGURATION);
        assertThat(newest().first().sentence())
                .isEqualTo("a membership change is in progress and waits for member 3: needs 2 of {1,3}; has {1}");
        one.match(2, 100);
        assertThat(newest().causes()).extracting(Cause::code).doesNotContain(CauseCode.JOINT_CONFIGURATION);
    }

    @Test
    void theLimitOfUncommittedBytesIsReportedForThreeElectionTimeouts() {
        one.limitHitAgoMillis = 3_000;
        assertThat(newest().first().code()).isEqualTo(CauseCode.UNCOMMITTED_LIMIT);
        one.limitHitAgoMillis = 3_001;
        assertThat(newest().first().code()).isEqualTo(CauseCode.NOTHING_WAITS);
    }

    @Test
    void aMemberThatLacks100EntriesIsBehind() {
        one.match(3, 21);
        three.last = three.applied = 21;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.IN_FLIGHT);
        one.match(3, 20);
        three.last = three.applied = 20;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.BEHIND);
        one.inflightsFull = true;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.WINDOW_FULL);
    }

    /// Raft paper, section 5.4.2: a majority is not sufficient for such an entry.
    @Test
    void anEntryOfAnEarlierTermWaitsForAnEntryOfTheCurrentTerm() {
        one.committed = two.committed = three.committed = 100;
        one.firstIndexOfTerm = 115;
        one.match(2, 112).match(3, 112);
        Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(110), List.of(), one, two, three);
        assertThat(diagnosis.quorum()).containsExactly("needs 2 of {1,2,3}; has {1}");
    }

    @Test
    void anEntryThatTheLeaderWillOverwriteIsReported() {
        one.entry = new EntryPlace(110, 5, "stable");
        two.entry = new EntryPlace(110, 5, "stable");
        three.entry = new EntryPlace(110, 4, "stable");
        assertThat(why(new WhyQuestion.AboutEntry(110), List.of(), one, two, three).causes())
                .filteredOn(c -> c.code() == CauseCode.OVERWRITTEN)
                .extracting(Cause::member).containsExactly(3L);
    }

    @Test
    void theAgeOfMissingEntriesDecidesWhetherAMemberIsBehind() {
        one.match(3, 1);
        three.last = three.applied = 1;
        one.lags = List.of(new Evidence.Lag(3, 119, 9_000, false, 0));
        assertThat(newest().healthy()).as("many clients write at once").isTrue();
        one.lags = List.of(new Evidence.Lag(3, 119, 9_000, false, 60_000));
        assertThat(newest().first().code()).as("older than the connection").isEqualTo(CauseCode.BEHIND);
        one.lags = List.of(new Evidence.Lag(3, 119, 9_000, false, 3_000));
        assertThat(newest().first().code()).as("it fell behind while it was connected").isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aShortLagIsBlamedOnTheNetworkOnlyIfNeitherMemberIsBusy() {
        one.match(3, 100).lags = List.of(new Evidence.Lag(3, 20, 3_000_000, false, 1_000));
        three.last = three.applied = 100;
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
        one.slowSyncMillis = 480;
        one.cpu = new Evidence.Cpu(1, 100, 0, 0, 100, 0, 0, 0, null);
        assertThat(newest().first().code()).as("the leader was delayed").isEqualTo(CauseCode.BEHIND);
        one.slowSyncMillis = 3;
        three.loop = new Evidence.Loop(20, false, 10, 0, 0, -1);
        assertThat(newest().first().code()).isEqualTo(CauseCode.BEHIND);
    }

    @Test
    void aHeavyWriteLoadIsReportedOnlyIfCommitsAreSlow() {
        one.writes = new Evidence.RecentWrites(50_000, 100 << 20, 149);
        assertThat(newest().healthy()).as("fast commits").isTrue();
        one.writes = new Evidence.RecentWrites(500, 1 << 20, 400);
        assertThat(newest().healthy()).as("a light load").isTrue();
        one.writes = new Evidence.RecentWrites(10_000, 1 << 20, 220);
        assertThat(newest().first().sentence()).isEqualTo("the write load is so high that commits take 220 ms on average");
        one.tickMillis = two.tickMillis = three.tickMillis = 200;
        assertThat(newest().healthy()).as("distant members").isTrue();
    }

    @Test
    void lagUnderAHeavyWriteLoadIsNotBlamedOnAFastNetwork() {
        one.match(3, 100).lags = List.of(new Evidence.Lag(3, 20, 16_000_000, true, 2_000));
        three.last = three.applied = 100;
        one.writes = new Evidence.RecentWrites(70, 35 << 20, 220);
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.TOO_MANY_WRITES, CauseCode.BEHIND);
        one.connectMillis = 200;
        one.link(3, "", "");
        assertThat(newest().first().code()).as("a congested network").isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aHeavyWriteLoadIsReportedBeforeItsSideEffects() {
        one.writes = new Evidence.RecentWrites(59, 25 << 20, 513);
        one.cpu = new Evidence.Cpu(0, 0, 0, 2_000, 0, 89, 0, 70, null);
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.TOO_MANY_WRITES, CauseCode.MEMORY_SHORT);
        one.cpu = new Evidence.Cpu(4, 2_000, 0, 2_000, 600, 89, 0, 70, null);
        assertThat(newest().first().code()).as("long collections").isEqualTo(CauseCode.MEMORY_SHORT);
    }

    @Test
    void aHeavyWriteLoadAlsoExplainsAGivenEntry() {
        one.match(2, 100).match(3, 100);
        one.committed = two.committed = three.committed = one.applied = two.applied = three.applied = 100;
        one.writes = new Evidence.RecentWrites(59, 25 << 20, 513);
        assertThat(why(new WhyQuestion.AboutEntry(105), List.of(), one, two, three).first().code()).isEqualTo(CauseCode.TOO_MANY_WRITES);
    }

    @Test
    void ofTwoStalledDisksTheSlowerOneComesFirst() {
        two.writer = new Evidence.Writer(false, 1 << 30, 4, 600, new Evidence.RecentSyncs(3, 3, 0), null);
        three.writer = new Evidence.Writer(false, 1 << 30, 4, 9_000, new Evidence.RecentSyncs(3, 3, 0), null);
        assertThat(newest().causes()).extracting(Cause::member).containsExactly(3L, 2L);
        assertThat(newest().first().delayMillis()).isEqualTo(9_000);
    }

    @Test
    void theLongestDelayComesFirstEvenIfAllMembersHaveCaughtUp() {
        one.connectMillis = 120;
        one.link(2, "", "");
        three.steadySyncMillis = 400;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LOG_WRITER_QUEUE, CauseCode.SLOW_NETWORK);
    }

    @Test
    void aHangingDiskComesBeforeAMemberThatIsDown() {
        one.link(3, "connection_refused", "").match(2, 100).match(3, 100).lastHeard(3, 9_000);
        one.committed = one.applied = two.committed = two.applied = 100;
        two.writer = new Evidence.Writer(false, 1 << 30, 4, 6_000, new Evidence.RecentSyncs(3, 3, 0), null);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.REFUSED)), one, two).causes())
                .extracting(Cause::code).startsWith(CauseCode.DISK_STALLED, CauseCode.UNREACHABLE);
    }

    @Test
    void aFollowerThatHasTheEntryWaitsForTheCommitIndex() {
        three.committed = three.applied = 109;
        assertThat(newest().first().sentence()).isEqualTo("member 3 has the entry, and is about to learn that it is committed");
    }

    @Test
    void theStateOfAnEntryOnASilentMemberIsUnknown() {
        // a new leader has no acknowledgement from a member that was down before its election
        for (long match : List.of(120L, 40L, 0L)) {
            one.match(3, match).link(3, "connection_refused", "").lastHeard(3, 60_000);
            Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(50), List.of(silent(3, SilentMember.FailureKind.REFUSED)), one, two);
            assertThat(diagnosis.answer())
                    .isEqualTo("entry 50 is committed and applied on members 1 and 2; its state on member 3 is unknown");
            assertThat(diagnosis.voters()).extracting(VoterReason::unknown).containsExactly(false, false, true);
            assertThat(diagnosis.first().code()).isEqualTo(CauseCode.UNREACHABLE);
        }
    }

    @Test
    void onlyAMemberThatReportsItHasNotAppliedAnEntry() {
        two.applied = 40;
        Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(50), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two);
        assertThat(diagnosis.answer()).isEqualTo("entry 50 is committed but not applied on member 2; its state on member 3 is unknown");
        assertThat(diagnosis.voters()).extracting(VoterReason::has, VoterReason::unknown).containsExactly(tuple(true, false),
                tuple(false, false), tuple(false, true));
    }

    @Test
    void withoutTheLeaderEachVoterAnswersForItself() {
        three.applied = 40;
        for (long lead : List.of(1L, 0L)) {
            two.lead = three.lead = lead;
            Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(50), List.of(silent(1, SilentMember.FailureKind.REFUSED)), two, three);
            assertThat(diagnosis.answer()).endsWith("; entry 50 is already committed");
            assertThat(diagnosis.voters()).extracting(VoterReason::has, VoterReason::unknown).containsExactly(tuple(false, true),
                    tuple(true, false), tuple(false, false));
        }
    }

    @Test
    void anEarlierLeaderMayHaveCommittedItsEntry() {
        one.committed = one.applied = 100;
        one.firstIndexOfTerm = 120;
        one.match(2, 0).match(3, 0);
        List<SilentMember> silent = List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.AboutEntry(119), silent, one).answer()).isEqualTo("entry 119 is not known to be committed");
        assertThat(why(new WhyQuestion.AboutEntry(120), silent, one).answer()).isEqualTo("entry 120 is not committed");
    }
}
