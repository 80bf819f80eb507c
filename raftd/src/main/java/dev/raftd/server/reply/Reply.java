package dev.raftd.server.reply;

/// Receives the result of a request. Called exactly once per request, on any thread, often the raft loop, so it must not block.
@FunctionalInterface
public interface Reply<T> {
    void answer(Result<T> answer);

    default void ok(T value) {
        answer(new Result.Ok<>(value));
    }

    default void failed(Failure failure) {
        answer(new Result.Failed<>(failure));
    }
}
