package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One message of a watch. The first one contains no changes; it shows the revision after which the watch starts.
///
/// @param revision  all changes up to this revision have been sent
/// @param compacted the oldest readable revision if the watch ended because of a compaction; otherwise null
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WatchFrame(long revision, List<KeyChange> changes, @Nullable Long compacted) {
    public WatchFrame {
        changes = List.copyOf(changes);
    }
}
