package dev.raftd.server.network.transport;

import dev.raftd.server.network.transport.ActiveStreams.PeerStream;
import dev.raftd.server.network.transport.BadFrameException.FrameFault;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import org.jspecify.annotations.Nullable;

/// The body of a stream or snapshot, which it splits into frames. The sender must send nothing before [#accept] has answered its
/// handshake. Confined to the connection's event loop.
final class FramedBody implements BodyReader {
    /// Receives the frames of one connection. It ignores those that arrive after its stream was superseded.
    interface FrameSink extends FrameReader.Consumer {
        /// Called after the frames of a chunk of this size. The reader may hold a part of the next frame.
        default void arrived(int bytes, FrameReader frames) {}

        /// The body has ended after a whole frame.
        void end() throws BadFrameException;

        /// The body is invalid, and the connection will be closed.
        default void abort() {}

        /// See [BodyReader#closed].
        void closed();
    }

    private record Accepted(PeerStream stream, FrameReader frames, FrameSink sink) {}

    private final PeerServerContext server;
    private final PeerResponder responder;
    /// Null while the handshake is checked.
    private @Nullable Accepted accepted;
    private boolean hasEarlyFrame;

    FramedBody(PeerServerContext server, PeerResponder responder) {
        this.server = server;
        this.responder = responder;
    }

    /// The response that lets the sender start.
    static FullHttpResponse continueResponse() {
        return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER);
    }

    /// Answers the handshake, and passes all frames to the sink.
    ///
    /// @param response a [#continueResponse]
    void accept(PeerStream stream, FrameSink sink, FullHttpResponse response) {
        accepted = new Accepted(stream, new FrameReader(server.config().limits().frameBytesMax()), sink);
        if (hasEarlyFrame) {
            responder.refuse(PeerRejection.MALFORMED, "a frame arrived before the handshake was answered");
        } else {
            responder.channel().writeAndFlush(response);
        }
    }

    @Override
    public void read(HttpObject input) {
        if (input.decoderResult().isFailure()) {
            closeOnBadFrame(new BadFrameException(FrameFault.TRUNCATED, "the request has invalid chunks"));
        } else if (input instanceof HttpContent content) {
            if (accepted == null) {
                hasEarlyFrame = true;
            } else if (!accepted.stream().isSuperseded()) {
                feed(accepted, content);
            }
        }
    }

    private void feed(Accepted to, HttpContent content) {
        ByteBuf bytes = content.content();
        int count = bytes.readableBytes();
        if (count > 0) {
            server.senders().heard().accept(to.stream().peer());
        }
        try {
            to.frames().feed(bytes, to.sink());
            to.sink().arrived(count, to.frames());
            if (content instanceof LastHttpContent) {
                if (to.frames().isMidFrame()) {
                    throw new BadFrameException(FrameFault.TRUNCATED, "the stream ends in the middle of a frame");
                }
                to.sink().end();
            }
        } catch (BadFrameException e) {
            closeOnBadFrame(e);
        }
    }

    private void closeOnBadFrame(BadFrameException e) {
        server.metrics().badFrame(e, responder.channel().remoteAddress());
        if (accepted != null) {
            accepted.sink().abort();
        }
        responder.close();
    }

    @Override
    public void closed() {
        if (accepted != null) {
            accepted.sink().closed();
        }
    }
}
