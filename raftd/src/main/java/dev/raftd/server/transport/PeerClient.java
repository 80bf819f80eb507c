package dev.raftd.server.transport;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.NoDelaySocketFactory;
import dev.raftd.server.transport.TransportConfig.TransportLimits;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// An HTTP client for one peer that disables Nagle's algorithm (TCP_NODELAY).
final class PeerClient {
    private static final long RESPONSE_BYTES_MAX = 1 << 20;
    private final Sockets sockets = new Sockets();
    private final OkHttpClient client;

    PeerClient(TransportLimits limits) {
        client = new OkHttpClient.Builder().socketFactory(sockets)
                .proxy(Proxy.NO_PROXY)
                .protocols(List.of(Protocol.HTTP_1_1))
                .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
                .connectionPool(new ConnectionPool(0, 1, TimeUnit.SECONDS))
                .retryOnConnectionFailure(false)
                .followRedirects(false)
                .connectTimeout(limits.admission().connectTimeoutMillis(), TimeUnit.MILLISECONDS)
                .readTimeout(limits.admission().handshakeTimeoutMillis(), TimeUnit.MILLISECONDS)
                .writeTimeout(limits.link().writeTimeoutMillis(), TimeUnit.MILLISECONDS)
                .build();
    }

    /// A client for single requests.
    static OkHttpClient withTimeout(long timeoutMillis) {
        return new PeerClient(TransportLimits.DEFAULT).client.newBuilder().callTimeout(timeoutMillis, TimeUnit.MILLISECONDS).build();
    }

    /// Requests a JSON document from the peer port of another member. Blocks until the response arrives.
    ///
    /// @param query null for none
    static <T> T get(OkHttpClient client, String peerUrl, String path, @Nullable String query, ObjectReader reader) throws IOException {
        HttpUrl url = HttpUrl.parse(peerUrl);
        if (url == null) {
            throw new IOException("invalid URL: " + peerUrl);
        }
        Request request = new Request.Builder().url(url.newBuilder().encodedPath(path).encodedQuery(query).build()).build();
        try (Response response = client.newCall(request).execute()) {
            if (response.code() != 200) {
                throw new IOException(peerUrl + " answered " + response.code());
            }
            T document = reader.readValue(response.peekBody(RESPONSE_BYTES_MAX).bytes());
            if (document != null) {
                return document;
            }
        } catch (JsonProcessingException e) {
            // treat it like any other response that is not from raftd
        }
        throw new IOException(peerUrl + " is not a peer port of raftd");
    }

    OkHttpClient http() {
        return client;
    }

    /// The most recently opened socket.
    @Nullable
    Socket socket() {
        return sockets.last;
    }

    /// The body of a streaming request, which cannot be sent twice.
    abstract static class StreamedBody extends RequestBody {
        @Override
        public @Nullable MediaType contentType() {
            return null;
        }

        @Override
        public boolean isOneShot() {
            return true;
        }
    }

    private static final class Sockets extends NoDelaySocketFactory {
        private volatile @Nullable Socket last;

        @Override
        public Socket createSocket() throws IOException {
            // a socket with a channel supports non-blocking writes
            Socket socket = SocketChannel.open().socket();
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            last = socket;
            return socket;
        }
    }
}
