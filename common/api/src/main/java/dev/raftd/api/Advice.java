package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// A fault, and what to do about it.
///
/// @param next null if no next step is known
public record Advice(String fault, @Nullable String next) {
    /// Both parts as one text, as the log stores it; see [StoredTexts#advice].
    public String sentence() {
        return next == null ? fault : fault + "; " + next;
    }
}
