package dev.raftd.server.watch;

import dev.raftd.server.memory.Budget;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Limits the memory of all watches of a member. A service reserves memory before it starts a watch for a client. Thread-safe.
public final class WatchMemory {
    public static final String REFUSAL = "this member's watches have reached their memory limit; cancel some or use another member";
    /// Approximate memory of a watch without its keys.
    private static final int WATCH_BYTES = 768;
    /// Larger keys can fill only half of the limit, so that a few of them cannot block all ordinary watches.
    private static final int SMALL_KEY_BYTES_MAX = 4 << 10;

    private final Budget bytes;

    public WatchMemory(Budget bytes) {
        this.bytes = bytes;
    }

    /// @param keyBytes size of the keys and values that the watch keeps in memory
    /// @return null if the limit is reached
    public @Nullable WatchReservation reserve(long keyBytes) {
        long size = WATCH_BYTES + keyBytes;
        return bytes.tryAcquire(size, keyBytes > SMALL_KEY_BYTES_MAX ? bytes.max() / 2 : bytes.max()) ? new WatchReservation(size) : null;
    }

    /// The memory of one watch.
    public final class WatchReservation {
        private final long size;
        private final AtomicBoolean released = new AtomicBoolean();

        private WatchReservation(long size) {
            this.size = size;
        }

        /// Only the first call has an effect.
        public void release() {
            if (!released.getAndSet(true)) {
                bytes.release(size);
            }
        }
    }
}
