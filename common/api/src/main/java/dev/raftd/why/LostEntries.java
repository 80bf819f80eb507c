package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds the entries of earlier terms to the diagnosis of an index. Without them, "entry 9 is committed" would mislead the client whose
/// proposal got that index first.
public final class LostEntries {
    private LostEntries() {}

    /// The term of the committed entry at the index in question, or else of the leader's; 0 if there is none, or if it is unknown.
    public static long currentTerm(ClusterEvidence survey) {
        ClusterState state = new ClusterState(survey);
        Stream<Evidence> committed = state.members().stream()
                .filter(e -> e.status() != null && e.entry() != null && e.status().log().committed() >= e.entry().index());
        return Stream.concat(committed, Stream.ofNullable(state.leader())).mapToLong(LostEntries::term).filter(term -> term > 0).findFirst()
                .orElse(0);
    }

    private static long term(Evidence e) {
        return e.entry() == null ? 0 : e.entry().term();
    }

    /// @param overwritten the members' reports about the diagnosis's index
    public static Diagnosis addTo(Diagnosis d, ClusterEvidence survey, List<OverwrittenRange> overwritten) {
        long current = currentTerm(survey);
        ClusterState state = new ClusterState(survey);
        List<OverwrittenRange> ranges = overwritten.stream().filter(range -> range.term() != current).toList();
        boolean isFinal = hasCommittedInOwnTerm(state.leader());
        String next = isFinal
                ? CauseCode.OVERWRITTEN.next()
                : "check again when a leader has committed an entry; until then, another member may bring it back";
        List<Cause> lost = ranges.stream()
                .map(range -> new Cause(CauseCode.OVERWRITTEN, range.member(), range.sentence(), next, List.of(), 0)).toList();
        Stream<String> gone = ranges.stream().map(range -> "the one of term " + range.term() + " was overwritten"
                + (isFinal ? "" : " on " + MemberIds.member(range.member())));
        List<String> others = Stream.concat(gone.distinct(), uncommitted(state, d.index(), current)).toList();
        if (others.isEmpty()) {
            return d;
        }
        String answer = d.answer() + (current == 0 ? "; " : "; that is the entry of term " + current + ", and ")
                + String.join(", and ", others);
        List<Cause> causes = d.withProblems(lost, code -> !code.isHealthy()).causes();
        return new Diagnosis(d.index(), answer, d.healthy(), d.quorum(), d.voters(), causes, d.silent(), d.headline());
    }

    /// From then on, no entry of an earlier term that the leader lacks can be committed (section 5.4.2 of the Raft paper).
    private static boolean hasCommittedInOwnTerm(@Nullable Evidence leader) {
        return leader != null && leader.status() != null && leader.leading() != null
                && leader.status().log().committed() >= leader.leading().firstIndexOfTerm();
    }

    /// A member can answer a moment after the leader, and then have a newer entry of the leader's own term.
    private static Stream<String> uncommitted(ClusterState state, long index, long current) {
        Evidence leader = state.leader();
        if (leader == null || leader.status() == null || index < leader.status().log().firstIndex()) {
            return Stream.empty();
        }
        return state.members().stream().filter(e -> term(e) != 0 && term(e) != current && term(e) < leader.term())
                .map(e -> MemberIds.member(e.id()) + " has an uncommitted one of term " + term(e));
    }
}
