package dev.raftd.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Placement.Availability;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RankingTest {
    private static Placement ready(long id, int priority, long millis) {
        return new Placement(id, priority, "", millis, Availability.READY);
    }

    private static List<Long> order(Placement... members) {
        return Stream.of(members).map(Placement::id).sorted(Ranking.of(List.of(members))::compare).toList();
    }

    @Test
    void priorityComesBeforeDistanceAndDistanceBeforeTheId() {
        assertThat(order(ready(1, 0, 40), ready(2, 0, 2), ready(3, 0, 2), ready(4, 1, 300), ready(5, -1, 0)))
                .containsExactly(4L, 2L, 3L, 1L, 5L);
    }

    @Test
    void similarRoundTripsCountAsEqual() {
        assertThat(order(ready(1, 0, 4), ready(2, 0, 0), ready(3, 0, 2))).containsExactly(1L, 2L, 3L);
        assertThat(order(ready(1, 0, 370), ready(2, 0, 300), ready(3, 0, 340))).containsExactly(1L, 2L, 3L);
        assertThat(order(ready(1, 0, 8), ready(2, 0, 4), ready(3, 0, 0))).containsExactly(2L, 3L, 1L);
    }

    @Test
    void anUnknownDistanceIsTheLongest() {
        assertThat(order(ready(1, 0, -1), ready(2, 0, -1), ready(3, 0, 600))).containsExactly(3L, 1L, 2L);
        assertThat(Ranking.isMuchNearer(ready(1, 0, -1), ready(2, 0, 40))).isFalse();
        assertThat(Ranking.isMuchNearer(ready(1, 0, 2), ready(2, 0, -1))).isFalse();
    }

    @Test
    void availabilityComesBeforeEveryPriority() {
        assertThat(order(ready(1, 9, 0).with(0, Availability.LEADS_LAST), ready(2, 9, 0).with(0, Availability.DRAINED), ready(3, -9, 40)))
                .containsExactly(3L, 2L, 1L);
    }

    @Test
    void aTransferNeedsALargerGainThanARank() {
        assertThat(order(ready(1, 0, 9), ready(2, 0, 0))).containsExactly(2L, 1L);
        assertThat(Ranking.isMuchNearer(ready(2, 0, 0), ready(1, 0, 9))).isFalse();
        assertThat(Ranking.isMuchNearer(ready(2, 0, 0), ready(1, 0, 10))).isTrue();
        assertThat(Ranking.isMuchNearer(ready(2, 0, 300), ready(1, 0, 370))).isFalse();
    }
}
