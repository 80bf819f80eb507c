package dev.raftd.server.etcd;

import dev.raftd.server.kv.StoreView;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The chunked calls that hold a view. Limits the compacted data that these views keep in memory together. Thread-safe.
///
/// The newest view does not count, so the total only grows when a call is added.
final class ChunkedCalls {
    private final long retainedBytesMax;
    private final SequencedMap<ChunkedCall, StoreView> views = new LinkedHashMap<>();

    ChunkedCalls(long retainedBytesMax) {
        this.retainedBytesMax = retainedBytesMax;
    }

    /// Adds a call. Above the limit, ends the calls that have stalled longest. Among equals it ends the newest, which loses the least work.
    synchronized void add(ChunkedCall call, StoreView view) {
        views.put(call, view);
        while (isOverLimit()) {
            ChunkedCall slowest = Collections.max(views.reversed().keySet(), Comparator.comparingLong(ChunkedCall::stalledTicks));
            views.remove(slowest);
            slowest.evict();
        }
    }

    /// One whole store always fits, so that a long backup does not exceed the limit by itself.
    private boolean isOverLimit() {
        long largest = views.values().stream().mapToLong(StoreView::heldBytes).max().orElse(0);
        return StoreView.retainedBytes(views.values()) > Math.max(retainedBytesMax, largest);
    }

    synchronized void remove(ChunkedCall call) {
        views.remove(call);
    }

    synchronized boolean isEmpty() {
        return views.isEmpty();
    }

    /// Must be called every [EtcdServices#TICK].
    void tick() {
        calls().forEach(ChunkedCall::tick);
    }

    private synchronized List<ChunkedCall> calls() {
        return List.copyOf(views.keySet());
    }
}
