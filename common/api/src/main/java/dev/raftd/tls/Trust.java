package dev.raftd.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// Verifies certificates against a list of CAs, and says why one is refused. `CertificateDifferenceIT` compares the verdicts with etcd's.
public record Trust(List<X509Certificate> authorities) {
    /// The side of a connection that presents a certificate.
    public enum Usage {
        SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
        CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

        private static final String ANY = "2.5.29.37.0";

        final String text;
        private final String oid;

        Usage(String text, String oid) {
            this.text = text;
            this.oid = oid;
        }

        /// A certificate that lists no extended key usages allows all.
        boolean isAllowedBy(X509Certificate certificate) {
            try {
                List<String> usages = certificate.getExtendedKeyUsage();
                return usages == null || usages.isEmpty() || usages.contains(oid) || usages.contains(ANY);
            } catch (CertificateParsingException e) {
                return false;
            }
        }
    }

    public Trust {
        authorities = List.copyOf(authorities);
    }

    /// The CAs of the Java runtime. [SystemAuthorities] reads those of the operating system.
    public static Trust system() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return new Trust(List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the Java runtime has no CAs", e);
        }
    }

    /// @param chain the certificates that the other side has sent, its own first
    public void verify(List<X509Certificate> chain, Usage usage, Instant now) throws TlsFault.Refusal {
        X509Certificate leaf = chain.getFirst();
        requireValid(leaf, now);
        requireSupportedKey(leaf);
        new PathSearch(authorities, chain, usage, now).run();
    }

    /// Requires a key with which the certificate's holder can complete a handshake.
    public static void requireSupportedKey(X509Certificate certificate) throws TlsFault.Refusal {
        Algorithms.requireHandshakeKey(certificate);
    }

    @SuppressWarnings("JavaUtilDate") // the JDK's API
    public static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    @SuppressWarnings("JavaUtilDate") // the JDK's API
    private static Instant start(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    public static void requireValid(X509Certificate certificate, Instant now) throws TlsFault.Refusal {
        if (now.isAfter(expiry(certificate))) {
            throw TlsFault.EXPIRED.refusal(Certificates.describe(certificate) + " expired at " + expiry(certificate));
        }
        if (now.isBefore(start(certificate))) {
            throw TlsFault.NOT_YET_VALID.refusal(Certificates.describe(certificate) + " is not valid before " + start(certificate));
        }
    }

    /// Requires that a server's certificate is for the host that was dialled.
    public static void requireHost(X509Certificate certificate, String host) throws TlsFault.Refusal {
        if (!Certificates.isFor(certificate, host)) {
            throw TlsFault.NAME_MISSING.refusal(Certificates.describe(certificate) + " is not for " + host + "; its SAN has "
                    + Certificates.describeNames(certificate));
        }
    }
}
