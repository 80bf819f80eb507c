package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.GrpcCalls.CallOutcome;
import dev.raftd.ctl.client.GrpcCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/// Runs clients on virtual threads. Each client waits for a response before it sends its next request.
///
/// Operations that start during the warm-up are not counted. Operations that start before the end are counted with their full latency,
/// even if they finish later.
///
/// With a rate, each request has a scheduled start. Its latency is measured from then, even if it was sent late because all clients were
/// busy. Otherwise, a cluster stall would delay the very requests that should measure it ("coordinated omission").
final class LoadGenerator implements AutoCloseable {
    static final String KEY_PREFIX = "bench/";
    private static final long SEED = 42;
    private static final int KEY_DIGITS = 8;
    /// Pause after a failed request. A refused connection takes only microseconds, so clients without a pause would take CPU time from the
    /// member that is restarting.
    private static final long FAILURE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int CALLS_PER_CONNECTION = 64;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /// How often a client checks for [#stop] while waiting to send its next request.
    private static final long STOP_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LoadPlan plan;
    /// Whether each key was written, by key number. Needs no lock: clients only set elements to true, and [#cleanUp] runs after them.
    private final boolean[] written;
    /// The shared gRPC connections; empty if the plan uses HTTP.
    private final List<GrpcCalls> connections;
    /// Number of requests scheduled so far. Only used with a rate.
    private final AtomicLong scheduled = new AtomicLong();
    private volatile boolean stopped;

    enum LoadKind {
        PUT,
        GET;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param sizeBytes size of a value
    /// @param keys      number of distinct keys
    record LoadRequests(LoadKind kind, int sizeBytes, int keys, boolean serializable) {}

    /// @param grpc    whether to use etcd's gRPC API instead of raftd's HTTP API
    /// @param timeout timeout of one request
    record LoadTarget(List<Endpoint> endpoints, boolean grpc, Duration timeout) {}

    /// @param rate total requests per second, 0 for no limit
    record LoadPlan(LoadRequests requests, LoadTarget target, int clients, int rate, Duration warmup, Duration duration) {}

    LoadGenerator(LoadPlan plan) {
        this.plan = plan;
        written = new boolean[plan.requests.keys];
        int connectionCount = plan.target.grpc ? Math.ceilDiv(plan.clients, CALLS_PER_CONNECTION) : 0;
        connections = Stream.generate(GrpcCalls::new).limit(connectionCount).toList();
    }

    private LoadClient open(int clientId) {
        return plan.target.grpc
                ? new LoadClient.Grpc(connections.get(clientId / CALLS_PER_CONNECTION), plan.target.timeout)
                : new LoadClient.Http(plan.target.endpoints, plan.target.timeout);
    }

    @Override
    public void close() {
        connections.forEach(GrpcCalls::close);
    }

    /// Makes the clients stop after their current request.
    void stop() {
        stopped = true;
    }

    /// Writes the keys that the clients will read. Stops at the first failure, because the reads will then fail and report it.
    void prepare() {
        Bytes value = value(new SplittableRandom(SEED));
        try (LoadClient client = open(0)) {
            for (int i = 0; i < plan.requests.keys && !stopped; i++) {
                Bytes key = key(i);
                written[i] = true;
                if (!onAnyEndpoint(endpoint -> client.put(endpoint, key, value))) {
                    return;
                }
            }
        }
    }

    private boolean onAnyEndpoint(Function<Endpoint, CallOutcome> request) {
        return plan.target.endpoints.stream().anyMatch(endpoint -> request.apply(endpoint) == CallOutcome.ANSWERED);
    }

    /// @param startNanos start of the warm-up
    /// @param fromNanos  start of the measurement
    /// @param toNanos    end of the measurement
    private record LoadPeriod(long startNanos, long fromNanos, long toNanos) {
        static LoadPeriod of(LoadPlan plan) {
            long startNanos = System.nanoTime();
            long fromNanos = startNanos + plan.warmup.toNanos();
            return new LoadPeriod(startNanos, fromNanos, fromNanos + plan.duration.toNanos());
        }
    }

