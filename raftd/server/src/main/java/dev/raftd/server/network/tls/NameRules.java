package dev.raftd.server.network.tls;

import dev.raftd.tls.Certificates;
import dev.raftd.tls.TlsFault;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// etcd's rules for the names in the other side's certificate.
final class NameRules {
    private NameRules() {}

    static void requireAllowed(X509Certificate certificate, TlsSettings.Verification allowed) throws TlsFault.Refusal {
        if (!allowed.commonNames().isEmpty() && !allowed.commonNames().contains(Certificates.commonName(certificate))) {
            throw notAllowed(certificate, "common names " + String.join(", ", allowed.commonNames()));
        }
        if (!allowed.hostNames().isEmpty() && allowed.hostNames().stream().noneMatch(host -> Certificates.isFor(certificate, host))) {
            throw notAllowed(certificate,
                    "host names " + String.join(", ", allowed.hostNames()) + "; its SAN has " + Certificates.describeNames(certificate));
        }
    }

    private static TlsFault.Refusal notAllowed(X509Certificate certificate, String names) {
        return TlsFault.NOT_ALLOWED.refusal(Certificates.describe(certificate) + " has none of the allowed " + names);
    }

    /// Requires that a certificate with names has one for the address that its owner connects from. May block to look up names.
    static void requireAddress(X509Certificate certificate, InetAddress remote) throws TlsFault.Refusal {
        List<InetAddress> addresses = Certificates.addresses(certificate);
        List<String> names = Certificates.dnsNames(certificate);
        if ((addresses.isEmpty() && names.isEmpty()) || addresses.contains(remote)
                || names.stream().anyMatch(name -> !name.startsWith("*") && resolvesTo(name, remote))
                || (!names.isEmpty() && hasReverseName(names, remote))) {
            return;
        }
        throw TlsFault.NAME_MISSING.refusal(Certificates.describe(certificate) + " is not for " + remote.getHostAddress()
                + ", the address that it connects from; its SAN has " + Certificates.describeNames(certificate));
    }

    private static boolean resolvesTo(String name, InetAddress address) {
        try {
            return List.of(InetAddress.getAllByName(name)).contains(address);
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static boolean hasReverseName(List<String> names, InetAddress address) {
        Predicate<String> matches = found -> !found.equals(address.getHostAddress())
                && names.stream().anyMatch(name -> name.startsWith("*.") ? found.endsWith(name.substring(1)) : found.equals(name));
        // the C library may know further sources of names
        return ReverseNames.SYSTEM.of(address).stream().anyMatch(matches)
                || matches.test(address.getCanonicalHostName().toLowerCase(Locale.ROOT));
    }
}
