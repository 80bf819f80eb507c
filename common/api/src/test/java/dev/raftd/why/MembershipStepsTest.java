package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence.Exit;
import dev.raftd.api.Member;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.Why.WhyQuestion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each step leads to the next one, and none is a command that the cluster would refuse.
final class MembershipStepsTest extends ThreeMembers {
    private static final String START = "is: raftd start --id 4 --join http://peer1 --listen-peer http://peer4";

    private final List<SilentMember> absent = new ArrayList<>();

    @BeforeEach
    void useIdsUpToSix() {
        one.unusedId = 7;
    }

    private Diagnosis diagnose() {
        return absent.stream().anyMatch(member -> member.id() == 3)
                ? why(new WhyQuestion.Newest(), absent, one, two)
                : why(new WhyQuestion.Newest(), absent, one, two, three);
    }

    private void ends(long id, int status, String code) {
        one.exit = code.isEmpty() ? null : new Exit(status, code, "replace the member: raftctl members replace", 900);
        one.link(id, "connection_refused", "").match(id, 0).lastHeard(id, 60_000);
        one.exit = null;
        absent.add(silent(id, FailureKind.REFUSED));
    }

    /// @param replaces 0 for an addition
    private void addFour(long replaces, String peerUrl, @Nullable String clientUrl) {
        for (EvidenceBuilder member : List.of(one, two, three)) {
            member.learners = List.of(4L);
            member.eachMember = m -> m.id() == 4
                    ? new Member(4, peerUrl, clientUrl, true, false, new PendingRole(PendingRole.VOTER, replaces, 0, null), null, null)
                    : new Member(m.id(), m.peerUrl(), m.clientUrl(), false, m.leader(),
                            m.id() == replaces ? new PendingRole(PendingRole.REMOVED, 0, 4, null) : null, null, null);
        }
    }

    private void addFourWithoutStart(long replaces, String peerUrl) {
        addFour(replaces, peerUrl, null);
        one.link(4, "connection_refused", "");
        absent.add(new SilentMember(4, null, FailureKind.NO_URL, "it has no client URL"));
    }

    private void threeRaises(String code) {
        three.alarms = List.of(new Alarm(code, "it is broken", "stop it, and run raftctl members replace", null, null));
    }

    private void assertAdvisesTheStart() {
        Diagnosis diagnosis = diagnose();
        assertThat(diagnosis.first().next()).contains("start member 4", "--data-dir", START);
        assertThat(diagnosis.causes()).allSatisfy(cause -> assertThat(cause.sentence() + cause.next()).doesNotContain("members replace"));
    }

    @ParameterizedTest
    @CsvSource({"76,data_missing", "76,data_rolled_back", "78,corrupt"})
    void theReplacementHasTheIdsAndTheUrl(int status, String code) {
        ends(3, status, code);
        assertThat(diagnose().first().next()).endsWith("'raftctl members replace 3 7=http://peer3'");
    }

    @Test
    void noIdIsGuessedIfABundleLacksIt() {
        one.unusedId = 0;
        ends(3, 76, "data_missing");
        assertThat(diagnose().first().next()).contains("'raftctl members replace 3 NEW=http://peer3'", "never used");
    }

    @ParameterizedTest
    @CsvSource({"76,data_missing", "78,corrupt", "74,io", "0,stopped", "0,''"})
    void afterTheReplacementOfAnAbsentMemberTheNewOneStarts(int status, String code) {
        ends(3, status, code);
        CauseCode before = diagnose().first().code();
        addFourWithoutStart(3, "http://peer4");
        assertAdvisesTheStart();
        assertThat(diagnose().first().code()).isEqualTo(before);
    }

    @Test
    void missingEntriesLeadToTheReplacementAndThenToTheStart() {
        threeRaises("entries_missing");
        assertThat(diagnose().first().next()).contains("stop member 3", "'raftctl members replace 3 7=http://peer3'");
        addFourWithoutStart(3, "http://peer4");
        assertAdvisesTheStart();
    }

    @Test
    void theAlarmsAboutADifferentStoreFollowTheReplacement() {
        threeRaises("state_differs");
        three.notServingReason = "state_differs";
        one.alarms = two.alarms = three.alarms;
        addFourWithoutStart(3, "http://peer4");
        assertAdvisesTheStart();
        ends(3, 0, "stopped");
        assertAdvisesTheStart();
    }

    @Test
    void aPredecessorAtTheSameUrlStopsFirst() {
        addFourWithoutStart(3, "http://peer3");
        one.link(4, "wrong_receiver", "it answered 409");
        assertThat(diagnose().first().next()).startsWith("stop member 3, which has the same peer URL; then start member 4");
    }

    @Test
    void anAddedMemberStartsAlsoWhileAnotherIsDown() {
        addFourWithoutStart(0, "http://peer4");
        assertAdvisesTheStart();
        assertThat(diagnose().first().next()).contains("'raftctl members remove 4'");
        ends(3, 0, "");
        assertAdvisesTheStart();
        assertThat(diagnose().first().next()).startsWith("start the member");
    }

    @Test
    void aNetworkFaultOfTheNewMemberKeepsItsStep() {
        addFourWithoutStart(0, "http://peer4");
        one.link(4, "unknown_host", "");
        assertThat(diagnose().first().next()).contains("DNS", START);
    }

    @Test
    void aNewMemberThatRunsIsNotStartedAgain() {
        ends(3, 76, "data_missing");
        addFour(3, "http://peer4", "http://client4");
        one.link(4, "", "").lastHeard(4, 0).match(4, EvidenceBuilder.LAST);
        assertThat(diagnose().first().next()).contains("member 4").doesNotContain("raftd start", "members replace");
    }

    @Test
    void aBrokenLearnerIsRemovedBecauseOnlyVotersAreReplaced() {
        addFour(3, "http://peer4", "http://client4");
        ends(4, 76, "data_missing");
        assertThat(diagnose().first().next()).endsWith("'raftctl members remove 4', then 'raftctl members replace 3 7=http://peer4'");
    }

    @Test
    void aFounderThatHasNotStartedDoesNotJoin() {
        one.neverStarted = two.neverStarted = 3;
        ends(3, 0, "");
        one.heard.removeIf(heard -> heard.peer() == 3);
        two.heard.removeIf(heard -> heard.peer() == 3);
        assertThat(diagnose().first().next()).doesNotContain("--join");
    }

    @Test
    void withoutALeaderTheOldVoterIsStillNeeded() {
        ends(3, 0, "stopped");
        addFourWithoutStart(3, "http://peer4");
        one.lead = 0;
        absent.add(silent(2, FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), absent, one).causes()).filteredOn(cause -> cause.member() == 3).singleElement()
                .satisfies(cause -> assertThat(cause.next()).startsWith("start the member"));
    }
}
