package dev.raftd.server.replica;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import dev.raftd.server.reply.Result;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Builds the large results of applied writes in the background. Starts the next result only when the previous one is consumed, because
/// results would otherwise pile up in front of a slower event loop. Thread-safe.
final class DeferredResults {
    private final Executor background;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean running;

    DeferredResults(Executor background) {
        this.background = background;
    }

    <T> void answer(Supplier<T> result, Reply<T> reply) {
        background.execute(() -> {
            synchronized (this) {
                if (running) {
                    waiting.add(() -> build(result, reply));
                    return;
                }
                running = true;
            }
            build(result, reply);
        });
    }

    private <T> void build(Supplier<T> result, Reply<T> reply) {
        Result<T> answer = new Result.Failed<>(Failure.unknown(ErrorCode.INTERNAL, "the write was applied, but its result cannot be read"));
        try {
            answer = new Result.Ok<>(result.get());
        } finally {
            reply.answer(answer, this::startNext);
        }
    }

    private void startNext() {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
            running = next != null;
        }
        if (next != null) {
            background.execute(next);
        }
    }
}
