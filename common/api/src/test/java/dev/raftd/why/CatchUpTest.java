package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.Lag;
import dev.raftd.api.Evidence.LogGrowth;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CatchUpTest extends ThreeMembers {
    private static final LogGrowth LOAD = new LogGrowth(10, 1 << 20);
    private static final LogGrowth FAST = new LogGrowth(30, 50 << 20);

    @BeforeEach
    void allLogsGrowAlike() {
        one.growth = two.growth = three.growth = LOAD;
    }

    private void threeIsBehind() {
        one.match(3, 20).lags = List.of(new Lag(3, 100, 90_000_000, false, 30_000));
        three.last = three.committed = three.applied = 20;
    }

    @Test
    void aFullWindowIsNormalWhileTheMemberGainsOnTheLeader() {
        threeIsBehind();
        one.inflightsFull = true;
        assertThat(newest().first().code()).isEqualTo(CauseCode.WINDOW_FULL);
        three.growth = FAST;
        assertThat(newest().causes()).singleElement().satisfies(cause -> {
            assertThat(cause.code()).isEqualTo(CauseCode.BEHIND);
            assertThat(cause.sentence()).startsWith("member 3 is catching up").endsWith("needs about 5 s more");
            assertThat(cause.next()).doesNotContain("disk");
        });
        assertThat(newest().voters().getLast().code()).isEqualTo(CauseCode.BEHIND);
        assertThat(newest().healthy()).isFalse();
    }

    @Test
    void aMemberThatHasJustReturnedNeedsNoRate() {
        threeIsBehind();
        one.inflightsFull = true;
        one.linkSinceMillis = 800;
        one.link(3, "", "");
        three.growth = new LogGrowth(-1, 0);
        assertThat(newest().first().code()).isEqualTo(CauseCode.BEHIND);
    }

    @Test
    void longSyncsOfLargeBatchesDoNotMeanASlowDisk() {
        threeIsBehind();
        three.steadySyncMillis = 120;
        three.growth = FAST;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.BEHIND);
    }

    @Test
    void aSlowDiskUnderAHeavyLoadIsReportedAlthoughItsMemberGainsAtTimes() {
        threeIsBehind();
        one.lags = List.of(new Lag(3, 100, 90_000_000, false, 1_000));
        one.growth = new LogGrowth(20, 50 << 20);
        three.growth = FAST;
        three.steadySyncMillis = 120;
        assertThat(newest().first().code()).isEqualTo(CauseCode.LOG_WRITER_QUEUE);
    }

    @Test
    void theSyncsOfACompletedCatchUpAreNoProblem() {
        three.steadySyncMillis = 120;
        three.growth = new LogGrowth(10, 50 << 20);
        assertThat(newest().healthy()).isTrue();
        one.growth = three.growth;
        assertThat(newest().first().code()).as("under the same load as the leader").isEqualTo(CauseCode.LOG_WRITER_QUEUE);
    }

    @Test
    void aSlowDiskIsReportedEvenWhileTheMemberCatchesUp() {
        threeIsBehind();
        three.steadySyncMillis = 120;
        three.growth = new LogGrowth(30, 2 << 20);
        assertThat(newest().first().code()).as("small batches").isEqualTo(CauseCode.LOG_WRITER_QUEUE);
        three.steadySyncMillis = 1_500;
        three.growth = FAST;
        assertThat(newest().first().code()).as("very long syncs").isEqualTo(CauseCode.LOG_WRITER_QUEUE);
    }
}
