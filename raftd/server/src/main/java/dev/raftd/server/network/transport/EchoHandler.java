package dev.raftd.server.network.transport;

import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Serves the requests of an [EchoProbe]. Their connection stays open for further echo requests, and serves no other call.
final class EchoHandler {
    private static final long IDLE_SECONDS = 30;

    private final PeerServerContext server;

    EchoHandler(PeerServerContext server) {
        this.server = server;
    }

    BodyReader open(HttpRequest request, PeerResponder responder) {
        Echoes echoes = new Echoes(responder);
        echoes.begin(request);
        return echoes;
    }

    /// The requests of one connection. Confined to its event loop.
    private final class Echoes implements BodyReader {
        private final PeerResponder responder;
        private int bodyBytes;
        private @Nullable Future<?> idleTimeout;

        Echoes(PeerResponder responder) {
            this.responder = responder;
        }

        @Override
        public void read(HttpObject input) {
            if (input.decoderResult().isFailure()) {
                responder.refuseInvalidHttp();
            } else if (input instanceof HttpRequest request) {
                begin(request);
            } else if (input instanceof LastHttpContent) {
                echo();
            }
        }

        private void begin(HttpRequest request) {
            EchoRequest echo = request.uri().equals(PeerPaths.ECHO) ? EchoRequest.of(request.headers()) : null;
            if (echo == null) {
                responder.refuse(PeerRejection.MALFORMED,
                        "expected an echo request with a Content-Length of at most " + EchoRequest.BODY_BYTES_MAX);
                return;
            }
            if (!server.peers().get().isMember(echo.from())) {
                responder.refuse(PeerRejection.UNKNOWN_MEMBER, "the echo request is not from a member");
                return;
            }
            PeerLink link = server.senders().links().apply(echo.from());
            if (link != null && echo.descriptors() != null) {
                link.reported(echo.descriptors());
            }
            PlacementHeader announced = PlacementHeader.of(echo.from(), request.headers());
            if (announced != null && server.streams().messages().isFrom(echo.from(), announced.startId())) {
                if (link != null) {
                    link.reportedRoundTrip(echo.shortestMillis());
                }
                server.member().receiver().peerAnnounced(announced.placement());
            }
            bodyBytes = echo.bodyBytes();
            cancelIdleTimeout();
            idleTimeout = responder.channel().eventLoop().schedule(responder::close, IDLE_SECONDS, TimeUnit.SECONDS);
        }

        private void echo() {
            // the responses to a sender that does not read them would fill the memory
            if (!responder.channel().isWritable()) {
                responder.close();
                return;
            }
            FullHttpResponse response = PeerResponses.response(HttpResponseStatus.OK, "application/octet-stream",
                    Unpooled.wrappedBuffer(new byte[bodyBytes]));
            response.headers().remove(HttpHeaderNames.CONNECTION);
            responder.channel().writeAndFlush(response);
        }

        @Override
        public void closed() {
            cancelIdleTimeout();
        }

        private void cancelIdleTimeout() {
            if (idleTimeout != null) {
                idleTimeout.cancel(false);
            }
        }
    }
}
