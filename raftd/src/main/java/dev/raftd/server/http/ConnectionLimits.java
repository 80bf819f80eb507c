package dev.raftd.server.http;

import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Counts client connections, in total and per client address. Thread-safe.
///
/// A connection beyond a limit may send one diagnostic request, so that an operator can find out which clients use up the limit. Only a few
/// such connections are allowed, and a new one evicts the oldest.
final class ConnectionLimits {
    private static final int OVER_LIMIT_MAX = 64;
    /// Bounds for the limit on concurrent gRPC calls.
    private static final int CALLS_MIN = 16_000;
    private static final int CALLS_MAX = 100_000;
    /// A call takes about 2 KiB while it waits, and all calls may take an eighth of the heap.
    private static final int HEAP_BYTES_PER_CALL = 16 << 10;

    private final HttpConfig.Connections limits;
    private final Semaphore bodyBytes;
    private final RequestMemory requestMemory;
    private final Semaphore calls;
    private final AtomicInteger total = new AtomicInteger();
    private final Map<InetAddress, Integer> perAddress = new ConcurrentHashMap<>();
    /// Connections beyond the limits, oldest first.
    private final LinkedHashSet<ClientConnection> overLimit = new LinkedHashSet<>();

    ConnectionLimits(HttpConfig.HttpLimits limits, long heapBytes) {
        this.limits = limits.connections();
        bodyBytes = new Semaphore(limits.sizes().bufferedBytesMax());
        calls = new Semaphore(Math.clamp(heapBytes / HEAP_BYTES_PER_CALL, CALLS_MIN, CALLS_MAX));
        requestMemory = new RequestMemory(limits.sizes().bufferedBytesMax(), heapBytes);
    }

    RequestMemory requestMemory() {
        return requestMemory;
    }

    /// One permit for each byte of incomplete request bodies.
    Semaphore bodyBytes() {
        return bodyBytes;
    }

    /// One permit for each concurrent gRPC call.
    Semaphore calls() {
        return calls;
    }

    /// A counted connection.
    ///
    /// @param limitError the error message if a limit is exceeded, otherwise null
    /// @param release    called once when the connection is closed
    record ConnectionSlot(@Nullable String limitError, Runnable release) {}

    ConnectionSlot enter(ClientConnection connection, InetAddress address) {
        String limitError = tryCount(address);
        if (limitError == null) {
            return new ConnectionSlot(null, () -> leave(address));
        }
        ClientConnection evicted = null;
        synchronized (overLimit) {
            overLimit.add(connection);
            if (overLimit.size() > OVER_LIMIT_MAX) {
                evicted = overLimit.removeFirst();
            }
        }
        if (evicted != null) {
            evicted.evict();
        }
        return new ConnectionSlot(limitError, () -> {
            synchronized (overLimit) {
                overLimit.remove(connection);
            }
        });
    }

    /// Counts a new connection, or returns the error message if it exceeds a limit.
    private @Nullable String tryCount(InetAddress address) {
        if (total.incrementAndGet() > limits.max()) {
            total.decrementAndGet();
            return totalLimitError();
        }
        if (perAddress.merge(address, 1, Integer::sum) > limits.perAddressMax()) {
            leave(address);
            return addressLimitError(address);
        }
        return null;
    }

    /// The error that new connections receive now, from at least one address; empty if there is room for them.
    Optional<String> reachedLimit() {
        return total.get() >= limits.max()
                ? Optional.of(totalLimitError())
                : perAddress.entrySet().stream().filter(e -> e.getValue() >= limits.perAddressMax()).findAny()
                        .map(e -> addressLimitError(e.getKey()));
    }

    private String totalLimitError() {
        return "this member already has " + limits.max() + " client connections, which is the limit";
    }

    private String addressLimitError(InetAddress address) {
        return address.getHostAddress() + " already has " + limits.perAddressMax() + " connections to this member, which is the limit";
    }

    private void leave(InetAddress address) {
        total.decrementAndGet();
        perAddress.computeIfPresent(address, (a, n) -> n == 1 ? null : n - 1);
    }
}
