package dev.raftd.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPrivateKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/// Reads and writes PEM files. Like etcd, it skips text between the blocks, malformed blocks and blocks of other kinds. It recognizes
/// the encoding of a private key by its content: PKCS#8, PKCS#1 or SEC1.
public final class Pem {
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final Map<String, String> ALGORITHMS = Map.of("1.2.840.113549.1.1.1", "RSA", "1.2.840.10045.2.1", "EC", "1.3.101.112",
            "Ed25519");
    private static final int LINE_CHARS = 64;

    private Pem() {}

    /// The well-formed blocks with such a label, at least one.
    private static List<PemBlock> blocks(byte[] file, String kind, Predicate<String> isWanted) throws PemException {
        List<PemBlock> all = PemBlock.all(file);
        List<PemBlock> wanted = all.stream().filter(block -> block.isWellFormed() && isWanted.test(block.label())).toList();
        if (!wanted.isEmpty()) {
            return wanted;
        }
        requireWellFormed(file);
        if (all.isEmpty() && new String(file, StandardCharsets.ISO_8859_1).contains("-----BEGIN ")) {
            throw new PemException("has only blocks that are commented out or indented", "start a line with -----BEGIN");
        }
        String content = file.length == 0 ? "is empty" : all.isEmpty() ? "is not in PEM format" : "holds a " + all.getFirst().label();
        throw new PemException(content, "name a PEM file with a " + kind);
    }

    /// Requires that a file has no block that the other methods skip as malformed.
    public static void requireWellFormed(byte[] file) throws PemException {
        refuse(file, block -> !block.isWellFormed());
    }

    /// Requires that a file does not end within a block, as one does that is still being written.
    public static void requireComplete(byte[] file) throws PemException {
        refuse(file, PemBlock::isCutOff);
    }

    private static void refuse(byte[] file, Predicate<PemBlock> isBad) throws PemException {
        for (PemBlock block : PemBlock.all(file)) {
            if (isBad.test(block)) {
                throw block.damaged();
            }
        }
    }

