package dev.raftd.server.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class StartWorkTest {
    private static final long ELECTION_MILLIS = 5_000;

    @Test
    void anIdleMemberWaitsOnlyBriefly() {
        assertThat(waitMillis(millis -> millis / 10, 0)).isEqualTo(100);
    }

    @Test
    void aMemberWaitsForItsDiskSpaceAlsoAfterALongElection() {
        assertThat(waitMillis(_ -> 0, 600)).isEqualTo(700);
    }

    @Test
    void aMemberWaitsWhileItUsesHalfAProcessor() {
        assertThat(waitMillis(millis -> Math.min(millis, 300) / 2, 0)).isEqualTo(400);
    }

    @Test
    void loadOrASlowDiskDelayTheReportByASecondAtMost() {
        assertThat(waitMillis(millis -> millis, 0)).isEqualTo(1_000);
        assertThat(waitMillis(_ -> 0, Long.MAX_VALUE)).isEqualTo(1_000);
    }

    private static long waitMillis(LongUnaryOperator cpuMillis, long allocationMillis) {
        StartWork work = new StartWork();
        return LongStream.range(0, 1_000).map(check -> 20 * check)
                .filter(millis -> work.isOver(ELECTION_MILLIS + millis, cpuMillis.applyAsLong(millis), millis <= allocationMillis))
                .findFirst().orElseThrow();
    }
}
