package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import java.util.stream.Stream;

/// The evidence of a healthy cluster with leader 1, which a test changes and then diagnoses.
abstract class ThreeMembers {
    final EvidenceBuilder one = new EvidenceBuilder(1);
    final EvidenceBuilder two = new EvidenceBuilder(2);
    final EvidenceBuilder three = new EvidenceBuilder(3);

    static SilentMember silent(long id, SilentMember.FailureKind how) {
        return new SilentMember(id, "http://client" + id, how, "no response");
    }

    static Diagnosis why(WhyQuestion question, List<SilentMember> silent, EvidenceBuilder... members) {
        ClusterEvidence survey = new ClusterEvidence(Stream.of(members).map(EvidenceBuilder::evidence).toList(), silent);
        if (survey.evidence().stream().anyMatch(ThreeMembers::refusesWrites)) {
            assertThat(HealthCheck.of(survey).severity()).as("the check while a member refuses writes")
                    .isNotEqualTo(HealthCheck.Severity.OK);
        }
        return Why.diagnose(survey, question);
    }

    private static boolean refusesWrites(Evidence member) {
        return member.notServingReason() != null || member.lead() == 0 || member.writer().full() || member.status() == null
                || !member.status().alarms().isEmpty();
    }

    Diagnosis newest() {
        return why(new WhyQuestion.Newest(), List.of(), one, two, three);
    }
}
