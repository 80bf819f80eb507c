package dev.raftd.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/// Distinguishes HTTP/2 from HTTP/1.1 by the first bytes of a connection: HTTP/2 starts with a fixed preface that is not a valid HTTP/1.1
/// request.
final class ProtocolSelector extends ByteToMessageDecoder {
    private static final byte[] HTTP2_PREFACE = "PRI * HTTP/2.0".getBytes(StandardCharsets.US_ASCII);

    private final Consumer<ChannelHandlerContext> switchToHttp2;

    /// @param switchToHttp2 reconfigures the pipeline after this handler for HTTP/2
    ProtocolSelector(Consumer<ChannelHandlerContext> switchToHttp2) {
        this.switchToHttp2 = switchToHttp2;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        int n = Math.min(in.readableBytes(), HTTP2_PREFACE.length);
        for (int i = 0; i < n; i++) {
            if (in.getByte(in.readerIndex() + i) != HTTP2_PREFACE[i]) {
                ctx.pipeline().remove(this);
                return;
            }
        }
        if (n == HTTP2_PREFACE.length) {
            switchToHttp2.accept(ctx);
            ctx.pipeline().remove(this);
        }
    }
}
