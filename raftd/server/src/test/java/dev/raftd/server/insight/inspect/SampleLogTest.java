package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.PacketLoss;
import dev.raftd.api.Evidence.PathEvidence;
import dev.raftd.api.IncidentsResponse.ActivitySample;
import dev.raftd.api.IncidentsResponse.LinkSample;
import dev.raftd.api.IncidentsResponse.LoadSample;
import dev.raftd.api.StatusResponse;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SampleLogTest {
    private static final int HOUR_SECONDS = 3_600;

    @Test
    void aSampleIsKeptForEachTenSecondsOfTheLastHour() {
        SampleLog log = new SampleLog(new LogProgress(), new Counters());
        List<Link> links = List
                .of(new Link(2, "http://peer2", true, 9_000, 0, "", "", 0, 100, -1, 7, PacketLoss.NONE, null, null, null, 0,
                        PathEvidence.UNKNOWN));
        for (int second = 0; second < 2 * HOUR_SECONDS; second++) {
            log.sample(links, null, 12, second * 1_000L);
        }
        assertThat(log.since(0)).hasSize(360);
        assertThat(log.since(0).getFirst())
                .isEqualTo(new LoadSample(HOUR_SECONDS * 1_000L, 12, List.of(new LinkSample(2, 7, 0, 0)), null));
        assertThat(log.since(0).getLast().atMillis()).isEqualTo((2 * HOUR_SECONDS - 10) * 1_000L);
    }

    @Test
    void theActivityCoversOnlyTheTimeSinceThePreviousSample() throws IOException {
        StatusResponse status = ApiJson.lenient().readValue("{\"peers\":[],\"store\":{\"size\":{\"bytes\":5,\"quotaBytes\":9}}}",
                StatusResponse.class);
        Counters counters = new Counters();
        SampleLog log = new SampleLog(new LogProgress(), counters);
        for (int second = 0; second <= 20; second++) {
            counters.reads.add(3);
            if (second <= 10) {
                counters.writes.increment();
                counters.writeSeconds.observe(second == 0 ? 5 : 0.004);
            }
            log.sample(List.of(), status, 0, second * 1_000L);
        }
        assertThat(log.since(0)).extracting(LoadSample::activity).containsExactly(null, new ActivitySample(1, 3, 4, 5, 9),
                new ActivitySample(0, 3, 0, 5, 9));
    }

    @Test
    void samplesWithoutTheActivityAreRestored() {
        SampleLog log = new SampleLog(new LogProgress(), new Counters());
        assertThat(log.records().restore("{\"atMillis\":5,\"syncMillis\":2,\"links\":[]}\n")).isTrue();
        assertThat(log.since(0)).containsExactly(new LoadSample(5, 2, List.of(), null));
    }

    @Test
    void aPeakBetweenTwoSamplesIsKept() {
        SampleLog log = new SampleLog(new LogProgress(), new Counters());
        for (int second = 0; second <= 20; second++) {
            long connectMillis = second == 4 ? 900 : 7;
            log.sample(
                    List.of(new Link(2, "", true, 9_000, 0, "", "", 0, 100, -1, connectMillis, PacketLoss.NONE, null, null, null, 0,
                            PathEvidence.UNKNOWN)),
                    null, 12, second * 1_000L);
        }
        assertThat(log.since(0)).extracting(sample -> sample.links().getFirst().roundTripMillis()).containsExactly(7L, 900L, 7L);
    }
}
