package dev.raftd.server.replica.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.store.log.Scrub.ScrubProgress;
import org.junit.jupiter.api.Test;

class DiskMaintenanceTest {
    private static final long DAY_MILLIS = 24 * 3_600_000;

    private static long bytesPerDay(long bytesPerSecond, long totalBytes) {
        return DiskMaintenance.scrubBytes(new ScrubProgress(bytesPerSecond, 0, totalBytes, 0, 0), DAY_MILLIS);
    }

    @Test
    void everythingIsScrubbedDailyEvenAtALowConfiguredRate() {
        assertThat(bytesPerDay(1, 1L << 40)).isGreaterThan(1L << 40);
        assertThat(bytesPerDay(1_000_000, 1L << 20)).isEqualTo(1_000_000 * DAY_MILLIS / 1_000);
        assertThat(bytesPerDay(0, 1L << 40)).as("switched off").isZero();
    }
}
