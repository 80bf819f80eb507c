package dev.raftd.server.network.transport;

import dev.raftd.raftpb.Message;
import dev.raftd.server.network.transport.ActiveStreams.PeerStream;
import dev.raftd.server.network.transport.FramedBody.FrameSink;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import org.jspecify.annotations.Nullable;

/// Serves a peer's stream of messages. Called on the event loop.
final class StreamHandler {
    private final PeerServerContext server;
    private final HandshakeAcceptor handshakes;

    StreamHandler(PeerServerContext server, HandshakeAcceptor handshakes) {
        this.server = server;
        this.handshakes = handshakes;
    }

    BodyReader open(HttpRequest request, PeerResponder responder) {
        Handshake h = handshakes.parse(request, responder);
        if (h == null) {
            return BodyReader.NONE;
        }
        FramedBody body = new FramedBody(server, responder);
        PlacementHeader announced = PlacementHeader.of(h.from(), request.headers());
        handshakes.admit(h, request, responder, () -> accept(h, announced, body, responder));
        return body;
    }

    private void accept(Handshake h, @Nullable PlacementHeader announced, FramedBody body, PeerResponder responder) {
        PeerStream stream = handshakes.activate(h, server.streams().messages(), responder);
        if (stream == null) {
            return;
        }
        server.member().receiver().streamOpened(h.from());
        if (announced != null) {
            server.member().receiver().peerAnnounced(announced.placement());
        }
        server.senders().accepted().accept(h.from());
        FullHttpResponse response = FramedBody.continueResponse();
        response.headers().set(PeerPaths.SERVES_ECHO, 1);
        body.accept(stream, new Messages(server, stream, responder), response);
    }

    /// Passes the messages of one stream to the member.
    private record Messages(PeerServerContext server, PeerStream stream, PeerResponder responder) implements FrameSink {
        @Override
        public void frame(byte[] array, int offset, int length) throws BadFrameException {
            if (stream.isSuperseded()) {
                return;
            }
            Message m = PeerMessageCheck.decode(array, offset, length);
            PeerMessageCheck.stream(m, stream.peer(), server.peers().get());
            server.metrics().received(stream.peer(), FrameReader.HEADER_BYTES + length);
            if (!server.member().receiver().received(m)) {
                server.metrics().droppedIn();
            }
        }

        @Override
        public void arrived(FrameReader frames) {
            PeerLink link = server.senders().links().apply(stream.peer());
            if (link != null) {
                link.arrived(frames.partial());
            }
        }

        @Override
        public void end() {
            responder.finish(true);
        }

        @Override
        public void closed() {
            if (!stream.isSuperseded()) {
                stream.ended();
                server.member().receiver().streamEnded(stream.peer());
            }
        }
    }
}
