package dev.raftd.ctl.load;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.GrpcCalls.CallOutcome;
import dev.raftd.ctl.client.GrpcCalls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Simulates clients that each wait for a response before they send their next request. A client has no thread: the thread that receives
/// a response sends the next request. This leaves the CPU to a cluster on the same machine.
///
/// Operations that start during the warm-up are not counted. Operations that start before the end are counted with their full latency,
/// even if they finish later.
///
/// With a rate, each request has a scheduled start. Its latency is measured from then, even if it was sent late because all clients were
/// busy. Otherwise, a cluster stall would delay the very requests that should measure it ("coordinated omission"). Scheduled starts
/// are whole milliseconds, so that one wake-up and one write serve several requests at a high rate.
public final class LoadGenerator implements AutoCloseable {
    public static final String KEY_PREFIX = "bench/";
    private static final long SEED = 42;
    private static final int KEY_DIGITS = 8;
    /// Pause after a failed request. A refused connection takes only microseconds, so clients without a pause would take CPU time from the
    /// member that is restarting.
    private static final Executor AFTER_FAILURE_PAUSE = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);
    private static final long SECOND_MILLIS = 1_000;
    /// How often a run checks for [#stop] while no request is due.
    private static final long STOP_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LoadPlan plan;
    /// Whether each key was written, by key number. Needs no lock: clients only set elements to true, and [#cleanUp] runs after them.
    private final boolean[] written;
    /// The shared gRPC connections; null if the plan uses HTTP.
    private final @Nullable GrpcCalls grpc;
    private final List<SimulatedClient> clients;
    private volatile boolean stopped;

    public enum LoadKind {
        PUT,
        GET;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param sizeBytes size of a value
    /// @param keys      number of distinct keys
    public record LoadRequests(LoadKind kind, int sizeBytes, int keys, boolean serializable) {}

    /// @param grpc    whether to use etcd's gRPC API instead of raftd's HTTP API
    /// @param timeout timeout of one request
    public record LoadTarget(List<Endpoint> endpoints, boolean grpc, Duration timeout, ClientSecurity security) {}

    /// @param rate total requests per second, 0 for no limit
    public record LoadPlan(LoadRequests requests, LoadTarget target, int clients, int rate, Duration warmup, Duration duration) {}

    private final class SimulatedClient {
        final LoadClient requests = grpc != null
                ? new LoadClient.Grpc(grpc)
                : new LoadClient.Http(plan.target.endpoints, plan.target.timeout, plan.target.security);
        final SplittableRandom random;
        final Bytes value;
        /// Selects the endpoint, and grows with each failure.
        int endpointIndex;
        boolean hasMeasured;

        SimulatedClient(int id) {
            random = new SplittableRandom(SEED + id);
            value = value(random);
            endpointIndex = id;
        }

        CompletableFuture<CallOutcome> send() {
            Endpoint target = plan.target.endpoints.get(endpointIndex % plan.target.endpoints.size());
            int key = random.nextInt(plan.requests.keys);
            return switch (plan.requests.kind) {
                case PUT -> {
                    written[key] = true;
                    yield requests.put(target, key(key), value);
                }
                case GET -> requests.get(target, key(key), plan.requests.serializable);
            };
        }
    }

    public LoadGenerator(LoadPlan plan) {
        this.plan = plan;
        written = new boolean[plan.requests.keys];
        grpc = plan.target.grpc ? new GrpcCalls(plan.target.timeout, plan.target.security) : null;
        clients = IntStream.range(0, plan.clients).mapToObj(SimulatedClient::new).toList();
    }

    @Override
    public void close() {
        clients.forEach(client -> client.requests.close());
        if (grpc != null) {
            grpc.close();
        }
    }

    /// Makes the clients stop after their current request.
    public void stop() {
        stopped = true;
    }

    /// Writes the keys that the clients will read. Stops at the first failure, because the reads will then fail and report it.
    public void prepare() {
        SimulatedClient client = clients.getFirst();
        for (int i = 0; i < plan.requests.keys && !stopped; i++) {
            Bytes key = key(i);
            written[i] = true;
            if (!onAnyEndpoint(endpoint -> client.requests.put(endpoint, key, client.value))) {
                return;
            }
        }
    }

    private boolean onAnyEndpoint(Function<Endpoint, CompletableFuture<CallOutcome>> request) {
        return plan.target.endpoints.stream().anyMatch(endpoint -> request.apply(endpoint).join() == CallOutcome.ANSWERED);
    }

    public LoadReport run() {
        return new LoadRun().await();
    }

    /// An error message of a server; null if there was none.
    public @Nullable String anyRefusal() {
        return clients.stream().map(client -> client.requests.lastRefusal()).filter(Objects::nonNull).findAny().orElse(null);
    }

    /// Deletes the written keys. A client stops at its first failed request.
    ///
    /// @return the number of keys that may still exist
    public int cleanUp() {
        List<CompletableFuture<Integer>> left = IntStream.range(0, plan.clients)
                .mapToObj(id -> CompletableFuture.supplyAsync(() -> deleteKeys(id), Thread::startVirtualThread)).toList();
        return left.stream().mapToInt(CompletableFuture::join).sum();
    }

    private int deleteKeys(int clientId) {
        int left = 0;
        for (int i = clientId; i < plan.requests.keys; i += plan.clients) {
            Bytes key = key(i);
            if (written[i] && (left > 0 || !onAnyEndpoint(endpoint -> clients.get(clientId).requests.delete(endpoint, key)))) {
                left++;
            }
        }
        return left;
    }

    /// The warm-up and the measurement. Thread-safe. A client belongs either to `idle` or to its current request.
    private final class LoadRun {
        private final LoadReport.LoadCounters counts = new LoadReport.LoadCounters();
        private final Queue<SimulatedClient> idle = new ArrayDeque<>(clients);
        private final CountDownLatch running = new CountDownLatch(plan.clients);
        private final long startNanos = System.nanoTime();
        private final long measureFromNanos = startNanos + plan.warmup.toNanos();
        private final long endNanos = measureFromNanos + plan.duration.toNanos();
        private long sentCount;
        private volatile @Nullable Throwable failure;

        /// The calling thread is the timer. A timer on the event loop would be up to a millisecond late, which would count as latency.
        LoadReport await() {
            Executor sender = grpc != null ? grpc::runOnEventLoop : Runnable::run;
            try {
                do {
                    long wakeNanos = nextWakeNanos();
                    sender.execute(this::sendDueRequests);
                    running.await(wakeNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                } while (running.getCount() > 0);
            } catch (InterruptedException e) {
                stop();
                Thread.currentThread().interrupt();
            }
            if (failure != null) {
                throw new IllegalStateException("a client failed unexpectedly", failure);
            }
            return LoadReport.of(plan, counts, System.nanoTime() - measureFromNanos);
        }

        private long nextWakeNanos() {
            long now = System.nanoTime();
            long dueCount = Math.ceilDiv((TimeUnit.NANOSECONDS.toMillis(now - startNanos) + 1) * plan.rate, SECOND_MILLIS);
            return now + (plan.rate == 0 ? STOP_CHECK_NANOS : Math.min(STOP_CHECK_NANOS, scheduledNanos(dueCount) - now));
        }

        private long scheduledNanos(long request) {
            return startNanos + TimeUnit.MILLISECONDS.toNanos(request * SECOND_MILLIS / plan.rate);
        }

        /// A client continues until it has measured at least one request, so that a short run on a busy machine has a result.
        private synchronized void sendDueRequests() {
            while (!idle.isEmpty()) {
                long now = System.nanoTime();
                long dueNanos = plan.rate == 0 ? now : scheduledNanos(sentCount);
                if (stopped || plan.rate > 0 && dueNanos >= endNanos || idle.element().hasMeasured && now >= endNanos) {
                    idle.remove();
                    running.countDown();
                } else if (dueNanos <= now) {
                    sentCount++;
                    send(idle.remove(), dueNanos, now >= measureFromNanos);
                } else {
                    return;
                }
            }
        }

        private void send(SimulatedClient client, long dueNanos, boolean isMeasured) {
            client.hasMeasured |= isMeasured;
            // thenCompose turns an exception from `send` into a failed future
            CompletableFuture.completedFuture(client).thenCompose(SimulatedClient::send).thenAccept(outcome -> {
                if (isMeasured) {
                    counts.add(outcome, System.nanoTime() - dueNanos);
                }
                if (outcome == CallOutcome.ANSWERED) {
                    resume(client);
                } else {
                    client.endpointIndex++;
                    AFTER_FAILURE_PAUSE.execute(() -> resume(client));
                }
            }).exceptionally(cause -> {
                failure = cause;
                stop();
                running.countDown();
                return null;
            });
        }

        private synchronized void resume(SimulatedClient client) {
            idle.add(client);
            sendDueRequests();
        }
    }

    private static Bytes key(int number) {
        String digits = Integer.toString(number);
        return Bytes.utf8(KEY_PREFIX + "0".repeat(Math.max(0, KEY_DIGITS - digits.length())) + digits);
    }

    /// Letters only, so that the value does not grow when it is encoded as JSON.
    private Bytes value(SplittableRandom random) {
        byte[] value = new byte[plan.requests.sizeBytes];
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) random.nextInt('a', 'z' + 1);
        }
        return Bytes.of(value);
    }
}