    LoadReport run() {
        LoadPeriod period = LoadPeriod.of(plan);
        LoadReport.LoadCounters counts = new LoadReport.LoadCounters();
        runClients(clientId -> runClient(clientId, period, counts));
        return LoadReport.of(plan, counts, System.nanoTime() - period.fromNanos);
    }

    /// Deletes the written keys. A client stops at its first failed request.
    ///
    /// @return the number of keys that may still exist
    int cleanUp() {
        AtomicInteger left = new AtomicInteger();
        for (boolean wasWritten : written) {
            left.addAndGet(wasWritten ? 1 : 0);
        }
        runClients(clientId -> deleteKeys(clientId, left));
        return left.get();
    }

    private void deleteKeys(int clientId, AtomicInteger left) {
        try (LoadClient client = open(clientId)) {
            for (int i = clientId; i < plan.requests.keys; i += plan.clients) {
                Bytes key = key(i);
                if (written[i]) {
                    if (!onAnyEndpoint(endpoint -> client.delete(endpoint, key))) {
                        return;
                    }
                    left.decrementAndGet();
                }
            }
        }
    }

    /// Runs the clients in parallel and waits for them.
    private void runClients(IntConsumer work) {
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> clients = new ArrayList<>();
            for (int i = 0; i < plan.clients; i++) {
                int clientId = i;
                clients.add(executor.submit(() -> work.accept(clientId)));
            }
            for (Future<?> client : clients) {
                client.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a client failed unexpectedly", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// The time at which the next request should start: now, or as scheduled.
    private long nextStart(LoadPeriod period) {
        return plan.rate == 0 ? System.nanoTime() : period.startNanos + scheduled.getAndIncrement() * SECOND_NANOS / plan.rate;
    }

    /// A client continues until it has measured at least one request, so that a short run on a busy machine has a result.
    private boolean isOver(long startNanos, LoadPeriod period, boolean hasMeasured) {
        return plan.rate > 0 && startNanos >= period.toNanos || hasMeasured && System.nanoTime() >= period.toNanos;
    }

    /// Sleeps until the given time, or until [#stop] is called.
    private void sleepUntil(long startNanos) {
        for (long left = startNanos - System.nanoTime(); left > 0 && !stopped; left = startNanos - System.nanoTime()) {
            LockSupport.parkNanos(Math.min(left, STOP_CHECK_NANOS));
        }
    }

    private void runClient(int clientId, LoadPeriod period, LoadReport.LoadCounters counts) {
        SplittableRandom random = new SplittableRandom(SEED + clientId);
        Bytes value = value(random);
        int endpoint = clientId;
        try (LoadClient client = open(clientId)) {
            boolean hasMeasured = false;
            for (long start = nextStart(period); !isOver(start, period, hasMeasured); start = nextStart(period)) {
                sleepUntil(start);
                if (stopped) {
                    return;
                }
                boolean isMeasured = System.nanoTime() >= period.fromNanos;
                int key = random.nextInt(plan.requests.keys);
                CallOutcome result = send(client, plan.target.endpoints.get(endpoint % plan.target.endpoints.size()), key, value);
                if (isMeasured) {
                    counts.add(result, System.nanoTime() - start);
                    hasMeasured = true;
                }
                if (result != CallOutcome.ANSWERED) {
                    endpoint++;
                    LockSupport.parkNanos(FAILURE_PAUSE_NANOS);
                }
            }
        }
    }

    private CallOutcome send(LoadClient client, Endpoint endpoint, int key, Bytes value) {
        return switch (plan.requests.kind) {
            case PUT -> {
                written[key] = true;
                yield client.put(endpoint, key(key), value);
            }
            case GET -> client.get(endpoint, key(key), plan.requests.serializable);
        };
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
