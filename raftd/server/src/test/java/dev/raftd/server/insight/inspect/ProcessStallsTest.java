package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessStallsTest {
    @Test
    void theLoadOfTheMachineIsReadFromTheKernel() {
        assertThat(ProcessStalls.pressurePercent(List.of("some avg10=12.34 avg60=5.00 avg300=1.00 total=123",
                "full avg10=99.00 avg60=5.00 avg300=1.00 total=123"))).isEqualTo(12);
        assertThat(ProcessStalls.pressurePercent(List.of())).as("a kernel without this file").isZero();
    }

    @Test
    void swappedMemoryIsReadFromTheKernel() {
        assertThat(ProcessStalls.swappedBytes(List.of("VmRSS:\t   90000 kB", "VmSwap:\t     128 kB"))).isEqualTo(128 << 10);
    }

    @Test
    void throttledTimeIsReadFromBothVersionsOfControlGroups() {
        assertThat(ProcessStalls.throttledNanos(List.of("usage_usec 900", "nr_throttled 7", "throttled_usec 1500"))).isEqualTo(1_500_000);
        assertThat(ProcessStalls.throttledNanos(List.of("nr_periods 9", "nr_throttled 7", "throttled_time 1500"))).isEqualTo(1_500);
        assertThat(ProcessStalls.throttledNanos(List.of("usage_usec 900"))).as("no CPU limit").isZero();
    }
}
