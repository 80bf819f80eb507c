package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence.SilentMember.Explanation;
import java.util.ArrayList;
import java.util.List;

/// Explains the members that are silent only because raftctl's own TLS handshake with them has failed.
final class ClientHandshakes {
    private ClientHandshakes() {}

    /// Replaces the causes that would blame the network or a firewall.
    static Diagnosis addTo(Diagnosis diagnosis, List<SilentMember> silent) {
        List<Cause> causes = new ArrayList<>(diagnosis.causes());
        for (SilentMember member : silent) {
            Explanation failure = member.explanation();
            if (failure != null && failure.code() == CauseCode.CLIENT_REFUSED) {
                int position = (int) causes.stream().takeWhile(cause -> !isGuessAbout(member, cause)).count();
                causes.removeIf(cause -> isGuessAbout(member, cause));
                causes.add(position, cause(member, failure));
            }
        }
        return diagnosis.withCauses(diagnosis.healthy(), causes);
    }

    private static boolean isGuessAbout(SilentMember member, Cause cause) {
        return cause.member() == member.id() && cause.code() == CauseCode.CLIENT_PORT_SILENT;
    }

    private static Cause cause(SilentMember member, Explanation failure) {
        return new Cause(CauseCode.CLIENT_REFUSED, member.id(),
                MemberIds.member(member.id()) + " is running, but raftctl cannot use " + member.url() + ": " + failure.sentence(),
                failure.next(), List.of(), 0);
    }
}
