package dev.raftd.tls;

import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;

/// Searches for a valid path from a leaf to a trusted CA. The CAs that were sent may be in any order, and one valid path is enough.
/// Used once, by one thread.
final class PathSearch {
    /// Certificates that sign each other form very many paths.
    private static final int SIGNATURES_MAX = 100;

    private final List<X509Certificate> trusted;
    private final List<X509Certificate> sent;
    private final Map<ByteBuffer, List<X509Certificate>> bySubject;
    private final Trust.Usage usage;
    private final Instant now;
    /// Starts with the leaf. Each certificate is signed by the next one.
    private final List<X509Certificate> path = new ArrayList<>();
    private int signatures;
    /// Why a path that reaches a trusted CA is invalid.
    private TlsFault.@Nullable Refusal invalidPath;
    /// Why a signature could not be checked.
    private TlsFault.@Nullable Refusal uncheckedSignature;
    private boolean hasNamesake;

    PathSearch(List<X509Certificate> trusted, List<X509Certificate> sent, Trust.Usage usage, Instant now) {
        this.trusted = trusted;
        this.sent = sent;
        bySubject = Stream.concat(trusted.stream(), sent.stream().skip(1)).distinct()
                .collect(Collectors.groupingBy(ca -> name(ca.getSubjectX500Principal())));
        this.usage = usage;
        this.now = now;
    }

    void run() throws TlsFault.Refusal {
        X509Certificate leaf = sent.getFirst();
        for (X509Certificate certificate : sent) {
            var _ = CertificateRights.of(certificate);
        }
        if (reachesTrust(leaf)) {
            return;
        }
        TlsFault.Refusal reason = invalidPath != null ? invalidPath : uncheckedSignature;
        if (reason != null) {
            throw reason;
        }
        throw TlsFault.UNKNOWN_CA.refusal(Certificates.describe(leaf) + " is not signed by a trusted CA; its issuer is "
                + Certificates.describe(leaf.getIssuerX500Principal())
                + (hasNamesake ? " (a trusted CA has the name of an issuer, but another key or another encoding of the name)" : ""));
    }

    private boolean reachesTrust(X509Certificate certificate) throws TlsFault.Refusal {
        path.add(certificate);
        try {
            if (trusted.contains(certificate)) {
                return isValid();
            }
            for (X509Certificate issuer : possibleIssuers(certificate)) {
                if (hasSigned(issuer, certificate) && reachesTrust(issuer)) {
                    return true;
                }
            }
            hasNamesake |= trusted.stream().anyMatch(ca -> ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()));
            return false;
        } finally {
            path.removeLast();
        }
    }

    /// The likeliest one first. Key identifiers are only hints.
    private List<X509Certificate> possibleIssuers(X509Certificate certificate) {
        ASN1OctetString named = keyId(certificate, true);
        Map<Boolean, List<X509Certificate>> byLikelihood = bySubject.getOrDefault(name(certificate.getIssuerX500Principal()), List.of())
                .stream().collect(Collectors.partitioningBy(ca -> named != null && named.equals(keyId(ca, false))));
        return Stream.of(true, false).flatMap(isLikely -> byLikelihood.getOrDefault(isLikely, List.of()).stream()).toList();
    }

    /// The JDK's comparison would ignore case, spaces and the types of strings.
    private static ByteBuffer name(X500Principal principal) {
        return ByteBuffer.wrap(principal.getEncoded());
    }

    private static boolean isSameHolder(X509Certificate one, X509Certificate other) {
        String names = Extension.subjectAlternativeName.getId();
        return one.getPublicKey().equals(other.getPublicKey())
                && Arrays.equals(one.getSubjectX500Principal().getEncoded(), other.getSubjectX500Principal().getEncoded())
                && Arrays.equals(one.getExtensionValue(names), other.getExtensionValue(names));
    }

    private static @Nullable ASN1OctetString keyId(X509Certificate certificate, boolean ofIssuer) {
        try {
            return ofIssuer
                    ? Der.field(Der.extension(certificate, Extension.authorityKeyIdentifier), 0)
                            .map(id -> ASN1OctetString.getInstance(id, false)).orElse(null)
                    : ASN1OctetString.getInstance(Der.extension(certificate, Extension.subjectKeyIdentifier));
        } catch (RuntimeException e) {
            return null;
        }
    }

    private boolean hasSigned(X509Certificate issuer, X509Certificate certificate) throws TlsFault.Refusal {
        if (++signatures > SIGNATURES_MAX) {
            throw TlsFault.NOT_ALLOWED.refusal(path.getFirst(), "has no path to a trusted CA within " + SIGNATURES_MAX + " signatures",
                    "send a shorter chain, and remove unused CAs from the CA file");
        }
        try {
            Algorithms.requireCaKey(issuer, trusted.contains(issuer));
            return path.stream().noneMatch(used -> isSameHolder(used, issuer)) && Algorithms.isSignedBy(certificate, issuer.getPublicKey());
        } catch (TlsFault.Refusal e) {
            uncheckedSignature = e;
            return false;
        }
    }

    private boolean isValid() {
        try {
            requireValidPath();
            return true;
        } catch (TlsFault.Refusal e) {
            // an expired CA is not the reason if its successor fails, too
            if (invalidPath == null || invalidPath.fault() == TlsFault.EXPIRED) {
                invalidPath = e;
            }
            return false;
        }
    }

    private void requireValidPath() throws TlsFault.Refusal {
        List<CertificateRights> below = new ArrayList<>();
        for (X509Certificate certificate : path) {
            CertificateRights rights = CertificateRights.of(certificate);
            rights.requireUsable(usage, now);
            if (!below.isEmpty()) {
                rights.requireIssuerOf(below, below.size() == path.size() - 1);
            }
            below.add(rights);
        }
        List<PolicyRules> policies = below.reversed().stream().skip(1).map(CertificateRights::policies).toList();
        if (!policies.isEmpty() && !PolicyRules.hold(policies)) {
            throw TlsFault.NOT_ALLOWED.refusal(path.getFirst(), "has none of the certificate policies that its CAs demand",
                    "issue it with a policy that all its CAs allow");
        }
    }
}
