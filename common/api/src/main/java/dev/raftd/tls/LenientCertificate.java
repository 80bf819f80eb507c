package dev.raftd.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateEncodingException;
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
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.DLTaggedObject;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;

/// Lets the JDK handle certificates that etcd reads and the JDK does not: without a subject or an issuer, or with an unusual critical SAN.
/// The JDK reads a copy without these parts, and this class supplies them.
///
/// A connection keeps its chain, whose parsed form can be 25 times as large as its bytes. So the parsed form gives way when memory is short.
@SuppressWarnings("serial") // the base class serializes only the encoding
sealed class LenientCertificate extends X509Certificate {
    /// Positions in the signed part, after its optional version.
    private static final int ISSUER = 2;
    private static final int SUBJECT = 4;
    private static final int EXTENSIONS_TAG = 3;
    private static final X500Name NO_NAME = X500Name.getInstance(new X500Principal("CN=none").getEncoded());
    /// The copy marks them as critical, because the JDK ignores a malformed extension otherwise.
    private static final Set<ASN1ObjectIdentifier> COPIED = Set.of(Extension.basicConstraints, Extension.keyUsage,
            Extension.extendedKeyUsage, Extension.certificatePolicies, Extension.policyMappings, Extension.policyConstraints,
            Extension.inhibitAnyPolicy);

    private final byte[] encoded;
    private volatile SoftReference<Parsed> cache;
    /// The search and the validator ask for the same signature.
    private volatile @Nullable PublicKey signer;

    private record Parsed(X500Principal issuer, X500Principal subject, Map<String, Extension> extensions, X509Certificate copy) {}

    LenientCertificate(byte[] encoded) throws TlsFault.Refusal {
        this.encoded = encoded;
        cache = new SoftReference<>(parse(encoded));
    }

    private LenientCertificate(LenientCertificate other) {
        encoded = other.encoded;
        cache = other.cache;
        signer = other.signer;
    }

    static LenientCertificate of(X509Certificate certificate) throws TlsFault.Refusal {
        try {
            return certificate instanceof LenientCertificate lenient ? lenient : new LenientCertificate(certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw malformed(Certificates.describe(certificate), e);
        }
    }

    private Parsed parsed() {
        Parsed parsed = cache.get();
        if (parsed == null) {
            try {
                parsed = parse(encoded);
            } catch (TlsFault.Refusal e) {
                throw new IllegalStateException("the constructor has parsed the same bytes", e);
            }
            cache = new SoftReference<>(parsed);
        }
        return parsed;
    }

    private static Parsed parse(byte[] encoded) throws TlsFault.Refusal {
        String name = "certificate";
        try {
            ASN1Encodable[] parts = ASN1Sequence.getInstance(encoded).toArray();
            List<ASN1Encodable> fields = new ArrayList<>(List.of(ASN1Sequence.getInstance(parts[0]).toArray()));
            int first = fields.getFirst() instanceof ASN1TaggedObject ? 1 : 0;
            X500Principal issuer = fillName(fields, first + ISSUER);
            X500Principal subject = fillName(fields, first + SUBJECT);
            name += " " + Certificates.describe(subject);
            Map<String, Extension> extensions = reduceExtensions(fields);
            parts[0] = new DLSequence(fields.toArray(ASN1Encodable[]::new));
            return new Parsed(issuer, subject, extensions, readStrictly(new DLSequence(parts).getEncoded()));
        } catch (CertificateException | IOException | RuntimeException e) {
            throw malformed(name, e);
        }
    }

    static TlsFault.Refusal malformed(String certificate, Exception cause) {
        return TlsFault.NOT_ALLOWED.refusal(certificate + " is malformed: " + Certificates.reason(cause),
                "check its names and extensions with 'openssl x509 -text', and issue it again");
    }

    /// Replaces an empty name, and returns the original.
    private static X500Principal fillName(List<ASN1Encodable> fields, int position) throws IOException {
        ASN1Sequence name = ASN1Sequence.getInstance(fields.get(position));
        fields.set(position, name.size() == 0 ? NO_NAME : name);
        return new X500Principal(name.getEncoded());
    }

    /// Leaves only the extensions for the copy, and returns all.
    private static Map<String, Extension> reduceExtensions(List<ASN1Encodable> fields) throws CertificateException {
        Map<String, Extension> all = new HashMap<>();
        if (fields.getLast() instanceof ASN1TaggedObject last && last.hasContextTag(EXTENSIONS_TAG)) {
            ASN1EncodableVector copied = new ASN1EncodableVector();
            for (ASN1Encodable element : ASN1Sequence.getInstance(last, true)) {
                Extension extension = Extension.getInstance(element);
                if (all.put(extension.getExtnId().getId(), extension) != null) {
                    throw new CertificateException("it has the extension " + extension.getExtnId() + " twice");
                }
                if (COPIED.contains(extension.getExtnId())) {
                    copied.add(new Extension(extension.getExtnId(), true, extension.getExtnValue()));
                }
            }
            fields.set(fields.size() - 1, new DLTaggedObject(EXTENSIONS_TAG, new DLSequence(copied)));
        }
        return all;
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

    /// The JDK's validator parses the encoding again, so it gets the copy's. Only the signature is that of the original.
    X509Certificate forValidator() {
        return new ValidatorView(this);
    }

    private static final class ValidatorView extends LenientCertificate {
        private final X509Certificate copy;

        ValidatorView(LenientCertificate original) {
            super(original);
            copy = original.parsed().copy;
        }

        @Override
        public byte[] getEncoded() throws CertificateEncodingException {
            return copy.getEncoded();
        }

        @Override
        public X500Principal getIssuerX500Principal() {
            return copy.getIssuerX500Principal();
        }

        @Override
        public X500Principal getSubjectX500Principal() {
            return copy.getSubjectX500Principal();
        }

        @Override
        public Set<String> getCriticalExtensionOIDs() {
            return unknownCriticalExtensions();
        }
    }

    /// The critical extensions that the copy lacks. Revocation lists are never fetched, so their addresses do not matter.
    Set<String> unknownCriticalExtensions() {
        return parsed().extensions.values().stream().filter(Extension::isCritical).map(Extension::getExtnId)
                .filter(id -> !COPIED.contains(id) && !id.equals(Extension.cRLDistributionPoints)).map(ASN1ObjectIdentifier::getId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean isSignedBy(PublicKey key) throws TlsFault.Refusal {
        if (key.equals(signer) || Algorithms.isSignedBy(this, key)) {
            signer = key;
            return true;
        }
        return false;
    }

    private static byte[] encode(ASN1Encodable value) {
        try {
            return value.toASN1Primitive().getEncoded();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Set<String> extensionIds(boolean isCritical) {
        return parsed().extensions.values().stream().filter(extension -> extension.isCritical() == isCritical)
                .map(extension -> extension.getExtnId().getId()).collect(Collectors.toSet());
    }

    @Override
    public byte[] getEncoded() throws CertificateEncodingException {
        return encoded.clone();
    }

    @Override
    public byte[] getTBSCertificate() {
        return encode(ASN1Sequence.getInstance(encoded).getObjectAt(0));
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
        return extension == null ? null : encode(extension.getExtnValue());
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
        return !unknownCriticalExtensions().isEmpty();
    }

    @Override
    public int getBasicConstraints() {
        return parsed().copy.getBasicConstraints();
    }

    @Override
    public boolean @Nullable [] getKeyUsage() {
        return parsed().copy.getKeyUsage();
    }

    @Override
    public void verify(PublicKey key) throws CertificateException, SignatureException {
        if (!isSignedBy(key)) {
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
