package dev.raftd.api;

/// A compaction with which a leader discarded revisions before their retention had ended.
///
/// @param revision          the oldest revision that is left
/// @param limit             what the leader protected: [Capacity#QUOTA] or [Capacity#INDEX]
/// @param oldBytes          the size of the old versions before the compaction
/// @param underKubernetes   whether an API server uses the store
public record EarlyCompaction(long revision, String limit, long oldBytes, boolean underKubernetes) {
    public String sentence() {
        return "the leader compacted the history early, at revision " + revision + ": old versions took " + ByteSizes.rounded(oldBytes)
                + (limit.equals(Capacity.QUOTA) ? ", which is too much for the quota" : ", and too much of the index limit");
    }

    public String next() {
        return "to keep more history, restart each member with " + (limit.equals(Capacity.QUOTA)
                ? "a larger --quota"
                : "a larger heap (RAFTD_JAVA_OPTS=-Xmx...), and a larger --index-limit if it is set");
    }
}
