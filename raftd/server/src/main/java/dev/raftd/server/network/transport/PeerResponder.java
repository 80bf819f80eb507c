package dev.raftd.server.network.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the call on one connection of the peer port, with a response or by closing it. Confined to the connection's event loop, except
/// for [#respondLater].
final class PeerResponder {
    private static final Logger LOG = LoggerFactory.getLogger(PeerResponder.class);
    private static final long LINGER_MILLIS = 1_000;

    private final Channel channel;
    private final PeerAdmission admission;
    private final PeerMetrics metrics;
    private boolean isDone;

    PeerResponder(Channel channel, PeerAdmission admission, PeerMetrics metrics) {
        this.channel = channel;
        this.admission = admission;
        this.metrics = metrics;
    }

    Channel channel() {
        return channel;
    }

    /// Whether the connection ignores further input: the request is complete or answered, or the connection is closed.
    boolean isDone() {
        return isDone;
    }

    void stopReading() {
        isDone = true;
    }

    /// Marks the connection as a member's, so that no new connection evicts it.
    void identified() {
        admission.identified(channel);
    }

    /// Responds with a problem, and counts the rejection.
    void refuse(PeerRejection cause, String detail) {
        metrics.refused(cause, channel.remoteAddress(), detail);
        respond(PeerResponses.problem(cause, detail));
    }

    void refuseInvalidHttp() {
        refuse(PeerRejection.MALFORMED, "invalid HTTP request");
    }

    /// Responds after a stream or snapshot has ended, unless the connection has ended before.
    void finish(boolean ok) {
        if (isDone) {
            return;
        }
        if (ok) {
            respondJson(Unpooled.EMPTY_BUFFER);
        } else {
            respond(PeerResponses.problem(PeerRejection.UNAVAILABLE, "the data could not be processed"));
        }
    }

    void respondJson(ByteBuf json) {
        respond(PeerResponses.response(HttpResponseStatus.OK, "application/json", json));
    }

    /// Responds from any thread. The JSON is built on the event loop.
    void respondLater(Supplier<byte[]> json) {
        try {
            channel.eventLoop().execute(() -> respondJson(Unpooled.wrappedBuffer(json.get())));
        } catch (RejectedExecutionException e) {
            LOG.debug("the peer port was closed before it could respond to a peer");
        }
    }

    void respond(FullHttpResponse response) {
        admission.requestReceived(channel);
        isDone = true;
        channel.writeAndFlush(response).addListener(_ -> linger());
    }

    /// Closing a socket with unread data would reset the connection and could discard the response. So give the peer time to read the
    /// response and close first.
    private void linger() {
        if (channel instanceof DuplexChannel duplex) {
            duplex.shutdownOutput();
        }
        channel.config().setAutoRead(true);
        channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    void close() {
        isDone = true;
        channel.close();
    }
}
