package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.Link;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Clusters without a leader.
class ElectionReasonsTest extends ThreeMembers {
    @Test
    void aFailedLeaderIsNotReportedAsLeader() {
        two.linkSinceMillis = three.linkSinceMillis = 0;
        two.lastHeard(1, 600);
        three.link(1, "connection_refused", "");
        List<SilentMember> silent = List.of(silent(1, SilentMember.FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), silent, two, three).answer()).isEqualTo("the leader did not answer, and may have stopped");
        two.link(1, "connection_refused", "");
        assertThat(why(new WhyQuestion.Newest(), silent, two, three).answer()).startsWith("there is no leader");
    }

    /// A leader without enough CPU sends its heartbeats late, but its followers keep it and entries are committed.
    @Test
    void aLateLeaderIsNotReportedAsMissing() {
        two.lastHeard(1, 600);
        three.lastHeard(1, 600);
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.NO_ANSWER)), two, three);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
        assertThat(diagnosis.answer()).isEqualTo("the leader did not answer, and may have stopped");
    }

    @Test
    void anIsolatedMemberDoesNotProveThatTheQuorumIsLost() {
        three.lead = 0;
        three.link(1, "no_answer", "").link(2, "no_answer", "").lastHeard(1, 60_000).lastHeard(2, 60_000);
        // loopback addresses lead to this machine, where another process or none may listen
        for (SilentMember.FailureKind how : List.of(SilentMember.FailureKind.UNREACHABLE, SilentMember.FailureKind.REFUSED)) {
            Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, how), silent(2, how)), three);
            assertThat(diagnosis.first().code()).isEqualTo(CauseCode.ISOLATED);
            assertThat(diagnosis.first().sentence()).isEqualTo(
                    "no majority is reachable from here: needs 2 of {1,2,3}; has {3}; "
                            + "members 1 and 2 may be running with a leader of their own");
            assertThat(diagnosis.answer()).isEqualTo("the members that answered do not know of a leader");
        }
        three.link(1, "connection_refused", "").link(2, "connection_refused", "");
        Diagnosis unconfirmed = why(new WhyQuestion.Newest(),
                List.of(silent(1, SilentMember.FailureKind.REFUSED), silent(2, SilentMember.FailureKind.REFUSED)), three);
        assertThat(unconfirmed.answer()).startsWith("the only member that answered does not know of a leader");
        Cause refused = unconfirmed.first();
        assertThat(refused.sentence()).startsWith("too few voters seem to be running");
        assertThat(refused.code()).isEqualTo(CauseCode.QUORUM_LOST);
        assertThat(refused.next()).startsWith("only one member answered, so confirm this on the other machines");
    }

    /// A member that accepts connections without answering may run, and only lack file descriptors.
    @Test
    void aSilentMemberIsDownOnlyIfAnotherMemberReachesItsMachine() {
        List<SilentMember> silent = List.of(silent(1, SilentMember.FailureKind.NO_ANSWER), silent(2, SilentMember.FailureKind.NO_ANSWER));
        three.lead = 0;
        three.lastHeard(1, 60_000).lastHeard(2, 60_000);
        three.link(1, "no_answer", "").link(2, "no_answer", "");
        assertThat(why(new WhyQuestion.Newest(), silent, three).first().code()).isEqualTo(CauseCode.QUORUM_LOST);
        three.connectMillis = Link.CONNECT_MILLIS_MAX;
        three.link(1, "no_answer", "").link(2, "no_answer", "");
        assertThat(why(new WhyQuestion.Newest(), silent, three).first().code()).isEqualTo(CauseCode.ISOLATED);
        three.connectMillis = -1;
        three.link(1, "no_answer", "").link(2, "no_answer", "");
        assertThat(why(new WhyQuestion.Newest(), silent, three).first().code()).as("not measured yet").isEqualTo(CauseCode.ISOLATED);
    }

    @Test
    void votersAreKnownFromTheMemberListOfABusyMember() {
        two.lead = 0;
        two.loopAnswers = false;
        Diagnosis diagnosis = why(new WhyQuestion.Newest(),
                List.of(silent(1, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.REFUSED)),
                two.lastHeard(1, 60_000).lastHeard(3, 60_000));
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.QUORUM_LOST);
        assertThat(diagnosis.quorum()).containsExactly("needs 2 of {1,2,3}; has {2}");
    }

    @Test
    void aLeaderWithoutAMajorityIsNotTheLeader() {
        two.term = 6;
        two.lead = 0;
        assertThat(newest().answer()).startsWith("entry 120, the newest,");
        three.term = 6;
        three.lead = 0;
        assertThat(newest().answer()).startsWith("there is no leader");
    }

    /// Member 2 stopped, and member 3 was paused a moment later: member 1 does not know yet that member 3 is silent.
    @Test
    void aPausedMemberThatWasHeardRecentlyIsNotReportedAsPartitioned() {
        one.lead = 0;
        one.link(2, "connection_refused", "").lastHeard(2, 60_000).lastHeard(3, 500);
        List<SilentMember> silent = List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.NO_ANSWER));
        assertThat(why(new WhyQuestion.Newest(), silent, one).first().code()).isEqualTo(CauseCode.ELECTION_RUNNING);
        one.lastHeard(3, 1_100);
        assertThat(why(new WhyQuestion.Newest(), silent, one).first().code()).isEqualTo(CauseCode.QUORUM_LOST);
    }

    @Test
    void aMemberThatReceivesNoLargePacketsIsNamedWithoutALeader() {
        one.lead = three.lead = 0;
        one.link(2, "connection_refused", "").lastHeard(2, 60_000).link(3, "no_answer", "the peer accepted no data for 5000 ms");
        three.link(2, "connection_refused", "").lastHeard(2, 60_000).lastHeard(1, 60_000);
        one.lastHeard(3, 60_000);
        Cause cause = why(new WhyQuestion.Newest(), List.of(silent(2, SilentMember.FailureKind.REFUSED)), one, three).first();
        assertThat(cause.sentence()).isEqualTo("member 1 can connect to member 3, but its messages do not arrive");
        assertThat(cause.member()).isEqualTo(3);
    }

    @Test
    void rejectedHandshakesExplainWhyThereIsNoLeader() {
        one.lead = three.lead = 0;
        one.link(2, "connection_refused", "").lastHeard(2, 60_000).link(3, "wrong_version", "").lastHeard(3, 60_000);
        three.link(2, "connection_refused", "").lastHeard(2, 60_000).link(1, "wrong_version", "").lastHeard(1, 60_000);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(2, SilentMember.FailureKind.REFUSED)), one, three).first().code())
                .isEqualTo(CauseCode.HANDSHAKE_REFUSED);
    }

    @Test
    void aSlowNetworkOrDiskExplainsWhyNoElectionSucceeds() {
        one.lead = two.lead = three.lead = 0;
        one.connectMillis = 1_500;
        one.link(2, "", "").link(3, "", "");
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
        two.slowSyncMillis = 3_000;
        assertThat(newest().first().code()).isEqualTo(CauseCode.DISK_STALLED);
    }

    @Test
    void membersThatStillSendMessagesDoNotCountAsDown() {
        one.lead = 0;
        one.link(2, "connection_refused", "").link(3, "connection_refused", "").lastHeard(2, 1_200).lastHeard(3, 1_200);
        List<SilentMember> silent = List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), silent, one).causes()).extracting(Cause::code).containsOnly(CauseCode.PEER_PORT_SILENT);
    }

    @Test
    void oneUnreachableMemberCannotHaveALeaderOfItsOwn() {
        three.lead = 0;
        three.connectMillis = Link.CONNECT_MILLIS_MAX;
        three.link(1, "no_answer", "").link(2, "connection_refused", "").lastHeard(1, 60_000).lastHeard(2, 60_000);
        List<SilentMember> silent = List.of(silent(1, SilentMember.FailureKind.UNREACHABLE), silent(2, SilentMember.FailureKind.REFUSED));
        Cause cause = why(new WhyQuestion.Newest(), silent, three).first();
        assertThat(cause.code()).isEqualTo(CauseCode.QUORUM_LOST);
        assertThat(cause.sentence()).isEqualTo("too few voters are running and reachable: needs 2 of {1,2,3}; has {3}");
    }

    @Test
    void noSingleMemberIsBlamedIfAllPeerPortsRefuseConnections() {
        for (EvidenceBuilder member : List.of(one, two, three)) {
            member.lead = 0;
            LongStream.rangeClosed(1, 3).filter(id -> id != member.evidence().id())
                    .forEach(id -> member.link(id, "connection_refused", "").lastHeard(id, 60_000));
        }
        assertThat(newest().first().sentence()).isEqualTo("all voters are running, but refuse connections at their peer URLs");
        assertThat(newest().first().member()).isZero();
    }

    @Test
    void aTermThatHadALeaderHasNoSplitVote() {
        two.lead = three.lead = 0;
        two.vote = 1;
        three.vote = 3;
        List<SilentMember> silent = List.of(silent(1, SilentMember.FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), silent, two, three).causes()).extracting(Cause::code).doesNotContain(CauseCode.SPLIT_VOTE);
        two.lastTerm = three.lastTerm = 4;
        assertThat(why(new WhyQuestion.Newest(), silent, two, three).causes()).extracting(Cause::code).contains(CauseCode.SPLIT_VOTE);
    }
}
