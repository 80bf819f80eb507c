package dev.raftd.server.access.gate;

import dev.raftd.server.access.auth.Jwt;
import dev.raftd.server.access.auth.SimpleTokens.KnownToken;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a caller has shown about its identity. Admission turns a valid token or password into a [VerifiedUser].
public sealed interface Credential {
    Credential ABSENT = new Absent();
    Credential NAMELESS = new Nameless();
    /// A token or password that was wrong, or that was not examined because authentication was disabled.
    Credential INVALID = new Invalid();

    /// A trusted certificate without a common name.
    record Nameless() implements Credential {}

    record Absent() implements Credential {}

    record Invalid() implements Credential {}

    record Token(String text) implements Credential {
        @Override
        public String toString() {
            return "a token";
        }
    }

    /// @param encoded `user:password` in base64
    record Basic(String encoded) implements Credential {
        @Override
        public String toString() {
            return "a password";
        }
    }

    /// @param authRevision the auth revision at which the proof was valid; 0 for a certificate
    /// @param revocable    the token, if a logout can revoke it
    record VerifiedUser(String name, Proof proof, long authRevision, @Nullable KnownToken revocable) implements Credential {
        public VerifiedUser(String name, Proof proof, long authRevision) {
            this(name, proof, authRevision, null);
        }
    }

    /// Decides how long a [VerifiedUser] counts.
    enum Proof {
        /// For the whole connection.
        CERTIFICATE,
        /// A password or a current token: until the call ends, a logout, a new password or the user's deletion, even if the token expires.
        LOGIN,
        /// A JWT from before the last change of users or roles, or for a user that does not exist: only as far as its revision allows.
        OLD_JWT
    }

    static boolean isRevoked(Credential credential) {
        return credential instanceof VerifiedUser user && user.revocable != null && user.revocable.isRevoked();
    }

    /// For gRPC. A token takes precedence over the certificate, even if it is invalid.
    ///
    /// @param metadata returns a request header by its name in lower case
    static Credential ofMetadata(Function<String, @Nullable String> metadata, @Nullable String certificateUser) {
        String token = metadata.apply("token");
        token = token == null ? metadata.apply("authorization") : token;
        return token == null ? ofCertificate(certificateUser) : ofToken(token);
    }

    /// For `/v1`, which also accepts a password.
    static Credential ofAuthorization(@Nullable String header, @Nullable String certificateUser) {
        if (header == null) {
            return ofCertificate(certificateUser);
        }
        String encoded = withoutScheme(header, "Basic ");
        return encoded == null ? ofToken(header) : new Basic(encoded);
    }

    private static Credential ofCertificate(@Nullable String user) {
        return user == null ? ABSENT : user.isEmpty() ? NAMELESS : new VerifiedUser(user, Proof.CERTIFICATE, 0);
    }

    private static Credential ofToken(String header) {
        String bare = withoutScheme(header, "Bearer ");
        return header.length() > Jwt.TOKEN_CHARS_MAX ? INVALID : new Token(bare == null ? header : bare);
    }

    private static @Nullable String withoutScheme(String header, String scheme) {
        return header.regionMatches(true, 0, scheme, 0, scheme.length()) ? header.substring(scheme.length()) : null;
    }
}
