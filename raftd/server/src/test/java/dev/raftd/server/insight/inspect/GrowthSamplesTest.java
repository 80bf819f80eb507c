package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.LogGrowth;
import dev.raftd.server.insight.inspect.GrowthSamples.LogEnd;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GrowthSamplesTest {
    private final GrowthSamples samples = new GrowthSamples();

    private static LogEnd at(int second, long index, long bytes) {
        return new LogEnd(TimeUnit.SECONDS.toNanos(second), index, bytes);
    }

    @Test
    void theRateIsRecentAndThePeakLastsTenSeconds() {
        assertThat(samples.until(at(0, 500, 70))).isEqualTo(new LogGrowth(-1, 70));
        samples.add(at(1, 500, 100));
        samples.add(at(2, 900, 9_100));
        assertThat(samples.until(at(3, 910, 9_200))).isEqualTo(new LogGrowth(205, 9_000));
        for (int second = 3; second <= 12; second++) {
            LogEnd now = at(second, 880 + 10 * second, 8_900 + 100 * second);
            assertThat(samples.until(now).peakBytesPerSecond()).isEqualTo(9_000);
            samples.add(now);
        }
        assertThat(samples.until(at(13, 1_010, 10_200))).isEqualTo(new LogGrowth(10, 100));
    }
}
