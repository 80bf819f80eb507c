package dev.raftd.server.network.transport;

import dev.raftd.server.network.transport.ActiveStreams.PeerStream;
import dev.raftd.server.network.transport.PartialSnapshots.Partial;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Agrees with the sender of a snapshot on where the transfer starts, and then passes it to a [SnapshotReceiver]. Called on the event loop.
final class SnapshotHandler {
    /// Which snapshot a request sends, and from which offset.
    private record SnapshotOffset(SnapshotName name, long offset) {
        private static final Pattern OFFSET = Pattern.compile("\\d{1,18}");

        static @Nullable SnapshotOffset of(HttpHeaders headers) {
            SnapshotName name = SnapshotName.of(headers.get(PeerPaths.SNAPSHOT_NAME));
            String offset = headers.get(PeerPaths.OFFSET, "");
            return name == null || !OFFSET.matcher(offset).matches() ? null : new SnapshotOffset(name, Long.parseLong(offset));
        }
    }

    /// The part of a snapshot that was received before.
    private record ExistingPart(@Nullable Partial partial) {
        long bytes() {
            return partial == null ? 0 : partial.receivedBytes();
        }
    }

    private final PeerServerContext server;
    private final HandshakeAcceptor handshakes;

    SnapshotHandler(PeerServerContext server, HandshakeAcceptor handshakes) {
        this.server = server;
        this.handshakes = handshakes;
    }

    BodyReader open(HttpRequest request, PeerResponder responder) {
        Handshake h = handshakes.parse(request, responder);
        if (h == null) {
            return BodyReader.NONE;
        }
        SnapshotOffset offset = SnapshotOffset.of(request.headers());
        if (offset == null) {
            HandshakeAcceptor.refuseMalformed(responder);
            return BodyReader.NONE;
        }
        FramedBody body = new FramedBody(server, responder);
        handshakes.admit(h, request, responder, () -> accept(h, offset, body, responder));
        return body;
    }

    private void accept(Handshake h, SnapshotOffset offset, FramedBody body, PeerResponder responder) {
        SnapshotName name = offset.name();
        if (name.sizeBytes() > server.config().limits().snapshots().bytesMax()) {
            responder.refuse(PeerRejection.TOO_LARGE, "a snapshot of " + name.sizeBytes() + " bytes exceeds the limit");
            return;
        }
        PeerStream stream = handshakes.activate(h, server.streams().snapshots(), responder);
        if (stream == null) {
            return;
        }
        PartialSnapshots partials = server.streams().partials();
        handshakes.runBlocking(responder, () -> new ExistingPart(partials.claim(name)),
                existing -> resume(stream, offset, existing, body, responder),
                claimed -> Thread.ofVirtual().start(() -> partials.releaseUnchanged(name, claimed.partial())));
    }

    private void resume(PeerStream stream, SnapshotOffset offset, ExistingPart existing, FramedBody body, PeerResponder responder) {
        if (offset.offset() == existing.bytes()) {
            SnapshotReceiver receiver = new SnapshotReceiver(server, stream, responder.channel(), offset.name(), existing.partial(),
                    responder::finish);
            body.accept(stream, receiver, FramedBody.continueResponse());
            return;
        }
        Thread.ofVirtual().start(() -> {
            server.streams().partials().releaseUnchanged(offset.name(), existing.partial());
            responder.channel().eventLoop().execute(() -> requestOffset(existing.bytes(), responder));
        });
    }

    private static void requestOffset(long offset, PeerResponder responder) {
        if (responder.isDone()) {
            return;
        }
        FullHttpResponse response = PeerResponses.problem(PeerRejection.RESUME, offset + " bytes of the snapshot have been received");
        response.headers().set(PeerPaths.OFFSET, offset);
        responder.respond(response);
    }
}
