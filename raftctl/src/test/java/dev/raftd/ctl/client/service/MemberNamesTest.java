package dev.raftd.ctl.client.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Member;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberNamesTest {
    private static final long ID = 1234567890123456789L;

    private static Member member(long id, String name) {
        return new Member(id, "http://m:2380", null, false, false, null, name, null);
    }

    @Test
    void replacesIdsInSentences() {
        assertThat(new MemberNames(List.of(member(ID, "db-1"), member(ID, "db-1")))
                .apply("member @'s disk; {@,2}; members remove @".replace("@", "" + ID)))
                .isEqualTo("member db-1's disk; {db-1,2}; members remove db-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raftd start --id @", "--ids @,@", "--peers @=http://m", "/data/raftd-@", "put \"k\" \"a \\\" @\"",
            "put \"k\" \"cut @ ...", "@0"})
    void keepsIdsInOptionsPathsAndValues(String template) {
        String text = template.replace("@", "" + ID);
        assertThat(new MemberNames(List.of(member(ID, "db-1"))).apply(text)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"twin", "2", "0x2", "abcdef012345", "leader", "a b", "$(a)", "-a", "\u001b[2J", "member-7", ""})
    void keepsTheIdIfTheNameWouldMislead(String name) {
        assertThat(new MemberNames(List.of(member(ID, name), member(2, "twin"))).label(ID)).isEqualTo("" + ID);
    }
}
