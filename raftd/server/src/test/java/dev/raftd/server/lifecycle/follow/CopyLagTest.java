package dev.raftd.server.lifecycle.follow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CopyLagTest {
    private final CopyLag lag = new CopyLag(10, 1_000, 1_000);

    CopyLagTest() {
        lag.sampled(10, 1_000, 10);
    }

    @Test
    void aNewLeaderInheritsTheLagEvenAfterARecentContact() {
        CopyLag inherited = new CopyLag(20, 9_000, 1_000);
        inherited.sampled(20, 9_500, 10);
        assertThat(inherited.read(9_600, 10).lagMillis()).isEqualTo(8_600);
    }

    @Test
    void theLagIsTheAgeOfTheOldestMissingSample() {
        lag.sampled(20, 1_500, 10);
        lag.sampled(20, 2_000, 10);
        lag.sampled(30, 2_500, 10);
        assertThat(lag.read(2_600, 19).lagMillis()).isEqualTo(1_100);
        assertThat(lag.read(2_600, 29).lagMillis()).isEqualTo(100);
        assertThat(lag.read(2_600, 30)).isEqualTo(new CopyLag.Reading(30, 2_500, 2_500, 0));
    }

    @Test
    void anOutageCountsFromTheLastCompleteMomentUntilTheCopyHasCaughtUp() {
        assertThat(lag.read(61_000, 10).lagMillis()).isEqualTo(60_000);
        lag.sampled(500, 62_000, 10);
        assertThat(lag.read(62_100, 499).lagMillis()).isEqualTo(61_100);
        assertThat(lag.read(62_100, 500).lagMillis()).isZero();
    }

    @Test
    void aLongBacklogNeverShortensTheLag() {
        for (int i = 1; i <= 5_000; i++) {
            lag.sampled(10 + i, 1_000 + 500L * i, 10);
        }
        assertThat(lag.read(2_501_000, 10).lagMillis()).isEqualTo(2_499_500);
        assertThat(lag.read(2_501_000, 4_009).lagMillis()).isGreaterThanOrEqualTo(500_000);
    }
}
