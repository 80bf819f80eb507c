package dev.raftd.ctl.client;

import dev.raftd.ctl.client.TlsFiles.NamedFile;
import dev.raftd.tls.Certificates;
import dev.raftd.tls.ChainCheck;
import dev.raftd.tls.Credentials;
import dev.raftd.tls.JdkTls;
import dev.raftd.tls.Pem;
import dev.raftd.tls.PemException;
import dev.raftd.tls.SystemAuthorities;
import dev.raftd.tls.TlsFault;
import dev.raftd.tls.Trust;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/// The CAs and the certificate of this client, for OkHttp and for Netty. Immutable.
final class ClientTls {
    private static final int FILE_BYTES_MAX = 4 << 20;

    static {
        JdkTls.setProperties();
        JdkTls.readCertificatesLeniently();
    }

    private final ChainCheck check;
    private final SSLContext context;
    private final HandshakeFailures failures;

    private interface Decoder<T> {
        T decode(byte[] content) throws PemException;
    }

    private ClientTls(TlsFiles.Options options, @Nullable Trust given, @Nullable Credentials credentials) {
        // reading the system's CAs must not use up the time that a member allows for a handshake
        Trust trust = options.skipVerification() ? null : given != null ? given : SystemAuthorities.forClients();
        check = new ChainCheck((chain, usage, host) -> {
            if (trust != null) {
                trust.verify(chain, usage, Instant.now());
                Trust.requireHost(chain.getFirst(), host);
            }
        });
        context = check.context(credentials);
        failures = new HandshakeFailures(context, options, given, credentials);
    }

    static ClientTls read(TlsFiles.Options options) throws TlsException {
        NamedFile authorities = options.authorities();
        Trust trust = authorities == null ? null : new Trust(read(authorities, Pem::authorities));
        NamedFile certificate = options.certificate();
        NamedFile key = options.key();
        if (certificate == null || key == null) {
            return new ClientTls(options, trust, null);
        }
        Credentials credentials = new Credentials(read(certificate, Pem::certificates), read(key, Pem::privateKey));
        try {
            Trust.requireSupportedKey(credentials.leaf());
        } catch (TlsFault.Refusal e) {
            throw new TlsException(TlsException.Source.INVALID_FILE, certificate + " cannot be used: its " + e.getMessage(), e.next());
        }
        if (!credentials.matches()) {
            throw new TlsException(TlsException.Source.INVALID_FILE,
                    key + " is not the key of " + Certificates.describe(credentials.leaf()) + " in " + certificate.path(),
                    "name the key that was created with this certificate");
        }
        return new ClientTls(options, trust, credentials);
    }

    private static <T> T read(NamedFile file, Decoder<T> decoder) throws TlsException {
        try (InputStream in = Files.newInputStream(file.path())) {
            return decoder.decode(in.readNBytes(FILE_BYTES_MAX));
        } catch (NoSuchFileException e) {
            throw new TlsException(TlsException.Source.UNREADABLE_FILE, file + " does not exist", "check the path");
        } catch (AccessDeniedException e) {
            throw new TlsException(TlsException.Source.UNREADABLE_FILE, file + " cannot be read: permission denied",
                    "run raftctl as the file's owner, or use a copy");
        } catch (IOException e) {
            throw new TlsException(TlsException.Source.UNREADABLE_FILE, file + " cannot be read: " + e.getMessage(), "name a PEM file");
        } catch (PemException e) {
            throw new TlsException(TlsException.Source.INVALID_FILE, file + " " + e.fault(), e.next());
        }
    }

    /// OkHttp need not verify the host name, because the handshake has already done that.
    OkHttpClient secure(OkHttpClient.Builder builder) {
        return builder.sslSocketFactory(context.getSocketFactory(), check).hostnameVerifier((_, _) -> true).build();
    }

    /// The first handler of an HTTP/2 connection.
    ChannelHandler http2Handler(Endpoint endpoint) {
        SSLEngine engine = context.createSSLEngine(endpoint.host(), endpoint.port());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[]{"h2"});
        engine.setSSLParameters(parameters);
        return new SslHandler(engine);
    }

    HandshakeFailures failures() {
        return failures;
    }
}
