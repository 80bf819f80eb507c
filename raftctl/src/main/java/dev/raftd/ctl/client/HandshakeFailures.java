package dev.raftd.ctl.client;

import dev.raftd.tls.Certificates;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.TlsFault;
import dev.raftd.tls.Trust;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Instant;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Explains why a connection failed, if TLS is the reason.
///
/// @param trust the CAs that the user has named
record HandshakeFailures(SSLContext context, TlsFiles.Options options, @Nullable Trust trust, @Nullable Credentials credentials) {
    private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w+)");
    private static final int CONNECT_MILLIS = 500;
    /// A member's first handshake loads its TLS classes, which is slow on a busy machine.
    private static final int HANDSHAKE_MILLIS = 2_000;
    /// A member that accepts the handshake sends nothing, so the probe then waits for all of this time.
    private static final int REJECTION_MILLIS = 500;

    /// Null unless the exception proves that the handshake failed.
    @Nullable
    TlsException explain(Endpoint endpoint, Throwable failure) {
        TlsFault.Refusal refusal = TlsFault.refusalIn(failure);
        if (refusal != null) {
            return TlsException.handshake("the member's " + refusal.getMessage(), nextStep(refusal));
        }
        String message = String.valueOf(failure.getMessage());
        Matcher alert = ALERT.matcher(message);
        if (failure instanceof SSLHandshakeException && alert.find()) {
            return rejection(alert.group(1));
        }
        if (failure instanceof SSLException && message.contains("nrecognized SSL message")) {
            return TlsException.handshake("the port does not use TLS", "use " + endpoint.url().replaceFirst("https", "http"));
        }
        return null;
    }

    private String nextStep(TlsFault.Refusal refusal) {
        TlsFault fault = refusal.fault();
        if (fault == TlsFault.UNKNOWN_CA) {
            return options.authorities() == null
                    ? "name the cluster's CA with --cacert"
                    : "check that " + options.authorities()
                            + " has the CA that issued the member's certificate, or issue that certificate again";
        }
        return fault == TlsFault.NAME_MISSING
                ? "use an endpoint with one of these names, or issue the member's certificate with this one"
                : refusal.next();
    }

    /// An alert has only a code, and TLS libraries use the codes differently. So the client looks for the fault in its own certificate.
    private TlsException rejection(String alert) {
        if (!alert.contains("certificate") && !alert.equals("unknown_ca") && !alert.equals("decrypt_error")) {
            return TlsException.handshake("the member ended the handshake with the alert " + alert,
                    (credentials == null ? "pass --cert and --key if it requires a client certificate, or else " : "")
                            + TlsFault.HANDSHAKE.next());
        }
        if (credentials == null) {
            return TlsException.handshake("the member requires a client certificate", "pass one with --cert and --key");
        }
        String rejected = "the member rejected " + options.certificate() + ": ";
        try {
            Objects.requireNonNullElse(trust, new Trust(credentials.chain())).verify(credentials.chain(), Trust.Usage.CLIENT,
                    Instant.now());
        } catch (TlsFault.Refusal e) {
            // the member may trust other CAs for its clients than this client does for the member
            return e.fault() == TlsFault.UNKNOWN_CA
                    ? TlsException.handshake(rejected + "judged by this client's CAs, " + e.getMessage(),
                            "use a certificate from a CA in the member's --trusted-ca-file; if it is one, the member's log has the reason")
                    : TlsException.handshake(rejected + e.getMessage(), e.next());
        }
        return TlsException.handshake(rejected + Certificates.describe(credentials.leaf()) + " caused the alert " + alert,
                "check the member's CA file, allowed names and revocation list, or read the reason in its log");
    }

    /// Finds out why a member has closed a new connection without a word, with a handshake that sends no request. A TLS port closes a
    /// clear-text connection. In TLS 1.3, a client sends its request before the member has checked the client's certificate, and the
    /// reset of the connection can then destroy the alert.
    ///
    /// @return null if TLS is not the reason
    @Nullable
    TlsException probe(Endpoint endpoint) {
        boolean speaksTls = false;
        TlsException failure = null;
        try (Socket plain = new ProbeSocket()) {
            plain.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_MILLIS);
            plain.setSoTimeout(HANDSHAKE_MILLIS);
            try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, endpoint.host(), endpoint.port(), true)) {
                failure = handshake(endpoint, socket);
                speaksTls = true;
            }
        } catch (IOException e) {
            failure = explain(endpoint, e);
            speaksTls = TlsFault.refusalIn(e) != null || ALERT.matcher(String.valueOf(e.getMessage())).find();
        }
        if (endpoint.isSecure()) {
            return failure;
        }
        return speaksTls
                ? TlsException.handshake("the port expects TLS, but the URL starts with http://",
                        "use " + endpoint.url().replaceFirst("http", "https"))
                : null;
    }

    /// Ignores failed writes, so that the handshake continues and reads the alert that the member has sent before it closed the connection.
    private static final class ProbeSocket extends Socket {
        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) {
                    try {
                        out.write(bytes, offset, length);
                    } catch (IOException e) {
                        // the next read reports why
                    }
                }
            };
        }
    }

    private @Nullable TlsException handshake(Endpoint endpoint, SSLSocket socket) throws IOException {
        socket.startHandshake();
        socket.setSoTimeout(REJECTION_MILLIS);
        return endpoint.isSecure() && socket.getInputStream().read() < 0
                ? TlsException.handshake(
                        "the member closes the connection after the handshake"
                                + (credentials == null ? "" : " with " + Certificates.describe(credentials.leaf())),
                        "check the member's log, revocation list, allowed names and connection limit")
                : null;
    }
}
