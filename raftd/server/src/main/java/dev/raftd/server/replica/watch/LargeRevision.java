package dev.raftd.server.replica.watch;

import dev.raftd.server.store.kv.StoreView;
import java.util.function.Consumer;

/// The events of one revision that are too large to keep in memory, such as those of a range deletion. Readable on any thread, until the
/// receiver closes the view.
public record LargeRevision(StoreView view, WatchRequest request, long revision) {
    public void forEach(Consumer<WatchEvent> action) {
        view.events(revision, version -> {
            if (version.modRevision() > revision) {
                return false;
            }
            WatchEvent event = request.keys().contains(version.key()) ? request.event(view, version) : null;
            if (event != null) {
                action.accept(event);
            }
            return true;
        });
    }
}
