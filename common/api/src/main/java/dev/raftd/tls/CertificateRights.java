package dev.raftd.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;

/// What the extensions of a certificate allow, as etcd reads them.
///
/// @param subCasMax      how many CAs may be between this one and a leaf
/// @param keyUsage       the bits of [KeyUsage]; 0 allows all
/// @param extendedUsages empty allows all
record CertificateRights(X509Certificate certificate, boolean isCa, int subCasMax, int keyUsage, List<String> extendedUsages,
        List<AlternativeName> names, CaConstraints constraints, PolicyRules policies) {
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final Set<ASN1ObjectIdentifier> UNDERSTOOD = Set.of(Extension.basicConstraints, Extension.keyUsage,
            Extension.extendedKeyUsage, Extension.cRLDistributionPoints, Extension.certificatePolicies, Extension.policyMappings,
            Extension.policyConstraints, Extension.inhibitAnyPolicy);
    private static final List<ASN1ObjectIdentifier> NEVER_CRITICAL = List.of(Extension.subjectKeyIdentifier,
            Extension.authorityKeyIdentifier, Extension.authorityInfoAccess);

    /// Refuses what etcd cannot parse.
    static CertificateRights of(X509Certificate certificate) throws TlsFault.Refusal {
        if (!Stream.of(certificate.getSubjectX500Principal(), certificate.getIssuerX500Principal()).allMatch(Certificates::isWellFormed)) {
            throw TlsFault.NOT_ALLOWED.refusal(certificate, "has a malformed name as its subject or issuer",
                    "issue it again with names of the type UTF8String");
        }
        for (ASN1ObjectIdentifier id : NEVER_CRITICAL) {
            if (critical(certificate).contains(id.getId())) {
                throw unchecked(certificate, id.getId());
            }
        }
        try {
            // nothing depends on these, but etcd reads them
            ASN1OctetString.getInstance(Der.extension(certificate, Extension.subjectKeyIdentifier));
            Stream.of(Extension.authorityKeyIdentifier, Extension.cRLDistributionPoints, Extension.authorityInfoAccess)
                    .forEach(id -> Der.elements(Der.extension(certificate, id)));
            return read(certificate);
        } catch (RuntimeException e) {
            throw TlsFault.NOT_ALLOWED.refusal(certificate, "has a malformed extension: " + Certificates.reason(e),
                    "correct the extension, and issue the certificate again");
        }
    }

    static CertificateRights read(X509Certificate certificate) {
        List<AlternativeName> names = AlternativeName.of(certificate);
        for (AlternativeName name : names) {
            if (!name.isWellFormed()) {
                throw new IllegalArgumentException("its SAN has " + name);
            }
        }
        List<ASN1Encodable> basic = Der.elements(Der.extension(certificate, Extension.basicConstraints));
        boolean isCa = !basic.isEmpty() && basic.getFirst() instanceof ASN1Boolean flag && flag.isTrue();
        int subCasMax = !basic.isEmpty() && basic.getLast() instanceof ASN1Integer length ? length.intValueExact() : Integer.MAX_VALUE;
        ASN1Primitive usage = Der.extension(certificate, Extension.keyUsage);
        List<String> extendedUsages = Der.elements(Der.extension(certificate, Extension.extendedKeyUsage)).stream().map(Der::oid).toList();
        return new CertificateRights(certificate, isCa, subCasMax, usage == null ? 0 : ASN1BitString.getInstance(usage).intValue(),
                extendedUsages, names, CaConstraints.of(certificate), PolicyRules.of(certificate));
    }

    /// Requires what holds for every certificate of a path.
    void requireUsable(Trust.Usage usage, Instant now) throws TlsFault.Refusal {
        Trust.requireValid(certificate, now);
        for (String id : critical(certificate)) {
            if (!isUnderstood(new ASN1ObjectIdentifier(id))) {
                throw unchecked(certificate, id);
            }
        }
        if (!allows(usage)) {
            throw TlsFault.WRONG_USAGE.refusal(Certificates.describe(certificate) + " lacks the extended key usage " + usage.text);
        }
    }

    boolean allows(Trust.Usage usage) {
        return extendedUsages.isEmpty() || extendedUsages.contains(usage.oid) || extendedUsages.contains(ANY_USAGE);
    }

    private static Set<String> critical(X509Certificate certificate) {
        return Objects.requireNonNullElse(certificate.getCriticalExtensionOIDs(), Set.of());
    }

    private static TlsFault.Refusal unchecked(X509Certificate certificate, String id) {
        return TlsFault.NOT_ALLOWED.refusal(certificate,
                "has the critical extension " + Certificates.printable(id) + ", whose content cannot be checked",
                "issue it without this extension, or do not mark the extension as critical");
    }

    boolean isUnderstood(ASN1ObjectIdentifier id) {
        return UNDERSTOOD.contains(id) || (id.equals(Extension.subjectAlternativeName) && !names.isEmpty())
                || (id.equals(Extension.nameConstraints) && constraints.all().allMatch(AlternativeName::isKnown));
    }

    /// @param below from the leaf to the certificate that this one has signed
    void requireIssuerOf(List<CertificateRights> below, boolean isTrusted) throws TlsFault.Refusal {
        X509Certificate leaf = below.getFirst().certificate;
        String depends = "depends on the " + Certificates.describe(certificate);
        // versions 1 and 2 cannot mark a CA
        if (!isCa && !(isTrusted && certificate.getVersion() < 3)) {
            throw TlsFault.WRONG_USAGE.refusal(leaf, depends + ", which is no CA", "issue it with a CA that has the constraint CA:TRUE");
        }
        if (keyUsage != 0 && (keyUsage & KeyUsage.keyCertSign) == 0) {
            throw TlsFault.WRONG_USAGE.refusal(leaf, depends + ", which lacks the key usage keyCertSign",
                    "issue that CA again with the same name and key, and with keyCertSign");
        }
        if (below.size() - 1 > subCasMax) {
            throw TlsFault.WRONG_USAGE.refusal(leaf, depends + ", which has more CAs below it than its pathlen:" + subCasMax + " allows",
                    "issue it directly with that CA, or add its own issuer to the CA file");
        }
        for (CertificateRights issued : below) {
            for (AlternativeName name : issued.names) {
                if (!constraints.allows(name)) {
                    throw TlsFault.NOT_ALLOWED.refusal(leaf, depends + ", whose name constraints do not allow " + name,
                            "issue the " + Certificates.describe(issued.certificate) + " without this name, or with another CA");
                }
            }
        }
    }
}
