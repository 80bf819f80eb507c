package dev.raftd.ctl.chart;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.chart.RestartRules.PodState;
import dev.raftd.ctl.chart.RestartRules.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each letter is a pod that is Serving, Leaving, Down or Unknown.
final class RestartRulesTest {
    private static final Map<Character, PodState> STATES = Map.of('S', PodState.SERVING, 'L', PodState.LEAVING, 'D', PodState.DOWN,
            'U', PodState.UNKNOWN);

    private static RestartRules pods(String letters) {
        return RestartRules.byReadiness(states(letters));
    }

    private static List<PodState> states(String letters) {
        return letters.chars().mapToObj(letter -> STATES.get((char) letter)).toList();
    }

    /// For example, because a voter lags.
    @ParameterizedTest
    @CsvSource({"SSL, WAIT, WAIT", "SSSSL, WAIT, WAIT", "SSD, PROCEED, PROCEED", "LLL, PROCEED, WAIT", "SL, PROCEED, PROCEED",
            "DDL, NO_QUORUM, NO_QUORUM"})
    void aRefusalHoldsUpRunningPodsUnlessWaitingCannotHelp(String letters, Verdict lastPod, Verdict roll) {
        RestartRules rules = new RestartRules(states(letters), (_, _) -> false);
        assertThat(rules.stop(letters.length() - 1)).isEqualTo(lastPod);
        assertThat(rules.roll()).isEqualTo(roll);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            SSL,   2, PROCEED
            DSL,   2, WAIT
            LSD,   0, WAIT
            SSD,   2, PROCEED
            DSSL,  3, WAIT
            DSSSL, 4, PROCEED
            DDSSL, 4, WAIT
            # pods that are deleted together stop in turn
            SLL,   2, PROCEED
            SLL,   1, WAIT
            SSLLL, 3, PROCEED
            SSLLL, 2, WAIT
            # a refused question says nothing about the quorum
            UUU,   2, WAIT
            DUU,   2, WAIT
            # waiting cannot help
            LLL,   0, PROCEED
            DLL,   1, PROCEED
            L,     0, PROCEED
            SL,    1, PROCEED
            DDD,   2, NO_QUORUM
            """)
    void aPodWaitsWhileTheQuorumDependsOnIt(String states, int position, Verdict expected) {
        assertThat(pods(states).stop(position)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"SSS, PROCEED", "DSS, WAIT", "SDS, WAIT", "DSL, WAIT", "SSD, PROCEED", "DSSSS, PROCEED", "DSSDS, WAIT", "DSSSD, PROCEED",
            "S, PROCEED", "SS, PROCEED", "DDD, NO_QUORUM", "UUU, WAIT", "SSU, WAIT", "DDU, NO_QUORUM"})
    void aRollingUpdateBeginsOnlyIfItKeepsTheQuorum(String states, Verdict expected) {
        assertThat(pods(states).roll()).isEqualTo(expected);
    }
}
