package dev.raftd.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// Describes a certificate, and creates it with a new ECDSA key on the curve P-256.
///
/// @param commonName empty for a certificate without one
/// @param hosts      the names and addresses in its SAN
/// @param usages     empty for a CA
public record CertificateRequest(String commonName, List<String> hosts, Set<Trust.Usage> usages, Instant notBefore, Instant notAfter) {
    /// A new certificate is also valid on machines whose clock is a little behind.
    private static final Duration BACKDATING = Duration.ofHours(1);
    private static final int SERIAL_BITS = 127;

    public CertificateRequest {
        hosts = List.copyOf(hosts);
        usages = Set.copyOf(usages);
    }

    public static CertificateRequest authority(String commonName, Duration validity) {
        return of(commonName, List.of(), Set.of(), validity);
    }

    /// A certificate that can accept and open connections.
    public static CertificateRequest member(String commonName, List<String> hosts, Duration validity) {
        return of(commonName, hosts, EnumSet.allOf(Trust.Usage.class), validity);
    }

    public static CertificateRequest client(String commonName, Duration validity) {
        return of(commonName, List.of(), Set.of(Trust.Usage.CLIENT), validity);
    }

    private static CertificateRequest of(String commonName, List<String> hosts, Set<Trust.Usage> usages, Duration validity) {
        Instant now = Instant.now();
        return new CertificateRequest(commonName, hosts, usages, now.minus(BACKDATING), now.plus(validity));
    }

    /// @param authority null for a certificate that signs itself
    @SuppressWarnings("JavaUtilDate") // Bouncy Castle's API
    public Credentials issue(@Nullable Credentials authority) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            X500NameBuilder name = new X500NameBuilder().addRDN(BCStyle.O, "raftd");
            X500Name subject = (commonName.isEmpty() ? name : name.addRDN(BCStyle.CN, new DERUTF8String(commonName))).build();
            X500Name issuer = authority == null ? subject : X500Name.getInstance(authority.leaf().getSubjectX500Principal().getEncoded());
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(issuer,
                    new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE), Date.from(notBefore), Date.from(notAfter), subject,
                    keys.getPublic());
            addExtensions(builder, keys, authority);
            PrivateKey signer = authority == null ? keys.getPrivate() : authority.key();
            X509Certificate certificate = new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(Credentials.signatureAlgorithm(signer)).build(signer)));
            return new Credentials(List.of(certificate), keys.getPrivate());
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new IllegalStateException("cannot create a certificate", e);
        }
    }

    private void addExtensions(X509v3CertificateBuilder builder, KeyPair keys, @Nullable Credentials authority)
            throws IOException, GeneralSecurityException {
        JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
        builder.addExtension(Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(keys.getPublic()));
        if (authority != null) {
            builder.addExtension(Extension.authorityKeyIdentifier, false, identifiers.createAuthorityKeyIdentifier(authority.leaf()));
        }
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(usages.isEmpty()));
        builder.addExtension(Extension.keyUsage, true,
                new KeyUsage(usages.isEmpty() ? KeyUsage.keyCertSign | KeyUsage.cRLSign : KeyUsage.digitalSignature));
        if (!usages.isEmpty()) {
            builder.addExtension(Extension.extendedKeyUsage, false,
                    new ExtendedKeyUsage(usages.stream().sorted()
                            .map(usage -> usage == Trust.Usage.SERVER ? KeyPurposeId.id_kp_serverAuth : KeyPurposeId.id_kp_clientAuth)
                            .toArray(KeyPurposeId[]::new)));
        }
        if (!hosts.isEmpty()) {
            builder.addExtension(Extension.subjectAlternativeName, false,
                    new GeneralNames(hosts.stream().map(
                            host -> new GeneralName(Certificates.literal(host) == null ? GeneralName.dNSName : GeneralName.iPAddress, host))
                            .toArray(GeneralName[]::new)));
        }
    }
}
