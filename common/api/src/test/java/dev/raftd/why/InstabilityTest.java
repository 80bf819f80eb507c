package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.PacketLoss;
import dev.raftd.api.Evidence.Writer;
import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Processes, leaders and connections that fail repeatedly.
class InstabilityTest extends ThreeMembers {
    @Test
    void repeatedLeaderChangesAreReportedBetweenElections() {
        two.leaderChanges = 4;
        assertThat(newest().healthy()).isTrue();
        two.leaderChanges = 5;
        assertThat(newest().healthy()).isFalse();
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LEADER_UNSTABLE);
        assertThat(newest().first().sentence()).isEqualTo("the leader changed 5 times in the last minute");
        assertThat(why(new WhyQuestion.AboutEntry(110), List.of(), one, two, three).healthy()).as("an entry that is applied").isTrue();
        one.lead = two.lead = three.lead = 0;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LEADER_UNSTABLE, CauseCode.ELECTION_RUNNING);
        one.lead = two.lead = three.lead = 1;
        three.writer = new Writer(true, 0, 4, 0, new Evidence.RecentSyncs(3, 3, 0), null);
        assertThat(newest().causes()).extracting(Cause::code).as("a problem that lasts comes first")
                .containsExactly(CauseCode.DISK_FULL, CauseCode.LEADER_UNSTABLE);
    }

    @Test
    void aFlappingConnectionIsReportedOnce() {
        one.breaks = three.breaks = 8;
        one.link(3, "", "");
        three.link(1, "", "");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LINK_UNSTABLE);
        assertThat(newest().first().member()).isEqualTo(3);
        assertThat(newest().first().sentence()).isEqualTo("the connection from member 1 to member 3 broke 8 times in the last minute");
        one.link(new Link(3, "http://peer3", true, 20_000, 8, "", "", 0, 100, -1, 1, PacketLoss.NONE, null, null, null, 0,
                Evidence.PathEvidence.UNKNOWN));
        three.link(new Link(1, "http://peer1", true, 20_000, 8, "", "", 0, 100, -1, 1, PacketLoss.NONE, null, null, null, 0,
                Evidence.PathEvidence.UNKNOWN));
        assertThat(newest().healthy()).as("repaired").isTrue();
    }

    @Test
    void aFlappingConnectionIsReportedFirstWhileItIsBrieflyDown() {
        one.breaks = 6;
        one.link(3, "", "").lastHeard(3, 1_100);
        three.lastHeard(1, 1_100);
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LINK_UNSTABLE, CauseCode.PARTITION);
        one.lastHeard(3, 5_000);
        three.lastHeard(1, 5_000);
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.PARTITION, CauseCode.LINK_UNSTABLE);
    }

    @Test
    void aFlappingCableIsReportedFirstWhileTheMemberIsUnreachable() {
        one.breaks = 6;
        one.link(3, "no_answer", "").match(3, 100).lastHeard(3, 2_000);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, FailureKind.UNREACHABLE)), one, two).causes()).extracting(Cause::code)
                .containsExactly(CauseCode.LINK_UNSTABLE, CauseCode.UNREACHABLE);
    }

    @Test
    void aPartitionBetweenFollowersIsNotAttributedToAFlappingLinkToTheLeader() {
        one.breaks = 6;
        one.link(3, "", "");
        two.link(3, "no_answer", "");
        three.link(2, "no_answer", "");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.PARTITION, CauseCode.LINK_UNSTABLE);
    }

    @Test
    void connectionsThatBreakBecauseAMemberRestartsAreNotBlamedOnTheNetwork() {
        one.breaks = two.breaks = 8;
        one.link(3, "", "");
        two.link(3, "", "");
        three.uptimeMillis = 2_000;
        three.starts = 1;
        assertThat(newest().first().code()).as("one restart").isEqualTo(CauseCode.LINK_UNSTABLE);
        three.starts = 8;
        assertThat(newest().causes()).extracting(Cause::code, Cause::member).containsExactly(tuple(CauseCode.CRASH_LOOP, 3L));
    }

    @Test
    void aRollingRestartOfFiveVotersIsNotInstability() {
        one.votersOutgoing = two.votersOutgoing = three.votersOutgoing = List.of(1L, 2L, 3L, 4L, 5L);
        two.leaderChanges = 5;
        assertThat(newest().causes()).extracting(Cause::code).doesNotContain(CauseCode.LEADER_UNSTABLE);
        two.leaderChanges = 6;
        assertThat(newest().causes()).extracting(Cause::code).contains(CauseCode.LEADER_UNSTABLE);
    }

    @Test
    void restartsThatFollowTheLeadershipAreACrashLoop() {
        two.leaderChanges = 6;
        two.uptimeMillis = 4_000;
        one.starts = two.starts = three.starts = 1;
        assertThat(newest().causes()).extracting(Cause::code).as("a rolling restart").containsExactly(CauseCode.LEADER_UNSTABLE);
        one.starts = two.starts = three.starts = 2;
        assertThat(newest().causes()).extracting(Cause::code, Cause::member).containsExactly(tuple(CauseCode.CRASH_LOOP, 0L),
                tuple(CauseCode.LEADER_UNSTABLE, 0L));
        assertThat(newest().first().sentence())
                .isEqualTo("each new leader probably crashes or is restarted: in the last minute, "
                        + "the leader changed 6 times and members started 6 times");
        one.linkSinceMillis = two.linkSinceMillis = 1_000;
        two.link(3, "connection_refused", "");
        assertThat(causesIfThreeIsDown()).extracting(Cause::code).as("the latest victim").startsWith(CauseCode.CRASH_LOOP);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(1, FailureKind.NO_ANSWER), silent(3, FailureKind.REFUSED)), two).first()
                .code())
                .as("only one member answers").isEqualTo(CauseCode.CRASH_LOOP);
        one.linkSinceMillis = 10_000;
        assertThat(causesIfThreeIsDown()).extracting(Cause::code).as("it stays down").startsWith(CauseCode.UNREACHABLE);
    }

    private List<Cause> causesIfThreeIsDown() {
        one.link(3, "connection_refused", "").match(3, 100).lastHeard(3, 9_000);
        return why(new WhyQuestion.Newest(), List.of(silent(3, FailureKind.REFUSED)), one, two).causes();
    }

    @Test
    void aCrashLoopIsReportedWhileTheMemberIsDown() {
        one.exit = new Evidence.Exit(0, "stopped", "it received a signal to stop", 2_000);
        one.exits = 4;
        assertThat(causesIfThreeIsDown()).extracting(Cause::code).containsExactly(CauseCode.EXITED);
        one.exits = one.breaks = 5;
        assertThat(causesIfThreeIsDown()).extracting(Cause::code).containsExactly(CauseCode.CRASH_LOOP, CauseCode.EXITED);
        assertThat(causesIfThreeIsDown().getFirst().sentence()).isEqualTo("member 3 exited 5 times in the last minute");
        one.exit = new Evidence.Exit(74, "io", "a sync failed", 2_000);
        assertThat(causesIfThreeIsDown()).extracting(Cause::code).as("the error explains the loop")
                .containsExactly(CauseCode.EXITED, CauseCode.CRASH_LOOP);
    }

    @Test
    void theExitsOfASecondProcessDoNotConcernARunningMember() {
        one.exits = 8;
        one.link(3, "", "");
        assertThat(newest().healthy()).isTrue();
    }
}
