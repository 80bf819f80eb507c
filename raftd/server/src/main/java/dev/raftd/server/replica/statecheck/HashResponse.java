package dev.raftd.server.replica.statecheck;

import java.util.List;
import java.util.Objects;

/// A member's response to a [HashRequest].
///
/// @param clusterId 16 hex digits
/// @param format    version of the hash function; only hashes of the same format can be compared
/// @param first     the first index in the member's history
/// @param to        index of the first hash: the requested index, or the last applied one
/// @param hashes    in descending index order; fewer than requested, or none, if the history is too short
public record HashResponse(String clusterId, long member, int format, long first, long to, List<Long> hashes) {
    public HashResponse {
        Objects.requireNonNull(clusterId);
        hashes = List.copyOf(hashes);
    }
}
