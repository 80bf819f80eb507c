package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentValuesTest {
    private static final long SECOND = 1_000_000_000L;
    // System.nanoTime may start at any value, including negative ones
    private static final long START = -3 * SECOND + 5;

    private final RecentValues recent = new RecentValues(Math::max);

    @Test
    void theValueIsInitiallyZero() {
        assertThat(recent.at(START)).isZero();
    }

    @Test
    void aMaximumIsForgottenAfterTenSeconds() {
        recent.add(900, START);
        recent.add(5, START + 4 * SECOND);
        assertThat(recent.at(START + 9 * SECOND)).isEqualTo(900);
        assertThat(recent.at(START + 10 * SECOND)).isEqualTo(5);
        assertThat(recent.at(START + 14 * SECOND)).isZero();
    }

    @Test
    void aSingleHighValueIsNotRepeated() {
        recent.add(900, START);
        recent.add(5, START + 6 * SECOND);
        assertThat(recent.repeated(START + 6 * SECOND)).isEqualTo(5);
        recent.add(700, START + 7 * SECOND);
        assertThat(recent.repeated(START + 7 * SECOND)).isEqualTo(700);
        assertThat(recent.repeated(START + 10 * SECOND)).as("the first value is too old").isZero();
    }

    @Test
    void valuesOfTenSecondsAreAddedUp() {
        RecentValues sum = new RecentValues(Long::sum);
        sum.add(2, START);
        sum.add(3, START);
        sum.add(5, START + SECOND);
        assertThat(sum.at(START + 9 * SECOND)).isEqualTo(10);
        assertThat(sum.at(START + 10 * SECOND)).isEqualTo(5);
    }

    @Test
    void thePeriodCanBeLonger() {
        RecentValues minute = new RecentValues(Long::sum, 60);
        minute.add(2, START);
        minute.add(3, START + 30 * SECOND);
        assertThat(minute.at(START + 59 * SECOND)).isEqualTo(5);
        assertThat(minute.at(START + 60 * SECOND)).isEqualTo(3);
    }

    @Test
    void valuesOfAnEarlierRoundAreOverwritten() {
        recent.add(900, START);
        recent.add(7, START + 10 * SECOND);
        assertThat(recent.at(START + 10 * SECOND)).isEqualTo(7);
    }
}
