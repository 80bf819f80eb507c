package dev.raftd.server.access.auth;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Remembers the tokens with a valid signature, because checking one takes longer than serving a request. Thread-safe.
public final class VerifiedJwts {
    /// Room for about 6,000 tokens with a 2048-bit RSA signature. A full cache is emptied, and fills again with the tokens in use.
    private static final int BYTES_MAX = 4 << 20;
    private static final int ENTRY_BYTES = 200;

    private final Jwt jwt;
    private final Map<String, Jwt.Claims> verified = new ConcurrentHashMap<>();
    private final AtomicInteger bytes = new AtomicInteger();

    public VerifiedJwts(Jwt jwt) {
        this.jwt = jwt;
    }

    /// Null if the token is not valid at this time.
    public Jwt.@Nullable Claims claims(String token, long epochSeconds) {
        Jwt.Claims claims = verified.get(token);
        if (claims == null) {
            claims = jwt.verify(token);
            if (claims != null) {
                remember(token, claims);
            }
        }
        return claims != null && claims.isValidAt(epochSeconds) ? claims : null;
    }

    /// Whether the token's signature was verified before.
    public boolean isKnown(String token) {
        return verified.containsKey(token);
    }

    private void remember(String token, Jwt.Claims claims) {
        if (bytes.addAndGet(ENTRY_BYTES + token.length()) > BYTES_MAX) {
            bytes.set(0);
            verified.clear();
        }
        verified.put(token, claims);
    }
}
