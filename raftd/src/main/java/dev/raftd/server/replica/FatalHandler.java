package dev.raftd.server.replica;

import dev.raftd.server.reply.Uncaught;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/// Terminates the process because the member cannot continue safely. Called on any thread; the caller must do no further work.
///
/// The cause is an `InvariantError` or another bug, a `StorageException`, a [NewerFormatException] or a [DiskStalledException].
@FunctionalInterface
public interface FatalHandler {
    void halt(Throwable cause);

    /// A step without which the member cannot serve.
    @FunctionalInterface
    interface RequiredStep {
        void run() throws Exception;
    }

    /// Runs a step once a condition is met. Any failure of the step halts the member.
    default void runAfter(CompletionStage<?> condition, Executor executor, RequiredStep step) {
        Uncaught.watch(condition.thenRunAsync(() -> {
            try {
                step.run();
            } catch (Throwable failure) {
                halt(failure);
            }
        }, executor));
    }
}
