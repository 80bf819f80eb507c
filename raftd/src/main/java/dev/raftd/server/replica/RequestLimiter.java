package dev.raftd.server.replica;

import dev.raftd.server.inspect.Counters;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Limits the number of the requests that wait for a response. Thread-safe.
final class RequestLimiter {
    private final int countMax;
    private final Counters counters;
    private final AtomicInteger writes = new AtomicInteger();
    private final AtomicInteger reads = new AtomicInteger();

    RequestLimiter(ReplicaConfig.ReplicaLimits limits, Counters counters) {
        countMax = limits.waitingMax();
        this.counters = counters;
    }

    int writesWaiting() {
        return writes.get();
    }

    int readsWaiting() {
        return reads.get();
    }

    /// Counts the write until the returned reply is answered. Fails the write and returns null if it exceeds the limit.
    <T> @Nullable Reply<T> admitWrite(Reply<T> reply) {
        return admit(writes, reply);
    }

    /// Like [#admitWrite], for a read.
    <T> @Nullable Reply<T> admitRead(Reply<T> reply) {
        return admit(reads, reply);
    }

    private <T> @Nullable Reply<T> admit(AtomicInteger waiting, Reply<T> reply) {
        if (waiting.incrementAndGet() > countMax) {
            waiting.decrementAndGet();
            reject(reply);
            return null;
        }
        return answer -> {
            waiting.decrementAndGet();
            reply.answer(answer);
        };
    }

    /// Fails a request because this member is overloaded.
    void reject(Reply<?> reply) {
        counters.overloaded.increment();
        reply.failed(Failure.overloaded());
    }
}
