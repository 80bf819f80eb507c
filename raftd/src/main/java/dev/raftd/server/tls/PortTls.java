package dev.raftd.server.tls;

import dev.raftd.tls.Certificates;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.JdkTls;
import dev.raftd.tls.TlsFault;
import dev.raftd.tls.Trust;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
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

    /// Reads the files.
    public PortTls(TlsSettings settings) throws TlsSetupException {
        this.settings = settings;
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
