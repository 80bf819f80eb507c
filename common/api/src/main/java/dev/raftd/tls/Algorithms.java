package dev.raftd.tls;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jspecify.annotations.Nullable;

/// The keys and signatures that a certificate may have.
final class Algorithms {
    private static final int RSA_BITS_MIN = 1_024;
    /// Larger keys would let any client keep a processor busy.
    private static final int RSA_BITS_MAX = 8_192;
    private static final String RSA = "1.2.840.113549.1.1.1";
    /// Ed25519, P-256, P-384 and P-521.
    private static final Set<String> CURVES = Set.of("1.3.101.112", "1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35");
    private static final Pattern SIGNATURES = Pattern.compile("SHA(256|384|512)with(RSA|ECDSA)|Ed25519");
    private static final Map<String, Integer> PSS_SALT_BYTES = Map.of("SHA-256", 32, "SHA-384", 48, "SHA-512", 64);

    private Algorithms() {}

    /// The identifier of the key's curve, or else of its algorithm.
    private static String type(PublicKey key) {
        AlgorithmIdentifier algorithm = SubjectPublicKeyInfo.getInstance(key.getEncoded()).getAlgorithm();
        return (algorithm.getParameters() instanceof ASN1ObjectIdentifier curve ? curve : algorithm.getAlgorithm()).getId();
    }

    /// Requires a key that can sign a handshake.
    static void requireHandshakeKey(X509Certificate certificate) throws TlsFault.Refusal {
        requireKey(certificate, RSA_BITS_MAX);
    }

    static void requireCaKey(X509Certificate ca, boolean isTrusted) throws TlsFault.Refusal {
        requireKey(ca, isTrusted ? Integer.MAX_VALUE : RSA_BITS_MAX);
    }

    private static void requireKey(X509Certificate certificate, int rsaBitsMax) throws TlsFault.Refusal {
        String next = "issue it for an RSA key of 2048 to 8192 bits, an ECDSA key on P-256, P-384 or P-521, or an Ed25519 key";
        PublicKey key = certificate.getPublicKey();
        String type = type(key);
        if (type.equals(RSA) && key instanceof RSAPublicKey rsa) {
            int bits = rsa.getModulus().bitLength();
            if (bits < RSA_BITS_MIN || bits > rsaBitsMax) {
                throw TlsFault.NOT_ALLOWED.refusal(certificate, "has an RSA key of " + bits + " bits", next);
            }
            if (rsa.getPublicExponent().bitLength() >= Integer.SIZE) {
                throw TlsFault.NOT_ALLOWED.refusal(certificate, "has an RSA key with too large an exponent", "use the exponent 65537");
            }
        } else if (!CURVES.contains(type)) {
            throw TlsFault.NOT_ALLOWED.refusal(certificate,
                    "has a key of the unsupported type " + Certificates.printable(key.getAlgorithm() + " " + type), next);
        }
    }

    /// Whether the key has signed the certificate. Refuses a signature that proves nothing.
    static boolean isSignedBy(X509Certificate certificate, PublicKey key) throws TlsFault.Refusal {
        String name = certificate.getSigAlgName();
        PSSParameterSpec pss = name.equals("RSASSA-PSS") ? pssParameters(certificate) : null;
        if (pss == null && !SIGNATURES.matcher(name).matches()) {
            throw TlsFault.NOT_ALLOWED.refusal(certificate,
                    "is signed with " + Certificates.printable(name) + ", which is insecure or unsupported", "sign it again with SHA-256");
        }
        try {
            Signature signature = Signature.getInstance(name);
            if (pss != null) {
                signature.setParameter(pss);
            }
            signature.initVerify(key);
            signature.update(certificate.getTBSCertificate());
            return signature.verify(certificate.getSignature());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /// Null if they are malformed.
    private static @Nullable PSSParameterSpec pssParameters(X509Certificate certificate) throws TlsFault.Refusal {
        PSSParameterSpec pss;
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
            parameters.init(Objects.requireNonNullElse(certificate.getSigAlgParams(), new byte[0]));
            pss = parameters.getParameterSpec(PSSParameterSpec.class);
        } catch (GeneralSecurityException | IOException e) {
            return null;
        }
        String hash = pss.getDigestAlgorithm();
        if (pss.getSaltLength() == PSS_SALT_BYTES.getOrDefault(hash, -1) && pss.getMGFParameters() instanceof MGF1ParameterSpec mask
                && mask.getDigestAlgorithm().equals(hash)) {
            return pss;
        }
        throw TlsFault.NOT_ALLOWED.refusal(certificate,
                "is signed with unsupported parameters of RSASSA-PSS: " + hash + " and a salt of " + pss.getSaltLength() + " bytes",
                "sign it again with SHA-256, also for the mask, and with a salt of 32 bytes");
    }
}
