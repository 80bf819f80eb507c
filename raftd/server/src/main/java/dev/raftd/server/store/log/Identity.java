package dev.raftd.server.store.log;

import java.util.Locale;

/// The owner of a data directory.
///
/// @param clusterId displayed as 16 hex digits; also part of every checksum, so that another cluster's data is never valid here
public record Identity(long memberId, long clusterId) {
    public Identity {
        if (memberId == 0) {
            throw new IllegalArgumentException("member ids start at 1");
        }
    }

    /// The cluster id as 16 hex digits.
    public static String hex(long clusterId) {
        return String.format(Locale.ROOT, "%016x", clusterId);
    }
}
