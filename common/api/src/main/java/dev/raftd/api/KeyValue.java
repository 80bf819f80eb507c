package dev.raftd.api;

/// A key with its value and revisions.
///
/// @param createRevision the store's revision when the key was created
/// @param modRevision    the store's revision when the key was last changed
/// @param version        number of puts since the key was created, including the first: a new key has version 1
/// @param lease          the lease that the key is attached to, 0 for none
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {}
