package dev.raftd.it.speed;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Sends puts and linearizable gets of random objects at a fixed rate, without waiting for their responses.
final class MixedLoad implements AutoCloseable {
    final Latencies writes = new Latencies();
    final Latencies reads = new Latencies();
    final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Client client;
    private final Queue<CompletableFuture<?>> calls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger answered = new AtomicInteger();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    /// @param client    is closed with this load
    /// @param perSecond of each kind
    MixedLoad(Client client, Pods pods, int objects, int perSecond) {
        this.client = client;
        Random random = new Random(1);
        long periodMicros = 1_000_000 / perSecond;
        var _ = thread.scheduleAtFixedRate(() -> send(Client.PUT, pods.put(random.nextInt(objects)), writes), 0, periodMicros,
                TimeUnit.MICROSECONDS);
        var _ = thread.scheduleAtFixedRate(() -> send(Client.RANGE, Pods.get(random.nextInt(objects)), reads), periodMicros / 2,
                periodMicros, TimeUnit.MICROSECONDS);
    }

    private <Q, R> void send(MethodDescriptor<Q, R> method, Q request, Latencies latencies) {
        long startNanos = System.nanoTime();
        calls.add(client.start(method, request)
                .handle((_, failure) -> {
                    if (failure == null) {
                        latencies.addSince(startNanos);
                    } else {
                        failures.add(method.getBareMethodName() + ": " + Status.fromThrowable(failure));
                    }
                    return answered.incrementAndGet();
                }));
    }

    void awaitCalls(int count) throws InterruptedException {
        int target = answered.get() + count;
        Wait.until(count + " more calls", () -> answered.get() >= target);
    }

    /// Waits for the calls that are running.
    @Override
    public void close() {
        thread.close();
        calls.forEach(CompletableFuture::join);
        client.close();
    }
}
