package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingMembersTest {
    private static SilentMember silent(long id, String detail) {
        return new SilentMember(id, "http://client" + id, SilentMember.FailureKind.NO_ANSWER, detail);
    }

    private static Diagnosis with(Cause... causes) {
        return new Diagnosis(0, "no leader", false, List.of(), List.of(), List.of(causes), List.of());
    }

    @Test
    void aWaitingMemberGivesItsOwnReason() {
        Diagnosis diagnosis = WaitingMembers.addTo(with(Cause.of(CauseCode.UNREACHABLE, 2, "member 2 is unreachable", "")),
                List.of(silent(2, "repair_waiting: the limit is reached")), true);
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.REPAIR_WAITING);
        assertThat(diagnosis.first().member()).isEqualTo(2);
        assertThat(diagnosis.first().toString()).contains("the limit is reached");
    }

    @Test
    void theExplanationCountsAndNotTheWordsOfTheDetail() {
        SilentMember member = new SilentMember(0, "http://client1", SilentMember.FailureKind.OTHER, "importing: other words",
                WaitingMembers.explanation("repair_waiting", "no data"));
        Cause cause = WaitingMembers.alone(List.of(member)).first();
        assertThat(cause.code()).isEqualTo(CauseCode.REPAIR_WAITING);
        assertThat(cause.sentence()).isEqualTo("no data");
    }

    @Test
    void anOldBundleGivesTheSameExplanation() throws Exception {
        String json = "{\"id\":2,\"url\":\"https://client2\",\"how\":\"TLS\",\"detail\":\"unknown authority; pass --cacert\"}";
        SilentMember member = ApiJson.lenient().readValue(json, SilentMember.class);
        assertThat(member.explanation())
                .isEqualTo(new SilentMember.Explanation(CauseCode.CLIENT_REFUSED, "unknown authority", "pass --cacert"));
        assertThat(ApiJson.lenient().readValue(ApiJson.lenient().writeValueAsString(member), SilentMember.class)).isEqualTo(member);
        assertThat(ApiJson.lenient().writeValueAsString(silent(2, "no_leader: try again"))).doesNotContain("explanation");
    }

    @Test
    void anImportComesBeforeTheMembersThatWaitForIt() {
        assertThat(WaitingMembers.isWaiting("importing")).isTrue();
        Diagnosis diagnosis = WaitingMembers.alone(List.of(silent(2, "repair_waiting: no data"), silent(1, "importing: 5 of 9 MiB")));
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.IMPORTING, CauseCode.REPAIR_WAITING);
        assertThat(diagnosis.headline()).isEqualTo("5 of 9 MiB");
    }

    @Test
    void aLostMajorityIsReportedOnceAndOnlyWithoutALeader() {
        List<SilentMember> lost = List.of(silent(2, "majority_lost: 2 of 3"), silent(3, "majority_lost: 2 of 3"));
        Diagnosis isolated = with(Cause.of(CauseCode.ISOLATED, 0, "no majority is reachable", ""));
        assertThat(WaitingMembers.addTo(isolated, lost, false).causes()).extracting(Cause::code).containsExactly(CauseCode.MAJORITY_LOST);
        assertThat(WaitingMembers.addTo(isolated, lost, true)).isEqualTo(isolated);
        assertThat(WaitingMembers.alone(lost).causes()).extracting(Cause::code).containsExactly(CauseCode.MAJORITY_LOST);
    }
}
