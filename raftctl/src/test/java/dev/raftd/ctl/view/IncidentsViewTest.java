package dev.raftd.ctl.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.IncidentsResponse.LinkSample;
import dev.raftd.api.IncidentsResponse.LoadSample;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.view.IncidentsView.IncidentReport;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncidentsViewTest {
    private static String printed(long sinceMillis, IncidentsResponse... members) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        IncidentsView.print(new IncidentReport(sinceMillis, List.of(members), List.of()),
                new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /// An incident report of a bundle contains all incidents in the file. It has no start time.
    @Test
    void startTimeIsShownOnlyIfThereIsOne() {
        assertThat(printed(0)).isEqualTo("no incidents\n");
        assertThat(printed(60_000)).startsWith("no incidents since ").endsWith(":01:00\n");
    }

    @Test
    void highestMeasurementsAreShownWithTheirTime() {
        IncidentsResponse leader = new IncidentsResponse(1, List.of(),
                List.of(new LoadSample(10_000, 3, List.of(new LinkSample(2, 1, 500, 0)), null),
                        new LoadSample(20_000, 250, List.of(new LinkSample(2, -1, 9_000, 4_000)), null),
                        new LoadSample(30_000, 250, List.of(new LinkSample(2, 40, 0, 0)), null)));
        assertThat(printed(0, leader).lines().map(line -> line.replaceFirst("\\S+:00:", ""))).containsExactly("no incidents", "",
                "MEMBER  MEASUREMENT                                HIGHEST  TIME",
                "1       disk sync                                  250 ms   20",
                "1       round trip to member 2                     40 ms    30",
                "1       bytes not acknowledged by member 2         9000     20",
                "1       oldest entry not acknowledged by member 2  4000 ms  20");
    }

    @Test
    void incidentThatSeveralMembersNoticedCountsOnce() {
        List<Incident> changes = List.of(new Incident(1_000, "leader_changed", 1, "member 1 leads term 2"),
                new Incident(3_000, "leader_changed", 2, "member 2 leads term 3"),
                new Incident(5_000, "leader_changed", 1, "member 1 leads term 4"));
        assertThat(printed(0, new IncidentsResponse(1, changes, List.of()), new IncidentsResponse(2, changes, List.of())))
                .containsPattern("\n +3  leader_changed\n");
    }

    @Test
    void endOfAProblemNamesTheProblem() {
        Incident down = new Incident(1_000, "why", 2, "unreachable: member 2 is down");
        assertThat(printed(0, new IncidentsResponse(1, List.of(down, down.ended(60_000)), List.of())))
                .endsWith("ended after 59 s: unreachable: member 2 is down\n");
    }
}
