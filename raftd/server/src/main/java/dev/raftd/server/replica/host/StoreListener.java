package dev.raftd.server.replica.host;

import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.server.store.kv.StoreView;

/// Observes new states of the store. Called on the raft loop, which it must not block.
public interface StoreListener {
    StoreListener NONE = new StoreListener() {
        @Override
        public void changed() {}

        @Override
        public void compacting(StoreView before) {
            before.close();
        }
    };

    /// The state of the watches. Thread-safe.
    default WatchStatus status() {
        return WatchStatus.NONE;
    }

    /// A new state was published.
    void changed();

    /// A compaction is about to be applied.
    ///
    /// @param before the state before the compaction; the listener must close it
    void compacting(StoreView before);
}
