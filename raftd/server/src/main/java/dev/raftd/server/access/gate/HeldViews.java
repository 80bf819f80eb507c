package dev.raftd.server.access.gate;

import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// The views that streamed responses read. Limits the compacted data that they keep in memory together, and the old files that
/// each keeps on the disk. Thread-safe.
final class HeldViews {
    /// A view may keep this multiple of its size in old files, which lets it outlive one snapshot; and at least the minimum.
    private static final int FILES_FACTOR = 3;
    private static final long FILE_BYTES_MIN = 1 << 30;

    private final SpareStore spare;
    private final Supplier<StoreView> currentStore;
    private final SequencedMap<StreamedResponse, StoreView> views = new LinkedHashMap<>();

    HeldViews(SpareStore spare, Supplier<StoreView> currentStore) {
        this.spare = spare;
        this.currentStore = currentStore;
    }

    /// A body that closes a view at its end, and that is aborted if it keeps too much compacted data.
    StreamedResponse.Body holding(StoreView view, StreamedResponse.Body body) {
        return new StreamedResponse.Body() {
            @Override
            public void write(StreamedResponse out) throws Exception {
                add(out, view);
                try {
                    body.write(out);
                } finally {
                    remove(out);
                }
            }

            @Override
            public void close() {
                view.close();
                body.close();
            }
        };
    }

    private synchronized void add(StreamedResponse response, StoreView view) {
        views.put(response, view);
    }

    private synchronized void remove(StreamedResponse response) {
        views.remove(response);
    }

    /// Above the limit, aborts the responses that have waited longest. Among equals it aborts the newest, which loses the least work. Must
    /// be called at regular intervals.
    synchronized void tick() {
        if (!views.isEmpty()) {
            views.entrySet().stream().filter(held -> keepsTooManyFiles(held.getValue())).map(Map.Entry::getKey).toList()
                    .forEach(this::revoke);
        }
        if (views.isEmpty()) {
            spare.recordViews(0, 0);
            return;
        }
        try (StoreView current = currentStore.get()) {
            long nowNanos = System.nanoTime();
            while (isOverLimit(current)) {
                // revoking a view that shares all its data with the store would free nothing
                Comparator<StreamedResponse> byCompactedData = Comparator
                        .comparing(response -> StoreView.retainedBytes(Arrays.asList(views.get(response), current)) > 0);
                revoke(Collections.max(views.reversed().keySet(),
                        byCompactedData.thenComparingLong(response -> response.waitingNanos(nowNanos))));
            }
        }
    }

    private static boolean keepsTooManyFiles(StoreView view) {
        return view.keptFileBytes() > Math.max(FILE_BYTES_MIN, FILES_FACTOR * view.usage().bytes());
    }

    private void revoke(StreamedResponse response) {
        views.remove(response);
        spare.budget().refused();
        response.abort(StreamedResponse.AbortReason.VIEW_REVOKED);
    }

    private boolean isOverLimit(StoreView current) {
        List<StoreView> all = new ArrayList<>(views.values());
        long largest = all.stream().mapToLong(StoreView::heldBytes).max().orElse(0);
        all.add(current);
        return !spare.recordViews(StoreView.retainedBytes(all), largest);
    }
}
