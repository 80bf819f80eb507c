package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that do not hear from each other, for reasons that are easy to confuse.
class LinkTroubleTest extends ThreeMembers {
    private static Cause first(WhyQuestion question, List<SilentMember> silent, EvidenceBuilder... members) {
        return why(question, silent, members).first();
    }

    @Test
    void heartbeatsThatWaitBehindLargeMessagesMeanASlowNetwork() {
        one.connectMillis = 300;
        one.link(3, "", "");
        three.lastHeard(1, 5_000);
        assertThat(first(new WhyQuestion.Newest(), List.of(), one, two, three).code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aSilentMemberThatAcceptsConnectionsSlowlyIsBehindASlowNetwork() {
        one.connectMillis = 300;
        one.link(3, "", "").lastHeard(3, 5_000).match(3, 0);
        List<SilentMember> silent = List.of(new SilentMember(3, null, SilentMember.FailureKind.NO_URL, "no URL"));
        assertThat(first(new WhyQuestion.Newest(), silent, one, two).code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void slowConnectionsOfAPausedMemberDoNotMeanASlowNetwork() {
        one.connectMillis = 300;
        one.cpu = new Evidence.Cpu(1, 900, 0, 0, 900, 0, 0, 0, null);
        one.link(3, "", "").lastHeard(3, 5_000).match(3, 0);
        List<SilentMember> silent = List.of(new SilentMember(3, "http://client3", SilentMember.FailureKind.NO_ANSWER, "no response"));
        assertThat(first(new WhyQuestion.Newest(), silent, one, two).code()).isEqualTo(CauseCode.PAUSED);
    }

    @Test
    void aPortThatAcceptsConnectionsButNoDataIsNotClosed() {
        one.link(3, "no_answer", "the peer accepted no data for 5000 ms").lastHeard(3, 900);
        three.lastHeard(1, 6_000);
        Cause cause = first(new WhyQuestion.Newest(), List.of(), one, two, three);
        assertThat(cause.code()).isEqualTo(CauseCode.ONE_WAY);
        assertThat(cause.member()).isEqualTo(3);
    }

    @Test
    void aMemberThatCannotConnectToAnyOtherIsBlamedInsteadOfTheirPorts() {
        three.connectMillis = Evidence.Link.CONNECT_MILLIS_MAX;
        three.link(1, "no_answer", "timed out").link(2, "no_answer", "timed out");
        one.lastHeard(3, 50_000);
        Cause cause = first(new WhyQuestion.Newest(), List.of(), one, two, three);
        assertThat(cause.sentence()).isEqualTo("member 3 cannot connect to any other member, although they can connect to it");
        assertThat(cause.member()).isEqualTo(3);
        one.link(3, "silent", "");
        assertThat(first(new WhyQuestion.Newest(), List.of(), one, two, three).sentence()).as("while the leader reconnects")
                .isEqualTo(cause.sentence());
    }

    @Test
    void aLeaderWhoseLargePacketsAreLostCanStillConnect() {
        one.link(2, "no_answer", "the peer accepted no data for 5000 ms").link(3, "no_answer", "the peer accepted no data for 5000 ms");
        two.lastHeard(1, 6_000);
        three.lastHeard(1, 6_000);
        assertThat(first(new WhyQuestion.Newest(), List.of(), one, two, three).sentence())
                .isEqualTo("member 1 can connect to member 2, but its messages do not arrive");
    }

    @Test
    void aMemberWithoutEnoughCpuDoesNotBlameTheNetwork() {
        one.connectMillis = 400;
        one.cpu = new Evidence.Cpu(20, 4_000, 0, 0, 300, 0, 0, 0, null);
        one.link(3, "", "");
        Diagnosis diagnosis = Why.diagnose(new ClusterEvidence(List.of(one.evidence(), two.evidence(), three.evidence()), List.of()),
                new WhyQuestion.Newest());
        assertThat(diagnosis.causes()).extracting(Cause::code).containsOnly(CauseCode.CPU_STARVED);
    }

    @Test
    void aNewMemberThatHangsBeforeItAnnouncesItsUrlIsPaused() {
        one.link(3, "silent", "nothing received for 3000 ms").lastHeard(3, 6_000).match(3, 0);
        List<SilentMember> silent = List.of(new SilentMember(3, null, SilentMember.FailureKind.NO_URL, "no URL"));
        assertThat(first(new WhyQuestion.Newest(), silent, one, two).code()).isEqualTo(CauseCode.PAUSED);
    }

    @Test
    void readsInAJointConfigurationNameTheHalfWithoutAMajority() {
        one.votersOutgoing = two.votersOutgoing = three.votersOutgoing = List.of(1L, 4L, 5L);
        assertThat(first(new WhyQuestion.AboutReads(), List.of(), one, two, three).sentence()).contains("needs 2 of {1,4,5}; has {1}");
    }

    @Test
    void aOneWayFaultIsReportedWithTheMemberWhoseMessagesAreLost() {
        one.lastHeard(3, 60_000);
        assertThat(newest().first().sentence())
                .isEqualTo("messages from member 3 do not reach member 1, while messages in the other direction arrive");
        one.lastHeard(3, 0);
        three.lastHeard(1, 60_000);
        assertThat(newest().first().sentence())
                .isEqualTo("messages from member 1 do not reach member 3, while messages in the other direction arrive");
        one.connectMillis = Link.CONNECT_MILLIS_MAX;
        one.link(3, "no_answer", "");
        assertThat(newest().first().sentence())
                .isEqualTo("member 3 is running, but does not answer member 1 at its peer URL http://peer3 for 9 s");
    }

    @Test
    void connectionsInOnlyOneDirectionIndicateAClosedPort() {
        one.match(3, 0).lastHeard(3, 60_000).link(3, "connection_refused", "Connection refused");
        three.lastHeard(1, 60_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEER_PORT_SILENT);
        assertThat(newest().first().sentence())
                .isEqualTo("member 3 is running, but refuses member 1 at its peer URL http://peer3 for 9 s");
        assertThat(newest().first().next()).contains("do not restart");
        one.link(3, "no_answer", "");
        three.link(1, "no_answer", "");
        assertThat(newest().first().code()).as("neither connects").isEqualTo(CauseCode.PARTITION);
    }

    @Test
    void aPartitionBetweenFollowersIsReportedAlthoughNoRequestWaits() {
        two.link(3, "no_answer", "");
        three.link(2, "silent", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.PARTITION);
        assertThat(newest().first().sentence()).isEqualTo("members 2 and 3 are running, but the network between them is cut");
    }

    @Test
    void connectionsSlowerThanAHeartbeatIntervalAreReported() {
        one.connectMillis = 99;
        one.link(3, "", "");
        assertThat(newest().healthy()).isTrue();
        one.connectMillis = 100;
        one.link(3, "", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void packetLossIsReportedUnlessAPauseExplainsIt() {
        one.lossPercent = 20;
        one.link(3, "", "");
        assertThat(newest().first().sentence()).isEqualTo("connections from member 1 to member 3 lose about 20 % of their packets");
        one.cpu = new Cpu(1, 950, 0, 0, 950, 0, 0, 0, null);
        assertThat(newest().healthy()).isTrue();
    }

    @Test
    void theLeaderIsNamedIfOnlyItsConnectionsAreSlow() {
        one.connectMillis = 150;
        one.link(2, "", "").link(3, "", "");
        assertThat(newest().causes()).extracting(Cause::member).containsOnly(1L);
    }

    @Test
    void aNewConnectionThatFallsSilentAtTheFirstAppendIsReported() {
        one.breaks = 1;
        one.link(3, "", "").match(3, 100).state = "StateProbe";
        three.last = three.applied = 100;
        assertThat(newest().first().code()).isEqualTo(CauseCode.PROBING);
        three.lastHeard(1, 400);
        assertThat(newest().first().next()).contains("MTU");
    }

    @Test
    void silenceOnALossyLinkIsNotAPartition() {
        one.lossPercent = 50;
        one.link(3, "", "").lastHeard(3, 2_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aSlowNetworkIsReportedEvenIfTheMemberHasTheUncommittedEntry() {
        one.committed = one.applied = two.committed = two.applied = 100;
        one.match(1, 100).match(2, 100).connectMillis = 300;
        one.link(3, "", "");
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aFirewallThatDropsOnlyNewConnectionsIsNotASlowNetwork() {
        one.connectMillis = Link.CONNECT_MILLIS_MAX;
        one.link(3, "", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEER_PORT_SILENT);
        one.lags = List.of(new Evidence.Lag(3, 20, 2_000, false, 2_000));
        assertThat(newest().first().code()).as("the existing connection is slow, too").isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void aCutThatOneMemberHasOnlyBegunToNoticeIsNotAClosedPort() {
        two.connectMillis = Link.CONNECT_MILLIS_MAX;
        two.link(3, "", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEER_PORT_SILENT);
        three.timeouts = 1;
        three.link(2, "", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.PARTITION);
    }

    @Test
    void aMemberThatHasJustStartedIsNotBlamedOnAFirewall() {
        three.uptimeMillis = 800;
        one.link(3, "connection_refused", "").match(3, 100).lastHeard(3, 9_000);
        two.link(3, "connection_refused", "");
        three.lastHeard(1, 60_000);
        assertThat(newest().causes()).extracting(Cause::sentence).containsExactly("member 3 started 800 ms ago and is still connecting");
    }

    @Test
    void aHandshakeThatAFollowerRejectsIsNotAClosedPort() {
        two.link(3, "wrong_version", "it answered 409");
        assertThat(newest().first().code()).isEqualTo(CauseCode.HANDSHAKE_REFUSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"unsupported_release", "wrong_version", "malformed"})
    void anUnsupportedReleaseNeedsAStopOfAllMembers(String cause) {
        one.link(3, cause, "").match(3, 100).lastHeard(3, 9_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.HANDSHAKE_REFUSED);
        assertThat(newest().first().next()).endsWith("stop all members, and start the new release on each");
    }

    @Test
    void aNameThatOnlyOneMemberCannotResolveIsThatMembersProblem() {
        three.link(1, "unknown_host", "peer1").link(2, "unknown_host", "peer2");
        one.lastHeard(3, 60_000);
        assertThat(newest().first().member()).isEqualTo(3);
        assertThat(newest().first().sentence()).isEqualTo("member 3 cannot resolve the host name in member 1's peer URL http://peer1");
        assertThat(newest().first().next()).contains("DNS");
    }

    @Test
    void aConnectionThatBrokeAMomentAgoIsNotAClosedPort() {
        two.linkSinceMillis = 28;
        two.link(3, "connection_broken", "the connection was closed");
        assertThat(newest().healthy()).isTrue();
        two.linkSinceMillis = 1_000;
        two.link(3, "connection_broken", "the connection was closed");
        assertThat(newest().first().code()).as("reconnecting fails").isEqualTo(CauseCode.PEER_PORT_SILENT);
    }

    @Test
    void aMemberWhoseOutgoingConnectionsAreRejectedIsBlamedInsteadOfTheOtherPorts() {
        three.link(1, "connection_refused", "").link(2, "connection_refused", "");
        one.lastHeard(3, 50_000);
        assertThat(newest().first().sentence()).isEqualTo("member 3 cannot connect to any other member, although they can connect to it");
    }

    @Test
    void packetLossIsAttributedToTheMemberThatAllLossyLinksShare() {
        one.lossPercent = three.lossPercent = 15;
        one.link(2, "", "");
        three.link(1, "", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
        assertThat(newest().first().member()).isEqualTo(1);
    }

    @Test
    void aPortThatAcceptsConnectionsIsNotBlamedForMissingMessages() {
        one.link(3, "silent", "nothing received for 3000 ms").lastHeard(3, 3_100);
        assertThat(newest().first().sentence())
                .isEqualTo("messages from member 3 do not reach member 1, while messages in the other direction arrive");
    }

    @Test
    void aProxyThatClosesEveryConnectionIsNotAPartition() {
        one.breaks = 6;
        one.linkSinceMillis = 35;
        one.link(3, "connection_broken", "the connection was closed").lastHeard(3, 1_000);
        three.lastHeard(1, 6_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.PEER_PORT_SILENT);
        assertThat(newest().first().member()).isEqualTo(3);
    }

    @Test
    void aPortThatDoesNotAnswerAThirdMemberExplainsWhyTheLeadersMessagesAreLost() {
        three.lastHeard(1, 6_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.ONE_WAY);
        two.link(3, "connection_broken", "the connection was closed");
        assertThat(newest().causes()).extracting(Cause::code).containsOnly(CauseCode.PEER_PORT_SILENT);
        one.linkSinceMillis = 114;
        one.link(3, "connection_broken", "the connection was closed");
        assertThat(newest().causes()).extracting(Cause::code).as("while the leader reconnects").containsOnly(CauseCode.PEER_PORT_SILENT);
        assertThat(newest().first().member()).isEqualTo(3);
    }

    @Test
    void membersThatKeepReconnectingAreNotCutOff() {
        for (EvidenceBuilder member : List.of(one, three)) {
            member.connectMillis = 1;
            member.breaks = 1;
            member.linkSinceMillis = 2_000;
        }
        one.link(3, "", "").lastHeard(3, 1_500).match(3, 0);
        three.link(1, "", "").lastHeard(1, 1_500);
        assertThat(first(new WhyQuestion.Newest(), List.of(), one, two, three).next()).contains("MTU");

        one.timeouts = 1;
        one.link(3, "", "");
        assertThat(first(new WhyQuestion.Newest(), List.of(), one, two, three).code()).isEqualTo(CauseCode.PARTITION);
    }

    @Test
    void anElectionBetweenTheMembersAnswersIsNotANetworkProblem() {
        three.lastHeard(1, 2_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.ONE_WAY);
        three.term = 4;
        three.lead = 2;
        assertThat(newest().healthy()).isTrue();
    }

    @Test
    void aMemberThatIsStartingDoesNotKnowTheOthersYet() {
        one.link(3, "unknown_member", "").match(3, 100).lastHeard(3, 2_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.HANDSHAKE_REFUSED);
        three.uptimeMillis = 500;
        assertThat(newest().causes()).extracting(Cause::code).containsOnly(CauseCode.BEHIND);
        one.lead = 0;
        List<SilentMember> silent = List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.NO_ANSWER));
        one.link(2, "connection_refused", "").lastHeard(2, 60_000).lastHeard(3, 60_000);
        assertThat(why(new WhyQuestion.Newest(), silent, one).causes()).extracting(Cause::code).as("before it answers clients")
                .contains(CauseCode.BEHIND).doesNotContain(CauseCode.QUORUM_LOST, CauseCode.HANDSHAKE_REFUSED);
    }
}
