package dev.raftd.ctl.chart;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Decides which pods of a StatefulSet must wait for a [StopQuestion], and in which order deleted pods stop.
///
/// @param voters the state of each voter, in the order of their ordinals
public record RestartRules(List<PodState> voters, StopQuestion question) {
    /// Whether the cluster keeps accepting writes without a voter. Voters are named by their positions.
    public interface StopQuestion {
        /// @param leaving the voters that may stop at any moment
        boolean allowsStop(int position, Set<Integer> leaving);
    }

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

    /// Counts the ready pods, for a caller that may not ask `raftctl members can-stop`. It cannot see a voter that lags.
    public static RestartRules byReadiness(List<PodState> voters) {
        return new RestartRules(voters, (position, leaving) -> IntStream.range(0, voters.size())
                .filter(i -> i != position && !leaving.contains(i) && isRunning(voters.get(i))).count() > voters.size() / 2);
    }

    /// Whether the voter at this position may stop now.
    public Verdict stop(int position) {
        if (!survivesAFailure()) {
            return Verdict.PROCEED;
        }
        if (running() < quorum()) {
            return withoutKnownQuorum();
        }
        // of two pods that were deleted together, the lower one waits for the higher one
        Set<Integer> leaving = IntStream.range(position + 1, voters.size()).filter(i -> voters.get(i) == PodState.LEAVING).boxed()
                .collect(Collectors.toSet());
        boolean isWholeClusterStopping = IntStream.range(0, voters.size())
                .allMatch(i -> i == position || voters.get(i) == PodState.LEAVING || voters.get(i) == PodState.DOWN);
        return isWholeClusterStopping || voters.get(position) == PodState.DOWN || question.allowsStop(position, leaving)
                ? Verdict.PROCEED
                : Verdict.WAIT;
    }

    /// Whether a rolling update may begin. It starts at the highest ordinal, and continues only when that pod is ready, so a broken last
    /// pod is repaired before another one stops.
    public Verdict roll() {
        if (running() < quorum()) {
            return withoutKnownQuorum();
        }
        boolean canEachStop = IntStream.range(0, voters.size()).allMatch(position -> question.allowsStop(position, Set.of()));
        return !survivesAFailure() || canEachStop || voters.getLast() == PodState.DOWN ? Verdict.PROCEED : Verdict.WAIT;
    }

    private Verdict withoutKnownQuorum() {
        boolean mayHaveQuorum = voters.stream().filter(state -> state != PodState.DOWN).count() >= quorum();
        return mayHaveQuorum && survivesAFailure() ? Verdict.WAIT : Verdict.NO_QUORUM;
    }

    private boolean survivesAFailure() {
        return voters.size() > quorum();
    }

    private long running() {
        return voters.stream().filter(RestartRules::isRunning).count();
    }

    private static boolean isRunning(PodState state) {
        return state == PodState.SERVING || state == PodState.LEAVING;
    }

    private int quorum() {
        return voters.size() / 2 + 1;
    }
}
