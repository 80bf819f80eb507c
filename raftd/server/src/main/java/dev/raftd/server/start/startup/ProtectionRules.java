package dev.raftd.server.start.startup;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.protocol.source.SourceAccess;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.store.kv.FollowState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Refuses a member of a copy whose ports demand less than the source does.
record ProtectionRules(MemberConfig config, Probe probe) {
    /// Whether a URL in `--follow` is seen to ask for a client certificate.
    @FunctionalInterface
    interface Probe {
        boolean isCertificateAskedFor() throws UsageException;
    }

    /// @param stored null if the member has no data yet, or is no copy
    void check(@Nullable FollowState stored) throws UsageException {
        SourceAccess source = config.follow();
        Stream<String> urls = Stream.concat(source.urls().stream(), stored == null ? Stream.of() : stored.contact().urls().stream());
        if (source.waivesProtection() || (stored != null && !stored.isReadOnly()) || urls.noneMatch(ProtectionRules::hasTls)) {
            return;
        }
        if (source.tls().serving() != null) {
            require("demands client certificates", true, true);
        } else if (source.urls().stream().noneMatch(ProtectionRules::hasTls)) {
            require("uses TLS and may demand client certificates, as long as --follow does not name its https URLs", true, true);
        } else if (!gaps(true, true).isEmpty() && probe.isCertificateAskedFor()) {
            require("demands client certificates", true, true);
        } else {
            // no permission applies on the peer port, so only a certificate can take the place of the source's login
            require(source.login() == null ? "uses TLS" : "uses TLS and a login", false, source.login() != null);
        }
    }

    static boolean hasTls(String url) {
        return url.startsWith("https:");
    }

    private void require(String demand, boolean ofClients, boolean ofPeers) throws UsageException {
        List<Gap> gaps = gaps(ofClients, ofPeers);
        if (!gaps.isEmpty()) {
            throw new UsageException("the source of this copy " + demand + ", but "
                    + String.join(", and ", gaps.stream().map(Gap::fault).toList()) + "; "
                    + String.join(", and ", gaps.stream().map(Gap::next).toList())
                    + ", or accept a copy that is less protected than its source with --i-accept-plaintext");
        }
    }

    private record Gap(String fault, String next) {}

    private List<Gap> gaps(boolean ofClients, boolean ofPeers) {
        TlsSettings.BothPorts tls = config.security().tls();
        List<Gap> gaps = new ArrayList<>();
        addGap(gaps, config.listeners().clients(), tls.client(), ofClients);
        addGap(gaps, config.listeners().peers(), tls.peer(), ofPeers);
        return gaps;
    }

    private static void addGap(List<Gap> gaps, List<Address> listeners, TlsSettings tls, boolean needsCertificates) {
        TlsSettings.TlsPort port = tls.port();
        Address plain = listeners.stream().filter(address -> !address.isSecure()).findFirst().orElse(null);
        String fault;
        if (plain != null) {
            fault = "serves " + plain.url() + " in clear text";
        } else if (tls.isSelfSigned()) {
            fault = "has " + port.flag("auto-tls") + ", which verifies neither side";
        } else if (needsCertificates && tls.verification().authorities() == null) {
            // with the system's CAs, any public certificate would do
            fault = "demands no certificate of a CA of yours";
        } else {
            return;
        }
        String files = needsCertificates
                ? port.flag("cert-file") + ", " + port.flag("key-file") + " and " + port.flag("trusted-ca-file")
                : port.flag("cert-file") + " and " + port.flag("key-file");
        gaps.add(new Gap("this member's " + port + " port " + fault, "give the " + port + " port only https URLs with " + files));
    }
}
