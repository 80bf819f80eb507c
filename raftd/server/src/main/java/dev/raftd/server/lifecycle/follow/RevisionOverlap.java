package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.StoreView;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// The revision at which a watch resumes, as the source sends it. It shows whether the source still has the copy's history: a restored
/// etcd keeps its cluster id, and accepts a watch from any revision.
final class RevisionOverlap {
    /// The last event of each key. It keeps only hashes, because one revision can delete all keys of the store.
    private static final class LastEvents {
        private final LongStream.Builder keys = LongStream.builder();
        private final Map<Long, Long> puts = new TreeMap<>();

        /// @param hash 0 for a deletion
        void add(Bytes key, long hash) {
            long keyHash = StoreView.hashOf(new KeyValue(key, Bytes.EMPTY, 1, 1, 1, 0));
            keys.add(keyHash);
            puts.compute(keyHash, (_, _) -> hash == 0 ? null : hash);
        }

        long sum() {
            return keys.build().sorted().distinct().sum() + puts.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private final long copied;
    private final LastEvents received = new LastEvents();

    /// Covers the view's revision.
    RevisionOverlap(StoreView view) {
        LastEvents events = new LastEvents();
        view.events(view.revision(), version -> {
            events.add(version.key(), version.hash());
            return true;
        });
        copied = events.sum();
    }

    void add(KeyValue event) {
        received.add(event.key(), StoreView.hashOf(event));
    }

    /// Call it once, after the source has sent all events of the revision.
    boolean agrees() {
        return copied == received.sum();
    }
}
