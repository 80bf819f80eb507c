package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.server.access.gate.Credential.VerifiedUser;
import org.jspecify.annotations.Nullable;

/// A credential as a header between members: `PROOF REVISION NAME`, with the name in base64. Passwords and tokens are never forwarded.
final class ForwardedCredential {
    private static final String ABSENT = "absent";
    private static final String NAMELESS = "nameless";

    private ForwardedCredential() {}

    static String encode(Credential credential) {
        return switch (credential) {
            case Credential.Absent _ -> ABSENT;
            case Credential.Nameless _ -> NAMELESS;
            case Credential.Invalid _,Credential.Token _,Credential.Basic _ -> "invalid";
            case VerifiedUser user -> user.proof() + " " + user.authRevision() + " " + Bytes.utf8(user.name()).toBase64();
        };
    }

    /// @param header null if the request has none
    static Credential decode(@Nullable String header) {
        if (header == null || header.equals(ABSENT)) {
            return Credential.ABSENT;
        }
        if (header.equals(NAMELESS)) {
            return Credential.NAMELESS;
        }
        String[] parts = header.split(" ", -1);
        try {
            String name = parts.length == 3 ? Bytes.base64(parts[2]).asUtf8() : null;
            return name == null ? Credential.INVALID : new VerifiedUser(name, Credential.Proof.valueOf(parts[0]), Long.parseLong(parts[1]));
        } catch (IllegalArgumentException e) {
            return Credential.INVALID;
        }
    }
}
