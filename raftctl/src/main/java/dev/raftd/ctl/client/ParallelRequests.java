package dev.raftd.ctl.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs requests to several members at once. An interrupt closes a request's connection.
///
/// [#askAll] and [#askWithin] return one answer for each request, in the order of the requests. A caller that chooses further requests from
/// the results uses an instance, which returns them in completion order and is confined to one thread.
public final class ParallelRequests<T> implements AutoCloseable {
    private static final Duration UNLIMITED = Duration.ofDays(365);

    private final ExecutorService executor = Executors.newThreadPerTaskExecutor(RequestThread::new);
    private final CompletionService<T> results = new ExecutorCompletionService<>(executor);
    private int pending;

    public interface Request<T> {
        @Nullable
        T send() throws RequestException;
    }

    public interface MemberRequest<T> {
        /// @param member a client for one endpoint
        @Nullable
        T send(Cluster member) throws RequestException;
    }

    /// A request's result, or the reason why it has none.
    public record MemberAnswer<T>(@Nullable T value, @Nullable RequestException failure) {}

    /// Asks each endpoint, without failover. The cluster's timeout limits each request.
    public static <T> List<MemberAnswer<T>> askAll(Cluster cluster, Collection<Endpoint> endpoints, MemberRequest<T> request) {
        return askWithin(cluster.clock(), UNLIMITED, endpoints.stream()
                .<Request<T>>map(endpoint -> () -> request.send(cluster.with(List.of(endpoint), cluster.timeout()))).toList());
    }

    /// Cancels the requests that are still running when the clock has advanced by the limit, or when the caller is interrupted. The
    /// interrupt flag stays set.
    public static <T> List<MemberAnswer<T>> askWithin(NetworkClock clock, Duration limit, List<Request<T>> requests) {
        long deadlineNanos = clock.nanos() + limit.toNanos();
        MemberAnswer<T> late = new MemberAnswer<>(null, RequestException.unreachable("no answer within " + limit.toMillis() + " ms"));
        List<MemberAnswer<T>> answers = new ArrayList<>(Collections.nCopies(requests.size(), late));
        try (ParallelRequests<Map.Entry<Integer, MemberAnswer<T>>> parallel = new ParallelRequests<>()) {
            IntStream.range(0, requests.size()).forEach(i -> parallel.start(() -> Map.entry(i, answer(requests.get(i)))));
            try {
                while (parallel.hasPending()) {
                    Map.Entry<Integer, MemberAnswer<T>> done = clock.await(Duration.ofNanos(deadlineNanos - clock.nanos()), parallel::poll);
                    if (done == null) {
                        break;
                    }
                    answers.set(done.getKey(), done.getValue());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                Collections.replaceAll(answers, late, new MemberAnswer<>(null, RequestException.interrupted(false)));
            } finally {
                parallel.cancel();
            }
        }
        return answers;
    }

    private static <T> MemberAnswer<T> answer(Request<T> request) {
        try {
            return new MemberAnswer<>(request.send(), null);
        } catch (RequestException e) {
            return new MemberAnswer<>(null, e);
        }
    }

    /// The results of the requests that have one.
    public static <T> List<T> values(List<MemberAnswer<T>> answers) {
        return answers.stream().map(MemberAnswer::value).filter(Objects::nonNull).toList();
    }

    /// @param request must handle its expected failures itself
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
