package dev.raftd.server.network.transport;

import dev.raftd.api.Placement;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import dev.raftd.server.replica.host.Transport.MessageReceiver;
import dev.raftd.server.replica.host.Transport.Snapshots;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// What links and snapshot senders need to know about a peer.
///
/// @param handshakes creates a new handshake for a peer
/// @param isConfigured whether the URL is from the configuration; the answer of a guest never stops this member
record PeerLinkContext(long peer, PeerUrl url, PeerDialer dialer, TransportLimits limits, LongFunction<Handshake> handshakes,
        MessageReceiver receiver,
        Snapshots snapshots, ClusterView view, PeerMetrics metrics, BooleanSupplier isConfigured) {

    PeerExchange dial() throws IOException {
        return new PeerExchange(dialer, url, limits.admission().connectTimeoutMillis());
    }

    /// Sends a handshake, and waits for the response.
    PeerExchange.Response openStream(PeerExchange exchange, String path, HttpHeaders handshake) throws IOException {
        return exchange.openStream(path, handshake, limits.admission().handshakeTimeoutMillis());
    }

    /// This member's id.
    long self() {
        return handshakes.apply(peer).from();
    }

    /// The headers of a new handshake, which the peer answers before the first frame is sent.
    HttpHeaders handshake() {
        HttpHeaders headers = new DefaultHttpHeaders();
        handshakes.apply(peer).headers().forEach(header -> headers.add(header.getFirst(), header.getSecond()));
        return withPlacement(headers);
    }

    HttpHeaders withPlacement(HttpHeaders headers) {
        Placement placement = receiver.placement();
        return placement == null ? headers : new PlacementHeader(handshakes.apply(peer).incarnation().startId(), placement).addTo(headers);
    }

    /// Returns a log message that explains why the peer rejected the request.
    /// Also notifies the local member if the rejection requires it to stop. The reason
    /// comes from raftd's own header and not from the HTTP status, because an unrelated server may be listening on that address.
    String refusal(PeerExchange.Response response) {
        String cause = response.header(PeerPaths.REFUSAL);
        if (isConfigured.getAsBoolean()) {
            PeerRejection.notifyMember(view, peer, cause);
        }
        String waiting = WaitingPorts.reasonIn(response);
        if (waiting != null) {
            return waiting;
        }
        return "HTTP status " + response.status() + (isValidCode(cause) ? " " + cause + PeerRejection.advice(cause) : "");
    }

    /// The error code of a rejected request.
    static String cause(PeerExchange.Response response) {
        String cause = response.header(PeerPaths.REFUSAL);
        return isValidCode(cause) ? cause : "http_" + response.status();
    }

    private static boolean isValidCode(@Nullable String cause) {
        return cause != null && cause.matches("[a-z_]{1,40}");
    }

    String name() {
        return Long.toUnsignedString(peer);
    }
}
