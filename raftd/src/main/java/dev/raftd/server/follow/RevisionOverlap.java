package dev.raftd.server.follow;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.kv.StoreView;
import java.util.Map;
import java.util.TreeMap;

/// The revision at which a watch resumes, as the source sends it. It shows whether the source still has the copy's history: a restored
/// etcd keeps its cluster id, and accepts a watch from any revision.
final class RevisionOverlap {
    /// The hash of each key's last event.
    private final Map<Bytes, Long> copied = new TreeMap<>();
    private final Map<Bytes, Long> received = new TreeMap<>();

    /// Covers the view's revision.
    RevisionOverlap(StoreView view) {
        view.events(view.revision(), version -> {
            copied.put(version.key(), version.hash());
            return true;
        });
    }

    void add(KeyValue event) {
        received.put(event.key(), StoreView.hashOf(event));
    }

    /// Call it after the source has sent all events of the revision.
    boolean agrees() {
        return copied.equals(received);
    }
}
