package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of the uncompacted versions of a key, oldest first.
///
/// @param next token for the next page; pass it as `page` in a request for the same key. Absent on the last page.
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HistoryResponse(long revision, List<KeyChange> changes, @Nullable String next) {
    /// The largest allowed `limit`.
    public static final int CHANGES_MAX = 1_000;

    public HistoryResponse {
        changes = List.copyOf(changes);
    }
}
