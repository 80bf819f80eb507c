package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.PathEvidence;
import dev.raftd.api.Evidence.SlowMessage;
import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.Why.WhyQuestion;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PathTroubleTest extends ThreeMembers {
    private static final PathEvidence ONLY_SMALL = new PathEvidence(1, 2, null, null);
    private static final PathEvidence TRICKLE = arriving(new SlowMessage(250_000, 1_000_000, 2_000, 100));

    private static PathEvidence arriving(SlowMessage message) {
        return new PathEvidence(1, 0, message, null);
    }

    private static PathEvidence echo(long millis) {
        return new PathEvidence(millis, 0, null, null);
    }

    @Test
    void aMessageThatIsStillArrivingMeansASlowLinkAndNotAFirewall() {
        three.lastHeard(1, 5_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.ONE_WAY);
        three.path(1, TRICKLE);
        assertThat(newest().causes()).singleElement().satisfies(cause -> {
            assertThat(cause.code()).isEqualTo(CauseCode.SLOW_NETWORK);
            assertThat(cause.member()).isEqualTo(3);
            assertThat(cause.sentence()).contains("from member 1 to member 3", "1000000 bytes takes 8 s");
            assertThat(cause.evidence().getFirst()).endsWith("about 1000 kbit/s");
            assertThat(cause.next()).contains("bandwidth").doesNotContain("firewall", "--election");
        });
    }

    @Test
    void theSenderIsNamedIfAllItsMessagesArriveSlowly() {
        two.path(1, TRICKLE);
        three.path(1, TRICKLE);
        assertThat(newest().causes()).extracting(Cause::member).containsOnly(1L);
    }

    @Test
    void aMessageThatStoppedOnceOrWaitedForABusyMemberDoesNotMeanASlowLink() {
        three.path(1, arriving(new SlowMessage(1_000_000, 1_000_000, 2_000, 1_900)));
        assertThat(newest().healthy()).isTrue();
        three.path(1, arriving(new SlowMessage(1_000_000, 1_000_000, 900, 100))).cpu = new Cpu(3, 600, 0, 0, 200, 0, 0, 0, null);
        assertThat(newest().healthy()).isTrue();
    }

    @Test
    void aSlowLinkIsReportedWithoutALeader() {
        one.lead = two.lead = three.lead = 0;
        three.path(1, TRICKLE);
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
    }

    @Test
    void lostLargePacketsExplainRejectedVotes() {
        one.lead = three.lead = 0;
        one.link(2, "connection_refused", "").lastHeard(2, 60_000);
        three.link(2, "connection_refused", "").lastHeard(2, 60_000);
        one.refusals = List.of(new Evidence.RefusedVote(3, true, 6, "log_older", 4, 100, 300));
        List<ClusterEvidence.SilentMember> silent = List.of(silent(2, FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), silent, one, three).first().code()).isEqualTo(CauseCode.LOG_TOO_OLD);
        one.path(3, ONLY_SMALL);
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), silent, one, three);
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.LARGE_PACKETS_LOST, CauseCode.UNREACHABLE);
        assertThat(diagnosis.first().sentence()).isEqualTo("the network between members 1 and 3 drops large packets");
        assertThat(diagnosis.first().next()).contains("MTU");
    }

    @Test
    void theCommonEndOfThePathsThatLoseLargePacketsIsNamedOnce() {
        one.path(3, ONLY_SMALL);
        assertThat(newest().causes()).extracting(Cause::member).containsExactly(3L);
        two.path(1, ONLY_SMALL);
        assertThat(newest().causes()).extracting(Cause::member).containsExactly(1L);
        two.path(3, ONLY_SMALL);
        assertThat(newest().causes()).extracting(Cause::member).containsExactly(0L);
    }

    @Test
    void aMemberWhoseAnswerIsTooLargeForTheNetworkIsNotPaused() {
        one.path(3, ONLY_SMALL).lastHeard(3, 5_000);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, FailureKind.NO_ANSWER)), one, two).first().code())
                .isEqualTo(CauseCode.LARGE_PACKETS_LOST);
    }

    @Test
    void largeRequestsThatTimeOutOnASlowOrLossyLinkDoNotMeanAWrongMtu() {
        one.path(3, new PathEvidence(1, 1, null, null));
        assertThat(newest().healthy()).as("a single timeout").isTrue();
        one.path(3, ONLY_SMALL);
        three.path(1, TRICKLE);
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.SLOW_NETWORK);
        one.lossPercent = 30;
        one.link(3, "", "").path(3, ONLY_SMALL);
        three.link(1, "", "");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.SLOW_NETWORK);
    }

    @Test
    void slowRoundTripsWithFastConnectionsMeanAProxy() {
        one.path(3, echo(99));
        assertThat(newest().healthy()).isTrue();
        one.path(3, echo(300));
        Cause cause = newest().first();
        assertThat(cause.code()).isEqualTo(CauseCode.SLOW_NETWORK);
        assertThat(cause.member()).isEqualTo(3);
        assertThat(cause.sentence()).contains("take 300 ms", "proxy");
        assertThat(cause.next()).contains("http://peer3");
    }

    @Test
    void theMemberWithTheProxyIsNamed() {
        two.path(1, echo(300)).path(3, echo(1));
        three.path(1, echo(300)).path(2, echo(1));
        assertThat(newest().causes()).as("in front of the leader").extracting(Cause::member).containsOnly(1L);
        two.path(1, echo(1));
        three.path(2, echo(300));
        assertThat(newest().causes()).as("for outgoing connections").extracting(Cause::member).containsOnly(3L);
    }

    @Test
    void aBusyMemberIsNotMistakenForAProxy() {
        one.path(3, echo(300)).writes = new Evidence.RecentWrites(20_000, 1 << 20, 20);
        assertThat(newest().healthy()).isTrue();
        one.writes = Evidence.RecentWrites.NONE;
        three.cpu = new Cpu(0, 0, 4_000, 0, 0, 0, 0, 0, null);
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.CPU_STARVED);
    }

    @Test
    void theLinkInAnOldBundleHasNoMeasurements() throws IOException {
        Link link = ApiJson.lenient().readValue("{\"peer\":2,\"connectMillis\":7}", Link.class);
        assertThat(link.path()).isEqualTo(PathEvidence.UNKNOWN);
        assertThat(link.roundTripMillis()).isEqualTo(7);
    }
}
