package dev.raftd.server.start.upkeep;

import static dev.raftd.server.start.upkeep.Readiness.Milestone.HEALTHY;
import static dev.raftd.server.start.upkeep.Readiness.Milestone.READY;
import static dev.raftd.server.start.upkeep.Readiness.Milestone.TAKES_CALLS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.start.upkeep.Readiness.Facts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private static final Facts ALONE = new Facts(false, true, false, false, 0);
    private static final Facts LED = new Facts(true, true, true, false, 0);
    private static final Facts UNPUBLISHED = new Facts(true, false, false, false, 0);

    private final List<CompletableFuture<Result<?>>> reads = new ArrayList<>();
    private Readiness readiness = withTimeout(0);
    private long nowMillis;

    private Readiness withTimeout(long millis) {
        return new Readiness(0, millis, () -> {
            reads.add(new CompletableFuture<>());
            return reads.getLast();
        });
    }

    private Set<Readiness.Milestone> after(long millis, Facts facts) {
        nowMillis += millis;
        return readiness.advance(nowMillis, facts);
    }

    private Set<Readiness.Milestone> readTakes(long millis, Facts facts) {
        assertThat(after(0, facts)).isEmpty();
        reads.getLast().complete(new Result.Ok<>("view"));
        return after(millis, facts);
    }

    private Set<Readiness.Milestone> readFails(ErrorCode code) {
        assertThat(after(0, LED)).isEmpty();
        reads.getLast().complete(new Result.Failed<>(Failure.notApplied(code, "failed")));
        return after(5_000, LED);
    }

    @Test
    void aMemberOpensOnceItAlsoHasWhatArrivedDuringItsCatchUp() {
        assertThat(readTakes(4_000, LED)).isEmpty();
        assertThat(readTakes(400, LED)).isEmpty();
        assertThat(readTakes(5, LED)).containsExactly(TAKES_CALLS, HEALTHY, READY);
        assertThat(readiness.isOver()).isTrue();
    }

    @Test
    void aDistantMemberOpensAlthoughNoReadIsQuick() {
        assertThat(readTakes(300, LED)).isEmpty();
        assertThat(readTakes(300, LED)).containsExactly(TAKES_CALLS, HEALTHY, READY);
    }

    private static Facts ledAt(long progress) {
        return new Facts(true, true, true, false, progress);
    }

    @Test
    void aMemberThatDoesNotGainOnTheLeaderOpensOnlyAfterALongTime() {
        for (int i = 1; i < Readiness.PATIENCE_MILLIS / 2_000; i++) {
            assertThat(readTakes(2_000, ledAt(i))).isEmpty();
        }
        assertThat(readTakes(2_000, ledAt(100))).containsExactly(TAKES_CALLS, HEALTHY, READY);
    }

    @Test
    void aMemberThatIsStuckTakesCallsButIsNotHealthy() {
        assertThat(after(Readiness.PATIENCE_MILLIS - 1, LED)).isEmpty();
        assertThat(readFails(ErrorCode.TIMEOUT)).containsExactly(TAKES_CALLS);
    }

    @Test
    void noTimeoutEndsACatchUpThatMakesProgress() {
        readiness = withTimeout(5_000);
        for (int i = 0; i < 100; i++) {
            assertThat(after(0, ledAt(i))).isEmpty();
            assertThat(readFails(ErrorCode.TIMEOUT)).isEmpty();
        }
        assertThat(after(100, ALONE)).as("during an election").isEmpty();
        assertThat(after(Readiness.WAIT_MILLIS, ALONE)).containsExactly(TAKES_CALLS, READY);
    }

    @Test
    void aMemberWithoutALeaderTakesCallsButIsNotReady() {
        assertThat(after(Readiness.WAIT_MILLIS - 1, ALONE)).isEmpty();
        assertThat(after(1, ALONE)).containsExactly(TAKES_CALLS);
        assertThat(after(100_000, ALONE)).isEmpty();
        assertThat(reads).isEmpty();
        assertThat(readTakes(5, LED)).containsExactly(HEALTHY, READY);
    }

    @Test
    void aShortTimeoutOpensTheMemberBeforeItIsReported() {
        readiness = withTimeout(100);
        assertThat(after(100, ALONE)).containsExactly(TAKES_CALLS, READY);
    }

    @Test
    void aMemberIsHealthyOnlyWithItsUrlsInTheStore() {
        assertThat(readTakes(5, UNPUBLISHED)).isEmpty();
        assertThat(after(Readiness.WAIT_MILLIS, UNPUBLISHED)).containsExactly(TAKES_CALLS);
        assertThat(after(1, LED)).containsExactly(HEALTHY, READY);
    }

    @Test
    void aMemberThatCannotCatchUpGivesItsClientsTheReason() {
        assertThat(readFails(ErrorCode.NO_SPACE)).contains(TAKES_CALLS);
        assertThat(withTimeout(0).advance(0, new Facts(false, true, false, true, 0))).containsExactly(TAKES_CALLS);
    }
}
