package dev.raftd.server.replica.requests;

import dev.raftd.Invariant;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.replica.host.ReplicaConfig;
import org.jspecify.annotations.Nullable;

/// Limits the number of pending requests, and the total size of pending writes. The gate limits sizes too, but a write may outlive
/// the call that caused it. Thread-safe.
public final class RequestLimiter {
    private final Counters counters;
    private final Budget writes;
    private final Budget reads;
    private final Budget bytes;

    public RequestLimiter(ReplicaConfig.ReplicaLimits limits, Counters counters) {
        writes = new Budget(limits.waitingMax());
        reads = new Budget(limits.waitingMax());
        bytes = new Budget(limits.flow().pendingBytes());
        this.counters = counters;
    }

    public void addTo(Budgets budgets) {
        budgets.add("waiting_writes", "count", writes);
        budgets.add("waiting_reads", "count", reads);
        budgets.add("waiting_write_bytes", "bytes", bytes);
    }

    public int writesWaiting() {
        return (int) writes.used();
    }

    public int readsWaiting() {
        return (int) reads.used();
    }

    /// Counts the write until the returned reply is answered. Fails the write and returns null if it exceeds a limit.
    <T> @Nullable Reply<T> admitWrite(long sizeBytes, Reply<T> reply) {
        return admit(writes, sizeBytes, reply);
    }

    /// Like [#admitWrite], for a read.
    <T> @Nullable Reply<T> admitRead(Reply<T> reply) {
        return admit(reads, 0, reply);
    }

    private <T> @Nullable Reply<T> admit(Budget waiting, long sizeBytes, Reply<T> reply) {
        if (!waiting.tryAcquire(1)) {
            reject(reply);
            return null;
        }
        if (!bytes.tryAcquire(sizeBytes)) {
            waiting.release(1);
            reject(reply);
            return null;
        }
        return new Reply<>() {
            private boolean isAnswered;

            @Override
            public void answer(Result<T> answer) {
                Invariant.check(!isAnswered, "a request is answered twice");
                isAnswered = true;
                bytes.release(sizeBytes);
                waiting.release(1);
                reply.answer(answer);
            }
        };
    }

    /// Fails a request because this member is overloaded.
    void reject(Reply<?> reply) {
        counters.overloaded.increment();
        reply.failed(Failure.overloaded());
    }
}
