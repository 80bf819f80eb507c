package dev.raftd.server.replica.statecheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplacementRuleTest {
    /// Member 1 decides. `stores` has a letter for the hash of each member, or a dash if it does not respond.
    @ParameterizedTest
    @CsvSource(textBlock = """
            true,  baa,   123,   '',  2, true
            false, baa,   123,   '',  2, false
            true,  baa,   123,   '',  0, false
            true,  baa,   123,   '',  1, false
            true,  ba-,   123,   '',  2, false
            true,  aa-,   123,   '',  2, false
            true,  bac,   123,   '',  2, false
            true,  ba-a,  123,   '',  2, false
            true,  ba-a,  234,   123, 2, false
            true,  bbaaa, 12345, '',  2, false
            true,  bbaaa, 12345, '',  3, true
            """)
    void aContradictedMemberStopsOnlyIfTheLeaderAndAMajorityAgreeWithoutIt(boolean isWrong, String stores, String voters, String outgoing,
            long leader, boolean expected) {
        TreeMap<Long, Long> hashes = new TreeMap<>();
        for (int i = 0; i < stores.length(); i++) {
            if (stores.charAt(i) != '-') {
                hashes.put(i + 1L, (long) stores.charAt(i));
            }
        }
        LocalState.ComparedGroup group = new LocalState.ComparedGroup(1, "c", ids(voters), ids(outgoing), new TreeMap<>());
        assertThat(ReplacementRule.allows(isWrong, group, leader, hashes)).isEqualTo(expected);
    }

    private static List<Long> ids(String digits) {
        return digits.chars().mapToObj(digit -> (long) digit - '0').toList();
    }
}
