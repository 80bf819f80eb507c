package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A change to a key, from the store's history or from the archive.
///
/// @param kv       the key after the change, whose revision is `modRevision`; a deletion has the version 0
/// @param previous the key before that revision, if it was requested, existed, and is not compacted
/// @param atMillis when the change was committed, in milliseconds since 1970; null unless that is known to within a few seconds
/// @param user     only from the archive, and only for a write that was sent while authentication was enabled
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PastChange(KeyValue kv, @Nullable KeyValue previous, @Nullable Long atMillis, @Nullable String user) {
    private static final long OVERHEAD_BYTES = 100;

    /// About as much as the change takes in a response.
    public long sizeBytes() {
        return sizeBytes(kv) + (previous == null ? 0 : sizeBytes(previous));
    }

    public static long sizeBytes(KeyValue kv) {
        return OVERHEAD_BYTES + kv.key().size() + kv.value().size();
    }

    /// The changes to list. In a query, `only` has the name in lower case.
    public enum ChangeFilter {
        ALL,
        DELETED,
        CREATED_OR_DELETED;

        /// @param version of the key after the change
        public boolean accepts(long version) {
            return switch (this) {
                case ALL -> true;
                case DELETED -> version == 0;
                case CREATED_OR_DELETED -> version <= 1;
            };
        }
    }

    /// Revisions whose changes are unknown: those after the first, up to and including the last.
    public record MissingRevisions(long after, long last) {}
}
