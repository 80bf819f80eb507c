package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence.Exit;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.Shortage;
import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Members that do not answer raftctl, or that belong to another cluster.
class MemberTroubleTest extends ThreeMembers {
    @Test
    void aMemberOfAnotherClusterIsReported() {
        three.clusterId = "c2";
        one.match(3, 0).lastHeard(3, 60_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.WRONG_CLUSTER);
        assertThat(newest().first().member()).isEqualTo(3);
        assertThat(newest().first().next()).contains("--peers", "--cluster-token");
    }

    @Test
    void refusalsOfAPeerPortAreReportedWithTheirCause() {
        one.match(3, 0).lastHeard(3, 60_000);
        assertThat(refused("wrong_cluster")).isEqualTo(CauseCode.WRONG_CLUSTER);
        assertThat(refused("receiver_lost_data")).isEqualTo(CauseCode.LOST_DATA);
        assertThat(refused("wrong_receiver")).isEqualTo(CauseCode.HANDSHAKE_REFUSED);
        assertThat(refused("http_404")).as("another port").isEqualTo(CauseCode.HANDSHAKE_REFUSED);
        assertThat(refused("member_removed")).isEqualTo(CauseCode.REMOVED);
        assertThat(refused("connection_refused")).isEqualTo(CauseCode.UNREACHABLE);
    }

    @Test
    void aSecondClusterComesFirstAndNeitherSideIsSaidToHaveLostData() {
        one.match(3, 0).lastHeard(3, 60_000).link(3, "data_missing", "it answered 409");
        one.alarms = List.of(new Alarm("second_cluster", "detail", "next", null, null));
        three.lead = 0;
        assertThat(newest().first().code()).isEqualTo(CauseCode.SECOND_CLUSTER);
        assertThat(newest().causes()).extracting(Cause::code).containsOnlyOnce(CauseCode.SECOND_CLUSTER)
                .doesNotContain(CauseCode.LOST_DATA, CauseCode.ALARM);
    }

