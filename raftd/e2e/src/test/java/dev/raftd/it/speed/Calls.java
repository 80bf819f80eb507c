package dev.raftd.it.speed;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// Keeps a fixed number of calls in flight. Each response starts the next call, and the first failure ends the benchmark.
final class Calls {
    private final IntFunction<CompletableFuture<?>> call;
    private final IntPredicate isWanted;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger answered = new AtomicInteger();

    private Calls(IntFunction<CompletableFuture<?>> call, IntPredicate isWanted) {
        this.call = call;
        this.isWanted = isWanted;
    }

    /// Makes the calls with the numbers 0 to `count - 1`.
    ///
    /// @return calls per second
    static double times(int count, int inFlight, IntFunction<CompletableFuture<?>> call) {
        return new Calls(call, number -> number < count).run(inFlight);
    }

    /// @return calls per second
    static double during(int seconds, int inFlight, IntFunction<CompletableFuture<?>> call) {
        long startNanos = System.nanoTime();
        return new Calls(call, _ -> Wait.secondsSince(startNanos) < seconds).run(inFlight);
    }

    /// @return calls per second
    static double until(BooleanSupplier isDone, int inFlight, IntFunction<CompletableFuture<?>> call) {
        return new Calls(call, _ -> !isDone.getAsBoolean()).run(inFlight);
    }

    private double run(int inFlight) {
        long startNanos = System.nanoTime();
        Stream.generate(CompletableFuture<Void>::new).limit(inFlight).map(this::callNext).toList().forEach(CompletableFuture::join);
        return answered.get() / Wait.secondsSince(startNanos);
    }

    /// @return `done`, which completes when no more calls are wanted
    private CompletableFuture<Void> callNext(CompletableFuture<Void> done) {
        int number = next.getAndIncrement();
        if (isWanted.test(number)) {
            var _ = call.apply(number).thenRun(() -> {
                answered.incrementAndGet();
                var _ = callNext(done);
            }).exceptionally(failure -> {
                done.completeExceptionally(failure);
                return null;
            });
        } else {
            done.complete(null);
        }
        return done;
    }
}
