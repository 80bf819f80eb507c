package dev.raftd.server.network.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The TLS options of one port.
///
/// @param serving         the pair for accepted connections; also for dialling, unless `dialling` is given
/// @param selfSignedYears validity of a certificate that the member creates itself; 0 if it creates none
public record TlsSettings(TlsPort port, @Nullable KeyFiles serving, @Nullable KeyFiles dialling, Verification verification,
        TlsProtocols protocols, int selfSignedYears) {
    /// The sets of options.
    public enum TlsPort {
        CLIENT("--", "--client-crl-file"),
        PEER("--peer-", "--peer-crl-file"),
        /// Only dials: the connections of a copy to its source.
        SOURCE("--follow-", "");

        private final String prefix;
        private final String revocationFlag;

        TlsPort(String prefix, String revocationFlag) {
            this.prefix = prefix;
            this.revocationFlag = revocationFlag;
        }

        /// This port's flag for a setting such as `cert-file`.
        public String flag(String setting) {
            return prefix + setting;
        }

        String revocationFlag() {
            return revocationFlag;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The settings of both ports.
    public record BothPorts(TlsSettings client, TlsSettings peer) {
        public static final BothPorts NONE = new BothPorts(none(TlsPort.CLIENT), none(TlsPort.PEER));
    }

    public record KeyFiles(Path certificate, Path key) {}

    /// What is required of the other side.
    ///
    /// @param authorities  null for the system's CAs
    /// @param certAuth     whether `--client-cert-auth` or its counterpart for peers is set
    /// @param commonNames  the allowed common names; empty for all
    /// @param hostNames    the allowed names in the SAN; empty for all
    /// @param skipsAddress whether a peer may connect from an address that its certificate does not name
    public record Verification(@Nullable Path authorities, boolean certAuth, @Nullable Path revocations, List<String> commonNames,
            List<String> hostNames, boolean skipsAddress) {
        static final Verification NONE = new Verification(null, false, null, List.of(), List.of(), false);

        public Verification {
            commonNames = List.copyOf(commonNames);
            hostNames = List.copyOf(hostNames);
        }

        boolean hasAllowedNames() {
            return !commonNames.isEmpty() || !hostNames.isEmpty();
        }
    }

    /// No certificate; servers are verified with the system's CAs.
    public static TlsSettings none(TlsPort port) {
        return new TlsSettings(port, null, null, Verification.NONE, TlsProtocols.DEFAULT, 0);
    }

    /// Whether the member creates its own certificate. Such a certificate cannot be verified, so the member checks no others either.
    public boolean isSelfSigned() {
        return serving == null && selfSignedYears > 0;
    }

    public boolean canServe() {
        return serving != null || isSelfSigned();
    }

    /// As in etcd, a CA file alone makes certificates mandatory.
    public boolean demandsCertificate() {
        return !isSelfSigned() && (verification.authorities != null || verification.certAuth);
    }

    /// The options that were given but protect nothing; null if there are none.
    public @Nullable String warning() {
        boolean hasLists = verification.hasAllowedNames() || verification.revocations != null;
        if (isSelfSigned() && (hasLists || verification.authorities != null || verification.certAuth)) {
            return port.flag("auto-tls") + " disables all checks of certificates, so no caller is verified on the " + port + " port; use "
                    + port.flag("cert-file") + " and " + port.flag("key-file") + " instead";
        }
        return hasLists && !demandsCertificate()
                ? "allowed names and revocation lists have no effect on connections to the " + port
                        + " port, and no caller is verified there; add " + port.flag("trusted-ca-file")
                : null;
    }
}
