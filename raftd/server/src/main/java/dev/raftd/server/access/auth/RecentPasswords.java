package dev.raftd.server.access.auth;

import dev.raftd.api.Bytes;
import java.security.MessageDigest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Remembers for a minute that a password matched a bcrypt hash, so that a client that sends it with each request pays for bcrypt once.
/// A new password has another hash, so a change takes effect immediately. Holds at most one entry for each hash. Thread-safe.
public final class RecentPasswords {
    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// @param digest of the hash and the password; the hash serves as the salt
    private record Match(Bytes digest, long sinceNanos) {}

    private final Map<Bytes, Match> byHash = new ConcurrentHashMap<>();

    public boolean contains(Bytes password, Bytes hash) {
        Match match = byHash.get(hash);
        return match != null && MessageDigest.isEqual(match.digest.array(), digest(password, hash));
    }

    public void add(Bytes password, Bytes hash, long nowNanos) {
        byHash.put(hash, new Match(Bytes.of(digest(password, hash)), nowNanos));
    }

    private static byte[] digest(Bytes password, Bytes hash) {
        return Digests.sha256(hash.array(), password.array());
    }

    public void expire(long nowNanos) {
        byHash.values().removeIf(match -> nowNanos - match.sinceNanos > KEPT_NANOS);
    }
}
