package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;

/// The hash of a password or of a token. The store does not interpret it, and [#toString] does not show it.
public record SecretHash(Bytes bytes) {
    /// Matches no password.
    public static final SecretHash NONE = new SecretHash(Bytes.EMPTY);

    @Override
    public String toString() {
        return "(hidden)";
    }
}
