package dev.raftd.s3;

import static dev.raftd.s3.S3Rejection.require;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.raftd.server.lifecycle.archive.s3.S3Credentials;
import dev.raftd.server.lifecycle.archive.s3.S3Settings;
import dev.raftd.server.lifecycle.archive.s3.S3Target;
import dev.raftd.server.lifecycle.archive.s3.S3Timing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// An S3 server on loopback that enforces the rules of Amazon's API reference, and fails on demand. It keeps one bucket in memory.
/// A test uses [#target], or gives [#variables] to a process. Thread-safe.
public final class StrictS3Server implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String REGION = "eu-west-3";
    public static final S3Credentials KEYS = new S3Credentials("strict-access-key", "strict/secret+key", null);
    /// Does not pause between attempts, and does not time out on a busy machine.
    static final S3Timing TIMING = new S3Timing(Duration.ofMinutes(3), Duration.ofMinutes(3), Duration.ZERO);

    public enum IfNoneMatch {
        HONORED,
        IGNORED,
        REJECTED
    }

    final StrictBucket bucket = new StrictBucket();
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("strict-s3").factory());
    private final Map<String, S3Credentials> accounts = new ConcurrentHashMap<>(Map.of(KEYS.accessKey(), KEYS));
    private final Set<String> expiredKeys = ConcurrentHashMap.newKeySet();
    private final Map<S3Operation, Queue<S3Fault>> nextFaults = new ConcurrentHashMap<>();
    private final Map<S3Operation, S3Fault> lastingFaults = new ConcurrentHashMap<>();
    private final Map<S3Operation, Integer> counts = new ConcurrentHashMap<>();
    private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
    private final List<String> denied = new CopyOnWriteArrayList<>();
    private volatile IamPolicy policy = IamPolicy.EVERYTHING;
    private volatile Duration delay = Duration.ZERO;

    public StrictS3Server() throws IOException {
        // otherwise each small response waits 40 ms for an acknowledgement; the JDK reads this before its first server
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 256, "/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    public Map<String, String> variables() {
        return Map.of("AWS_ENDPOINT_URL_S3", url().toString(), "AWS_REGION", REGION, "AWS_ACCESS_KEY_ID", KEYS.accessKey(),
                "AWS_SECRET_ACCESS_KEY", KEYS.secretKey(), "AWS_SESSION_TOKEN", "");
    }

    public S3Target target(String prefix) {
        return new S3Target(settings(prefix, () -> KEYS), TIMING);
    }

    S3Settings settings(String prefix, S3Credentials.KeySource keys) {
        return new S3Settings(url(), REGION, BUCKET, prefix, keys, List.of());
    }

    /// Applies each fault to one of the next requests of an operation.
    public void failNext(S3Operation operation, S3Fault... faults) {
        queue(operation).addAll(List.of(faults));
    }

    /// Applies a fault to all further requests of the given operations, or of all if none is given. [S3Fault#NONE] ends it.
    public void failAlways(S3Fault fault, S3Operation... operations) {
        for (S3Operation operation : operations.length == 0 ? S3Operation.values() : operations) {
            lastingFaults.put(operation, fault);
        }
    }

    public void delay(Duration perRequest) {
        delay = perRequest;
    }

    public void ifNoneMatch(IfNoneMatch treatment) {
        bucket.ifNoneMatch = treatment;
    }

    public void enforce(IamPolicy enforced) {
        policy = enforced;
    }

    /// The actions and resources that the policy has denied.
    public List<String> denied() {
        return List.copyOf(denied);
    }

    public List<String> keys() {
        return bucket.keys();
    }

    /// The headers that a download of the file has, with names in lower case.
    public Map<String, String> metadata(String key) {
        return bucket.metadata(key);
    }

    public int count(S3Operation operation) {
        return counts.getOrDefault(operation, 0);
    }

    int connectionCount() {
        return connections.size();
    }

    void accept(S3Credentials keys) {
        accounts.put(keys.accessKey(), keys);
    }

    void expire(S3Credentials keys) {
        expiredKeys.add(keys.accessKey());
    }

    private Queue<S3Fault> queue(S3Operation operation) {
        return nextFaults.computeIfAbsent(operation, _ -> new ConcurrentLinkedQueue<>());
    }

    private void handle(HttpExchange exchange) throws IOException {
        connections.add(exchange.getRemoteAddress());
        ReceivedRequest request = new ReceivedRequest(exchange);
        try {
            Thread.sleep(delay);
            S3Operation operation = S3Operation.of(request);
            counts.merge(operation, 1, Integer::sum);
            S3Fault fault = Objects.requireNonNullElse(queue(operation).poll(), lastingFaults.getOrDefault(operation, S3Fault.NONE));
            fault.apply(() -> execute(operation, request)).send(exchange);
        } catch (S3Rejection e) {
            e.reply.send(exchange);
        } catch (Exception e) {
            throw new IOException("closes the connection", e);
        }
    }

    private S3Reply execute(S3Operation operation, ReceivedRequest request) throws Exception {
        try {
            require(!expiredKeys.contains(SignatureCheck.verify(request, REGION, accounts)), 400, "ExpiredToken");
            require(request.bucket().equals(BUCKET), 404, "NoSuchBucket");
            String bucketArn = "arn:aws:s3:::" + BUCKET;
            String resource = operation == S3Operation.LIST ? bucketArn : bucketArn + "/" + request.key();
            if (!policy.allows(operation.action, resource)) {
                denied.add(operation.action + " " + resource);
                throw new S3Rejection(403, "AccessDenied");
            }
            return bucket.execute(operation, request, policy.allows(S3Operation.LIST.action, bucketArn));
        } catch (S3Rejection e) {
            return e.reply;
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
