package dev.raftd.server.lifecycle.incarnation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.lifecycle.incarnation.Occupant.Presence;
import dev.raftd.server.lifecycle.incarnation.Occupant.Standing;
import dev.raftd.server.lifecycle.incarnation.SenderRules.Verdict;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The receiver knows start 1 of member 2 at `old`, and start 2 connects.
final class SenderRulesTest {
    private static final Occupant CLOSED = Occupant.none(Presence.NO_MEMBER);
    private static final Occupant SILENT = Occupant.none(Presence.SILENT);

    private static Occupant process(long startId, Standing standing) {
        return new Occupant(Presence.MEMBER, "c", 2, startId, standing);
    }

    private static Verdict verdict(String announced, Occupant atOld, Occupant atNew) {
        return new SenderRules("c", 2, new Incarnation(7, 2, 2), new Incarnation(7, 1, 1), true,
                new SenderRules.Urls("old", "old", announced))
                .verdict(Map.of("old", atOld, "new", atNew));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "old", "new"})
    void noSenderDisplacesAProcessThatAnswersOrIsPaused(String announced) {
        assertThat(verdict(announced, process(1, Standing.AT_STORED_URL), process(2, Standing.MOVED))).isEqualTo(Verdict.DUPLICATE);
        assertThat(verdict(announced, process(1, Standing.WITHDRAWN), process(2, Standing.MOVED))).isEqualTo(Verdict.UNDECIDED);
        assertThat(verdict(announced, SILENT, process(2, Standing.MOVED))).isEqualTo(Verdict.UNDECIDED);
    }

    @Test
    void aRestartIsAcceptedBeforeItsPortOpensAndBehindAProxy() {
        assertThat(verdict("old", CLOSED, CLOSED)).isEqualTo(Verdict.AT_STORED_URL);
        assertThat(verdict("new", process(2, Standing.UNCHECKED), CLOSED)).isEqualTo(Verdict.AT_STORED_URL);
    }

    @Test
    void aMoveFromASilentAddressNeedsTheLogOrAnOperator() {
        assertThat(verdict("new", CLOSED, process(2, Standing.UNCHECKED))).isEqualTo(Verdict.UNDECIDED);
        assertThat(verdict("new", CLOSED, process(2, Standing.MOVED))).isEqualTo(Verdict.AT_ANNOUNCED_URL);
        assertThat(verdict("new", SILENT, process(2, Standing.MOVED))).isEqualTo(Verdict.UNDECIDED);
        assertThat(verdict("new", SILENT, process(2, Standing.CONFIRMED))).isEqualTo(Verdict.AT_ANNOUNCED_URL);
        assertThat(verdict("new", SILENT, process(2, Standing.AT_STORED_URL))).isEqualTo(Verdict.AT_ANNOUNCED_URL);
    }

    @Test
    void anUnconfirmedMoveNeverEndsTheEncryption() {
        SenderRules rules = new SenderRules("c", 2, new Incarnation(7, 2, 2), new Incarnation(7, 1, 1), false,
                new SenderRules.Urls("https://a:1", "https://a:1", "http://b:1"));
        assertThat(rules.verdict(Map.of("https://a:1", CLOSED, "http://b:1", process(2, Standing.MOVED)))).isEqualTo(Verdict.UNDECIDED);
        assertThat(new OwnAddress("http://a:1", "http://a:1").announced("https://a:1")).isEqualTo("https://a:1");
    }
}
