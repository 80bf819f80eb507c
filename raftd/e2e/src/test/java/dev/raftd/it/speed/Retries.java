package dev.raftd.it.speed;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Repeats an idempotent write that timed out or met an election, as a client would. The lost time counts against the server.
final class Retries {
    private static final int ATTEMPTS = 10;
    private static final Executor AFTER_PAUSE = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

    private Retries() {}

    static CompletableFuture<?> whileBusy(Supplier<CompletableFuture<?>> call) {
        return attempt(call, 1);
    }

    private static CompletableFuture<Void> attempt(Supplier<CompletableFuture<?>> call, int number) {
        return CompletableFuture.allOf(call.get()).exceptionallyCompose(failure -> {
            Status status = Status.fromThrowable(failure);
            if (number == ATTEMPTS || !isTemporary(status)) {
                return CompletableFuture.failedFuture(failure);
            }
            System.out.println("repeating a write: " + status.getDescription());
            return CompletableFuture.supplyAsync(() -> number + 1, AFTER_PAUSE).thenCompose(next -> attempt(call, next));
        });
    }

    private static boolean isTemporary(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE || String.valueOf(status.getDescription()).contains("too many requests");
    }
}
