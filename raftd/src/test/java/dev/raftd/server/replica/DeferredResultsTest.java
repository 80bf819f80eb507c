package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.reply.Reply;
import dev.raftd.server.reply.Result;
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

    @Test
    void aResultThatCannotBeBuiltFailsItsWriteButNotTheNextOne() {
        Queue<Result<Integer>> answers = new ArrayDeque<>();
        DeferredResults results = new DeferredResults(Runnable::run);
        assertThatThrownBy(() -> results.<Integer>answer(() -> {
            throw new StackOverflowError();
        }, answers::add)).isInstanceOf(StackOverflowError.class);
        results.answer(() -> 1, answers::add);
        assertThat(answers.poll()).isInstanceOf(Result.Failed.class);
        assertThat(answers).containsExactly(new Result.Ok<>(1));
    }
}
