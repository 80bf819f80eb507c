package dev.raftd.ctl.files;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.raftd.api.Bytes;
import org.jspecify.annotations.Nullable;

/// A line of an export: a key, its value, and its lease.
///
/// @param lease      hexadecimal; null for none
/// @param ttlSeconds the TTL of the lease; null for none, or if the lease has ended
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ExportedKey(Bytes key, Bytes value, @Nullable String lease, @Nullable Long ttlSeconds) {}
