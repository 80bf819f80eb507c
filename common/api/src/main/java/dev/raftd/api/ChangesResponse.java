package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of the changes to a key or a prefix that the store still has, oldest first.
///
/// @param revision  the store's current revision
/// @param compacted the store has all changes after this revision
/// @param next      token for the next page; pass it as `page` with the same query. Absent on the last page.
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ChangesResponse(long revision, long compacted, List<PastChange> changes, @Nullable String next) {
    public ChangesResponse {
        changes = List.copyOf(changes);
    }
}
