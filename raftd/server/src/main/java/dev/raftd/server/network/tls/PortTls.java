package dev.raftd.server.network.tls;

import dev.raftd.tls.Certificates;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.JdkTls;
import dev.raftd.tls.TlsFault;
import dev.raftd.tls.Trust;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Creates the TLS sessions of one port. Thread-safe.
public final class PortTls {
    private static final String HTTP2 = "h2";
    private static final String HTTP1 = "http/1.1";

    static {
        // a second handshake could replace the certificate that names the user
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    private final TlsSettings settings;
    private final TlsMaterial material;
    private final FailedHandshakes failures;
    private final @Nullable PortTls clientPort;

    /// Reads the files.
    public PortTls(TlsSettings settings) throws TlsSetupException {
        this(settings, null);
    }

    /// @param clientPort the port whose clients this one must refuse; null unless this is a peer port
    PortTls(TlsSettings settings, @Nullable PortTls clientPort) throws TlsSetupException {
        this.settings = settings;
        this.clientPort = clientPort;
        material = new TlsMaterial(settings);
        failures = new FailedHandshakes(settings.port());
    }

    /// A peer port without TLS options.
    public static PortTls withoutOptions() {
        try {
            return new PortTls(TlsSettings.none(TlsSettings.TlsPort.PEER));
        } catch (TlsSetupException e) {
            throw new IllegalStateException("no file was read", e);
        }
    }

    public TlsSettings settings() {
        return settings;
    }

    TlsMaterial material() {
        return material;
    }

    public FailedHandshakes failures() {
        return failures;
    }

    /// A session for an accepted connection. Blocks to read the files; the tasks of its engine may block, too.
    ///
    /// @param remote  the other side, for messages
    /// @param address the address that its certificate must name; null for any
    public TlsSession accept(String remote, @Nullable InetAddress address) {
        material.reload();
        TlsSession session = new TlsSession(failures, remote, material.serving(), material.namedAuthorities(), "", (chain, usage, _) -> {
            verify(chain, usage);
            if (clientPort != null) {
                requireMember(chain, clientPort);
            }
            if (address != null && !settings.verification().skipsAddress()) {
                NameRules.requireAddress(chain.getFirst(), address);
            }
        });
        SSLEngine engine = session.engine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(settings.demandsCertificate());
        settings.protocols().applyTo(engine);
        if (settings.port() == TlsSettings.TlsPort.CLIENT) {
            engine.setHandshakeApplicationProtocolSelector((_, offered) -> protocol(offered));
        }
        return session;
    }

    /// No permissions apply on a peer port. Unless a list of names or a second CA keeps clients out, a certificate must look as much like a
    /// member's as the one with which this member connects.
    private void requireMember(List<X509Certificate> chain, PortTls clients) throws TlsFault.Refusal {
        if (settings.verification().hasAllowedNames()) {
            return;
        }
        try {
            ownShape().require(chain.getFirst());
        } catch (TlsFault.Refusal refusal) {
            // the sender may leave out a CA that only this port's file has
            if (!clients.trustsOnlyOtherCas(Stream.concat(chain.stream(), material.namedAuthorities().stream()).toList())) {
                throw refusal;
            }
        }
    }

    MemberShape ownShape() {
        Credentials own = material.dialling();
        return own == null ? new MemberShape(true, true) : MemberShape.of(own.leaf());
    }

    private boolean trustsOnlyOtherCas(List<X509Certificate> chain) {
        if (!settings.demandsCertificate()) {
            return false;
        }
        material.reload();
        try {
            material.trust().verify(chain, Trust.Usage.CLIENT, Instant.now());
            return false;
        } catch (TlsFault.Refusal refusal) {
            return refusal.fault() == TlsFault.UNKNOWN_CA;
        }
    }

    /// Null refuses a client that speaks no HTTP.
    private static @Nullable String protocol(List<String> offered) {
        return offered.contains(HTTP2) ? HTTP2 : offered.contains(HTTP1) ? HTTP1 : offered.contains("http/1.0") ? "" : null;
    }

    /// A session for a connection to another member. Blocks to read the files.
    ///
    /// @param host the name or address that the other side's certificate must be for
    public TlsSession dial(String url, String host) {
        material.reload();
        TlsSession session = new TlsSession(failures, url, material.dialling(), List.of(), host, (chain, usage, _) -> {
            if (!settings.isSelfSigned()) {
                verify(chain, usage);
                Trust.requireHost(chain.getFirst(), host);
            }
        });
        session.engine().setUseClientMode(true);
        settings.protocols().applyTo(session.engine());
        return session;
    }

    /// For a library that opens its own sockets.
    public record DiallingContext(SSLContext context, ChainCheck check) {}

    /// Blocks to read the files.
    public DiallingContext diallingContext() {
        JdkTls.readCertificatesLeniently();
        material.reload();
        ChainCheck check = new ChainCheck((chain, usage, host) -> {
            verify(chain, usage);
            Trust.requireHost(chain.getFirst(), host);
        });
        return new DiallingContext(check.context(material.dialling()), check);
    }

    private void verify(List<X509Certificate> chain, Trust.Usage usage) throws TlsFault.Refusal {
        material.trust().verify(chain, usage, Instant.now());
        for (X509Certificate certificate : chain) {
            if (material.isRevoked(certificate)) {
                throw TlsFault.REVOKED.refusal(Certificates.describe(certificate) + " is revoked");
            }
        }
        NameRules.requireAllowed(chain.getFirst(), settings.verification());
    }
}
