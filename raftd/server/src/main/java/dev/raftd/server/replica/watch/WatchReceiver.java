package dev.raftd.server.replica.watch;

import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.List;

/// Receives the changes of one watch. Called by one thread at a time. Must not block.
public interface WatchReceiver {
    /// The watch has started. Called first.
    ///
    /// @param revision the store's current revision; a watch without a start revision reports changes after it
    void started(long revision);

    /// Changes of one or several whole revisions, in order. Their values can be read only during this call.
    ///
    /// @param revision all changes up to this revision have now been reported
    void changed(long revision, List<WatchEvent> events);

    /// Takes the place of [#reserve] and [#changed(long, List)] for a revision above [Watches#MESSAGE_BYTES_MAX], and must close its
    /// view. The default suits a receiver that does not copy the events.
    ///
    /// @return like [#reserve]
    default boolean changed(LargeRevision large) {
        try (StoreView _ = large.view()) {
            List<WatchEvent> events = new ArrayList<>();
            large.forEach(events::add);
            boolean isReserved = reserve(events);
            if (isReserved) {
                changed(large.revision(), events);
            }
            return isReserved;
        }
    }

    /// The watch has ended because changes were compacted before it could report them.
    ///
    /// @param compacted the oldest revision that can still be read
    void compacted(long compacted);

    /// Whether the receiver accepts more changes now. If not, it must call [Watch#resume] when it does.
    boolean isReady();

    /// The size of a batch of the initial history. If [#reserve] fails, a batch of the default size is tried next.
    default int historyBatchBytes() {
        return Watches.BATCH_BYTES;
    }

    /// Reserves memory for these events. If it succeeds, [#changed] is called next. If not, the events are read again after the receiver
    /// has called [Watch#resume].
    default boolean reserve(List<WatchEvent> events) {
        return true;
    }
}
