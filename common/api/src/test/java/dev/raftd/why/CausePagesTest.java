package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CausePagesTest {
    @ParameterizedTest
    @EnumSource(CauseCode.class)
    void eachCodeHasACompletePage(CauseCode code) {
        assertThat(CausePages.of(code).lines().filter(line -> !line.startsWith(" "))).containsExactly(code.toString(), "symptoms",
                "what to do", "what not to do");
        assertThat(CausePages.of(code).lines()).allMatch(line -> line.length() <= 80);
        assertThat(CausePages.meaning(code)).endsWith(".").hasSizeLessThan(110);
    }

    @Test
    void codesCanBeParsed() {
        assertThat(CauseCode.of("quorum_lost")).contains(CauseCode.QUORUM_LOST);
        assertThat(CauseCode.of("QUORUM_LOST")).isEmpty();
    }
}
