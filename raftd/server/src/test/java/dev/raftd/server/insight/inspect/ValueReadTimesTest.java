package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.ValueReads;
import org.junit.jupiter.api.Test;

final class ValueReadTimesTest {
    private static final long MILLISECOND = 1_000_000;

    private final ValueReadTimes times = new ValueReadTimes();

    @Test
    void theOldestReadInProgressIsReported() {
        ValueReadTimes.RunningRead first = times.begin(300, 0);
        var _ = times.begin(300, 400 * MILLISECOND);
        assertThat(times.evidence(500 * MILLISECOND)).isEqualTo(new ValueReads(0, 0, 0, 2, 500));
        times.end(first, 600 * MILLISECOND);
        assertThat(times.evidence(700 * MILLISECOND)).isEqualTo(new ValueReads(1, 1, 600, 1, 300));
    }

    @Test
    void aLargeValueMayTakeLongerAndOnlyTheTotalsOutlastTenSeconds() {
        times.end(times.begin(1 << 20, 0), 5 * MILLISECOND);
        times.end(times.begin(1 << 10, 0), 5 * MILLISECOND);
        assertThat(times.evidence(5 * MILLISECOND)).isEqualTo(new ValueReads(2, 1, 5, 0, 0));
        assertThat(times.evidence(11_000 * MILLISECOND)).isEqualTo(new ValueReads(0, 0, 0, 0, 0));
        assertThat(times.totals()).isEqualTo(new ValueReadTimes.ReadTotals(2, (1 << 20) + (1 << 10), 10 * MILLISECOND, 1, 5 * MILLISECOND));
    }
}
