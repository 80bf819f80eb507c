package dev.raftd.server.start.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.task.Task;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class TasksTest {
    private final Tasks tasks = new Tasks();
    private final Semaphore runs = new Semaphore(0);
    private final Semaphore permits = new Semaphore(0);

    private void block() {
        runs.release();
        permits.acquireUninterruptibly();
    }

    @AfterEach
    void close() {
        tasks.close();
        permits.release(100);
    }

    @Test
    void aTaskRunsAgainAfterAnException() throws InterruptedException {
        tasks.start(List.of(Task.of("failing", "one", 0, 1, () -> {
            runs.release();
            throw new IllegalStateException("thrown by the test");
        })));
        assertThat(runs.tryAcquire(3, 1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void aFailureDoesNotShortenThePeriod() {
        CompletableFuture<Integer> counted = new CompletableFuture<>();
        tasks.start(List.of(Task.of("failing", "one", 0, TimeUnit.HOURS.toMillis(1), () -> {
            runs.release();
            throw new IllegalStateException("thrown by the test");
        }), Task.of("counting", "one", 500, Task.NEVER, () -> counted.complete(runs.availablePermits()))));
        assertThat(counted.join()).isOne();
    }

    @Test
    void aWaitingTaskCanBeInterrupted() throws InterruptedException {
        tasks.start(List.of(Task.of("waiting", "one", 0, 1, () -> {
            runs.release();
            assertThatThrownBy(permits::acquire).isInstanceOf(InterruptedException.class);
            runs.release();
        })));
        runs.acquire();
        tasks.interrupt("one");
        assertThat(runs.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void aBlockedTaskDoesNotDelayAnotherThread() throws InterruptedException {
        tasks.start(List.of(Task.of("blocked", "one", 0, 1, this::block), Task.of("free", "two", 0, 1, runs::release)));
        assertThat(runs.tryAcquire(20, 1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void wakeUpsDuringARunCauseOneMoreRun() throws InterruptedException {
        tasks.start(List.of(Task.of("woken", "one", Task.NEVER, TimeUnit.HOURS.toMillis(1), this::block)));
        tasks.wake("woken");
        runs.acquire();
        tasks.wake("woken");
        tasks.wake("woken");
        CompletableFuture<Integer> further = new CompletableFuture<>();
        tasks.start(List.of(Task.of("counting", "one", 0, Task.NEVER, () -> further.complete(runs.availablePermits()))));
        permits.release(100);
        assertThat(further.join()).isOne();
    }

    @Test
    void theLastStepFollowsTheRunningTaskButDoesNotDelayTheStop() throws InterruptedException {
        tasks.start(List.of(Task.of("blocked", "one", 0, 0, this::block)));
        runs.acquire();
        AtomicInteger steps = new AtomicInteger();
        tasks.finish("one", steps::incrementAndGet, Duration.ofMillis(1));
        assertThat(steps).hasValue(0);
        permits.release();
        tasks.finish("one", () -> steps.set(-1), Duration.ofMinutes(1));
        assertThat(steps).hasValue(-1);
        assertThat(runs.availablePermits()).isZero();
    }

    @Test
    void tasksMeetOnTheClockWithoutALongerPause() {
        for (long startMillis = -1_000; startMillis < 1_000; startMillis++) {
            long nowMillis = startMillis;
            for (int run = 0; run < 5; run++) {
                nowMillis += 3;
                long pauseMillis = Tasks.aligned(1_000, nowMillis);
                assertThat(pauseMillis).isBetween(750L, 1_000L);
                nowMillis += pauseMillis;
            }
            assertThat(nowMillis % 1_000).isZero();
        }
        assertThat(Tasks.aligned(Task.NEVER, 5)).isEqualTo(Task.NEVER);
    }
}
