package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A stall of the whole process is not the disk's fault. A tick takes 100 ms, and an election timeout 1 s.
class SyncTimesTest {
    private static final long MILLI = 1_000_000;

    private long nowNanos = 50_000 * MILLI;
    private final LoopMonitor loop = new LoopMonitor(100 * MILLI, 1_000 * MILLI, () -> nowNanos);
    private final SyncTimes syncs = new Counters(loop).syncs;

    private void turn(long millis) {
        loop.turnBegins(nowNanos, nowNanos);
        nowNanos += millis * MILLI;
        loop.turnEnds(nowNanos);
    }

    private void runTicks(int count) {
        for (int i = 0; i < count; i++) {
            turn(0);
            nowNanos += 100 * MILLI;
        }
    }

    /// Ends a sync, and returns the longest recent one.
    private long endSync(long millis) {
        syncs.add(millis * MILLI, nowNanos);
        return syncs.recentMaxNanos(nowNanos) / MILLI;
    }

    @ParameterizedTest
    @CsvSource({"3000, true", "3000, false", "700, true", "700, false"})
    void aPauseOfTheIdleLoopDoesNotCount(long pauseMillis, boolean loopResumesFirst) {
        turn(0);
        nowNanos += pauseMillis * MILLI;
        if (loopResumesFirst) {
            turn(0);
        }
        assertThat(endSync(pauseMillis + 4)).isEqualTo(4);
    }

    /// @param steps how far the loop gets before the sync ends: nowhere, to the end of its turn, or into the next one
    @ParameterizedTest
    @CsvSource({"0", "1", "2"})
    void aPauseInsideATurnDoesNotCount(int steps) {
        loop.turnBegins(nowNanos, nowNanos);
        nowNanos += 3_000 * MILLI;
        if (steps > 0) {
            loop.turnEnds(nowNanos);
        }
        if (steps > 1) {
            turn(0);
        }
        assertThat(endSync(3_004)).isEqualTo(4);
    }

    @Test
    void aSlowSyncCountsWhileTheLoopRuns() {
        runTicks(10);
        turn(900);
        runTicks(11);
        assertThat(endSync(3_000)).isEqualTo(3_000);
    }

    @Test
    void aSlowSyncCountsAfterAnEarlierPause() {
        turn(5_000);
        runTicks(30);
        assertThat(endSync(2_000)).isEqualTo(2_000);
    }

    @Test
    void aSlowSyncCountsWithoutThePauseInIt() {
        runTicks(10);
        turn(3_000);
        runTicks(10);
        assertThat(endSync(5_000)).isEqualTo(2_000);
    }

    @Test
    void aSlowSyncCountsBeforeTheLoopHasStarted() {
        assertThat(endSync(3_000)).isEqualTo(3_000);
    }

    @Test
    void theTotalsKeepTheElapsedTime() {
        turn(3_000);
        assertThat(endSync(3_000)).isZero();
        assertThat(syncs.totalNanos()).isEqualTo(3_000 * MILLI);
        assertThat(syncs.maxNanos()).isEqualTo(3_000 * MILLI);
        assertThat(syncs.slow()).isEqualTo(1);
    }
}
