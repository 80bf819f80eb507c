package dev.raftd.api;

import java.util.List;

/// A member's certificates, and its handshakes that failed recently.
public record TlsEvidence(List<CertificateInUse> certificates, List<FailedHandshake> failures) {
    /// The code of a handshake in which the other side refused this member's certificate, which it does without giving a reason.
    public static final String REFUSED = "refused";
    /// The code of a handshake in which the peer port refused a client's certificate.
    public static final String CLIENT_CERTIFICATE = "client_certificate";

    public TlsEvidence {
        certificates = List.copyOf(certificates);
        failures = List.copyOf(failures);
    }

    /// @param flag       the option that names the file
    /// @param name       its subject and serial number
    /// @param expiry     the end of its validity, as in RFC 3339
    /// @param leftMillis the time until then; negative if it has expired
    public record CertificateInUse(String flag, String file, String name, String expiry, long leftMillis) {
        private static final long WARNING_MILLIS = 30 * 86_400_000L;

        /// Whether it expires within 30 days, or has expired.
        public boolean needsRenewal() {
            return leftMillis < WARNING_MILLIS;
        }
    }

    /// Handshakes with one remote side that failed for one reason.
    ///
    /// @param peerPort    whether it concerns the peer port, and not a client port
    /// @param remote      the URL that this member dialled, or the address that connected to it
    /// @param code        such as `expired` or `unknown_ca`
    /// @param certificate the subject and serial number of the certificate that was refused; empty if there is none
    /// @param agoMillis   the time since the last one
    public record FailedHandshake(boolean peerPort, String remote, String code, String detail, String next, String certificate, long count,
            long agoMillis) {}
}
