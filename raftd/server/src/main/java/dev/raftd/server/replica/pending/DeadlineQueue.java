package dev.raftd.server.replica.pending;

import dev.raftd.Invariant;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Pending requests in deadline order. They all have the same timeout, so this is also their arrival order.
final class DeadlineQueue<T extends DeadlineQueue.Item> {
    /// A pending request.
    abstract static class Item {
        private final long deadlineTick;
        private @Nullable Set<?> queue;
        private boolean answered;

        Item(long deadlineTick) {
            this.deadlineTick = deadlineTick;
        }

        boolean answered() {
            return answered;
        }

        /// Returns true for the first caller only, which may then answer the request. Removes the request from the queue, so that the
        /// request can be garbage-collected while earlier requests are still pending.
        boolean claim() {
            boolean first = !answered;
            answered = true;
            if (queue != null) {
                queue.remove(this);
            }
            return first;
        }
    }

    private final LinkedHashSet<T> items = new LinkedHashSet<>();
    private long lastDeadlineTick;

    void add(T item) {
        long deadlineTick = ((Item) item).deadlineTick;
        Invariant.check(deadlineTick >= lastDeadlineTick, "the deadline %d is queued behind the deadline %d", deadlineTick,
                lastDeadlineTick);
        lastDeadlineTick = deadlineTick;
        ((Item) item).queue = items;
        items.add(item);
    }

    int size() {
        return items.size();
    }

    void expire(long tick, Consumer<T> consumer) {
        while (!items.isEmpty() && ((Item) items.getFirst()).deadlineTick <= tick) {
            consumer.accept(items.removeFirst());
        }
    }

    void drain(Consumer<T> consumer) {
        while (!items.isEmpty()) {
            consumer.accept(items.removeFirst());
        }
    }
}
