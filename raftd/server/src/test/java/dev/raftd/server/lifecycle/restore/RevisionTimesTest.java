package dev.raftd.server.lifecycle.restore;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RevisionTimesTest {
    private final RevisionTimes times = new RevisionTimes();

    private void commit(long revision, long earliestMillis, long latestMillis) {
        times.committed(revision, earliestMillis, latestMillis);
        times.applied(revision, revision, 0);
    }

    @Test
    void knowsTheRevisionAtATimeSinceTheStart() {
        commit(5, 0, 1_000);
        commit(6, 9_000, 9_000);
        assertThat(times.revisionAt(999, 6)).isNull();
        assertThat(times.revisionAt(8_999, 6)).isEqualTo(5);
        assertThat(times.revisionAt(9_000, 6)).isEqualTo(6);
    }

    @Test
    void doesNotGuessAboutATimeAtWhichItWasCutOff() {
        commit(5, 0, 1_000);
        commit(90, 2_000, 60_000);
        assertThat(times.revisionAt(30_000, 90)).isNull();
        assertThat(times.revisionAt(70_000, 95)).as("after a snapshot was installed").isNull();
    }

    @Test
    void keepsTenBusyMinutesToTheSecondAndDropsTheOldestHours() {
        for (long millis = 1; millis <= 700_000; millis++) {
            commit(millis, millis, millis);
        }
        assertThat(times.revisionAt(100_500, 700_000)).isEqualTo(99_999);
        assertThat(times.revisionAt(699_500, 700_000)).isEqualTo(699_500);
        for (long second = 701; second < 50_000; second++) {
            commit(1_000 * second, 1_000 * second, 1_000 * second);
        }
        assertThat(times.revisionAt(100_500, 49_999_000)).isNull();
    }

    @Test
    void isExactOnlyOutsideTheIntervalOfACommit() {
        commit(5, 0, 1_000);
        commit(6, 8_800, 9_000);
        assertThat(times.revisionAt(8_799, 6, 0)).isEqualTo(5);
        assertThat(times.revisionAt(8_800, 6, 0)).isNull();
        assertThat(times.revisionAt(8_800, 6, 2_000)).isEqualTo(5);
    }

    @Test
    void doesNotAnswerForTimesThatTheClockHasShownTwice() {
        commit(5, 10_000, 10_000);
        commit(6, 60_000, 60_000);
        commit(7, 20_000, 20_000);
        commit(8, 70_000, 70_000);
        assertThat(times.revisionAt(15_000, 8)).isNull();
        assertThat(times.revisionAt(65_000, 8)).isEqualTo(7);
    }
}
