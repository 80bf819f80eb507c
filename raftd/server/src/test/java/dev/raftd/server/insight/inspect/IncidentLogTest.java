package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.IncidentsResponse.Incident;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class IncidentLogTest {
    private static final int HOUR_MILLIS = 3_600_000;

    private final IncidentLog log = new IncidentLog();

    @Test
    void theNumberAndSizeOfIncidentsAreLimited() {
        for (int i = 0; i < 9_000; i++) {
            log.add(new Incident(i, "paused", 1, "x".repeat(1_000)));
        }
        assertThat(log.since(0)).hasSize(8_000);
        assertThat(log.since(0).getFirst().atMillis()).isEqualTo(1_000);
        assertThat(log.since(0).getFirst().detail()).hasSize(300);
        assertThat(log.since(8_999)).hasSize(1);
        assertThat(log.counts()).containsEntry("paused", 9_000L);
    }

    @Test
    void anHourOfTwoUnstableConnectionsIsKept() {
        for (int at = 0; at < HOUR_MILLIS; at += 2_000) {
            for (int peer = 2; peer <= 3; peer++) {
                Incident broken = new Incident(at, "unreachable", peer, "no connection to member " + peer);
                log.add(broken);
                log.add(broken.ended(at + 1_000));
            }
        }
        assertThat(log.since(0).getFirst()).isEqualTo(new Incident(0, "unreachable", 2, "no connection to member 2"));
    }

    @Test
    void incidentsSurviveARestart() {
        log.add(new Incident(1, "paused", 1, "it did not run"));
        log.add(new Incident(2, "leader_changed", 2, "member 2 leads term 3"));
        String text = Objects.requireNonNull(log.records().unsaved());
        assertThat(log.records().unsaved()).as("nothing is new").isNull();
        log.records().markUnsaved();
        assertThat(log.records().unsaved()).as("the first text was not written").isEqualTo(text);
        IncidentLog next = new IncidentLog();
        next.records().restore(text.substring(0, text.length() - 5));
        assertThat(next.since(0)).as("the last line was truncated").containsExactly(new Incident(1, "paused", 1, "it did not run"));
    }
}
