package dev.raftd.why;

import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The result of a diagnosis.
///
/// @param index   the entry that the question was about, 0 for none
/// @param answer  one sentence
/// @param healthy true if nothing is taking longer than usual
/// @param quorum  the quorum arithmetic, one line per majority; empty if not needed
/// @param voters  the state of each voter
/// @param causes  all causes, most urgent first; at least one
/// @param silent  the members that did not answer
/// @param headline the state of the cluster in one line, such as `member 3 is down: one more failure stops writes`
public record Diagnosis(long index, String answer, boolean healthy, List<String> quorum, List<VoterReason> voters, List<Cause> causes,
        List<SilentMember> silent, String headline) {
    public Diagnosis {
        if (causes.isEmpty()) {
            throw new IllegalArgumentException("a diagnosis needs at least one cause");
        }
        quorum = List.copyOf(quorum);
        voters = List.copyOf(voters);
        causes = List.copyOf(causes);
        silent = List.copyOf(silent);
    }

    /// A diagnosis whose headline is its first cause.
    public Diagnosis(long index, String answer, boolean healthy, List<String> quorum, List<VoterReason> voters, List<Cause> causes,
            List<SilentMember> silent) {
        this(index, answer, healthy, quorum, voters, causes, silent,
                healthy || causes.isEmpty() ? Headline.WELL : causes.getFirst().sentence());
    }

    Diagnosis withHeadline(String text) {
        return new Diagnosis(index, answer, healthy, quorum, voters, causes, silent, text);
    }

    public Cause first() {
        return causes.getFirst();
    }

    Diagnosis withCauses(boolean isHealthy, List<Cause> newCauses) {
        return new Diagnosis(index, answer, isHealthy, quorum, voters, newCauses, silent);
    }

    /// Inserts problems before the first cause that is not more urgent.
    Diagnosis withProblems(List<Cause> problems, Predicate<CauseCode> isMoreUrgent) {
        if (problems.isEmpty()) {
            return this;
        }
        List<Cause> all = new ArrayList<>(causes);
        all.removeIf(cause -> cause.code() == CauseCode.NOTHING_WAITS);
        all.addAll((int) all.stream().map(Cause::code).takeWhile(isMoreUrgent).count(), problems);
        return withCauses(false, all);
    }

    /// The state of one voter.
    ///
    /// @param has     whether it is known to have done what the entry or read needs
    /// @param unknown whether it may have done that, but has not reported its state
    /// @param code    the reason why it has not, or why that is unknown; null if there is none
    public record VoterReason(long id, boolean has, boolean unknown, @Nullable CauseCode code,
            String sentence) {
        public VoterReason(long id, boolean has, @Nullable CauseCode code, String sentence) {
            this(id, has, false, code, sentence);
        }

        static VoterReason ofUnknown(long id, @Nullable CauseCode code, String sentence) {
            return new VoterReason(id, false, true, code, sentence);
        }
    }
}
