package dev.raftd.ctl.chart;

import java.util.List;
import java.util.stream.IntStream;

/// Decides whether pods of a StatefulSet can stop without costing the quorum.
///
/// @param voters the state of each voter, in the order of their ordinals
public record RestartRules(List<PodState> voters) {
    public enum PodState {
        SERVING,
        /// It serves, but its pod was deleted.
        LEAVING,
        /// It does not answer, or has no quorum.
        DOWN,
        /// It runs, but refuses the question, for example because a certificate has expired.
        UNKNOWN
    }

    public enum Verdict {
        PROCEED,
        WAIT,
        /// The quorum is already lost, or an election is running.
        NO_QUORUM
    }

    public RestartRules {
        voters = List.copyOf(voters);
    }

    /// Whether the voter at this position may stop now.
    public Verdict stop(int position) {
        if (!survivesAFailure()) {
            return Verdict.PROCEED;
        }
        if (running() < quorum()) {
            return withoutKnownQuorum();
        }
        List<Integer> others = IntStream.range(0, voters.size()).filter(i -> i != position).boxed().toList();
        long serving = others.stream().filter(i -> voters.get(i) == PodState.SERVING).count();
        // of two pods that were deleted together, the lower one waits for the higher one
        long waiting = others.stream().filter(i -> voters.get(i) == PodState.LEAVING && i < position).count();
        boolean isWholeClusterStopping = serving == 0 && !voters.contains(PodState.UNKNOWN);
        return isWholeClusterStopping || voters.get(position) == PodState.DOWN || serving + waiting >= quorum()
                ? Verdict.PROCEED
                : Verdict.WAIT;
    }

    /// Whether a rolling update may begin. It starts at the highest ordinal, and continues only when that pod is ready, so a broken last
    /// pod is repaired before another one stops.
    public Verdict roll() {
        if (running() < quorum()) {
            return withoutKnownQuorum();
        }
        return !survivesAFailure() || running() > quorum() || voters.getLast() == PodState.DOWN ? Verdict.PROCEED : Verdict.WAIT;
    }

    private Verdict withoutKnownQuorum() {
        boolean mayHaveQuorum = voters.stream().filter(state -> state != PodState.DOWN).count() >= quorum();
        return mayHaveQuorum && survivesAFailure() ? Verdict.WAIT : Verdict.NO_QUORUM;
    }

    private boolean survivesAFailure() {
        return voters.size() > quorum();
    }

    private long running() {
        return voters.stream().filter(state -> state == PodState.SERVING || state == PodState.LEAVING).count();
    }

    private int quorum() {
        return voters.size() / 2 + 1;
    }
}
