package dev.raftd.server.protocol.http;

import dev.raftd.server.base.reply.Uncaught;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.List;
import java.util.function.Predicate;

/// Leaves an HTTP/2 connection unanswered until the member takes gRPC calls. Confined to its event loop.
///
/// A gRPC client uses a connection only once it has the server's settings, so its balancer keeps to the other members. Closing the connection
/// instead would lengthen the client's backoff. Browsers and health checks send their request without waiting, and are served at once.
final class HeldConnection extends ByteToMessageDecoder {
    private static final int PREFACE_BYTES = 24;
    /// A client may send 64 KiB of data before it has the server's settings. Beyond this size, the limits of an ordinary connection take over.
    private static final int BYTES_MAX = 128 << 10;

    private final Predicate<Http2Headers> isCall;
    private final Runnable serve;
    private final DefaultHttp2FrameReader frames = new DefaultHttp2FrameReader(false);
    private int inspectedBytes = PREFACE_BYTES;
    private boolean mustServe;

    /// @param serve adds the handler after this one, which then receives all input
    HeldConnection(Predicate<Http2Headers> isCall, Runnable serve) {
        this.isCall = isCall;
        this.serve = serve;
    }

    /// Serves the connection if it is held. Call it on its event loop.
    static void release(Channel channel) {
        HeldConnection held = channel.pipeline().get(HeldConnection.class);
        if (held != null && channel.isActive()) {
            held.serve.run();
            channel.pipeline().remove(held);
            channel.flush();
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.readableBytes() <= inspectedBytes) {
            return;
        }
        ByteBuf unseen = in.slice().skipBytes(inspectedBytes);
        try {
            frames.readFrame(ctx, unseen, new RequestHeads());
        } catch (Http2Exception e) {
            // the real handler reports the error to the client
            mustServe = true;
        }
        inspectedBytes = unseen.readerIndex();
        if (mustServe || in.readableBytes() > BYTES_MAX) {
            release(ctx.channel());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Uncaught.haltIfBroken(cause);
        ctx.close();
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        frames.close();
    }

    private final class RequestHeads extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(ChannelHandlerContext ctx, int id, Http2Headers headers, int padding, boolean last) {
            mustServe |= !isCall.test(headers);
        }

        @Override
        public void onHeadersRead(ChannelHandlerContext ctx, int id, Http2Headers headers, int dependency, short weight, boolean exclusive,
                int padding, boolean last) {
            onHeadersRead(ctx, id, headers, padding, last);
        }
    }
}
