package dev.raftd.server.access.auth;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.SecretHash;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The simple tokens that this member knows. A token is 16 random letters, a dot, and the index of the entry that announced the letters'
/// hash. Thread-safe.
///
/// The hash of a revocable token has one more byte. Release 0.6.0, which would ignore the logout, therefore never accepts such a token.
public final class SimpleTokens {
    /// About 12 MiB. Above it, the least recently used tokens are dropped, and their clients log in again.
    static final int TOKENS_MAX = 50_000;

    private static final int LETTERS = 16;
    private static final int REVOCABLE_HASH_BYTES = 33;
    private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    /// Event loops that share a token would otherwise write to the same cache line for each request.
    private static final long USE_PRECISION_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final SecureRandom RANDOM = new SecureRandom();

    /// A token that this member has accepted.
    public static final class KnownToken {
        private final long index;
        private final AuthCommand.Login login;
        private volatile long usedNanos;
        private volatile boolean isRevoked;

        private KnownToken(long index, AuthCommand.Login login, long usedNanos) {
            this.index = index;
            this.login = login;
            this.usedNanos = usedNanos;
        }

        public long index() {
            return index;
        }

        public AuthCommand.Login login() {
            return login;
        }

        public boolean isRevoked() {
            return isRevoked;
        }
    }

    private final Map<Long, KnownToken> byIndex = new ConcurrentHashMap<>();
    /// A stream can outlast the expiry of its token, and a logout must still end it.
    private final Map<Long, WeakReference<KnownToken>> revocable = new ConcurrentHashMap<>();
    private final long ttlNanos;

    public SimpleTokens(Duration ttl) {
        ttlNanos = ttl.toNanos();
    }

    public static String newSecret() {
        StringBuilder letters = new StringBuilder(LETTERS);
        RANDOM.ints(LETTERS, 0, ALPHABET.length()).forEach(at -> letters.append(ALPHABET.charAt(at)));
        return letters.toString();
    }

    public static SecretHash hash(String secret) {
        return new SecretHash(Bytes.of(Digests.sha256(secret.getBytes(StandardCharsets.UTF_8))));
    }

    public static SecretHash revocableHash(String secret) {
        return new SecretHash(Bytes.of(Arrays.copyOf(hash(secret).bytes().array(), REVOCABLE_HASH_BYTES)));
    }

    public static boolean isRevocable(AuthCommand.Login login) {
        return login.token().bytes().size() == REVOCABLE_HASH_BYTES;
    }

    public static String token(String secret, long index) {
        return secret + "." + index;
    }

    /// The log index in a token; 0 if the token is malformed.
    public static long index(String token) {
        if (token.length() < LETTERS + 2 || token.charAt(LETTERS) != '.' || token.charAt(LETTERS + 1) < '1') {
            return 0;
        }
        try {
            return Long.parseLong(token, LETTERS + 1, token.length(), 10);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    public void add(long index, AuthCommand.Login login, long nowNanos) {
        KnownToken known = new KnownToken(index, login, nowNanos);
        if (isRevocable(login)) {
            revocable.put(index, new WeakReference<>(known));
        }
        byIndex.put(index, known);
    }

    /// Does nothing unless the entry at this index has announced a revocable token.
    public void revoke(long index) {
        WeakReference<KnownToken> reference = revocable.remove(index);
        KnownToken known = reference == null ? null : reference.get();
        if (known != null) {
            known.isRevoked = true;
            byIndex.remove(index);
        }
    }

    /// Revokes all tokens that are revocable.
    public void revokeAll() {
        revocable.keySet().forEach(this::revoke);
    }

    /// Starts the token's time to live again; null if the token is unknown, has expired or was revoked.
    public @Nullable KnownToken use(String token, long nowNanos) {
        KnownToken known = byIndex.get(index(token));
        if (known == null || nowNanos - known.usedNanos > ttlNanos) {
            return null;
        }
        String secret = token.substring(0, LETTERS);
        SecretHash offered = isRevocable(known.login) ? revocableHash(secret) : hash(secret);
        if (!MessageDigest.isEqual(known.login.token().bytes().array(), offered.bytes().array())) {
            return null;
        }
        if (nowNanos - known.usedNanos > USE_PRECISION_NANOS) {
            known.usedNanos = nowNanos;
        }
        return known;
    }

    /// Must be called at regular intervals, by one thread at a time.
    public void expire(long nowNanos) {
        revocable.values().removeIf(reference -> reference.refersTo(null));
        byIndex.values().removeIf(known -> nowNanos - known.usedNanos > ttlNanos);
        long[] idleNanos = byIndex.size() <= TOKENS_MAX
                ? new long[0]
                : byIndex.values().stream().mapToLong(known -> nowNanos - known.usedNanos).sorted().toArray();
        if (idleNanos.length > TOKENS_MAX) {
            // a tenth more than necessary, so that the next calls need not sort
            long idleNanosMax = idleNanos[TOKENS_MAX / 10 * 9];
            byIndex.values().removeIf(known -> nowNanos - known.usedNanos >= idleNanosMax);
        }
    }
}
