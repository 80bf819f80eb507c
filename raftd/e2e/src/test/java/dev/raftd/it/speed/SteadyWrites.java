package dev.raftd.it.speed;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Writes in the background at a limited rate, so that both programs have the same load. Continues after a failed write.
final class SteadyWrites implements AutoCloseable {
    private static final int PER_SECOND = Integer.getInteger("store.writesPerSecond", 500);
    private static final int BATCHES_PER_SECOND = 20;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    SteadyWrites(Supplier<CompletableFuture<?>> write) {
        Runnable batch = () -> CompletableFuture
                .allOf(Stream.generate(write).limit(PER_SECOND / BATCHES_PER_SECOND).toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null).join();
        var _ = thread.scheduleAtFixedRate(batch, 0, 1_000 / BATCHES_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        thread.close();
    }
}
