package dev.raftd.tls;

import java.io.ByteArrayInputStream;
import java.lang.ref.SoftReference;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;

/// Also represents certificates that etcd reads and the JDK does not: without a subject or an issuer, or with an unusual critical extension.
/// The JDK reads a copy without these parts, and this class supplies them.
///
/// A connection keeps its chain, whose parsed form can be 25 times as large as its bytes. So the parsed form gives way when memory is short.
@SuppressWarnings("serial") // the base class serializes only the encoding
final class LenientCertificate extends X509Certificate {
    /// Positions in the signed part, after its optional version.
    private static final int ISSUER = 2;
    private static final int SUBJECT = 4;
    private static final int EXTENSIONS_TAG = 3;

    private final byte[] encoded;
    private volatile SoftReference<Parsed> cache;

    private record Parsed(X500Principal issuer, X500Principal subject, Map<String, Extension> extensions, X509Certificate copy) {}

    LenientCertificate(byte[] encoded) throws CertificateException {
        this.encoded = encoded;
        try {
            cache = new SoftReference<>(parse(encoded));
        } catch (RuntimeException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    private Parsed parsed() {
        Parsed parsed = cache.get();
        if (parsed == null) {
            try {
                parsed = parse(encoded);
            } catch (CertificateException e) {
                throw new IllegalStateException("the constructor has parsed the same bytes", e);
            }
            cache = new SoftReference<>(parsed);
        }
        return parsed;
    }

    private static Parsed parse(byte[] encoded) throws CertificateException {
        ASN1Encodable[] parts = ASN1Sequence.getInstance(encoded).toArray();
        List<ASN1Encodable> fields = new ArrayList<>(Der.elements(parts[0]));
        int first = fields.getFirst() instanceof ASN1TaggedObject ? 1 : 0;
        ASN1Primitive placeholder = Der.parse(new X500Principal("CN=none").getEncoded());
        X500Principal issuer = new X500Principal(Der.encode(fields.set(first + ISSUER, placeholder)));
        X500Principal subject = new X500Principal(Der.encode(fields.set(first + SUBJECT, placeholder)));
        Map<String, Extension> extensions = new HashMap<>();
        if (fields.getLast() instanceof ASN1TaggedObject last && last.hasContextTag(EXTENSIONS_TAG)) {
            fields.removeLast();
            for (ASN1Encodable element : Der.elements(last.getExplicitBaseObject())) {
                Extension extension = Extension.getInstance(element);
                if (extensions.put(extension.getExtnId().getId(), extension) != null) {
                    throw new CertificateException("it has the extension " + extension.getExtnId() + " twice");
                }
            }
        }
        parts[0] = new DLSequence(fields.toArray(ASN1Encodable[]::new));
        X509Certificate copy = readStrictly(Der.encode(new DLSequence(parts)));
        return new Parsed(issuer, subject, copy.getVersion() < 3 ? Map.of() : extensions, copy);
    }

    /// Returns the JDK's own class where possible.
    static X509Certificate read(byte[] der) throws CertificateException {
        try {
            return readStrictly(der);
        } catch (CertificateException e) {
            return new LenientCertificate(der);
        }
    }

    private static X509Certificate readStrictly(byte[] der) throws CertificateException {
        return (X509Certificate) strictFactory().generateCertificate(new ByteArrayInputStream(der));
    }

    static CertificateFactory strictFactory() {
        try {
            return CertificateFactory.getInstance("X.509", "SUN");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the Java runtime cannot read certificates", e);
        }
    }

    private Set<String> extensionIds(boolean isCritical) {
        return parsed().extensions.values().stream().filter(extension -> extension.isCritical() == isCritical)
                .map(extension -> extension.getExtnId().getId()).collect(Collectors.toSet());
    }

    @Override
    public byte[] getEncoded() {
        return encoded.clone();
    }

    @Override
    public byte[] getTBSCertificate() {
        return Der.encode(Der.elements(Der.parse(encoded)).getFirst());
    }

    @Override
    public X500Principal getIssuerX500Principal() {
        return parsed().issuer;
    }

    @Override
    @SuppressWarnings("deprecation") // abstract in the JDK
    public Principal getIssuerDN() {
        return parsed().issuer;
    }

    @Override
    public X500Principal getSubjectX500Principal() {
        return parsed().subject;
    }

    @Override
    @SuppressWarnings("deprecation") // abstract in the JDK
    public Principal getSubjectDN() {
        return parsed().subject;
    }

    @Override
    public byte @Nullable [] getExtensionValue(String id) {
        Extension extension = parsed().extensions.get(id);
        return extension == null ? null : Der.encode(extension.getExtnValue());
    }

    @Override
    public Set<String> getCriticalExtensionOIDs() {
        return extensionIds(true);
    }

    @Override
    public Set<String> getNonCriticalExtensionOIDs() {
        return extensionIds(false);
    }

    @Override
    public boolean hasUnsupportedCriticalExtension() {
        CertificateRights rights = CertificateRights.read(this);
        return !extensionIds(true).stream().map(ASN1ObjectIdentifier::new).allMatch(rights::isUnderstood);
    }

    @Override
    public int getBasicConstraints() {
        CertificateRights rights = CertificateRights.read(this);
        return rights.isCa() ? rights.subCasMax() : -1;
    }

    @Override
    public boolean @Nullable [] getKeyUsage() {
        int usage = CertificateRights.read(this).keyUsage();
        boolean[] bits = new boolean[9];
        for (int i = 0; i < bits.length; i++) {
            // each byte starts with its highest bit
            bits[i] = (usage & (1 << (i ^ 7))) != 0;
        }
        return usage == 0 ? null : bits;
    }

    @Override
    public void verify(PublicKey key) throws CertificateException, SignatureException {
        if (!Algorithms.isSignedBy(this, key)) {
            throw new SignatureException("the signature does not match");
        }
    }

    @Override
    public void verify(PublicKey key, String provider) throws CertificateException, SignatureException {
        verify(key);
    }

    @Override
    public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
        parsed().copy.checkValidity();
    }

    @Override
    public void checkValidity(Date date) throws CertificateExpiredException, CertificateNotYetValidException {
        parsed().copy.checkValidity(date);
    }

    @Override
    public int getVersion() {
        return parsed().copy.getVersion();
    }

    @Override
    public BigInteger getSerialNumber() {
        return parsed().copy.getSerialNumber();
    }

    @Override
    public Date getNotBefore() {
        return parsed().copy.getNotBefore();
    }

    @Override
    public Date getNotAfter() {
        return parsed().copy.getNotAfter();
    }

    @Override
    public PublicKey getPublicKey() {
        return parsed().copy.getPublicKey();
    }

    @Override
    public byte[] getSignature() {
        return parsed().copy.getSignature();
    }

    @Override
    public String getSigAlgName() {
        return parsed().copy.getSigAlgName();
    }

    @Override
    public String getSigAlgOID() {
        return parsed().copy.getSigAlgOID();
    }

    @Override
    public byte @Nullable [] getSigAlgParams() {
        return parsed().copy.getSigAlgParams();
    }

    @Override
    public boolean @Nullable [] getIssuerUniqueID() {
        return parsed().copy.getIssuerUniqueID();
    }

    @Override
    public boolean @Nullable [] getSubjectUniqueID() {
        return parsed().copy.getSubjectUniqueID();
    }

    @Override
    public String toString() {
        return Certificates.describe(this);
    }
}
