package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Network problems that look like other problems at first.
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
    void readsInAJointConfigurationNameTheHalfWithoutAMajority() {
        one.votersOutgoing = two.votersOutgoing = three.votersOutgoing = List.of(1L, 4L, 5L);
        assertThat(first(new WhyQuestion.AboutReads(), List.of(), one, two, three).sentence()).contains("needs 2 of {1,4,5}; has {1}");
    }
}
