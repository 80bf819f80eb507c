package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Lag;
import dev.raftd.api.Member;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.api.Placement.Availability;
import dev.raftd.api.Placement;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.StopAnswer.StopVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MarginTest extends ThreeMembers {
    private final List<EvidenceBuilder> answering = new ArrayList<>(List.of(one, two, three));
    private final List<SilentMember> silent = new ArrayList<>();

    private Margin margin() {
        return Margin.of(new ClusterEvidence(answering.stream().map(EvidenceBuilder::evidence).toList(), silent));
    }

    private StopAnswer stop(long... ids) {
        return margin().canStop(LongStream.of(ids).boxed().toList());
    }

    private void kill(long id) {
        answering.removeIf(member -> member.evidence().id() == id);
        answering.forEach(member -> member.link(id, "connection_refused", ""));
        silent.add(silent(id, FailureKind.REFUSED));
    }

    /// Adds members 4 and 5, which are in neither list of the configuration yet.
    private void addTwoMembers() {
        answering.addAll(List.of(new EvidenceBuilder(4), new EvidenceBuilder(5)));
        answering.forEach(member -> LongStream.of(4, 5).forEach(id -> member.link(id, "", "").lastHeard(id, 0).match(id, member.last)));
    }

    @Test
    void anyOneOfThreeHealthyMembersCanStop() {
        assertThat(margin().failuresTolerated()).isEqualTo(1);
        assertThat(LongStream.of(1, 2, 3)).allMatch(id -> stop(id).allowsStop());
        assertThat(stop(1).sentence()).isEqualTo("member 1 can stop; one more failure stops writes meanwhile");
        assertThat(stop(2, 2).allowsStop()).isTrue();
    }

    @Test
    void waitingNeverHelpsIfTheOthersAreTooFew() {
        assertThat(stop(2, 3).verdict()).isEqualTo(StopVerdict.NEVER);
        assertThat(stop(2, 3).sentence())
                .isEqualTo("members 2 and 3 cannot stop without an outage: a quorum needs 2 of the voters {1,2,3}");
        answering.forEach(member -> member.voters = List.of(1L));
        assertThat(margin().failuresTolerated()).isZero();
        assertThat(stop(1).sentence()).isEqualTo("member 1 cannot stop without an outage: the cluster has only one voter");
    }

    @Test
    void onlyTheMemberThatIsDownCanStop() {
        kill(3);
        assertThat(margin().failuresTolerated()).isZero();
        assertThat(stop(3).allowsStop()).isTrue();
        assertThat(stop(2).verdict()).isEqualTo(StopVerdict.NOT_NOW);
        assertThat(stop(2).sentence()).isEqualTo("member 2 cannot stop now: member 3 is down");
    }

    @Test
    void aMemberThatTheLeaderDoesNotHearIsAbsent() {
        one.lastHeard(3, 1_001);
        assertThat(stop(2).sentence()).endsWith("member 3 does not respond to the leader");
    }

    @ParameterizedTest
    @CsvSource({"StateReplicate, 0, 9000,", "StateReplicate, 1040, 9000,", "StateReplicate, 1990, 9000, member 3 lags by 90000 entries",
            "StateReplicate, -1, 9000, member 3 lags by 90000 entries",
            "StateReplicate, 1000, 400, 'member 3 is catching up, and lacks 90000 entries'",
            "StateProbe, 0, 9000, 'member 3 is catching up, and lacks 90000 entries'",
            "StateSnapshot, 0, 9000, member 3 is catching up from a snapshot"})
    void missingEntriesCountByTheirAge(String state, long ageMillis, long connectedMillis, String absence) {
        one.last = 200_000;
        one.committed = 100_000;
        one.state = state;
        one.linkSinceMillis = connectedMillis;
        one.match(1, 200_000).match(2, 100_000).match(3, 10_000).link(3, "", "").lastHeard(3, 600);
        one.lags = List.of(new Lag(2, 100_000, 1, true, 4_000), new Lag(3, 190_000, 1, true, ageMillis));
        assertThat(margin().absent().stream().map(Absence::sentence).toList()).isEqualTo(absence == null ? List.of() : List.of(absence));
        assertThat(stop(2).allowsStop()).isEqualTo(absence == null);
    }

    @ParameterizedTest
    @CsvSource({"shutting_down, member 3 is stopping", "directory_lost, member 3 refuses requests (directory_lost)"})
    void aMemberThatRefusesRequestsIsAbsent(String code, String sentence) {
        three.notServingReason = code;
        assertThat(stop(2).obstacles()).containsExactly(new Absence(3, Absence.AbsenceReason.FAULTY, sentence));
    }

    @Test
    void aMemberThatCannotAcknowledgeIsAbsentEvenIfItLacksNothing() {
        three.writer = new Evidence.Writer(true, 0, 0, 0, three.writer.syncs(), null);
        assertThat(stop(2).sentence()).endsWith("member 3 has a full disk");
        three.writer = new Evidence.Writer(false, 0, 0, 2_000, three.writer.syncs(), null);
        assertThat(stop(2).sentence()).endsWith("member 3 has been waiting for its disk for 2 s");
        three.loop = new Evidence.Loop(0, false, 3_000, 0, 0, -1);
        assertThat(stop(2).sentence()).endsWith("member 3 has been stuck for 3 s");
    }

    @Test
    void aDrainedMemberIsAbsentButStillAcknowledges() {
        assertThat(margin().withDrained(Set.of(3L)).canStop(List.of(2L)).sentence()).endsWith("member 3 is drained");
        assertThat(margin().withDrained(Set.of(3L)).canStop(List.of(3L)).allowsStop()).isTrue();
        assertThat(margin().withDrained(Set.of(2L, 3L)).failuresTolerated()).isZero();
        kill(2);
        kill(3);
        assertThat(margin().failuresTolerated()).isEqualTo(-1);
    }

    @Test
    void aVoterThatOnlyTheLeaderHearsCountsForTheMarginButAllowsNoStop() {
        answering.removeIf(member -> member.evidence().id() == 3);
        silent.add(silent(3, FailureKind.UNREACHABLE));
        assertThat(margin().failuresTolerated()).isEqualTo(1);
        assertThat(stop(3).allowsStop()).isTrue();
        assertThat(stop(2).verdict()).isEqualTo(StopVerdict.UNKNOWN);
        assertThat(stop(2).sentence()).isEqualTo("cannot tell whether member 2 can stop: member 3 did not report its state");
    }

    @Test
    void nothingCanStopWithoutTheLeadersEvidence() {
        one.loopAnswers = false;
        assertThat(margin().isKnown()).isFalse();
        assertThat(stop(1).verdict()).isEqualTo(StopVerdict.UNKNOWN);
        one.loopAnswers = true;
        answering.forEach(member -> member.lead = 0);
        assertThat(stop(1).sentence()).isEqualTo("member 1 cannot stop now: there is no leader");
    }

    @Test
    void aDivergedMemberAllowsNoOtherStopButKeepsTheWritesGoing() {
        three.notServingReason = "state_differs";
        assertThat(stop(2).obstacles())
                .containsExactly(new Absence(3, Absence.AbsenceReason.DIVERGED, "member 3 has a store that differs"));
        kill(2);
        assertThat(margin().failuresTolerated()).isZero();
    }

    @Test
    void anOpenStreamBetweenFollowersCountsOnlyWhileTheProbesPass() {
        Evidence.Descriptors files = new Evidence.Descriptors(10, 1_000);
        two.path(3, new Evidence.PathEvidence(600, 0, null, new Evidence.DescriptorsReport(files, 3_500)));
        assertThat(stop(1).allowsStop()).as("a distant follower").isTrue();
        two.path(3, new Evidence.PathEvidence(1, 0, null, new Evidence.DescriptorsReport(files, 3_500)));
        assertThat(stop(1).allowsStop()).isFalse();
        two.timeouts = 1;
        two.link(3, "", "");
        assertThat(stop(1).allowsStop()).isFalse();
        assertThat(Margin.of(new ClusterEvidence(List.of(two.evidence()), List.of())).whyQuorumNeeds(2))
                .contains("member 3 is unreachable");
    }

    @Test
    void theLeaderCannotStopIfItsFollowersDoNotReachEachOther() {
        two.link(3, "no_answer", "");
        assertThat(stop(2).allowsStop()).isTrue();
        assertThat(stop(1).sentence()).isEqualTo("member 1 cannot stop now: members 2 and 3 are not connected to each other");
    }

    @Test
    void bothHalvesOfAJointConfigurationNeedAQuorum() {
        addTwoMembers();
        answering.forEach(member -> member.votersOutgoing = List.of(1L, 4L, 5L));
        assertThat(stop(2, 4).allowsStop()).isTrue();
        kill(5);
        assertThat(margin().failuresTolerated()).isZero();
        assertThat(stop(2).allowsStop()).isTrue();
        assertThat(stop(4).verdict()).isEqualTo(StopVerdict.NOT_NOW);
    }

    @Test
    void learnersNeitherCountNorAreInTheWay() {
        addTwoMembers();
        answering.forEach(member -> member.learners = List.of(4L, 5L));
        kill(5);
        assertThat(margin().failuresTolerated()).isEqualTo(1);
        assertThat(stop(2, 4, 5).allowsStop()).isTrue();
        kill(3);
        assertThat(stop(4).allowsStop()).isTrue();
        assertThat(stop(2).allowsStop()).isFalse();
    }

    @Test
    void aLearnerCannotStopIfTheQuorumNeedsItAfterItsPromotion() {
        addTwoMembers();
        answering.forEach(member -> member.learners = List.of(4L, 5L));
        one.eachMember = m -> m.id() != 4
                ? m
                : new Member(4, m.peerUrl(), null, true, false, new PendingRole(PendingRole.VOTER, 0, 0, null), null, List.of());
        assertThat(stop(4).allowsStop()).isTrue();
        kill(3);
        assertThat(stop(4).sentence()).endsWith("member 4 is about to become a voter that the quorum needs");
    }

    private void place(String... zones) {
        List<Placement> all = IntStream.range(0, zones.length).mapToObj(i -> new Placement(i + 1, 0, zones[i], 1, Availability.READY))
                .toList();
        answering.forEach(member -> member.placements = all);
    }

    private void addTwoVoters() {
        addTwoMembers();
        answering.forEach(member -> member.voters = List.of(1L, 2L, 3L, 4L, 5L));
    }

    private HealthCheck check() {
        return HealthCheck.of(new ClusterEvidence(answering.stream().map(EvidenceBuilder::evidence).toList(), silent));
    }

    @Test
    void aZoneBecomesCriticalWhenAVoterElsewhereIsDown() {
        addTwoVoters();
        place("a", "a", "b", "b", "c");
        assertThat(margin().report().orElseThrow().sentence()).isEqualTo("2 more voters may fail");
        kill(5);
        assertThat(margin().report().orElseThrow().sentence())
                .isEqualTo("1 more voter may fail, but not all of zone a or b; member 5 is down");
        kill(4);
        assertThat(margin().report().orElseThrow().criticalZones()).containsExactly("a", "b");
        assertThat(check().diagnosis().causes()).extracting(Cause::code).doesNotContain(CauseCode.ZONE_IMBALANCE);
    }

    @ParameterizedTest
    @CsvSource({"a a a b c, true", "a a b b c, false", "a b c d e, false", "a a a b b, false", "a a a a a, false", "- - - - -, false",
            "- - - b c, false"})
    void whyWarnsOfAZoneWithAMajorityOnlyAmongThreeZones(String zones, boolean warns) {
        addTwoVoters();
        place(zones.replace("-", "").split(" ", -1));
        assertThat(check().severity()).isEqualTo(warns ? HealthCheck.Severity.WARNING : HealthCheck.Severity.OK);
        if (warns) {
            assertThat(check().diagnosis().headline()).isEqualTo("losing zone a would stop writes: it has 3 of the 5 voters");
            assertThat(check().diagnosis().first().evidence()).contains("zone b: member 4");
        }
    }

    @Test
    void aMembersOwnWordOnItsDrainOutranksItsLastAnnouncement() {
        Placement drained = new Placement(3, 0, "", 1, Availability.DRAINED);
        three.placements = List.of(drained);
        assertThat(check().severity()).isEqualTo(HealthCheck.Severity.WARNING);
        assertThat(check().diagnosis().headline()).isEqualTo("member 3 is drained; one more failure stops writes");
        three.placements = List.of(Placement.unknown(3));
        one.placements = List.of(drained);
        assertThat(margin().drained()).isEmpty();
        answering.removeIf(member -> member.evidence().id() == 3);
        assertThat(margin().drained()).containsExactly(3L);
        kill(3);
        assertThat(margin().drained()).isEmpty();
    }

    @Test
    void aMemberKnowsByItselfWhetherItsStopTakesTheQuorumAway() {
        for (EvidenceBuilder member : List.of(one, two)) {
            long id = member.evidence().id();
            answering.clear();
            answering.add(member);
            member.placements = List.of(new Placement(3, 0, "", 1, Availability.DRAINED));
            assertThat(margin().whyQuorumNeeds(id)).isEmpty();
            member.link(3, "no_answer", "");
            assertThat(margin().whyQuorumNeeds(id)).get().asString().startsWith("member 3 ");
            member.link(3 - id, "no_answer", "");
            assertThat(margin().whyQuorumNeeds(id)).as("after the quorum is lost").isEmpty();
        }
    }

    @Test
    void anUnknownIdGetsNoAnswer() {
        assertThatIllegalArgumentException().isThrownBy(() -> stop(2, 9));
    }
}
