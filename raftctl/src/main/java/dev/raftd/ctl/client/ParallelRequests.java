package dev.raftd.ctl.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs requests to several members at once, and returns their results in completion order. Each request must handle its expected
/// failures itself. Confined to one thread.
public final class ParallelRequests<T> implements AutoCloseable {
    private final ExecutorService executor;
    private final CompletionService<T> results;
    private int pending;

    /// An interrupt closes the request's connection.
    public ParallelRequests() {
        this(RequestThread::new);
    }

    public ParallelRequests(Thread.Builder threads) {
        this(threads.factory());
    }

    private ParallelRequests(ThreadFactory threads) {
        executor = Executors.newThreadPerTaskExecutor(threads);
        results = new ExecutorCompletionService<>(executor);
    }

    /// Runs the requests and waits for all of them. An interrupt is passed to the requests, and the caller's interrupt flag stays set.
    public static void runAll(List<Runnable> requests) {
        try (ParallelRequests<Object> parallel = new ParallelRequests<>()) {
            requests.forEach(request -> parallel.start(Executors.callable(request)));
            try {
                while (parallel.hasPending()) {
                    parallel.take();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Like [#runAll], but interrupts the requests that are still running when the clock has advanced by the limit.
    public static void runWithin(NetworkClock clock, Duration limit, List<Runnable> requests) {
        long deadlineNanos = clock.nanos() + limit.toNanos();
        try (ParallelRequests<Boolean> parallel = new ParallelRequests<>()) {
            requests.forEach(request -> parallel.start(Executors.callable(request, true)));
            try {
                boolean isInTime = true;
                while (isInTime && parallel.hasPending()) {
                    isInTime = clock.await(Duration.ofNanos(deadlineNanos - clock.nanos()), parallel::poll) != null;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            parallel.cancel();
        }
    }

    public void start(Callable<T> request) {
        results.submit(request);
        pending++;
    }

    /// Whether any started request has a result that the caller has not taken yet.
    public boolean hasPending() {
        return pending > 0;
    }

    /// Waits for the next result.
    public T take() throws InterruptedException {
        return result(results.take());
    }

    /// Waits for the next result; returns null after the timeout.
    public @Nullable T poll(long timeoutNanos) throws InterruptedException {
        Future<T> done = results.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        return done == null ? null : result(done);
    }

    private T result(Future<T> done) throws InterruptedException {
        pending--;
        try {
            return done.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request failed unexpectedly", e.getCause());
        }
    }

    /// Interrupts the requests that are still running, which closes their connections. Does not wait for them.
    void cancel() {
        executor.shutdownNow();
    }

    /// Waits for the requests that are still running.
    @Override
    public void close() {
        executor.close();
    }
}
