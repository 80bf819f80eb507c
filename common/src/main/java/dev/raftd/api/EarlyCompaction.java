package dev.raftd.api;

import dev.raftd.ByteSizes;

/// A compaction with which a leader discarded revisions before their retention had ended.
///
/// @param revision          the oldest revision that is left
/// @param limit             what the leader protected: [Capacity#QUOTA], [Capacity#INDEX] or [#DEFAULT_SIZE]
/// @param oldBytes          the size of the old versions before the compaction
/// @param underKubernetes   whether an API server uses the store
public record EarlyCompaction(long revision, String limit, long oldBytes, boolean underKubernetes) {
    /// The limit on old versions that applies without `--auto-compaction-retention`.
    public static final String DEFAULT_SIZE = "default_size";

    public String sentence() {
        return "the leader compacted the history early, at revision " + revision + ": old versions took " + ByteSizes.rounded(oldBytes)
                + switch (limit) {
                    case Capacity.QUOTA -> ", which is too much for the quota";
                    case Capacity.INDEX -> ", and too much of the index limit";
                    default -> ", which is more than it keeps by default";
                };
    }

    public String next() {
        return "to keep more history, restart each member with " + switch (limit) {
            case Capacity.QUOTA -> "a larger --quota";
            case Capacity.INDEX -> "a larger heap (RAFTD_JAVA_OPTS=-Xmx...), and a larger --index-limit if it is set";
            default -> "--auto-compaction-retention 10m";
        };
    }
}
