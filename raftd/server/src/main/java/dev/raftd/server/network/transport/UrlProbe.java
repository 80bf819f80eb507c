package dev.raftd.server.network.transport;

import java.io.InterruptedIOException;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.ApiJson;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.network.tls.HandshakeException;
import dev.raftd.server.replica.membership.PeerProbe;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnknownHostException;

/// Finds out what responds at a URL by requesting the list of members, as a joining member does.
public final class UrlProbe implements PeerProbe {
    private static final ObjectReader MEMBERS = ApiJson.lenient().readerFor(MembersResponse.class);

    private final PeerDialer dialer;
    private final int responseTimeoutMillis;

    public UrlProbe(PeerDialer dialer) {
        this(dialer, dialer.timeouts().responseMillis());
    }

    UrlProbe(PeerDialer dialer, int responseTimeoutMillis) {
        this.dialer = dialer;
        this.responseTimeoutMillis = responseTimeoutMillis;
    }

    @Override
    public ProbeResult probe(String peerUrl) {
        PeerUrl url = PeerUrl.parse(peerUrl);
        if (url == null) {
            return new ProbeResult.Other("it is not a valid URL");
        }
        try {
            if (dialer.resolve(url).stream().noneMatch(this::isListening)) {
                return new ProbeResult.NoResponse();
            }
        } catch (UnknownHostException e) {
            return new ProbeResult.Unresolved(url.host());
        }
        return ask(url);
    }

    private boolean isListening(SocketAddress address) {
        try {
            dialer.knock(address, dialer.timeouts().connectMillis());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private ProbeResult ask(PeerUrl url) {
        try {
            PeerExchange.Response response = PeerExchange.get(dialer, url, PeerPaths.CLUSTER, responseTimeoutMillis);
            if (PeerRejection.UNAVAILABLE.code().equals(response.header(PeerPaths.REFUSAL))) {
                return new ProbeResult.Waiting();
            }
            return response.status() == 200 ? parseResponse(response) : new ProbeResult.Other("it answered " + response.status());
        } catch (InterruptedIOException e) {
            return new ProbeResult.TimedOut();
        } catch (HandshakeException e) {
            return new ProbeResult.Other(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return new ProbeResult.Other("it does not respond over HTTP");
        }
    }

    private static ProbeResult parseResponse(PeerExchange.Response response) throws IOException {
        try {
            MembersResponse members = MEMBERS.readValue(response.body());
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
    static long id(String text) {
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
