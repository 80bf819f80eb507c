package dev.raftd.server.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.ConfState;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectorateTest {
    private static List<Long> ids(String text) {
        return text == null ? List.of() : Arrays.stream(text.split(" ")).map(Long::parseLong).toList();
    }

    /// Columns: voters, outgoing voters, healthy members, number of members that may fail (out of all, and out of the healthy ones), and
    /// the reason if there is no quorum.
    @ParameterizedTest
    @CsvSource(nullValues = "-", delimiter = '|', textBlock = """
            1         | -     | 1         | 0 | 0  | -
            1         | -     | -         | 0 | -1 | of the 1 voters after the change (1), only 0 are healthy, but a quorum needs 1
            1 2       | -     | 1 2       | 0 | 0  | -
            1 2       | -     | 1         | 0 | -1 | of the 2 voters after the change (1, 2), only 1 is healthy (1), but a quorum needs 2
            1 2 3     | -     | 1 2 3     | 1 | 1  | -
            1 2 3     | -     | 1 3       | 1 | 0  | -
            1 2 3     | -     | 2         | 1 | -1 | of the 3 voters after the change (1, 2, 3), only 1 is healthy (2), but a quorum needs 2
            1 2 3 4   | -     | 1 2 3     | 1 | 0  | -
            1 2 3 4   | -     | 1 2       | 1 | -1 | of the 4 voters after the change (1, 2, 3, 4), only 2 are healthy (1, 2), but a quorum needs 3
            1 2 3 4 5 | -     | 1 2 3 4 5 | 2 | 2  | -
            1 2 3 4 5 | -     | 1         | 2 | -2 | of the 5 voters after the change (1, 2, 3, 4, 5), only 1 is healthy (1), but a quorum needs 3
            2 3 4     | 1 2 3 | 2 3 4     | 1 | 0  | -
            2 3 4     | 1 2 3 | 1 4       | 1 | -1 | of the 3 voters after the change (2, 3, 4), only 1 is healthy (4), but a quorum needs 2
            2 3 4     | 1 2 3 | 3 4       | 1 | -1 | of the 3 voters after the change (1, 2, 3), only 1 is healthy (3), but a quorum needs 2
            2         | 1     | 1 2       | 0 | 0  | -
            """)
    void bothHalvesOfAJointConfigurationNeedAQuorum(String voters, String outgoing, String healthy, int survives, int survivesNow,
            String reason) {
        Set<Long> healthyIds = ids(healthy).stream().collect(Collectors.toSet());
        Electorate electorate = new Electorate("then", new ConfState(ids(voters), List.of(), ids(outgoing), List.of(), false),
                healthyIds::contains);
        assertThat(electorate.stage().survives()).isEqualTo(survives);
        assertThat(electorate.failuresToleratedNow()).isEqualTo(survivesNow);
        assertThat(electorate.whyNoQuorum()).isEqualTo(reason);
    }
}
