package dev.raftd.server.network.tls;

import dev.raftd.tls.Certificates;
import dev.raftd.tls.TlsFault;
import java.security.cert.X509Certificate;

/// The two marks that tell a member's certificate from a client's. `raftd certs`, kubeadm, cfssl and cert-manager usually give a client
/// neither of them.
record MemberShape(boolean canServe, boolean namesHost) {
    static MemberShape of(X509Certificate certificate) {
        // cfssl turns the usual "hosts": [""] into an empty name
        boolean hasName = Certificates.dnsNames(certificate).stream().anyMatch(name -> !name.isEmpty());
        return new MemberShape(Certificates.canServe(certificate), hasName || !Certificates.addresses(certificate).isEmpty());
    }

    boolean isComplete() {
        return canServe && namesHost;
    }

    /// Requires that a certificate has each mark that this shape has.
    void require(X509Certificate certificate) throws TlsFault.Refusal {
        MemberShape other = of(certificate);
        if (canServe && !other.canServe) {
            throw refusal(certificate, "it lacks the extended key usage serverAuth");
        }
        if (namesHost && !other.namesHost) {
            throw refusal(certificate, "its SAN names no host");
        }
    }

    private static TlsFault.Refusal refusal(X509Certificate certificate, String reason) {
        return TlsFault.CLIENT_CERTIFICATE.refusal(Certificates.describe(certificate) + " is a client's, because " + reason);
    }
}