    /// All certificates of a file, at least one.
    public static List<X509Certificate> certificates(byte[] file) throws PemException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemBlock block : blocks(file, CERTIFICATE, CERTIFICATE::equals)) {
            certificates.add(certificate(block));
        }
        return List.copyOf(certificates);
    }

    /// All certificates of a CA file, at least one. There, etcd also takes blocks with other labels, such as `X509 CERTIFICATE`.
    public static List<X509Certificate> authorities(byte[] file) throws PemException {
        List<X509Certificate> found = new ArrayList<>();
        for (PemBlock block : blocks(file, CERTIFICATE, _ -> true)) {
            found.addAll(block.label().equals(CERTIFICATE) ? List.of(certificate(block)) : ifCertificate(block).toList());
        }
        return found.isEmpty() ? certificates(file) : List.copyOf(found);
    }

    static Stream<X509Certificate> readableCertificates(byte[] file) {
        return PemBlock.all(file).stream().filter(block -> block.label().equals(CERTIFICATE)).flatMap(Pem::ifCertificate);
    }

    private static Stream<X509Certificate> ifCertificate(PemBlock block) {
        try {
            return Stream.of(certificate(block));
        } catch (PemException e) {
            return Stream.empty();
        }
    }

    private static X509Certificate certificate(PemBlock block) throws PemException {
        try {
            X509Certificate certificate = LenientCertificate.read(block.der());
            // OpenSSL appends to a TRUSTED CERTIFICATE what it must not be trusted for
            if (!block.label().equals(CERTIFICATE) && certificate.getEncoded().length != block.der().length) {
                throw block.damaged();
            }
            return certificate;
        } catch (GeneralSecurityException e) {
            throw new PemException("has a certificate at line " + block.line() + " that cannot be read: " + Certificates.reason(e),
                    "copy it again, or issue it again");
        }
    }

    /// The first private key of a file.
    public static PrivateKey privateKey(byte[] file) throws PemException {
        PemBlock block = blocks(file, "PRIVATE KEY", label -> label.endsWith("PRIVATE KEY")).getFirst();
        if (block.isEncrypted()) {
            throw new PemException("holds an encrypted key", "decrypt it with 'openssl pkey -in FILE -out NEW_FILE'");
        }
        if (block.label().startsWith("OPENSSH")) {
            throw new PemException("holds a key for SSH", "name the key of the certificate");
        }
        try {
            PrivateKeyInfo info = asPkcs8(ASN1Sequence.getInstance(block.der()));
            KeyFactory factory = keyFactory(info.getPrivateKeyAlgorithm());
            RSAPrivateKey rsa = factory.getAlgorithm().equals("RSA") ? RSAPrivateKey.getInstance(info.parsePrivateKey()) : null;
            if (rsa != null && rsa.getVersion().signum() > 0) {
                // the JDK cannot use the further primes of a key
                return factory.generatePrivate(new RSAPrivateKeySpec(rsa.getModulus(), rsa.getPrivateExponent()));
            }
            return factory.generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
        } catch (InvalidKeySpecException e) {
            throw new PemException("holds a key that cannot be used: " + Certificates.reason(e), "create an RSA or a P-256 key");
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw block.damaged();
        }
    }

    /// The three encodings differ in the type of their second element.
    private static PrivateKeyInfo asPkcs8(ASN1Sequence key) throws IOException {
        return switch (key.getObjectAt(1)) {
            case ASN1Integer _ -> new PrivateKeyInfo(new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE), key);
            case ASN1OctetString _ -> new PrivateKeyInfo(
                    new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, ECPrivateKey.getInstance(key).getParametersObject()), key);
            default -> {
                PrivateKeyInfo info = PrivateKeyInfo.getInstance(key);
                yield new PrivateKeyInfo(info.getPrivateKeyAlgorithm(), info.parsePrivateKey());
            }
        };
    }

    /// The first public key of a file, or else the key of its first certificate.
    public static PublicKey publicKey(byte[] file) throws PemException {
        PemBlock block = blocks(file, "PUBLIC KEY", label -> label.endsWith("PUBLIC KEY") || label.equals(CERTIFICATE)).getFirst();
        if (block.label().equals(CERTIFICATE)) {
            return certificates(file).getFirst().getPublicKey();
        }
        try {
            ASN1Sequence key = ASN1Sequence.getInstance(block.der());
            SubjectPublicKeyInfo info = key.getObjectAt(0) instanceof ASN1Integer
                    ? new SubjectPublicKeyInfo(new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE), key)
                    : SubjectPublicKeyInfo.getInstance(key);
            return keyFactory(info.getAlgorithm()).generatePublic(new X509EncodedKeySpec(info.getEncoded()));
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw block.damaged();
        }
    }

    private static KeyFactory keyFactory(AlgorithmIdentifier algorithm) throws GeneralSecurityException, PemException {
        String name = ALGORITHMS.get(algorithm.getAlgorithm().getId());
        if (name == null) {
            throw new PemException("holds a key of the type " + algorithm.getAlgorithm(), "use an RSA, ECDSA or Ed25519 key");
        }
        return KeyFactory.getInstance(name);
    }

    /// The serial numbers in the revocation lists of a PEM or DER file. As in etcd, the lists' issuers and dates are not checked.
    public static Set<BigInteger> revokedSerials(byte[] file) throws PemException {
        List<byte[]> lists = new ArrayList<>();
        // a skipped list would admit the certificates in it
        requireWellFormed(file);
        for (PemBlock block : PemBlock.all(file)) {
            if (block.label().equals("X509 CRL")) {
                lists.add(block.der());
            }
        }
        Set<BigInteger> serials = new HashSet<>();
        try {
            for (byte[] der : lists.isEmpty() ? List.of(file) : lists) {
                CRL list = CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(der));
                if (list instanceof X509CRL x509 && x509.getRevokedCertificates() != null) {
                    x509.getRevokedCertificates().forEach(entry -> serials.add(entry.getSerialNumber()));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new PemException("is not a revocation list", "name a CRL in PEM or DER format");
        }
        return Set.copyOf(serials);
    }

    public static byte[] encode(X509Certificate certificate) {
        try {
            return encode("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the certificate has no encoding", e);
        }
    }

    /// Encodes a key as PKCS#8.
    public static byte[] encode(PrivateKey key) {
        return encode("PRIVATE KEY", key.getEncoded());
    }

    private static byte[] encode(String label, byte[] der) {
        String body = Base64.getMimeEncoder(LINE_CHARS, new byte[]{'\n'}).encodeToString(der);
        return ("-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n").getBytes(StandardCharsets.US_ASCII);
    }
}
