package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import java.util.List;

/// Detects members whose `--heartbeat` and `--election` do not fit those of the others. Smaller differences are harmless, and normal while
/// an operator changes these options on one member after the other.
record TimingTrouble(ClusterState state) {
    /// An election timeout must be at least this many heartbeat intervals. Each member checks this for its own options.
    private static final int HEARTBEATS_MIN = 2;

    Diagnosis addTo(Diagnosis now) {
        List<Cause> causes = state.members().stream().filter(this::conflictsWithMost).map(this::cause).toList();
        return now.withProblems(causes, code -> code.compareTo(CauseCode.TIMING_DIFFERS) < 0);
    }

    private boolean conflictsWithMost(Evidence member) {
        long conflicts = state.members().stream().filter(other -> timesOut(member, other) || timesOut(other, member)).count();
        return 2 * conflicts >= state.members().size();
    }

    private static boolean timesOut(Evidence follower, Evidence leader) {
        return follower.electionMillis() < HEARTBEATS_MIN * leader.tickMillis();
    }

    private Cause cause(Evidence member) {
        String effect = state.members().stream().anyMatch(other -> timesOut(member, other))
                ? "'s election timeout is too short for the heartbeats of the others, so it keeps losing its leader"
                : "'s heartbeat interval is too long for the election timeouts of the others, so it cannot remain their leader";
        return Cause.of(CauseCode.TIMING_DIFFERS, member.id(), MemberIds.member(member.id()) + effect,
                state.members().stream().map(TimingTrouble::options).toList());
    }

    private static String options(Evidence e) {
        return MemberIds.member(e.id()) + ": --heartbeat " + e.tickMillis() + "ms --election " + e.electionMillis() + "ms";
    }
}
