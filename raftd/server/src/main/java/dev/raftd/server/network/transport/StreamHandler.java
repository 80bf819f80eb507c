package dev.raftd.server.network.transport;

import dev.raftd.server.network.transport.BadFrameException.FrameFault;
import dev.raftd.MemberIds;
import org.jspecify.annotations.Nullable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import dev.raftd.raftpb.Message;
import dev.raftd.server.network.transport.ActiveStreams.PeerStream;
import dev.raftd.server.network.transport.FramedBody.FrameSink;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import org.jspecify.annotations.Nullable;

/// Serves a peer's stream of messages, and its express stream. Called on the event loop.
final class StreamHandler {
    private final PeerServerContext server;
    private final HandshakeAcceptor handshakes;

    StreamHandler(PeerServerContext server, HandshakeAcceptor handshakes) {
        this.server = server;
        this.handshakes = handshakes;
    }

    BodyReader open(HttpRequest request, PeerResponder responder) {
        return admit(request, responder, (h, body) -> accept(h, request.headers(), body, responder));
    }

    BodyReader openExpress(HttpRequest request, PeerResponder responder) {
        return admit(request, responder, (h, body) -> acceptExpress(h, body, responder));
    }

    private BodyReader admit(HttpRequest request, PeerResponder responder, BiConsumer<Handshake, FramedBody> admitted) {
        Handshake h = handshakes.parse(request, responder);
        if (h == null) {
            return BodyReader.NONE;
        }
        FramedBody body = new FramedBody(server, responder);
        handshakes.admit(h, request, responder, () -> admitted.accept(h, body));
        return body;
    }

    private void accept(Handshake h, HttpHeaders headers, FramedBody body, PeerResponder responder) {
        PeerStream stream = handshakes.activate(h, server.streams().messages(), responder);
        if (stream == null) {
            return;
        }
        stream.arrived(System.nanoTime());
        server.member().receiver().streamOpened(h.from());
        PlacementHeader announced = PlacementHeader.of(h.from(), headers);
        if (announced != null) {
            server.member().receiver().peerAnnounced(announced.placement());
        }
        server.senders().accepted().accept(h.from());
        FullHttpResponse response = FramedBody.continueResponse();
        response.headers().set(PeerPaths.SERVES_ECHO, 1).set(PeerPaths.KNOWS_EXPRESS, 1);
        Receipts.Issuer receipts = headers.contains(PeerPaths.KNOWS_EXPRESS) ? new Receipts.Issuer(responder.channel()) : null;
        body.accept(stream, new Messages(server, stream, responder, receipts), response);
    }

    private void acceptExpress(Handshake h, FramedBody body, PeerResponder responder) {
        PeerStream overtaken = server.streams().messages().ofProcess(h);
        if (overtaken == null) {
            responder.refuse(PeerRejection.UNAVAILABLE, MemberIds.member(h.from()) + " has not opened its stream of messages");
            return;
        }
        PeerStream stream = handshakes.activate(h, server.streams().express(), responder);
        if (stream != null) {
            body.accept(stream, new Copies(server, overtaken, responder), FramedBody.continueResponse());
        }
    }

    private static Message decode(PeerServerContext server, long peer, byte[] array, int offset, int length) throws BadFrameException {
        Message m = PeerMessageCheck.decode(array, offset, length);
        PeerMessageCheck.stream(m, peer, server.peers().get());
        server.metrics().received(peer, FrameReader.HEADER_BYTES + length);
        return m;
    }

    private static void deliver(PeerServerContext server, Message m) {
        if (!server.member().receiver().received(m)) {
            server.metrics().droppedIn();
        }
    }

    /// Passes the messages of one stream to the member.
    ///
    /// @param receipts null if the sender would take a receipt for the end of the connection
    private record Messages(PeerServerContext server, PeerStream stream, PeerResponder responder,
            Receipts.@Nullable Issuer receipts) implements FrameSink {
        @Override
        public void frame(byte[] array, int offset, int length) throws BadFrameException {
            if (!stream.isSuperseded()) {
                deliver(server, decode(server, stream.peer(), array, offset, length));
            }
        }

        @Override
        public void arrived(int bytes, FrameReader frames) {
            stream.arrived(System.nanoTime());
            if (receipts != null) {
                receipts.arrived(bytes);
            }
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

    /// Passes the messages of an [ExpressStream] to the member, but only while the stream that they overtake is flowing. So no heartbeat
    /// follows the end of a dead leader's stream, and a leader whose entries do not arrive is replaced.
    private record Copies(PeerServerContext server, PeerStream overtaken, PeerResponder responder) implements FrameSink {
        @Override
        public void frame(byte[] array, int offset, int length) throws BadFrameException {
            Message m = decode(server, overtaken.peer(), array, offset, length);
            if (!ExpressRules.mayOvertake(m)) {
                throw new BadFrameException(FrameFault.TYPE, m.type() + " is not allowed on the express stream");
            }
            if (overtaken
                    .hasFlowedSince(System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(server.config().limits().link().stallMillis()))) {
                deliver(server, m);
            }
        }

        @Override
        public void end() {
            responder.finish(true);
        }

        @Override
        public void closed() {}
    }
}
