package dev.raftd.server.network.tls;

import dev.raftd.api.TlsEvidence;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.server.base.disk.Disk;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS of both ports, and what operators learn about it. Thread-safe.
public final class MemberTls {

    private static final Logger LOG = LoggerFactory.getLogger(MemberTls.class);
    private static final long WARNING_PERIOD_NANOS = TimeUnit.DAYS.toNanos(1);

    private final PortTls client;
    private final PortTls peer;
    private boolean hasWarnedAboutClients;
    private long nextWarningNanos = System.nanoTime();

    /// Reads the files.
    public MemberTls(TlsSettings.BothPorts settings) throws TlsSetupException {
        client = new PortTls(settings.client());
        peer = new PortTls(settings.peer(), client);
    }

    public PortTls client() {
        return client;
    }

    public PortTls peer() {
        return peer;
    }

    List<PortTls> ports() {
        return List.of(client, peer);
    }

    /// Provides the certificate of a port that creates its own; does nothing for another port.
    ///
    /// @param hosts the names and addresses at which the port listens
    public static void selfSign(PortTls port, Disk dataDir, List<String> hosts) throws TlsSetupException {
        if (port.settings().isSelfSigned()) {
            port.material().serveWith(port.settings().port(), SelfSignedPair.provide(dataDir, port.settings(), hosts));
        }
    }

    /// Logs the options that do not have the effect that an operator would expect.
    public void warnAboutOptions() {
        ports().stream().flatMap(port -> Stream.ofNullable(port.settings().warning())).forEach(LOG::warn);
        client.settings().protocols().skipped().forEach(suite -> LOG.warn("--cipher-suites: skipping {}, which is too weak", suite));
    }

    /// Warns once if clients can use the peer port, which matters as soon as they have different rights. Only one thread may call this.
    ///
    /// @param isPeerPortSecure whether all its addresses use TLS
    public void usersEnabled(boolean isPeerPortSecure) {
        String problem = hasWarnedAboutClients ? null : whyClientsPassAsPeers(isPeerPortSecure);
        if (problem != null) {
            hasWarnedAboutClients = true;
            LOG.warn("users are enabled, but a client can bypass its permissions on the peer port, because {}", problem);
        }
    }

    @Nullable
    String whyClientsPassAsPeers(boolean isPeerPortSecure) {
        if (!isPeerPortSecure || !peer.settings().demandsCertificate()) {
            return "that port checks no certificates; use only https peer URLs, with --peer-trusted-ca-file";
        }
        boolean sharesCa = client.settings().demandsCertificate() && !peer.settings().verification().hasAllowedNames()
                && !Collections.disjoint(client.material().trust().authorities(), peer.material().trust().authorities());
        return sharesCa && !peer.ownShape().isComplete()
                ? "clients and members share a CA, and this member connects with a certificate that looks like a client's; use another CA "
                        + "for --peer-trusted-ca-file, or add --peer-cert-allowed-cn or --peer-cert-allowed-hostname"
                : null;
    }

    /// Reloads the files, and reports those that are bad or expire soon. Blocks. Only one thread may call this.
    public void check(Conditions conditions) {
        ports().forEach(port -> port.material().reload());
        List<String> problems = ports().stream().flatMap(port -> port.material().problems().stream()).toList();
        if (problems.isEmpty()) {
            conditions.clear(Effects.TLS_RELOAD_FAILED);
        } else {
            conditions.raise(new MemberCondition.TlsReloadFailed(problems.getFirst()));
        }
        if (System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + WARNING_PERIOD_NANOS;
            certificates().stream().filter(TlsEvidence.CertificateInUse::needsRenewal)
                    .forEach(c -> LOG.warn("{}: the {} in {} is valid only until {}; replace the file", c.flag(), c.name(), c.file(),
                            c.expiry()));
        }
    }

    List<TlsEvidence.CertificateInUse> certificates() {
        Instant now = Instant.now();
        return ports().stream().flatMap(port -> port.material().inUse(now).stream()).toList();
    }

    /// Never blocks.
    public TlsEvidence evidence() {
        return new TlsEvidence(certificates(), ports().stream().flatMap(port -> port.failures().recent().stream()).toList());
    }
}
