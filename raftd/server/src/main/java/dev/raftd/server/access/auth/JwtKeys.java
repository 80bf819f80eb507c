package dev.raftd.server.access.auth;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.Pem;
import dev.raftd.tls.PemException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.jose4j.keys.HmacKey;
import org.jspecify.annotations.Nullable;

/// Reads the key files that `--auth-token` names, and checks that they suit the signing method.
public final class JwtKeys {
    private static final String PRIVATE = "priv-key";
    private static final String PUBLIC = "pub-key";

    private JwtKeys() {}

    public static Jwt load(String method, @Nullable String privateFile, @Nullable String publicFile, Duration ttl) throws UsageException {
        if (!method.matches("(RS|PS|ES|HS)(256|384|512)|EdDSA")) {
            throw fault("sign-method is " + (method.isEmpty() ? "missing" : "'" + method + "'")
                    + "; use RS, PS, ES or HS with 256, 384 or 512, such as RS256, or EdDSA");
        }
        if (method.startsWith("HS")) {
            Key secret = secret(method, privateFile);
            return new Jwt(method, secret, secret, ttl);
        }
        PrivateKey privateKey = privateFile == null ? null : parse(PRIVATE, privateFile, Pem::privateKey);
        PublicKey publicKey;
        if (publicFile != null) {
            publicKey = parse(PUBLIC, publicFile, Pem::publicKey);
        } else if (privateKey != null) {
            publicKey = publicKeyOf(privateKey);
        } else {
            throw fault("no key is given; add priv-key=FILE, or pub-key=FILE to only verify tokens");
        }
        if (privateKey != null && !Credentials.matches(privateKey, publicKey)) {
            throw fault(PUBLIC + " '" + publicFile + "' does not belong to " + PRIVATE + " '" + privateFile + "'; omit " + PUBLIC);
        }
        requireSuitable(method, publicKey);
        Jwt jwt = new Jwt(method, privateKey, publicKey, ttl);
        try {
            if (privateKey != null) {
                jwt.sign("", 0, 0);
            }
        } catch (IllegalArgumentException e) {
            throw fault(PRIVATE + " '" + privateFile + "' cannot sign with " + method + "; use a longer key");
        }
        return jwt;
    }

    private static Key secret(String method, @Nullable String file) throws UsageException {
        byte[] secret = file == null ? new byte[0] : read(PRIVATE, file);
        if (secret.length == 0) {
            throw fault(method + " needs a secret; add priv-key=FILE with a file that is not empty");
        }
        return new HmacKey(secret);
    }

    private static void requireSuitable(String method, PublicKey key) throws UsageException {
        String methods = switch (key) {
            case RSAPublicKey _ -> "RS256, RS384, RS512, PS256, PS384, PS512";
            case ECPublicKey ec -> "ES" + Math.min(ec.getParams().getCurve().getField().getFieldSize(), 512);
            case EdECPublicKey _ -> "EdDSA";
            default -> throw new IllegalStateException("PEM files have no keys of the type " + key.getAlgorithm());
        };
        if (!methods.contains(method)) {
            throw fault("sign-method " + method + " does not suit the " + key.getAlgorithm() + " key; use " + methods);
        }
    }

    /// The JDK cannot derive a public key.
    private static PublicKey publicKeyOf(PrivateKey key) throws UsageException {
        try {
            AsymmetricKeyParameter derived = switch (PrivateKeyFactory.createKey(key.getEncoded())) {
                case RSAPrivateCrtKeyParameters rsa -> new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
                case ECPrivateKeyParameters ec ->
                    new ECPublicKeyParameters(ec.getParameters().getG().multiply(ec.getD()), ec.getParameters());
                case Ed25519PrivateKeyParameters edwards -> edwards.generatePublicKey();
                default -> throw new GeneralSecurityException("unknown type of key");
            };
            return KeyFactory.getInstance(key.getAlgorithm())
                    .generatePublic(new X509EncodedKeySpec(SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(derived).getEncoded()));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw fault("cannot derive the public key from " + PRIVATE + "; add pub-key=FILE");
        }
    }

    @FunctionalInterface
    private interface KeyParser<K> {
        K parse(byte[] file) throws PemException;
    }

    private static <K> K parse(String option, String file, KeyParser<K> parser) throws UsageException {
        try {
            return parser.parse(read(option, file));
        } catch (PemException e) {
            throw fault(option + " '" + file + "' " + e.getMessage());
        }
    }

    private static byte[] read(String option, String file) throws UsageException {
        try {
            return RealDisk.readSmallFile(Path.of(file));
        } catch (IOException | InvalidPathException e) {
            throw fault("cannot read " + option + " '" + file + "': " + e.getMessage());
        }
    }

    private static UsageException fault(String text) {
        return new UsageException("--auth-token: " + text);
    }
}
