package dev.raftd.server.store.mvcc;

/// A version without its key and value.
///
/// @param modRevision    the revision that wrote this version
/// @param sub            its position among the changes of that revision, starting at 0
/// @param createRevision the revision in which the key was created; 0 for a tombstone
/// @param version        number of writes since the key was created, starting at 1; 0 for a tombstone
/// @param lease          the id of the lease that the key is attached to; 0 for none
/// @param hash           computed by the caller
public record VersionMetadata(long modRevision, int sub, long createRevision, long version, long lease, long hash) {}
