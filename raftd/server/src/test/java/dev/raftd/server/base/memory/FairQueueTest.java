package dev.raftd.server.base.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class FairQueueTest {
    private static final int SMALL = 100;
    private static final long LIMIT = (long) SMALL * FairQueue.TICKETS_MAX;
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final Budget budget = new Budget(2 * LIMIT);
    private long nowNanos;
    private final FairQueue queue = new FairQueue(budget, LIMIT, WAIT, () -> nowNanos);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> decisions = new ArrayList<>();

    private FairQueue.Line line() {
        return queue.line(tasks::add);
    }

    private FairQueue.Ticket await(FairQueue.Line line, String name, long bytes) {
        return line.await(bytes, isGranted -> decisions.add(isGranted ? name : name + " refused"));
    }

    private List<String> decisions() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return decisions;
    }

    @Test
    void aRequestWaitsUntilAnEarlierOneIsAnswered() {
        FairQueue.Ticket running = line().tryTake(LIMIT);
        FairQueue.Line line = line();
        assertThat(line.tryTake(LIMIT / 2)).isNull();
        FairQueue.Ticket waiting = await(line, "a", LIMIT / 2);
        assertThat(decisions()).isEmpty();
        running.release();
        running.release();
        assertThat(decisions()).containsExactly("a");
        assertThat(budget.used()).isEqualTo(LIMIT / 2);
        waiting.release();
        assertThat(budget.used()).isZero();
    }

    @Test
    void connectionsTakeTurns() {
        FairQueue.Ticket running = line().tryTake(LIMIT);
        FairQueue.Line flood = line();
        for (int i = 0; i < 3; i++) {
            await(flood, "flood" + i, LIMIT / 100);
        }
        await(line(), "other", LIMIT / 100);
        running.release();
        assertThat(decisions()).containsExactly("flood0", "other", "flood1", "flood2");
    }

    @Test
    void oneConnectionTakesAboutHalf() {
        FairQueue.Line flood = line();
        int taken = 0;
        while (flood.tryTake(LIMIT / 100) != null) {
            taken++;
        }
        await(flood, "flood", LIMIT / 100);
        assertThat(taken).isEqualTo(51);
        assertThat(line().tryTake(LIMIT / 4)).isNotNull();
        assertThat(decisions()).isEmpty();
    }

    @Test
    void aFewSmallRequestsOfEachConnectionPassTheWaitingOnes() {
        line().tryTake(LIMIT);
        FairQueue.Line line = line();
        await(line, "large", LIMIT / 2);
        for (int i = 0; i < FairQueue.PASSING_PER_LINE; i++) {
            assertThat(line.tryTake(SMALL)).isNotNull();
        }
        assertThat(line.tryTake(SMALL)).isNull();
        assertThat(line().tryTake(SMALL)).isNotNull();
    }

    @Test
    void aRequestAboveTheLimitRunsAlone() {
        assertThat(line().tryTake(LIMIT + 1)).isNotNull();
        assertThat(line().tryTake(SMALL + 1)).isNull();
    }

    @Test
    void onlyRequestsThatHaveWaitedTooLongAreRefused() {
        FairQueue.Ticket running = line().tryTake(LIMIT);
        FairQueue.Line line = line();
        await(line, "old", LIMIT / 4);
        nowNanos = WAIT.toNanos() - 1;
        await(line, "new", LIMIT / 4);
        queue.tick();
        assertThat(decisions()).isEmpty();
        nowNanos++;
        queue.tick();
        running.release();
        assertThat(decisions()).containsExactly("old refused", "new");
    }

    @Test
    void aCancelledRequestGetsNoDecisionAndKeepsNothing() {
        FairQueue.Ticket running = line().tryTake(LIMIT);
        await(line(), "early", LIMIT / 4).release();
        FairQueue.Ticket late = await(line(), "late", LIMIT / 4);
        running.release();
        late.release();
        assertThat(decisions()).isEmpty();
        assertThat(queue.hasWaiting()).isFalse();
        assertThat(budget.used()).isZero();
    }
}
