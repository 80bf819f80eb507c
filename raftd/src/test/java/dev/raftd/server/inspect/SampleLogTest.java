package dev.raftd.server.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.PacketLoss;
import dev.raftd.api.IncidentsResponse.LinkSample;
import dev.raftd.api.IncidentsResponse.LoadSample;
import java.util.List;
import org.junit.jupiter.api.Test;

class SampleLogTest {
    private static final int HOUR_SECONDS = 3_600;

    @Test
    void aSampleIsKeptForEachTenSecondsOfTheLastHour() {
        SampleLog log = new SampleLog(new LogProgress());
        List<Link> links = List
                .of(new Link(2, "http://peer2", true, 9_000, 0, "", "", 0, 100, -1, 7, PacketLoss.NONE, null, null, null, 0));
        for (int second = 0; second < 2 * HOUR_SECONDS; second++) {
            log.sample(links, null, 12, second * 1_000L);
        }
        assertThat(log.since(0)).hasSize(360);
        assertThat(log.since(0).getFirst())
                .isEqualTo(new LoadSample(HOUR_SECONDS * 1_000L, 12, List.of(new LinkSample(2, 7, 0, 0))));
        assertThat(log.since(0).getLast().atMillis()).isEqualTo((2 * HOUR_SECONDS - 10) * 1_000L);
    }

    @Test
    void aPeakBetweenTwoSamplesIsKept() {
        SampleLog log = new SampleLog(new LogProgress());
        for (int second = 0; second <= 20; second++) {
            long connectMillis = second == 4 ? 900 : 7;
            log.sample(List.of(new Link(2, "", true, 9_000, 0, "", "", 0, 100, -1, connectMillis, PacketLoss.NONE, null, null, null, 0)),
                    null, 12, second * 1_000L);
        }
        assertThat(log.since(0)).extracting(sample -> sample.links().getFirst().roundTripMillis()).containsExactly(7L, 900L, 7L);
    }
}
