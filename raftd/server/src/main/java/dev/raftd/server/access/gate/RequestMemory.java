package dev.raftd.server.access.gate;

import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.FairQueue;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Limits the memory of requests that are being served, across all connections. Thread-safe.
public final class RequestMemory {
    /// Smaller requests are not counted, because the limits on the number of pending requests already bound their memory.
    private static final int UNCOUNTED_BYTES_MAX = 1 << 10;

    private final Budget bytes;
    private final FairQueue queue;

    /// @param wait how long a request may wait for its start
    public RequestMemory(Budget bytes, Duration wait) {
        this.bytes = bytes;
        queue = new FairQueue(bytes, bytes.max() / 3 * 2, wait, System::nanoTime);
    }

    /// Decides when requests start. It leaves a third of the memory to [#hold].
    public FairQueue queue() {
        return queue;
    }

    public static boolean isCounted(int bytes) {
        return bytes > UNCOUNTED_BYTES_MAX;
    }

    /// Counts further memory of a running request. Several large transactions may start before the first one is parsed, so together they
    /// may exceed the limit, which then delays the next ones.
    ///
    /// @return the task that releases the memory; null at twice the limit
    public @Nullable Runnable hold(int sizeBytes) {
        long amount = Math.min(sizeBytes, bytes.max());
        return bytes.tryAcquire(amount, 2 * bytes.max()) ? () -> bytes.release(amount) : null;
    }
}
