package dev.raftd.server.protocol.http;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Problem;
import dev.raftd.server.access.gate.Forwarder;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.network.transport.ForwardingClient;
import io.netty.handler.codec.http.HttpHeaderNames;

/// Serves an HTTP/1.1 request at the leader, through the [Forwarder]. Confined to the event loop.
public final class LeaderProxy implements Forwarder.Listener {
    private final Exchange exchange;
    private final Runnable serveLocally;

    private LeaderProxy(Exchange exchange, Runnable serveLocally) {
        this.exchange = exchange;
        this.serveLocally = serveLocally;
    }

    /// Serves a request here if this member is the leader, otherwise forwards it once. Its route must be served to peers.
    public static void atLeader(Gate gate, ClientRequest request, Exchange exchange, Runnable serveLocally) {
        forward(gate, request, false, new LeaderProxy(exchange, serveLocally));
    }

    /// Like [#atLeader], for a request that is safe to repeat.
    public static void atLeaderWithRetry(Gate gate, ClientRequest request, Exchange exchange, Runnable serveLocally) {
        forward(gate, request, true, new LeaderProxy(exchange, serveLocally));
    }

    private static void forward(Gate gate, ClientRequest request, boolean repeatable, LeaderProxy proxy) {
        String mediaType = request.headers().contains(HttpHeaderNames.CONTENT_TYPE) ? JsonBodies.MEDIA_TYPE : null;
        gate.forwarder().atLeader(proxy.exchange.caller(),
                new ForwardingClient.PeerRequest(request.method().name(), request.target(), mediaType, request.body()), repeatable,
                proxy.exchange::later, proxy);
    }

    @Override
    public void serveHere(Forwarder.Forward forward) {
        serveLocally.run();
    }

    @Override
    public void answered(ForwardingClient.PeerResponse response, Forwarder.Forward forward) {
        String mediaType = response.headers().getOrDefault("content-type", "");
        if (JsonBodies.MEDIA_TYPE.equals(mediaType) || Problem.MEDIA_TYPE.equals(mediaType)) {
            exchange.respondLater(response.status(), mediaType, response.body());
        } else {
            failed(Failure.unknown(ErrorCode.INTERNAL, "the leader sent a response that is neither JSON nor an error"));
        }
    }

    @Override
    public void failed(Failure failure) {
        exchange.failed(failure);
    }
}
