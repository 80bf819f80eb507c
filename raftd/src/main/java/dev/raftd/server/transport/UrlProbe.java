package dev.raftd.server.transport;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.ApiJson;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.membership.PeerProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import okhttp3.HttpUrl;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// Finds out what responds at a URL by requesting the list of members, as a joining member does.
public final class UrlProbe implements PeerProbe {
    private static final ObjectReader MEMBERS = ApiJson.lenient().readerFor(MembersResponse.class);
    private static final long RESPONSE_BYTES_MAX = 1 << 20;
    private static final int CONNECT_MILLIS_MAX = 500;
    private static final int RESPONSE_TIMEOUT_MILLIS = 1_000;

    private final int responseTimeoutMillis;

    public UrlProbe() {
        this(RESPONSE_TIMEOUT_MILLIS);
    }

    UrlProbe(int responseTimeoutMillis) {
        this.responseTimeoutMillis = responseTimeoutMillis;
    }

    @Override
    public ProbeResult probe(String peerUrl) {
        HttpUrl url = HttpUrl.parse(peerUrl);
        if (url == null) {
            return new ProbeResult.Other("it is not a valid URL");
        }
        try {
            InetAddress host = InetAddress.getByName(url.host());
            if (!isListening(new InetSocketAddress(host, url.port()))) {
                return new ProbeResult.NoResponse();
            }
        } catch (UnknownHostException e) {
            return new ProbeResult.Unresolved(url.host());
        }
        return ask(url);
    }

    private static boolean isListening(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_MILLIS_MAX);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private ProbeResult ask(HttpUrl url) {
        Request request = new Request.Builder().url(url.newBuilder().encodedPath(PeerPaths.CLUSTER).build()).build();
        try (Response response = PeerClient.withTimeout(responseTimeoutMillis).newCall(request).execute()) {
            return response.code() == 200 ? parseResponse(response) : new ProbeResult.Other("it answered " + response.code());
        } catch (IOException e) {
            return new ProbeResult.Other("it does not respond over HTTP");
        }
    }

    private static ProbeResult parseResponse(Response response) throws IOException {
        try {
            MembersResponse members = MEMBERS.readValue(response.peekBody(RESPONSE_BYTES_MAX).bytes());
            long id = id(response.header(PeerPaths.MEMBER));
            if (id != 0 && members != null) {
                return new ProbeResult.ClusterMember(members.clusterId(), id);
            }
        } catch (JsonProcessingException e) {
            // treat it like any other response that is not from raftd
        }
        return new ProbeResult.Other("its response is not from raftd");
    }

    /// Returns 0 if the text is not an id.
    private static long id(@Nullable String text) {
        try {
            return text == null ? 0 : Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