    private CauseCode refused(String cause) {
        one.link(3, cause, "it answered 409");
        return why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.UNREACHABLE)), one, two).first().code();
    }

    @Test
    void aMemberThatOtherMembersReachIsNotUnreachable() {
        one.match(3, 100);
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.UNREACHABLE)), one, two);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
        assertThat(diagnosis.causes()).extracting(Cause::code).doesNotContain(CauseCode.UNREACHABLE);
    }

    @Test
    void aMemberStartedWithOtherPeersIsDistinguishedFromAMemberOfAnotherCluster() {
        three.clusterId = "c2";
        three.lead = 0;
        three.lastTerm = 1;
        three.peerUrl = "http://typo";
        one.neverStarted = 3;
        two.neverStarted = 3;
        one.match(3, 0).lastHeard(3, 60_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEERS_DIFFER);
        assertThat(newest().first().sentence()).isEqualTo("member 3 was started with a different --peers than member 1");
        assertThat(newest().first().evidence())
                .contains("member 2 is at http://peer2 according to member 1, but at http://typo2 according to member 3");
        three.peerUrl = "http://peer";
        assertThat(newest().first().sentence()).isEqualTo("member 3 was started with a different --cluster-token than member 1");
    }

    @Test
    void theReasonOfAnExitIsReported() {
        one.match(3, 0).lastHeard(3, 60_000);
        two.exit = new Exit(78, "corrupt", "a record is damaged", 5_000);
        two.link(3, "connection_refused", "");
        List<SilentMember> silent = List.of(silent(3, SilentMember.FailureKind.REFUSED));
        Diagnosis damaged = why(new WhyQuestion.Newest(), silent, one.link(3, "connection_refused", ""), two);
        assertThat(damaged.first().code()).isEqualTo(CauseCode.EXITED);
        assertThat(damaged.first().sentence()).isEqualTo("member 3 exited 5 s ago with status 78 (corrupt): a record is damaged");
        assertThat(damaged.first().next()).contains("raftctl members replace");
        two.exit = new Exit(76, "data_missing", "nothing is stored", 5_000);
        assertThat(why(new WhyQuestion.Newest(), silent, one, two.link(3, "connection_refused", "")).first().code())
                .isEqualTo(CauseCode.LOST_DATA);
        two.exit = null;
        assertThat(why(new WhyQuestion.Newest(), silent, one, two.link(3, "connection_refused", "")).first().code())
                .isEqualTo(CauseCode.UNREACHABLE);
    }

    @ParameterizedTest
    @CsvSource({"io, check its disk", "disk_stalled, check its disk", "no_space, free space", "no_permission, make its data directory",
            "address_in_use, stop the program", "other_cluster, correct its options", "missing, check its disk",
            "unknown, fix what made the member exit"})
    void theNextStepDependsOnTheReasonOfTheExit(String code, String step) {
        one.exit = new Exit(77, code, "details", 5_000);
        one.match(3, 0).lastHeard(3, 60_000).link(3, "connection_refused", "");
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.REFUSED)), one, two).first().next())
                .startsWith(step).endsWith("before you start it again");
    }

    @Test
    void aMemberThatReportedTooLittleCpuIsNotReportedAsPaused() {
        List<SilentMember> silent = List.of(silent(3, SilentMember.FailureKind.NO_ANSWER));
        one.match(3, 0).lastHeard(3, 5_000);
        assertThat(why(new WhyQuestion.Newest(), silent, one, two).first().code()).isEqualTo(CauseCode.PAUSED);
        two.shortage = new Shortage("cpu_starved", "it waited for a processor for 4000 ms of the last 10 s", 2_000);
        two.link(3, "", "");
        Cause cause = why(new WhyQuestion.Newest(), silent, one, two).first();
        assertThat(cause.code()).isEqualTo(CauseCode.CPU_STARVED);
        assertThat(cause.member()).isEqualTo(3);
        assertThat(cause.evidence()).contains("member 3 reported 2 s ago: it waited for a processor for 4000 ms of the last 10 s");
    }

    @Test
    void aMemberThatStillSendsMessagesIsNotPaused() {
        List<SilentMember> silent = List.of(silent(3, SilentMember.FailureKind.NO_ANSWER));
        one.linkSinceMillis = 3_000;
        one.match(3, 0).lastHeard(3, 4_500).link(3, "no_answer", "timeout");
        assertThat(why(new WhyQuestion.Newest(), silent, one, two).first().code()).isEqualTo(CauseCode.PAUSED);
        one.linkSinceMillis = 7_900;
        one.lastHeard(3, 2_700).link(3, "no_answer", "timeout");
        assertThat(why(new WhyQuestion.Newest(), silent, one, two).first().code()).isEqualTo(CauseCode.CPU_STARVED);
    }

    @Test
    void aVoterThatReportedAShortageCountsAsRunning() {
        one.committed = 100;
        one.exit = new Exit(0, "stopped", "it received a signal to stop", 7_000);
        one.match(2, 100).lastHeard(2, 7_000).link(2, "connection_refused", "");
        one.exit = null;
        one.shortage = new Shortage("cpu_starved", "it waited for a processor for 3000 ms of the last 10 s", 800);
        one.match(3, 100).lastHeard(3, 800).link(3, "", "");
        List<SilentMember> silent = List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.NO_ANSWER));
        assertThat(why(new WhyQuestion.Newest(), silent, one).causes()).extracting(Cause::code).startsWith(CauseCode.CPU_STARVED)
                .doesNotContain(CauseCode.QUORUM_LOST);
    }

    @Test
    void aLeaderWithLateHeartbeatsIsReportedWithItsShortage() {
        two.shortage = new Shortage("cpu_starved", "it waited for a processor for 3000 ms of the last 10 s", 800);
        two.lastHeard(1, 700).link(1, "", "");
        three.lastHeard(1, 700);
        Cause cause = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.NO_ANSWER)), two, three).first();
        assertThat(cause).extracting(Cause::code, Cause::member).containsExactly(CauseCode.CPU_STARVED, 1L);
    }

    @Test
    void aSlowNetworkExplainsWhyAMemberDoesNotAnswer() {
        one.lossPercent = 50;
        one.link(3, "", "").lastHeard(3, 900);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two).first().code())
                .isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aMissingLearnerIsReportedWhileTheNewestEntryIsInFlight() {
        one.learners = two.learners = three.learners = List.of(4L);
        one.committed = two.committed = three.committed = 100;
        one.match(2, 110).match(3, 110);
        Cause first = why(new WhyQuestion.Newest(), List.of(silent(4, SilentMember.FailureKind.NO_URL)), one, two, three).first();
        assertThat(first.sentence()).isEqualTo("no member has heard from member 4 yet");
    }

    @Test
    void aNewMemberThatListensOnlyAtItsClientUrlHasAWrongPeerPort() {
        one.learners = two.learners = three.learners = List.of(4L);
        one.link(4, "connection_refused", "");
        Cause first = why(new WhyQuestion.Newest(), List.of(silent(4, FailureKind.NO_ANSWER)), one, two, three).first();
        assertThat(first.code()).isEqualTo(CauseCode.PEER_PORT_SILENT);
        assertThat(first.next()).contains("--listen-peer");
    }

    @Test
    void aMemberThatLagsAndAnswersLateOverAFastNetworkLacksCpu() {
        one.match(3, 100).lags = List.of(new Evidence.Lag(3, 20, 2_000, false, 2_000));
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two).first().code())
                .isEqualTo(CauseCode.CPU_STARVED);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.UNREACHABLE)), one, two).first().code())
                .as("a firewall blocks the client port").isEqualTo(CauseCode.BEHIND);
    }

    private Cause firstIfThreeIsSilent(FailureKind how) {
        return why(new WhyQuestion.Newest(), List.of(silent(3, how)), one, two).first();
    }

    @Test
    void aSilentMemberThatHasJustAcceptedAConnectionLosesPackets() {
        one.match(3, 100).lastHeard(3, 2_700);
        assertThat(firstIfThreeIsSilent(FailureKind.UNREACHABLE).code()).as("an old connection").isEqualTo(CauseCode.UNREACHABLE);
        one.linkSinceMillis = 1_400;
        one.link(3, "", "");
        assertThat(firstIfThreeIsSilent(FailureKind.UNREACHABLE).code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void packetLossThatAnyMemberMeasuredExplainsASilentMember() {
        one.match(3, 100).lastHeard(3, 2_700);
        two.lossPercent = 50;
        two.link(3, "", "");
        assertThat(firstIfThreeIsSilent(FailureKind.UNREACHABLE).code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aMemberThatAcceptsOnlySomeConnectionsIsNotPaused() {
        one.timeouts = 1;
        one.link(3, "", "").match(3, 100).lastHeard(3, 2_700);
        assertThat(firstIfThreeIsSilent(FailureKind.NO_ANSWER).code()).isEqualTo(CauseCode.SLOW_NETWORK);
        one.lastHeard(3, 600_000);
        assertThat(firstIfThreeIsSilent(FailureKind.NO_ANSWER).code()).as("its backlog is full").isEqualTo(CauseCode.PAUSED);
    }

    @Test
    void aMemberWhoseMessagesArriveInBurstsLacksCpu() {
        one.gaps = 5;
        one.link(3, "", "").match(3, 100).lastHeard(3, 1_400);
        assertThat(firstIfThreeIsSilent(FailureKind.NO_ANSWER).code()).isEqualTo(CauseCode.CPU_STARVED);
        one.lastHeard(3, 5_000);
        assertThat(firstIfThreeIsSilent(FailureKind.NO_ANSWER).code()).as("it has stopped since").isEqualTo(CauseCode.PAUSED);
    }

    @Test
    void aNewMemberWhoseMachineIsUpButDropsPeerConnectionsIsBehindAFirewall() {
        one.learners = two.learners = three.learners = List.of(4L);
        one.connectMillis = Link.CONNECT_MILLIS_MAX;
        one.link(4, "no_answer", "Connect timed out").match(4, 0);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(4, FailureKind.REFUSED)), one, two, three).first().code())
                .isEqualTo(CauseCode.PEER_PORT_SILENT);
        Cause unknown = why(new WhyQuestion.Newest(), List.of(silent(4, FailureKind.NO_URL)), one, two, three).first();
        assertThat(unknown.code()).as("its machine may be down").isEqualTo(CauseCode.UNREACHABLE);
        assertThat(unknown.next()).startsWith("check that its machine is up and that no firewall");
    }

    /// For example, it listens on localhost only, or a firewall rejects all incoming connections.
    @Test
    void aMemberThatRefusesAllConnectionsButSendsMessagesIsRunning() {
        one.link(3, "connection_refused", "").match(3, 100).lastHeard(3, 1_200);
        assertThat(firstIfThreeIsSilent(FailureKind.REFUSED).code()).isEqualTo(CauseCode.PEER_PORT_SILENT);
        one.linkSinceMillis = 1_200;
        one.link(3, "connection_refused", "");
        assertThat(firstIfThreeIsSilent(FailureKind.REFUSED).code()).as("it was killed").isEqualTo(CauseCode.UNREACHABLE);
    }

    @Test
    void anUnknownHostNameIsReported() {
        one.link(3, "unknown_host", "peer3").match(3, 100).lastHeard(3, 60_000);
        assertThat(firstIfThreeIsSilent(FailureKind.UNREACHABLE).next()).contains("DNS");
    }

    /// For example, the other members were recovered without it, or its own cluster has lost its quorum.
    @Test
    void aForeignMemberThatOnceHadALeaderIsNotAdvisedToDropItsData() {
        three.clusterId = "c2";
        three.lead = 0;
        one.match(3, 0).lastHeard(3, 60_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.WRONG_CLUSTER);
    }

    @Test
    void aMemberWhoseMessagesStillTrickleInIsNotUnreachable() {
        one.gaps = 2;
        one.link(3, "", "").match(3, 100).lastHeard(3, 1_200);
        assertThat(firstIfThreeIsSilent(FailureKind.UNREACHABLE).code()).isEqualTo(CauseCode.SLOW_NETWORK);
        one.gaps = 0;
        one.timeouts = 1;
        one.link(3, "", "");
        assertThat(firstIfThreeIsSilent(FailureKind.UNREACHABLE).code()).isEqualTo(CauseCode.SLOW_NETWORK);
        one.lastHeard(3, 2_500);
        assertThat(firstIfThreeIsSilent(FailureKind.UNREACHABLE).code()).as("nothing arrived since the attempt that timed out began")
                .isEqualTo(CauseCode.UNREACHABLE);
    }

    @Test
    void aMemberThatEndsJustAfterReportingAFullHeapProbablyRanOutOfMemory() {
        List<SilentMember> silent = List.of(silent(3, SilentMember.FailureKind.REFUSED));
        one.linkSinceMillis = 60_000;
        one.shortage = new Shortage("memory_short", "its heap of 64 MiB is 87 % full", 60_200);
        one.match(3, 0).lastHeard(3, 60_000).link(3, "connection_refused", "");
        assertThat(why(new WhyQuestion.Newest(), silent, one, two).first().sentence()).contains("probably ran out of memory", "87 % full");
        one.shortage = new Shortage("memory_short", "its heap of 64 MiB is 87 % full", 600_000);
        one.link(3, "connection_refused", "");
        assertThat(why(new WhyQuestion.Newest(), silent, one, two).first().code()).isEqualTo(CauseCode.UNREACHABLE);
    }

    @Test
    void aNewMemberWhosePeerUrlHasTheClientPortIsReported() {
        one.learners = two.learners = three.learners = List.of(4L);
        one.clientPort = ":2379";
        one.match(4, 0);
        assertThat(firstIfRefused(4, "http://four:2380").code()).as("it has not started").isEqualTo(CauseCode.UNREACHABLE);
        assertThat(firstIfRefused(4, "http://four:2379").sentence())
                .isEqualTo("member 4 does not answer at its peer URL http://four:2379; the other members use that port for clients");
    }

    private Cause firstIfRefused(long id, String peerUrl) {
        one.link(new Link(id, peerUrl, false, 9_000, 0, "connection_refused", "", 0, 100, -1, 1, Evidence.PacketLoss.NONE, null, null,
                null, 0, Evidence.PathEvidence.UNKNOWN));
        return why(new WhyQuestion.Newest(), List.of(silent(id, FailureKind.REFUSED)), one, two, three).first();
    }

    @Test
    void aFormerVoterWithANewDirectoryAndAnotherTokenNeedsItsOriginalDirectory() {
        three.clusterId = "c2";
        three.lead = 0;
        three.lastTerm = 1;
        one.match(3, 0).lastHeard(3, 60_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEERS_DIFFER);
        assertThat(newest().first().next()).contains("its original data directory").doesNotContain("nothing to lose");
    }

    @Test
    void aMemberThatIsKilledRepeatedlyIsReportedWhileItIsDown() {
        List<SilentMember> silent = List.of(new SilentMember(3, "http://client3", SilentMember.FailureKind.REFUSED, "connection refused"));
        for (EvidenceBuilder other : List.of(one, two)) {
            other.breaks = 7;
            other.linkSinceMillis = 400;
            other.link(3, "connection_broken", "").lastHeard(3, 400).match(3, 0);
        }
        assertThat(why(new WhyQuestion.Newest(), silent, one, two).causes()).extracting(Cause::code)
                .containsExactly(CauseCode.CRASH_LOOP, CauseCode.UNREACHABLE);
        two.breaks = 1;
        two.link(3, "connection_broken", "");
        assertThat(why(new WhyQuestion.Newest(), silent, one, two).first().code()).as("only one link was unstable")
                .isEqualTo(CauseCode.UNREACHABLE);
    }
}
