package dev.raftd.server.access.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import java.io.IOException;
import java.security.Key;
import java.time.Duration;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/// Signs and verifies JSON Web Tokens with etcd's claims. Immutable.
public final class Jwt implements AuthConfig.TokenKind {
    /// Several times the size of a token that is signed with a 4096-bit RSA key.
    public static final int TOKEN_CHARS_MAX = 4_096;

    private static final ObjectMapper JSON = ApiJson.lenient();

    /// @param authRevision the auth revision at the time of the login
    /// @param fromSeconds  the start of the validity, since the epoch
    /// @param untilSeconds its end, which is excluded
    public record Claims(String user, long authRevision, long fromSeconds, long untilSeconds) {
        public boolean isValidAt(long epochSeconds) {
            return epochSeconds >= fromSeconds && epochSeconds < untilSeconds;
        }
    }

    private final String method;
    private final @Nullable Key signingKey;
    private final Key verifyingKey;
    private final Duration ttl;

    /// @param method     such as `RS256`
    /// @param signingKey null if this member only verifies tokens
    Jwt(String method, @Nullable Key signingKey, Key verifyingKey, Duration ttl) {
        this.method = method;
        this.signingKey = signingKey;
        this.verifyingKey = verifyingKey;
        this.ttl = ttl;
    }

    public Duration ttl() {
        return ttl;
    }

    public boolean canSign() {
        return signingKey != null;
    }

    /// @throws IllegalArgumentException if the key does not suit the method
    public String sign(String user, long authRevision, long epochSeconds) {
        JsonWebSignature signature = signature(signingKey);
        signature.setAlgorithmHeaderValue(method);
        signature.setHeader("typ", "JWT");
        signature.setPayload(JSON.createObjectNode().put("exp", epochSeconds + ttl.toSeconds()).put("revision", authRevision)
                .put("username", user).toString());
        try {
            return signature.getCompactSerialization();
        } catch (JoseException e) {
            throw new IllegalArgumentException("cannot sign with " + method, e);
        }
    }

    /// The claims of a token, whose times the caller must check; null if it is malformed or has no valid signature.
    public @Nullable Claims verify(String token) {
        if (token.length() > TOKEN_CHARS_MAX) {
            return null;
        }
        try {
            JsonWebSignature signature = signature(verifyingKey);
            signature.setCompactSerialization(token);
            return signature.verifySignature() ? claims(JSON.readTree(signature.getPayloadBytes())) : null;
        } catch (JoseException | IOException | RuntimeException e) {
            // the library reports some malformed headers with unchecked exceptions
            return null;
        }
    }

    private JsonWebSignature signature(@Nullable Key key) {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setAlgorithmConstraints(new AlgorithmConstraints(AlgorithmConstraints.ConstraintType.PERMIT, method));
        // etcd accepts secrets and RSA keys of any length
        signature.setDoKeyValidation(method.startsWith("E"));
        signature.setKey(key);
        return signature;
    }

    /// As in etcd, a token from another issuer need not expire.
    private static @Nullable Claims claims(JsonNode claims) {
        JsonNode user = claims.path("username");
        JsonNode revision = claims.path("revision");
        JsonNode from = claims.path("nbf");
        JsonNode until = claims.path("exp");
        if (!user.isTextual() || !revision.isNumber() || revision.doubleValue() < 0 || !isTime(from) || !isTime(until)) {
            return null;
        }
        return new Claims(user.textValue(), (long) revision.doubleValue(), (long) from.asDouble(0),
                (long) until.asDouble(Double.MAX_VALUE));
    }

    private static boolean isTime(JsonNode claim) {
        return claim.isMissingNode() || claim.isNumber();
    }
}
