package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogProgressTest {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final LogProgress log = new LogProgress();

    @Test
    void aStoppedFollowerFallsBehindInSecondsAndBytes() {
        assertThat(log.secondsBehind(0)).isZero();
        assertThat(log.bytesBehind(0)).isZero();
        for (int second = 0; second < 10; second++) {
            log.add(second * SECOND_NANOS, 100 + 10 * second, 1_000 * second);
        }
        assertThat(log.secondsBehind(190)).as("it has everything").isZero();
        assertThat(log.secondsBehind(185)).as("it lacks entries of the last second").isZero();
        assertThat(log.secondsBehind(140)).as("entry 141 was there after five seconds").isEqualTo(4);
        assertThat(log.bytesBehind(190)).isZero();
        assertThat(log.bytesBehind(140)).isEqualTo(5_000);
    }

    @Test
    void memoryUseIsLimited() {
        for (int second = 0; second < 2_000; second++) {
            log.add(second * SECOND_NANOS, second, second);
        }
        assertThat(log.secondsBehind(0)).isEqualTo(599);
        assertThat(log.bytesBehind(0)).isEqualTo(599);
    }

    @Test
    void truncatedEntriesDoNotMakeTheirReplacementsOld() {
        LogProgress truncated = new LogProgress();
        truncated.add(0, 5_000, 0);
        truncated.add(1_000_000_000L, 1_000, 0);
        truncated.add(300_000_000_000L, 1_101, 0);
        assertThat(truncated.millisBehind(1_100)).isZero();
    }
}
