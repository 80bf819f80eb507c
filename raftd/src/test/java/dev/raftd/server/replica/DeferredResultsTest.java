package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.reply.Reply;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class DeferredResultsTest {
    @Test
    void theNextResultIsBuiltWhenTheEventLoopHasConsumedThePreviousOne() {
        Queue<Runnable> eventLoop = new ArrayDeque<>();
        AtomicInteger built = new AtomicInteger();
        DeferredResults results = new DeferredResults(Runnable::run);
        for (int i = 0; i < 3; i++) {
            results.answer(built::incrementAndGet, Reply.on(eventLoop::add, result -> {}));
        }
        for (int i = 1; i <= 3; i++) {
            assertThat(built).hasValue(i);
            eventLoop.remove().run();
        }
        results.answer(built::incrementAndGet, result -> {});
        assertThat(built).hasValue(4);
    }
}
