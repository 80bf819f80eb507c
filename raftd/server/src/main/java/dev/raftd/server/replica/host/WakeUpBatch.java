package dev.raftd.server.replica.host;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Delays wake-ups and socket writes until the current thread has finished a batch of work.
///
///     try (WakeUpBatch _ = WakeUpBatch.open()) {
///         messages.forEach(transport::send);      // queues the message and calls WakeUpBatch.atEnd(flush)
///     }                                           // one write per peer
///
/// Without it, a consumer woken for the first of 64 requests would process that request alone, and would often preempt the producer
/// before it has queued the other 63. Each batch belongs to the thread that opened it. Batches can be nested.
public final class WakeUpBatch implements AutoCloseable {
    private static final ThreadLocal<@Nullable WakeUpBatch> CURRENT = new ThreadLocal<>();

    private final @Nullable WakeUpBatch outer = CURRENT.get();
    private final List<Runnable> actions = new ArrayList<>();

    private WakeUpBatch() {}

    public static WakeUpBatch open() {
        WakeUpBatch batch = new WakeUpBatch();
        CURRENT.set(batch);
        return batch;
    }

    /// Runs the action when this thread closes its innermost batch, or immediately if it has none. The action must not block or throw.
    public static void atEnd(Runnable action) {
        WakeUpBatch batch = CURRENT.get();
        if (batch == null) {
            action.run();
        } else {
            batch.actions.add(action);
        }
    }

    @Override
    public void close() {
        CURRENT.set(outer);
        for (Runnable action : actions) {
            action.run();
        }
    }
}
