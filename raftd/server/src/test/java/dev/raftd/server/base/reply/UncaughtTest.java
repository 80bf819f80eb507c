package dev.raftd.server.base.reply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.InvariantError;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.network.net.EventLoops;
import dev.raftd.server.start.upkeep.Tasks;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UncaughtTest {
    private final Thread.UncaughtExceptionHandler former = Thread.getDefaultUncaughtExceptionHandler();
    private final CompletableFuture<Throwable> halted = new CompletableFuture<>();
    private final InvariantError broken = new InvariantError("thrown by the test");

    private void fail() {
        throw broken;
    }

    @BeforeEach
    void install() {
        Uncaught.install(halted::complete);
    }

    @AfterEach
    void uninstall() {
        Thread.setDefaultUncaughtExceptionHandler(former);
    }

    @Test
    void aRepeatedTaskHaltsInsteadOfRunningAgain() {
        try (Tasks tasks = new Tasks()) {
            tasks.start(List.of(Task.of("test", "test", 0, 1, this::fail)));
            assertThat(halted).succeedsWithin(Duration.ofMinutes(2)).isSameAs(broken);
        }
    }

    @Test
    void aThreadHaltsOnlyForABrokenInvariant() throws InterruptedException {
        Thread.startVirtualThread(() -> {
            throw new IllegalStateException("thrown by the test");
        }).join();
        assertThat(halted).isNotDone();
        Thread.startVirtualThread(this::fail).join();
        assertThat(halted).isCompletedWithValue(broken);
    }

    @Test
    void theActionAfterAFailedStageHalts() {
        Uncaught.whenComplete(CompletableFuture.failedFuture(new IOException()), (_, _) -> fail());
        assertThat(halted).isCompletedWithValue(broken);
    }

    @ParameterizedTest
    @ValueSource(strings = {"now", "later", "rate", "delay"})
    void aTaskOfAnEventLoopHalts(String kind) {
        EventLoopGroup loops = EventLoops.create("test", 1);
        try {
            switch (kind) {
                case "later" -> loops.schedule(this::fail, 1, TimeUnit.MILLISECONDS);
                case "rate" -> loops.scheduleAtFixedRate(this::fail, 0, 1, TimeUnit.SECONDS);
                case "delay" -> loops.scheduleWithFixedDelay(this::fail, 0, 1, TimeUnit.SECONDS);
                default -> loops.execute(this::fail);
            }
            assertThat(halted).succeedsWithin(Duration.ofMinutes(2)).isSameAs(broken);
        } finally {
            loops.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        }
    }
}
