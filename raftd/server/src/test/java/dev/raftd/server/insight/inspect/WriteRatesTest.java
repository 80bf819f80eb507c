package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.RecentWrites;
import org.junit.jupiter.api.Test;

final class WriteRatesTest {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final WriteRates rates = new WriteRates();

    /// Each busy second has 100 entries, 2,000 bytes and five commits of 200 ms.
    private void sample(long second, long busySeconds) {
        rates.add(1, new WriteRates.WriteTotals(second * SECOND_NANOS, 100 * busySeconds, 2_000 * busySeconds, 5 * busySeconds,
                busySeconds * SECOND_NANOS));
    }

    @Test
    void theRatesCoverTheLastFiveSeconds() {
        for (int second = 0; second < 5; second++) {
            sample(second, second);
            assertThat(rates.recent()).isEqualTo(RecentWrites.NONE);
        }
        sample(5, 5);
        assertThat(rates.recent()).isEqualTo(new RecentWrites(100, 2_000, 200));
        sample(6, 5);
        assertThat(rates.recent()).isEqualTo(new RecentWrites(80, 1_600, 200));
        for (int second = 7; second <= 10; second++) {
            sample(second, 5);
        }
        assertThat(rates.recent()).isEqualTo(RecentWrites.NONE);
    }

    @Test
    void aNewTermDiscardsTheSamples() {
        for (int second = 0; second <= 5; second++) {
            sample(second, second);
        }
        rates.add(2, new WriteRates.WriteTotals(6 * SECOND_NANOS, 600, 12_000, 30, 6 * SECOND_NANOS));
        assertThat(rates.recent()).isEqualTo(RecentWrites.NONE);
    }
}
