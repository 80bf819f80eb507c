package dev.raftd.server.protocol.source;

import dev.raftd.tls.ChainCheck;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// Finds out whether a server asks for a client certificate. It sends no data, so it need not verify the server. Confined to one thread.
public final class CertificateProbe extends X509ExtendedKeyManager {
    private static final int TIMEOUT_MILLIS = 2_000;

    private boolean isAsked;

    private CertificateProbe() {}

    /// False also if the server does not answer.
    public static boolean isAskedBy(String host, int port) {
        CertificateProbe probe = new CertificateProbe();
        try (Socket plain = new Socket(Proxy.NO_PROXY)) {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[]{probe}, new TrustManager[]{new ChainCheck((_, _, _) -> {})}, null);
            plain.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true)) {
                socket.startHandshake();
            }
            return probe.isAsked;
        } catch (IOException e) {
            // with TLS 1.2, a server that has asked ends the handshake
            return probe.isAsked;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the Java runtime has no TLS", e);
        }
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        isAsked = true;
        return null;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return new X509Certificate[0];
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return null;
    }
}
