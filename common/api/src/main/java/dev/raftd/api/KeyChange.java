package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// A change to a key.
///
/// @param value    null for a delete
/// @param revision the store revision at which the change was made
/// @param version  number of puts since the key was created; 0 for a delete
/// @param lease    the lease that the key is attached to, null for none
/// @param previous the value before the change, if it was requested and is not compacted
@JsonInclude(JsonInclude.Include.NON_NULL)
public record KeyChange(Bytes key, @Nullable Bytes value, long revision, long version, @Nullable String lease, @Nullable Bytes previous) {}
