package dev.raftd.server.transport;

import dev.raftd.api.NoDelaySocketFactory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/// Creates connections on which a follower forwards client requests to the leader's peer port. Such a connection starts with a
/// fixed line; afterwards, the leader serves it like a client connection.
///
/// The peer port is used because other members may not be able to reach the leader's client URL, for example `http://0.0.0.0:2379` in a
/// container. Thread-safe.
public final class ForwardingSockets extends NoDelaySocketFactory {
    /// Not a valid HTTP request, so no web page can send it.
    private static final byte[] FIRST_LINE = "raftd forwarded requests\r\n".getBytes(StandardCharsets.US_ASCII);

    @Override
    public Socket createSocket() throws IOException {
        Socket socket = new ForwardingSocket();
        socket.setTcpNoDelay(true);
        return socket;
    }

    private static final class ForwardingSocket extends Socket {
        @Override
        public void connect(SocketAddress address, int timeoutMillis) throws IOException {
            super.connect(address, timeoutMillis);
            getOutputStream().write(FIRST_LINE);
        }
    }

    /// Recognises connections with forwarded requests on the peer port. Confined to the connection's event loop.
    static final class ForwardingDetector extends ByteToMessageDecoder {
        private final Consumer<ChannelHandlerContext> onForwarded;

        /// @param onForwarded replaces the handlers after this one
        ForwardingDetector(Consumer<ChannelHandlerContext> onForwarded) {
            this.onForwarded = onForwarded;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            int count = Math.min(in.readableBytes(), FIRST_LINE.length);
            for (int i = 0; i < count; i++) {
                if (in.getByte(in.readerIndex() + i) != FIRST_LINE[i]) {
                    ctx.pipeline().remove(this);
                    return;
                }
            }
            if (count == FIRST_LINE.length) {
                in.skipBytes(count);
                onForwarded.accept(ctx);
                ctx.pipeline().remove(this);
            }
        }
    }
}
