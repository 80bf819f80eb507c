package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaderChangesTest {
    private static final long SECOND = 1_000;

    private final LeaderChanges changes = new LeaderChanges();

    private int sample(long leader, long term, long second) {
        changes.sample(leader, term, second * SECOND);
        return changes.count();
    }

    @Test
    void eachTermWithALeaderCountsOnce() {
        assertThat(sample(1, 5, 1)).as("the first known leader").isZero();
        assertThat(sample(0, 6, 2)).as("an election").isZero();
        assertThat(sample(2, 6, 3)).isEqualTo(1);
        assertThat(sample(2, 6, 4)).isEqualTo(1);
        assertThat(sample(2, 7, 5)).as("elected again").isEqualTo(2);
    }

    @Test
    void earlierChangesDoNotCountOnceTheLeaderIsStable() {
        sample(1, 5, 1);
        sample(2, 6, 2);
        assertThat(sample(2, 6, 21)).isEqualTo(1);
        assertThat(sample(2, 6, 22)).isZero();
        assertThat(sample(1, 7, 30)).as("not stable after all").isEqualTo(2);
    }

    @Test
    void changesBeforeARestartStillCount() {
        LeaderChanges earlier = new LeaderChanges();
        earlier.sample(1, 5, SECOND);
        earlier.sample(2, 6, 2 * SECOND);
        changes.records().restore(earlier.records().unsaved());
        assertThat(sample(0, 6, 4)).isEqualTo(1);
        assertThat(sample(2, 6, 5)).as("the same leader").isEqualTo(1);
        assertThat(sample(3, 7, 6)).isEqualTo(2);
    }

    @Test
    void changesCountForAMinuteAndNeverFromTheFuture() {
        sample(1, 5, 100);
        sample(2, 6, 101);
        assertThat(sample(1, 7, 160)).isEqualTo(2);
        assertThat(sample(1, 7, 161)).isEqualTo(1);
        assertThat(sample(1, 7, 50)).as("the clock was set back").isZero();
    }
}
