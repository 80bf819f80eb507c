package dev.raftd.server.replica.watch;

import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One change of a key.
///
/// @param version  the key-value after a put, or the tombstone of a delete
/// @param previous the key-value before the revision; null if the key did not exist, it was not requested, or it is compacted
public record WatchEvent(KeyVersion version, @Nullable KeyVersion previous) {
    /// Approximate memory of the messages that carry these events.
    public static long sizeBytes(List<WatchEvent> events) {
        long bytes = 0;
        for (WatchEvent event : events) {
            bytes += event.sizeBytes();
        }
        return bytes;
    }

    public int sizeBytes() {
        return version.size() + (previous == null ? 0 : previous.size());
    }
}
