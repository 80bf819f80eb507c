package dev.raftd.server.access.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class LoginPoolTest {
    private final AtomicLong nanos = new AtomicLong();
    private final LoginPool pool = new LoginPool(1, nanos::get);
    private final BlockingQueue<String> results = new LinkedBlockingQueue<>();
    private final Semaphore mayContinue = new Semaphore(0);

    @BeforeEach
    void occupyTheThread() throws InterruptedException {
        pool.submit("first", () -> {
            results.add("busy");
            mayContinue.acquireUninterruptibly();
            throw new IllegalStateException("a failed task must not end the thread");
        }, () -> {});
        results.take();
    }

    @AfterEach
    void freeTheThread() {
        mayContinue.release();
    }

    private void submit(String source, int number) {
        pool.submit(source, () -> results.add(source + number), () -> results.add("rejected " + source + number));
    }

    private List<String> run(int count) throws InterruptedException {
        mayContinue.release();
        List<String> taken = new ArrayList<>();
        while (taken.size() < count) {
            taken.add(results.take());
        }
        return taken;
    }

    @Test
    void aFloodLosesItsOldestTasksAndDelaysAnotherSourceByOne() throws InterruptedException {
        for (int i = 0; i < LoginPool.TASKS_MAX; i++) {
            submit("flood", i);
        }
        assertThat(results).as("a fleet behind one address may fill the pool").isEmpty();
        assertThat(List.of(pool.isBusy("flood"), pool.isBusy("other"))).containsExactly(true, false);
        submit("other", 0);

        assertThat(run(4)).containsExactly("rejected flood0", "flood4095", "other0", "flood4094");
    }

    @Test
    void oldTasksAreRejectedExceptTheNewestOfASource() throws InterruptedException {
        submit("a", 1);
        submit("a", 2);
        submit("b", 1);
        nanos.addAndGet(LoginPool.WAIT_NANOS_MAX + 1);

        assertThat(run(3)).containsExactly("rejected a1", "a2", "b1");
    }

    @Test
    void manySourcesTogetherHaveALimit() {
        for (int i = 0; i < LoginPool.TASKS_MAX; i++) {
            submit("source " + i, 0);
        }
        submit("late", 0);

        assertThat(results).containsExactly("rejected late0");
        assertThat(pool.isBusy("late")).isTrue();
    }

    @Test
    void floodsThatFillThePoolMakeRoomForANewSource() {
        for (int i = 0; i < LoginPool.TASKS_MAX; i++) {
            submit("flood " + i / 512 + ".", i);
        }
        assertThat(pool.isBusy("late")).isFalse();
        submit("late", 0);

        assertThat(results).containsExactly("rejected flood 0.0");
    }
}
