package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import java.util.List;

/// Detects members whose `--heartbeat` and `--election` conflict with the other members' settings. Small differences are harmless, and
/// normal while an operator changes these options one member at a time.
record TimingTrouble(ClusterState state) {
    /// An election timeout must be at least this many heartbeat intervals. Each member checks this for its own options.
    private static final int HEARTBEATS_MIN = 2;

    Diagnosis addTo(Diagnosis diagnosis) {
        List<Cause> causes = state.members().stream().filter(e -> 2 * conflictCount(e) > state.members().size()).map(this::cause).toList();
        if (causes.isEmpty() && state.members().stream().anyMatch(e -> conflictCount(e) > 0)) {
            // no majority shows which options are the intended ones
            causes = List.of(new Cause(CauseCode.TIMING_DIFFERS, 0, "the members' --heartbeat and --election are incompatible",
                    "give all members the same options; restart a member only while all others are running", options(), 0));
        }
        return diagnosis.withProblems(causes, code -> code.compareTo(CauseCode.TIMING_DIFFERS) < 0);
    }

    private long conflictCount(Evidence member) {
        return state.members().stream().filter(other -> timesOut(member, other) || timesOut(other, member)).count();
    }

    private static boolean timesOut(Evidence follower, Evidence leader) {
        return follower.electionMillis() < HEARTBEATS_MIN * leader.tickMillis();
    }

    private Cause cause(Evidence member) {
        String effect = state.members().stream().anyMatch(other -> timesOut(member, other))
                ? "'s election timeout is too short for the heartbeats of the others, so it keeps losing its leader"
                : "'s heartbeat interval is too long for the election timeouts of the others, so it cannot remain their leader";
        return Cause.of(CauseCode.TIMING_DIFFERS, member.id(), MemberIds.member(member.id()) + effect, options());
    }

    private List<String> options() {
        return state.members().stream()
                .map(e -> MemberIds.member(e.id()) + ": --heartbeat " + e.tickMillis() + "ms --election " + e.electionMillis() + "ms")
                .toList();
    }
}
