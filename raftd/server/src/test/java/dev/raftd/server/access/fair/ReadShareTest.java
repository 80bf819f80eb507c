package dev.raftd.server.access.fair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ReadShareTest {
    private static final long MILLI = 1_000_000;
    private static final long READER = 1;
    private static final long NEIGHBOUR = 2;

    private long nowNanos = -7 * MILLI;
    private final ReadShare share = new ReadShare(2, () -> nowNanos);

    /// The pauses of a response, while a connection has a slow small request at each step.
    private long pausedMillis(int steps, long stepNanos, long smallRequestsFrom) {
        long pausedNanos = 0;
        for (int i = 0; i < steps; i++) {
            share.smallRequest(smallRequestsFrom, false, 2 * ReadShare.SLOW_NANOS, nowNanos);
            nowNanos += stepNanos;
            long pauseNanos = share.pauses(READER).applyAsLong(stepNanos);
            nowNanos += pauseNanos;
            pausedNanos += pauseNanos;
        }
        return pausedNanos / MILLI;
    }

    @Test
    void readerWithoutNeighboursNeverPauses() {
        assertThat(pausedMillis(10_000, MILLI, READER)).isZero();
    }

    @Test
    void neighbourWhoseRequestsAreFastCausesNoPause() {
        for (int step = 0; step < 10_000; step++) {
            share.smallRequest(NEIGHBOUR, false, ReadShare.SLOW_NANOS - 1, nowNanos);
            nowNanos += MILLI;
            assertThat(share.pauses(READER).applyAsLong(MILLI)).isZero();
        }
    }

    @Test
    void neighbourWithOneSlowRequestASecondCausesNoPause() {
        for (int step = 0; step < 60_000; step++) {
            if (step % 1_000 == 0) {
                share.smallRequest(NEIGHBOUR, false, 50 * MILLI, nowNanos);
            }
            nowNanos += MILLI;
            assertThat(share.pauses(READER).applyAsLong(MILLI)).isZero();
        }
    }

    @Test
    void writesThatAreAsSlowAsUsualCauseNoPause() {
        for (int write = 0; write < 50; write++) {
            share.smallRequest(NEIGHBOUR, true, 30 * MILLI, nowNanos);
        }
        for (int step = 0; step < 10_000; step++) {
            share.smallRequest(NEIGHBOUR, true, 32 * MILLI, nowNanos);
            nowNanos += MILLI;
            assertThat(share.pauses(READER).applyAsLong(MILLI)).isZero();
        }
        assertThat(pausedMillis(1_000, MILLI, NEIGHBOUR)).as("slow reads still count").isPositive();
    }

    @Test
    void singleLargeResponseDoesNotPause() {
        assertThat(pausedMillis(200, MILLI, NEIGHBOUR)).isZero();
    }

    @Test
    void endlessReadsEncodeForAnEighthOfTheTimeOnTwoProcessors() {
        assertThat(pausedMillis(10_000, MILLI, NEIGHBOUR)).isBetween(67_000L, 70_000L);
    }

    @Test
    void waitingForTheDiskIsNotWork() {
        assertThat(pausedMillis(1_000, 20 * MILLI, NEIGHBOUR)).isZero();
    }

    @Test
    void pausesEndWhenTheNeighbourIsIdle() {
        assertThat(pausedMillis(1_000, MILLI, NEIGHBOUR)).isPositive();
        nowNanos += ReadShare.PROTECTION_NANOS;
        assertThat(pausedMillis(1_000, MILLI, READER)).isZero();
    }
}
