package dev.raftd.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepeatedTaskTest {
    @Test
    void aTaskRunsAgainAfterAnException() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(3);
        Runnable task = () -> {
            runs.countDown();
            throw new IllegalStateException("thrown by the test");
        };
        try (ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor()) {
            executor.scheduleWithFixedDelay(new RepeatedTask("test", task), 0, 1, TimeUnit.MILLISECONDS);
            assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
            executor.shutdownNow();
        }
    }
}
