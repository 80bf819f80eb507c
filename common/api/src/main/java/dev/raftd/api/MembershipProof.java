package dev.raftd.api;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLKeyException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// How a member proves to a client that it belongs to the cluster, before the client sends it a password.
///
///     client -> trusted member   a request with the login and Raftd-Proof-Key: ?
///            <-                  Raftd-Proof-Key: KEY = HMAC(the user's password hash, cluster id)
///     client -> advertised URL   GET /version with Raftd-Challenge: NONCE USER, and no login
///            <-                  Raftd-Proof: HMAC(KEY, challenge and channel)
///
/// 1. All members store the hash, so the proof needs neither a quorum nor contact between them.
/// 2. The hash has a random salt. Another cluster has another key, even with the same ids and password, and a proof does not help to guess
///    the password.
/// 3. The proof names the connection on which the member has received the challenge. A program that relays the challenge has two
///    connections, so the client rejects the proof.
/// 4. Neither the key nor a proof gives access to a member.
public final class MembershipProof {
    public static final String KEY_HEADER = "Raftd-Proof-Key";
    public static final String CHALLENGE_HEADER = "Raftd-Challenge";
    public static final String PROOF_HEADER = "Raftd-Proof";
    /// In place of the key while authentication is disabled. The client then needs no login for the other members.
    public static final String NO_USERS = "none";

    private static final String ALGORITHM = "HmacSHA256";
    private static final String EXPORTER_LABEL = "EXPERIMENTAL raftd membership proof";
    private static final int EXPORTED_BYTES = 32;

    private MembershipProof() {}

    /// @param passwordHash must not be empty
    public static String key(Bytes passwordHash, String clusterId) {
        return hmac(passwordHash.array(), "member of " + clusterId);
    }

    public static String challenge(String nonce, String user) {
        return nonce + " " + Bytes.utf8(user).toBase64();
    }

    /// The user that a challenge names; null if it is malformed.
    public static @Nullable String user(String challenge) {
        try {
            return Bytes.base64(challenge.substring(challenge.indexOf(' ') + 1)).asUtf8();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    public static String proof(String key, String challenge, String channel) {
        return hmac(key.getBytes(StandardCharsets.UTF_8), channel + "\n" + challenge);
    }

    /// Identifies a TLS connection by keying material that only its two ends have (RFC 5705); null if the session exports none.
    public static @Nullable String channel(SSLSession session) {
        try {
            return session instanceof ExtendedSSLSession extended
                    ? "tls " + base64(extended.exportKeyingMaterialData(EXPORTER_LABEL, null, EXPORTED_BYTES))
                    : null;
        } catch (SSLKeyException | UnsupportedOperationException e) {
            return null;
        }
    }

    /// Identifies a connection without TLS by its addresses; null unless it uses TCP. Its ends disagree if an address is translated.
    public static @Nullable String channel(@Nullable SocketAddress client, @Nullable SocketAddress member) {
        return client instanceof InetSocketAddress from && member instanceof InetSocketAddress to
                ? "tcp " + address(from) + " " + address(to)
                : null;
    }

    /// Leaves out the scope of an IPv6 address, which differs between machines.
    private static String address(InetSocketAddress address) {
        byte[] host = address.getAddress().getAddress();
        return base64(ByteBuffer.allocate(host.length + Integer.BYTES).put(host).putInt(address.getPort()).array());
    }

    private static String hmac(byte[] key, String message) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            return base64(mac.doFinal(message.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
