package dev.raftd.server.base.reply;

/// The result of a request.
public sealed interface Result<T> {
    record Ok<T>(T value) implements Result<T> {}

    record Failed<T>(Failure failure) implements Result<T> {}
}
