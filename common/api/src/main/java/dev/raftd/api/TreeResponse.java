package dev.raftd.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys and folders directly under a prefix, in key order. A folder is a longer prefix that ends with a separator (see
/// [KeyPrefixes#isSeparator]).
///
/// @param next    the value of `from` for the next page; null on the last page
/// @param partial whether the caller may read only a part of the prefix, or none of it; entries and counts then cover only that part
public record TreeResponse(long revision, List<TreeEntry> entries, @Nullable Bytes next, boolean partial) {
    public TreeResponse {
        entries = List.copyOf(entries);
    }

    /// @param path the whole key, or the whole prefix of a folder
    /// @param keys number of keys in a folder; 1 for a key
    public record TreeEntry(Bytes path, boolean folder, long keys) {}
}
