package dev.raftd.server.replica;

import dev.raftd.server.inspect.Counters;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Limits the number of pending requests, and the total size of pending writes. The client port limits sizes too, but a write may outlive
/// the call that caused it. Thread-safe.
final class RequestLimiter {
    /// Enough for five requests of the maximum size.
    private static final long BYTES_MIN = 16 << 20;

    private final int countMax;
    private final long bytesMax;
    private final Counters counters;
    private final AtomicInteger writes = new AtomicInteger();
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    RequestLimiter(ReplicaConfig.ReplicaLimits limits, Counters counters) {
        countMax = limits.waitingMax();
        // uncommitted entries may use an eighth of the heap, so this is a sixteenth
        bytesMax = Math.max(BYTES_MIN, limits.flow().uncommittedBytes() / 2);
        this.counters = counters;
    }

    int writesWaiting() {
        return writes.get();
    }

    int readsWaiting() {
        return reads.get();
    }

    /// Counts the write until the returned reply is answered. Fails the write and returns null if it exceeds a limit.
    <T> @Nullable Reply<T> admitWrite(long sizeBytes, Reply<T> reply) {
        return admit(writes, sizeBytes, reply);
    }

    /// Like [#admitWrite], for a read.
    <T> @Nullable Reply<T> admitRead(Reply<T> reply) {
        return admit(reads, 0, reply);
    }

    private <T> @Nullable Reply<T> admit(AtomicInteger waiting, long sizeBytes, Reply<T> reply) {
        int count = waiting.incrementAndGet();
        long totalBytes = bytes.addAndGet(sizeBytes);
        if (count > countMax || sizeBytes > 0 && totalBytes > bytesMax) {
            release(waiting, sizeBytes);
            reject(reply);
            return null;
        }
        return answer -> {
            release(waiting, sizeBytes);
            reply.answer(answer);
        };
    }

    private void release(AtomicInteger waiting, long sizeBytes) {
        bytes.addAndGet(-sizeBytes);
        waiting.decrementAndGet();
    }

    /// Fails a request because this member is overloaded.
    void reject(Reply<?> reply) {
        counters.overloaded.increment();
        reply.failed(Failure.overloaded());
    }
}
