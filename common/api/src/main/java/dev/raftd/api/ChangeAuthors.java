package dev.raftd.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Who made the recent changes of a key, oldest first. Each member remembers a fixed number of the writes that clients sent to it.
///
/// @param missing the members that were asked, but did not answer
/// @param next    the value of `before` for the page of older changes; null on the last page
public record ChangeAuthors(List<ChangeAuthor> changes, List<Long> missing, @Nullable Long next) {
    public ChangeAuthors {
        changes = List.copyOf(changes);
        missing = List.copyOf(missing);
    }

    /// @param atMillis milliseconds since 1970, by the clock of the member that received the write
    public record ChangeAuthor(long revision, long atMillis, ClientId client, long member) {}
}
