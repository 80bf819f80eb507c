package dev.raftd.why;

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
        return Why.diagnose(new ClusterEvidence(Stream.of(members).map(EvidenceBuilder::evidence).toList(), silent), question);
    }

    Diagnosis newest() {
        return why(new WhyQuestion.Newest(), List.of(), one, two, three);
    }
}
