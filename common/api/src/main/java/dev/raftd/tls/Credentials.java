package dev.raftd.tls;

import java.math.BigInteger;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// A certificate and its private key.
///
/// @param chain the certificate, followed by the CAs that are sent with it
public record Credentials(List<X509Certificate> chain, PrivateKey key) {
    public Credentials {
        chain = List.copyOf(chain);
    }

    public X509Certificate leaf() {
        return chain.getFirst();
    }

    /// Whether the key belongs to the certificate.
    public boolean matches() {
        return matches(key, leaf().getPublicKey());
    }

    /// Whether the public key verifies a signature of the private key.
    public static boolean matches(PrivateKey key, PublicKey publicKey) {
        if (key instanceof RSAPrivateCrtKey rsa && publicKey instanceof RSAPublicKey other && key.getAlgorithm().equals("RSA")
                && publicKey.getAlgorithm().equals("RSA")) {
            return rsa.getModulus().equals(other.getModulus()) && rsa.getPublicExponent().equals(other.getPublicExponent())
                    && isConsistent(rsa);
        }
        try {
            Signature signature = Signature.getInstance(signatureAlgorithm(key));
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /// Finds a damaged key without signing, which is slow at the start of a process (RFC 8017, section 3.2).
    private static boolean isConsistent(RSAPrivateCrtKey key) {
        BigInteger p = key.getPrimeP();
        BigInteger q = key.getPrimeQ();
        return p.multiply(q).equals(key.getModulus()) && areInverse(q, key.getCrtCoefficient(), p)
                && areInverse(key.getPublicExponent(), key.getPrimeExponentP(), p.subtract(BigInteger.ONE))
                && areInverse(key.getPublicExponent(), key.getPrimeExponentQ(), q.subtract(BigInteger.ONE));
    }

    private static boolean areInverse(BigInteger a, BigInteger b, BigInteger modulus) {
        return modulus.signum() > 0 && a.multiply(b).mod(modulus).equals(BigInteger.ONE);
    }

    static String signatureAlgorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> "Ed25519";
        };
    }

    /// Presents the certificate whichever CAs the other side asks for, so that the other side can say what is wrong with it.
    public X509ExtendedKeyManager keyManager() {
        return new SingleKey(this);
    }

    /// Leaves out the key.
    @Override
    public String toString() {
        return Certificates.describe(leaf());
    }

    private static final class SingleKey extends X509ExtendedKeyManager {
        private static final String ALIAS = "key";

        private final Credentials credentials;

        SingleKey(Credentials credentials) {
            this.credentials = credentials;
        }

        private @Nullable String choose(String... keyTypes) {
            return Arrays.asList(keyTypes).contains(credentials.leaf().getPublicKey().getAlgorithm()) ? ALIAS : null;
        }

        @Override
        public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
            return choose(keyType) == null ? new String[0] : new String[]{ALIAS};
        }

        @Override
        public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
            return getClientAliases(keyType, issuers);
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return choose(keyTypes);
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return choose(keyType);
        }

        @Override
        public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return choose(keyTypes);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return choose(keyType);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return credentials.chain.toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return credentials.key;
        }
    }
}
