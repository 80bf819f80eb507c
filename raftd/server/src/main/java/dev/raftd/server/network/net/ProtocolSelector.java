package dev.raftd.server.network.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/// Recognises a protocol by the fixed first bytes of a connection, which are not a valid HTTP/1.1 request. Other connections continue with
/// the handlers after this one.
public final class ProtocolSelector extends ByteToMessageDecoder {
    private static final byte[] HTTP2_PREFACE = "PRI * HTTP/2.0".getBytes(StandardCharsets.US_ASCII);

    private final byte[] preface;
    private final boolean skipsPreface;
    private final Consumer<ChannelHandlerContext> switchProtocol;

    private ProtocolSelector(byte[] preface, boolean skipsPreface, Consumer<ChannelHandlerContext> switchProtocol) {
        this.preface = preface;
        this.skipsPreface = skipsPreface;
        this.switchProtocol = switchProtocol;
    }

    /// @param switchToHttp2 reconfigures the pipeline after this handler for HTTP/2
    public static ProtocolSelector http2(Consumer<ChannelHandlerContext> switchToHttp2) {
        return new ProtocolSelector(HTTP2_PREFACE, false, switchToHttp2);
    }

    /// @param switchProtocol reconfigures the pipeline after this handler for the bytes that follow the line
    public static ProtocolSelector afterLine(byte[] line, Consumer<ChannelHandlerContext> switchProtocol) {
        return new ProtocolSelector(line, true, switchProtocol);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        int n = Math.min(in.readableBytes(), preface.length);
        for (int i = 0; i < n; i++) {
            if (in.getByte(in.readerIndex() + i) != preface[i]) {
                ctx.pipeline().remove(this);
                return;
            }
        }
        if (n == preface.length) {
            in.skipBytes(skipsPreface ? n : 0);
            switchProtocol.accept(ctx);
            ctx.pipeline().remove(this);
        }
    }
}
