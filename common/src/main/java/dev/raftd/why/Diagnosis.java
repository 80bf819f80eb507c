package dev.raftd.why;

import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a diagnosis.
///
/// @param index   the entry that the question was about, 0 for none
/// @param answer  one sentence
/// @param healthy whether nothing waits longer than usual
/// @param quorum  the quorum arithmetic, one line per majority; empty if not needed
/// @param voters  the state of each voter
/// @param causes  all causes, most urgent first; at least one
/// @param silent  the members that did not answer
public record Diagnosis(long index, String answer, boolean healthy, List<String> quorum, List<VoterReason> voters, List<Cause> causes,
        List<SilentMember> silent) {
    public Diagnosis {
        if (causes.isEmpty()) {
            throw new IllegalArgumentException("a diagnosis needs at least one cause");
        }
        quorum = List.copyOf(quorum);
        voters = List.copyOf(voters);
        causes = List.copyOf(causes);
        silent = List.copyOf(silent);
    }

    public Cause first() {
        return causes.getFirst();
    }

    /// The state of one voter.
    ///
    /// @param has  whether it has done what the entry or read needs
    /// @param code the reason why it has not; null if it has
    public record VoterReason(long id, boolean has, @Nullable CauseCode code, String sentence) {}
}
