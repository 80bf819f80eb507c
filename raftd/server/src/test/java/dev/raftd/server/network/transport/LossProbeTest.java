package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class LossProbeTest {
    private int connections;
    private IntToLongFunction connectMillis = _ -> 1;
    private long nowNanos;
    private final LossProbe probe = new LossProbe(() -> connectMillis.applyAsLong(++connections), Runnable::run, 0);

    private void receive(int messages, long gapMillis) {
        for (int i = 0; i < messages; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(gapMillis);
            probe.heard(nowNanos);
        }
    }

    private void receiveIrregularly(int gaps) {
        for (int i = 0; i < gaps; i++) {
            receive(2, 100);
            receive(1, 300);
        }
    }

    @Test
    void regularOrRareMessagesCauseNoConnections() {
        receive(100, 100);
        receive(100, 5_000);
        receive(100, 500);
        assertThat(connections).isZero();
    }

    @Test
    void aGapStartsASeriesThatMeasuresTheLoss() {
        connectMillis = number -> number % 5 == 0 ? 1_020 : 1;
        receiveIrregularly(1);
        receive(60, 100);
        assertThat(connections).isEqualTo(50);
        assertThat(probe.percent(nowNanos)).isEqualTo(20);
        receive(100, 100);
        assertThat(probe.percent(nowNanos)).as("ten seconds later").isZero();
    }

    @Test
    void aSeriesWithoutLossIsFollowedByAPause() {
        receiveIrregularly(28);
        assertThat(connections).isBetween(45, 50);
    }

    @Test
    void timeoutsAndSingleDelaysAreNotLoss() {
        connectMillis = number -> number <= 2 ? 1_020 : 2_000;
        receiveIrregularly(12);
        assertThat(connections).isGreaterThan(40);
        assertThat(probe.percent(nowNanos)).isZero();
    }

    @Test
    void gapsOfTheLastTenSecondsAreCountedUnlessTheyAreOutages() {
        receive(10, 100);
        receiveIrregularly(3);
        receive(1, 3_000);
        assertThat(probe.gaps(nowNanos)).isEqualTo(3);
        receive(100, 100);
        assertThat(probe.gaps(nowNanos)).isZero();
    }
}
