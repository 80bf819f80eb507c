package dev.raftd.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.PKIXParameters;
import java.security.cert.PKIXReason;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;

/// Validates a path with the JDK's PKIX validator, and adds checks of the trusted CA itself, of extended key usages and of names.
///
/// The checks of the trusted CA run for the other certificates too, because the JDK's messages name no certificate and no next step.
final class PathValidation {
    private static final int KEY_CERT_SIGN = 5;
    /// The JDK's tree of policies can grow with the product of the CAs' numbers of mappings.
    private static final int POLICY_BRANCHES_MAX = 10_000;

    private PathValidation() {}

    /// @param path from the leaf to the trusted certificate
    static void require(List<LenientCertificate> path, Trust.Usage usage, Instant now) throws TlsFault.Refusal {
        for (int i = 0; i < path.size(); i++) {
            LenientCertificate certificate = path.get(i);
            try {
                requireUsable(certificate, usage, now);
                if (i > 0) {
                    requireIssuer(certificate, path.subList(0, i), i == path.size() - 1);
                }
            } catch (RuntimeException e) {
                throw LenientCertificate.malformed(Certificates.describe(certificate), e);
            }
        }
        requireFewMappings(path);
        validate(path, now);
    }

    @SuppressWarnings("JavaUtilDate") // the JDK's API
    private static void validate(List<LenientCertificate> path, Instant now) throws TlsFault.Refusal {
        List<X509Certificate> views = path.stream().map(LenientCertificate::forValidator).toList();
        TrustAnchor anchor = new TrustAnchor(views.getLast().getSubjectX500Principal(), views.getLast().getPublicKey(), null);
        try {
            PKIXParameters parameters = new PKIXParameters(Set.of(anchor));
            parameters.setDate(Date.from(now));
            // nothing else lets the validator use the network
            parameters.setRevocationEnabled(false);
            parameters.setPolicyQualifiersRejected(false);
            CertPathValidator.getInstance("PKIX", "SUN")
                    .validate(LenientCertificate.strictFactory().generateCertPath(views.subList(0, views.size() - 1)), parameters);
        } catch (GeneralSecurityException e) {
            if (e instanceof CertPathValidatorException invalid && invalid.getReason() == PKIXReason.INVALID_POLICY) {
                throw TlsFault.NOT_ALLOWED.refusal(path.getFirst(), "has none of the certificate policies that its CAs demand",
                        "issue it with a policy that all its CAs allow");
            }
            throw TlsFault.NOT_ALLOWED.refusal(path.getFirst(), "has an invalid path to its CA: " + Certificates.reason(e),
                    "check the chain with 'openssl verify', and issue the faulty certificate again");
        }
    }

    private static void requireFewMappings(List<LenientCertificate> path) throws TlsFault.Refusal {
        double branches = 1;
        for (X509Certificate certificate : path) {
            byte[] mappings = Certificates.extension(certificate, Extension.policyMappings);
            branches *= mappings == null ? 1 : Math.max(1, ASN1Sequence.getInstance(mappings).size());
        }
        if (branches > POLICY_BRANCHES_MAX) {
            throw TlsFault.NOT_ALLOWED.refusal(path.getFirst(), "depends on CAs with too many policy mappings",
                    "add its own issuer to the CA file");
        }
    }

    private static void requireUsable(LenientCertificate certificate, Trust.Usage usage, Instant now) throws TlsFault.Refusal {
        Trust.requireValid(certificate, now);
        // throws if the name is not UTF-8
        var _ = Certificates.commonName(certificate);
        Set<String> unknown = certificate.unknownCriticalExtensions();
        if (Certificates.alternativeNames(certificate).stream().anyMatch(CaConstraints::isKnown)) {
            unknown.remove(Extension.subjectAlternativeName.getId());
        }
        if (CaConstraints.of(certificate).all().allMatch(CaConstraints::isKnown)) {
            unknown.remove(Extension.nameConstraints.getId());
        }
        if (!unknown.isEmpty()) {
            throw TlsFault.NOT_ALLOWED.refusal(certificate,
                    "has the critical extension " + Certificates.printable(String.join(", ", unknown))
                            + ", whose content cannot be checked",
                    "issue it without this extension, or do not mark the extension as critical");
        }
        if (!usage.isAllowedBy(certificate)) {
            throw TlsFault.WRONG_USAGE.refusal(Certificates.describe(certificate) + " lacks the extended key usage " + usage.text);
        }
    }

    /// @param below from the leaf to the certificate that the CA has signed
    private static void requireIssuer(LenientCertificate ca, List<LenientCertificate> below, boolean isTrusted) throws TlsFault.Refusal {
        // versions 1 and 2 cannot mark a CA; the JDK would also take an untrusted one that has the name of its issuer
        int subCasMax = isTrusted && ca.getVersion() < 3 ? Integer.MAX_VALUE : ca.getBasicConstraints();
        if (subCasMax < 0) {
            throw unfit(below, ca, "is no CA", "issue it with a CA that has the constraint CA:TRUE");
        }
        boolean[] keyUsage = ca.getKeyUsage();
        if (keyUsage != null && !keyUsage[KEY_CERT_SIGN]) {
            throw unfit(below, ca, "lacks the key usage keyCertSign",
                    "issue that CA again with the same name and key, and with keyCertSign");
        }
        if (below.size() - 1 > subCasMax) {
            throw unfit(below, ca, "has more CAs below it than its pathlen:" + subCasMax + " allows",
                    "issue it directly with that CA, or add its own issuer to the CA file");
        }
        CaConstraints constraints = CaConstraints.of(ca);
        for (X509Certificate issued : below) {
            for (GeneralName name : Certificates.alternativeNames(issued)) {
                if (!constraints.allows(name)) {
                    throw TlsFault.NOT_ALLOWED.refusal(below.getFirst(),
                            dependsOn(ca) + ", whose name constraints do not allow " + Certificates.describe(name),
                            "issue the " + Certificates.describe(issued) + " without this name, or with another CA");
                }
            }
        }
    }

    private static TlsFault.Refusal unfit(List<LenientCertificate> below, X509Certificate ca, String fault, String next) {
        return TlsFault.WRONG_USAGE.refusal(below.getFirst(), dependsOn(ca) + ", which " + fault, next);
    }

    private static String dependsOn(X509Certificate ca) {
        return "depends on the " + Certificates.describe(ca);
    }
}
