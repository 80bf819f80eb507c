package dev.raftd.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Offers each sequence of issuers from a leaf to a trusted CA to [PathValidation], until one is valid. Used once, by one thread.
final class PathSearch {
    /// Certificates that sign each other form very many paths.
    private static final int SIGNATURES_MAX = 100;

    private final List<X509Certificate> trusted;
    private final List<X509Certificate> sent;
    private final Trust.Usage usage;
    private final Instant now;
    private int signatures;
    /// Why a path that reaches a trusted CA is invalid.
    private TlsFault.@Nullable Refusal invalidPath;
    /// Why a signature could not be checked.
    private TlsFault.@Nullable Refusal uncheckedSignature;
    private boolean hasNamesake;

    PathSearch(List<X509Certificate> trusted, List<X509Certificate> sent, Trust.Usage usage, Instant now) {
        this.trusted = trusted;
        this.sent = sent;
        this.usage = usage;
        this.now = now;
    }

    void run() throws TlsFault.Refusal {
        X509Certificate leaf = sent.getFirst();
        if (reachesTrust(new ArrayList<>(List.of(LenientCertificate.of(leaf))))) {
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

    /// @param path starts with the leaf; each certificate is signed by the next one
    private boolean reachesTrust(List<LenientCertificate> path) throws TlsFault.Refusal {
        LenientCertificate last = path.getLast();
        if (trusted.contains(last)) {
            return isValid(path);
        }
        byte[] name = last.getIssuerX500Principal().getEncoded();
        List<X509Certificate> issuers = Stream.concat(trusted.stream(), sent.stream().skip(1))
                .filter(ca -> Arrays.equals(ca.getSubjectX500Principal().getEncoded(), name) && !path.contains(ca)).distinct().toList();
        for (X509Certificate issuer : issuers) {
            if (extend(path, issuer)) {
                if (reachesTrust(path)) {
                    return true;
                }
                path.removeLast();
            }
        }
        hasNamesake |= trusted.stream().anyMatch(ca -> ca.getSubjectX500Principal().equals(last.getIssuerX500Principal()));
        return false;
    }

    /// Appends the issuer if it has signed the last certificate.
    private boolean extend(List<LenientCertificate> path, X509Certificate issuer) throws TlsFault.Refusal {
        if (++signatures > SIGNATURES_MAX) {
            throw TlsFault.NOT_ALLOWED.refusal(path.getFirst(), "has no path to a trusted CA within " + SIGNATURES_MAX + " signatures",
                    "send a shorter chain, and remove unused CAs from the CA file");
        }
        try {
            Algorithms.requireCaKey(issuer, trusted.contains(issuer));
            return path.getLast().isSignedBy(issuer.getPublicKey()) && path.add(LenientCertificate.of(issuer));
        } catch (TlsFault.Refusal e) {
            uncheckedSignature = e;
            return false;
        }
    }

    private boolean isValid(List<LenientCertificate> path) {
        try {
            PathValidation.require(path, usage, now);
            return true;
        } catch (TlsFault.Refusal e) {
            // an expired CA is not the reason if its successor fails, too
            if (invalidPath == null || invalidPath.fault() == TlsFault.EXPIRED) {
                invalidPath = e;
            }
            return false;
        }
    }
}
