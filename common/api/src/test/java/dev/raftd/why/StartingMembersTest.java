package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that have not started yet, that wait, or whose start has failed.
class StartingMembersTest extends ThreeMembers {
    private static SilentMember withoutUrl(long id) {
        return new SilentMember(id, null, FailureKind.NO_URL, "it has not announced a client URL");
    }

    private Diagnosis alone(String linkCause, String detail) {
        one.lead = 0;
        one.heard.clear();
        one.link(2, linkCause, detail).link(3, linkCause, detail);
        return why(new WhyQuestion.Newest(), List.of(withoutUrl(2), withoutUrl(3)), one);
    }

    @ParameterizedTest
    @ValueSource(strings = {"connection_refused", "no_answer", "unknown_host"})
    void theFirstMemberOfANewClusterIsToldToStartTheOthers(String linkCause) {
        one.isNew = true;
        Diagnosis diagnosis = alone(linkCause, "");
        assertThat(diagnosis.first().next()).startsWith("start the other members (http://peer2, http://peer3)");
        assertThat(diagnosis.causes()).extracting(Cause::next).noneMatch(next -> next.matches(".*(change nothing|members remove).*"));
    }

    @Test
    void aClusterThatHasHadALeaderIsNotNew() {
        assertThat(alone("no_answer", "").first().code()).isEqualTo(CauseCode.ISOLATED);
    }

    @Test
    void entriesThatAreNotAppliedMayStemFromALeader() {
        one.isNew = true;
        one.applied = 3;
        one.committed = 3;
        assertThat(alone("no_answer", "").first().code()).isEqualTo(CauseCode.ISOLATED);
    }

    @Test
    void votersThatWaitComeBeforeTheQuorumThatTheyCost() {
        assertThat(alone("repair_waiting", "it waits for the old cluster").causes()).extracting(Cause::code)
                .containsExactly(CauseCode.REPAIR_WAITING, CauseCode.REPAIR_WAITING, CauseCode.QUORUM_LOST);
    }

    @Test
    void aMemberWithoutAClientUrlGivesItsReasonOnceThroughItsPeers() {
        one.link(3, "repair_waiting", "its token differs").lastHeard(3, 60_000).match(3, 0);
        SilentMember endpoint = new SilentMember(0, "http://new", FailureKind.OTHER, "",
                WaitingMembers.explanation("repair_waiting", "its token differs"));
        for (List<SilentMember> silent : List.of(List.of(withoutUrl(3)), List.of(withoutUrl(3), endpoint))) {
            Diagnosis diagnosis = why(new WhyQuestion.Newest(), silent, one, two);
            assertThat(diagnosis.causes()).extracting(Cause::sentence).containsExactly("its token differs");
            assertThat(diagnosis.first().member()).isEqualTo(3);
        }
    }

    @Test
    void aWaitingEndpointThatTheClusterDoesNotKnowIsReported() {
        SilentMember endpoint = new SilentMember(0, "http://new", FailureKind.OTHER, "",
                WaitingMembers.explanation("repair_waiting", "it was removed"));
        assertThat(why(new WhyQuestion.Newest(), List.of(endpoint), one, two, three).first().sentence()).isEqualTo("it was removed");
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSED", "UNREACHABLE", "NO_URL"})
    void aFailedStartComesBeforeAGuessAboutTheNetwork(FailureKind how) {
        one.exit = new Evidence.Exit(76, "set_aside", "it holds only data that was set aside", 2_000);
        one.link(3, "connection_refused", "").path(3, new Evidence.PathEvidence(1, 5, null, null)).lastHeard(3, 60_000).match(3, 0);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, how)), one, two).first().sentence()).contains("was set aside");
    }

    @Test
    void aFailedStartComesBeforeAGuessAboutThePort() {
        one.learners = List.of(4L);
        one.clientPort = ":2379";
        one.link(new Evidence.Link(4, "http://peer4:2379", false, 9_000, 0, "connection_refused", "", 0, 100, -1, 1,
                Evidence.PacketLoss.NONE, null, new Evidence.Exit(69, "address_in_use", "port 2379 is in use", 2_000), null, 0,
                Evidence.PathEvidence.UNKNOWN));
        assertThat(why(new WhyQuestion.Newest(), List.of(withoutUrl(4)), one, two, three).first().sentence()).contains("2379 is in use");
    }
}
