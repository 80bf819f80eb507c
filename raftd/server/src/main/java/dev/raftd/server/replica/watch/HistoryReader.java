package dev.raftd.server.replica.watch;

import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.Visitor;
import java.util.ArrayList;
import java.util.List;

/// Reads the past changes of one watch, at a cost that follows its own events. Confined to one thread.
///
/// If its keys have few of the store's changes, it finds them in the key index. Otherwise, it scans all changes. A search gives up after a
/// quarter of the time that the scan would take, and is not repeated until scanning has cost four times as much.
final class HistoryReader {
    private static final int SCANS_PER_SEARCH = 4;
    private static final int EFFORT_MIN = 64;
    /// Takes a few milliseconds.
    private static final int EFFORT_MAX = 250_000;

    /// @param reached           all events up to this revision are in the list
    /// @param isNextTooLarge    whether the revision after it exceeds the limit by itself; the list is then empty
    record PastEvents(List<WatchEvent> events, long reached, boolean isNextTooLarge) {}

    private final WatchRequest request;
    private int changesUntilSearch;

    HistoryReader(WatchRequest request) {
        this.request = request;
    }

    /// @param batchBytes the events end with the revision in which they reach this size, or before it if that would exceed a message
    PastEvents read(StoreView view, long first, long last, int batchBytes) {
        List<WatchEvent> events = new ArrayList<>();
        ChangeBatch batch = new ChangeBatch(last, batchBytes, version -> {
            WatchEvent event = request.keys().contains(version.key()) ? request.event(view, version) : null;
            return event != null && events.add(event) ? event.sizeBytes() : 0;
        });
        int bytesMax = Math.max(batchBytes, Watches.MESSAGE_BYTES_MAX);
        visit(view, first, version -> batch.visit(version) && batch.bytes() <= bytesMax);
        if (batch.bytes() <= bytesMax) {
            return new PastEvents(events, batch.reached(), false);
        }
        long incomplete = events.getLast().version().modRevision();
        events.removeIf(event -> event.version().modRevision() == incomplete);
        return new PastEvents(events, incomplete - 1, events.isEmpty());
    }

    private void visit(StoreView view, long first, Visitor<KeyVersion> visitor) {
        if (changesUntilSearch <= 0) {
            int effort = Math.clamp(view.eventCount(first) / SCANS_PER_SEARCH, EFFORT_MIN, EFFORT_MAX);
            List<KeyVersion> found = view.findEvents(request.keys(), first, effort);
            if (found != null) {
                for (KeyVersion version : found) {
                    if (!visitor.visit(version)) {
                        break;
                    }
                }
                return;
            }
            changesUntilSearch = SCANS_PER_SEARCH * effort;
        }
        view.events(first, version -> {
            changesUntilSearch--;
            return visitor.visit(version);
        });
    }
}
