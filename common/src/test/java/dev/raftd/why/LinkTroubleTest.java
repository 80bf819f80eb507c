package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Members that do not hear from each other, for reasons that are easy to confuse.
class LinkTroubleTest {
    private final EvidenceBuilder one = new EvidenceBuilder(1);
    private final EvidenceBuilder two = new EvidenceBuilder(2);
    private final EvidenceBuilder three = new EvidenceBuilder(3);

    private static Cause first(WhyQuestion question, List<SilentMember> silent, EvidenceBuilder... members) {
        return Why.diagnose(new ClusterEvidence(Stream.of(members).map(EvidenceBuilder::evidence).toList(), silent), question).first();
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
        one.cpu = new Evidence.Cpu(1, 900, 0, 0, 900, 0, 0, 0);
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
        one.cpu = new Evidence.Cpu(20, 4_000, 0, 0, 300, 0, 0, 0);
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
}
