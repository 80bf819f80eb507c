package dev.raftd.server.replica.statecheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HashGroupsTest {
    private static HashGroups split(String hashes, String voters, String outgoing) {
        TreeMap<Long, Long> byMember = new TreeMap<>();
        for (String member : hashes.split(" ")) {
            byMember.put(Long.parseLong(member.substring(0, 1)), (long) member.charAt(1));
        }
        return HashGroups.of(byMember, new LocalState.ComparedGroup(1, "c", ids(voters), ids(outgoing), new TreeMap<>()));
    }

    private static List<Long> ids(String digits) {
        return digits.chars().mapToObj(c -> (long) (c - '0')).toList();
    }

    /// Columns: members with their hashes, voters, outgoing voters, the majority with equal stores, members with different stores.
    @ParameterizedTest
    @CsvSource({
            "1a 2a 3b,       123,   '',   12,  3",
            "1b 2a 3a,       123,   '',   23,  1",
            "1a 2b,          12,    '',   '',  ''",
            "1a 2b,          123,   '',   '',  ''",
            "1a 2b 3c,       123,   '',   '',  ''",
            "1a 2a 3b 4b,    1234,  '',   '',  ''",
            "1a 2a 3a 4b,    1234,  '',   123, 4",
            "1a 2a 3b,       12345, '',   '',  ''",
            "1a 2a 3a 4b 5c, 12345, '',   123, 45",
            "1a 2b 3b,       1,     '',   1,   23",
            "1a 2a 3a 4b 5b, 145,   '',   45,  123",
            "1a 2a 3b 4a,    123,   124,  124, 3",
            "1a 2a 3b 4b,    123,   234,  '',  ''",
            "1a 2a 3a,       123,   '',   123, ''"})
    void membersThatDifferFromAMajorityOfTheVotersAreWrong(String hashes, String voters, String outgoing, String majority,
            String wrong) {
        HashGroups split = split(hashes, voters, outgoing);
        assertThat(split.majority()).containsExactlyElementsOf(ids(majority));
        assertThat(split.wrongMembers()).containsExactlyElementsOf(ids(wrong));
        assertThat(split.isWrong(9)).as("a member without a response").isFalse();
    }

    @Test
    void theSentenceNamesTheIndexAndTheMembers() {
        assertThat(new StateDifference(1234, true, split("1a 2a 3b", "123", "")).sentence()).isEqualTo(
                "since index 1234 the store of member 3 differs from that of the majority, members 1 and 2; it no longer serves requests");
        assertThat(new StateDifference(7, false, split("1a 2a 3a 4b 5c", "12345", "")).sentence()).isEqualTo(
                "at index 7, or earlier, the store of members 4 and 5 differs from that of the majority, members 1, 2 and 3; they no longer serve requests");
        assertThat(new StateDifference(7, true, split("1a 2b", "12", "")).sentence()).isEqualTo(
                "since index 7 the members' stores differ: one store is on member 1, another on member 2; no majority "
                        + "agrees, so the correct store is unknown, and all members continue to serve requests");
    }
}
