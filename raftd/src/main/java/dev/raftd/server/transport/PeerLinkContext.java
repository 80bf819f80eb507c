package dev.raftd.server.transport;

import dev.raftd.server.replica.Transport.MessageReceiver;
import dev.raftd.server.replica.Transport.Snapshots;
import dev.raftd.server.transport.TransportConfig.TransportLimits;
import java.util.function.LongFunction;
import okhttp3.HttpUrl;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// What links and snapshot senders need to know about a peer.
///
/// @param handshakes creates a new handshake for a peer
record PeerLinkContext(long peer, HttpUrl url, TransportLimits limits, LongFunction<Handshake> handshakes, MessageReceiver receiver,
        Snapshots snapshots, ClusterView view, PeerMetrics metrics) {

    /// With `Expect: 100-continue`, the peer answers the handshake before the first frame is sent.
    Request request(String path, RequestBody body) {
        return new Request.Builder().url(url.newBuilder().encodedPath(path).build())
                .headers(handshakes.apply(peer).headers())
                .header("Expect", "100-continue")
                .post(body)
                .build();
    }

    /// Returns a log message that explains why the peer rejected the request.
    /// Also notifies the local member if the rejection requires it to stop. The reason
    /// comes from raftd's own header and not from the HTTP status, because an unrelated server may be listening on that address.
    String refusal(Response response) {
        String cause = response.header(PeerPaths.REFUSAL, "");
        if (PeerRejection.MEMBER_REMOVED.code().equals(cause)) {
            view.removed(peer);
        } else if (PeerRejection.DATA_MISSING.code().equals(cause)) {
            view.dataMissing(peer);
        } else if (PeerRejection.DATA_ROLLED_BACK.code().equals(cause)) {
            view.dataRolledBack(peer);
        }
        return "HTTP status " + response.code() + (isValidCode(cause) ? " " + cause + PeerRejection.advice(cause) : "");
    }

    /// The error code of a rejected request.
    static String cause(Response response) {
        String cause = response.header(PeerPaths.REFUSAL, "");
        return isValidCode(cause) ? cause : "http_" + response.code();
    }

    private static boolean isValidCode(@Nullable String cause) {
        return cause != null && cause.matches("[a-z_]{1,40}");
    }

    String name() {
        return Long.toUnsignedString(peer);
    }
}
