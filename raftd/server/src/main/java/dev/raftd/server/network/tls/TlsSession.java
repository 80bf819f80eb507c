package dev.raftd.server.network.tls;

import dev.raftd.tls.Certificates;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.JdkTls;
import dev.raftd.tls.TlsFault;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The TLS state of one connection. Explains why it failed.
public final class TlsSession {
    /// OpenSSL does not encrypt such an alert, which the JDK reports in other words.
    private static final Pattern ABOUT_CERTIFICATE = Pattern
            .compile(".*(Received fatal alert|; Alert): (\\w*certificate\\w*|unknown_ca|access_denied).*");

    static {
        JdkTls.readCertificatesLeniently();
    }

    private final FailedHandshakes failures;
    private final String remote;
    private final @Nullable Credentials own;
    private final SSLEngine engine;
    /// The other side's certificate, also if it was refused.
    private volatile @Nullable X509Certificate presented;

    /// @param issuers the CAs to name in the request for a certificate
    /// @param host    the server's name; empty for an accepted connection
    TlsSession(FailedHandshakes failures, String remote, @Nullable Credentials own, List<X509Certificate> issuers, String host,
            ChainCheck.Verifier verifier) {
        this.failures = failures;
        this.remote = remote;
        this.own = own;
        SSLContext context = new ChainCheck((chain, usage, name) -> {
            presented = chain.getFirst();
            verifier.verify(chain, usage, name);
        }, issuers).context(own);
        engine = host.isEmpty() ? context.createSSLEngine() : context.createSSLEngine(host, -1);
    }

    public SSLEngine engine() {
        return engine;
    }

    /// The common name of the other side's certificate; empty if there is none. It is verified once the handshake has succeeded.
    public String commonName() {
        X509Certificate certificate = presented;
        return certificate == null ? "" : Certificates.commonName(certificate);
    }

    /// Records and logs a failure of the engine.
    public HandshakeException failed(SSLException failure) {
        TlsFault.Refusal refusal = TlsFault.refusalIn(failure);
        X509Certificate other = presented;
        if (refusal != null) {
            // a malformed certificate is refused before it is presented
            return failures.add(remote, refusal, other == null ? "" : Certificates.describe(other));
        }
        // the JDK has no types for these failures
        String text = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause).map(Throwable::getMessage).distinct()
                .collect(Collectors.joining(": "));
        if (ABOUT_CERTIFICATE.matcher(text).matches()) {
            return own == null
                    ? failures.add(remote, TlsFault.NO_CERTIFICATE, "the other side demands a certificate, and this member has none", "")
                    : failures.add(remote, TlsFault.REFUSED, "the other side does not accept this member's " + own, own.toString());
        }
        if (text.contains("Empty client certificate chain")) {
            return failures.add(remote, TlsFault.NO_CERTIFICATE, "the other side has sent no certificate", "");
        }
        if (text.contains("plaintext connection") && engine.getUseClientMode()) {
            return failures.add(remote, TlsFault.WRONG_SCHEME, "the URL asks for TLS, but the other side answers in clear text", "");
        }
        return failures.add(remote, TlsFault.HANDSHAKE, "the handshake failed: " + printable(text), "");
    }

    /// The JDK's messages may quote what the other side has sent.
    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), 160)).replaceAll("[^ -~]", "?");
    }
}
