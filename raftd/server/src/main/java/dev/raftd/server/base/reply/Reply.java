package dev.raftd.server.base.reply;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Receives the result of a request. Called exactly once per request, on any thread, often the raft loop, so it must not block.
@FunctionalInterface
public interface Reply<T> {
    void answer(Result<T> answer);

    /// Creates a reply that processes the result on an executor, such as an event loop.
    static <T> Reply<T> on(Executor executor, Reply<T> reply) {
        return answer -> executor.execute(() -> reply.answer(answer));
    }

    /// A reply for an earlier step, which passes its value to `next` and its failure to this reply.
    default <V> Reply<V> after(Consumer<V> next) {
        return result -> {
            switch (result) {
                case Result.Ok<V>(V value) -> next.accept(value);
                case Result.Failed<V>(Failure failure) -> failed(failure);
            }
        };
    }

    default void ok(T value) {
        answer(new Result.Ok<>(value));
    }

    default void failed(Failure failure) {
        answer(new Result.Failed<>(failure));
    }
}
