package dev.raftd.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Lets a function decide about the other side's certificates during a handshake. The JDK then checks nothing itself.
public final class ChainCheck extends X509ExtendedTrustManager {
    /// Decides about the certificates of the other side.
    @FunctionalInterface
    public interface Verifier {
        /// @param host the name or address of the other side, as given when the connection was created; empty if there is none
        void verify(List<X509Certificate> chain, Trust.Usage usage, String host) throws TlsFault.Refusal;
    }

    /// Clients in Java refuse a request for a certificate that is larger than 32 KiB.
    private static final int ISSUER_BYTES_MAX = 32_000;

    private final Verifier verifier;
    private final List<X509Certificate> issuers;

    public ChainCheck(Verifier verifier) {
        this(verifier, List.of());
    }

    /// @param issuers the CAs that a server names, so that a client can choose among its certificates
    public ChainCheck(Verifier verifier, List<X509Certificate> issuers) {
        this.verifier = verifier;
        this.issuers = List.copyOf(issuers);
    }

    /// A context for connections that present the credentials, if there are any, and use this check.
    public SSLContext context(@Nullable Credentials credentials) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(credentials == null ? new KeyManager[0] : new KeyManager[]{credentials.keyManager()}, new TrustManager[]{this},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the Java runtime has no TLS", e);
        }
    }

    private void check(X509Certificate[] chain, Trust.Usage usage, @Nullable String host) throws CertificateException {
        verifier.verify(List.of(chain), usage, host == null ? "" : host);
    }

    private static @Nullable String host(Socket socket) {
        return ((SSLSocket) socket).getHandshakeSession().getPeerHost();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        check(chain, Trust.Usage.CLIENT, host(socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        check(chain, Trust.Usage.SERVER, host(socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        check(chain, Trust.Usage.CLIENT, engine.getPeerHost());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        check(chain, Trust.Usage.SERVER, engine.getPeerHost());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, Trust.Usage.CLIENT, null);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, Trust.Usage.SERVER, null);
    }

    /// Names all CAs or none, because a client sends no certificate from a CA that a list lacks.
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        int bytes = issuers.stream().mapToInt(ca -> Short.BYTES + ca.getSubjectX500Principal().getEncoded().length).sum();
        return bytes > ISSUER_BYTES_MAX ? new X509Certificate[0] : issuers.toArray(X509Certificate[]::new);
    }
}
