package dev.raftd.server.store.kv;

/// A lease in the store. Only the leader knows its exact remaining time; see also [LeaseCheckpoints].
///
/// @param ttlSeconds granted time to live
/// @param grantIndex index of the entry that granted it; 0 for a placeholder
public record Lease(long id, long ttlSeconds, long grantIndex) {
    /// Long, because a lease that ends too early deletes keys.
    private static final long PLACEHOLDER_SECONDS = 3_600;

    /// Stands for a lease of a copy's source until its time to live is known.
    static Lease placeholder(long id) {
        return new Lease(id, PLACEHOLDER_SECONDS, 0);
    }

    public boolean isPlaceholder() {
        return grantIndex == 0;
    }
}
