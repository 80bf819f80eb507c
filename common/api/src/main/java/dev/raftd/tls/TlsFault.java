package dev.raftd.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Why a TLS connection was not established.
public enum TlsFault {
    EXPIRED("renew the certificate, or correct the clock of the machine that checks it"),
    NOT_YET_VALID("correct the clocks of the machines that issued and that check the certificate"),
    UNKNOWN_CA("add its CA to the CA file of the side that checks it, or issue it with a CA from that file"),
    NAME_MISSING("issue the certificate with this name or address in its SAN, or use one that it has"),
    /// The certificate is not for this side of a connection, or one of its CAs may not sign it.
    WRONG_USAGE("issue the certificate with the extended key usages serverAuth and clientAuth"),
    /// A name, an algorithm or an extension of the certificate is not allowed.
    NOT_ALLOWED("add its name to the allowed names, or use another certificate"),
    /// A client's certificate was offered to a peer port.
    CLIENT_CERTIFICATE("send clients to a client URL; give a member a certificate with serverAuth, clientAuth and its host in the SAN, or "
            + "list the common names of all members in --peer-cert-allowed-cn"),
    REVOKED("use a new certificate"),
    NO_CERTIFICATE("give the connecting side a certificate and its key, from a CA that the other side trusts"),
    /// One side uses `http` and the other `https`.
    WRONG_SCHEME("use https on both sides, or http on both sides"),
    /// The other side does not accept this side's certificate. TLS does not tell why.
    REFUSED("the log of the other side gives the reason"),
    /// The other side ended the handshake, or the sides share no version or cipher suite.
    HANDSHAKE("check the log of the other side, and the TLS versions and cipher suites of both");

    private final String next;

    TlsFault(String next) {
        this.next = next;
    }

    /// The step that solves it.
    public String next() {
        return next;
    }

    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// @param detail a sentence that names the certificate
    public Refusal refusal(String detail) {
        return new Refusal(this, detail, next);
    }

    Refusal refusal(String detail, String step) {
        return new Refusal(this, detail, step);
    }

    /// @param problem continues the certificate's name
    Refusal refusal(X509Certificate certificate, String problem, String step) {
        return refusal(Certificates.describe(certificate) + " " + problem, step);
    }

    /// The refusal among the causes of a failure; null if there is none.
    public static @Nullable Refusal refusalIn(@Nullable Throwable failure) {
        return failure == null ? null : failure instanceof Refusal refusal ? refusal : refusalIn(failure.getCause());
    }

    /// This side does not accept the other side's certificate.
    public static final class Refusal extends CertificateException {
        private static final long serialVersionUID = 1;

        private final TlsFault fault;
        private final String next;

        private Refusal(TlsFault fault, String detail, String next) {
            super(detail);
            this.fault = fault;
            this.next = next;
        }

        /// The step that solves it. It can be more exact than that of its fault.
        public String next() {
            return next;
        }

        public TlsFault fault() {
            return fault;
        }
    }
}
