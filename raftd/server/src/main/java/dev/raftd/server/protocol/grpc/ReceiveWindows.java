package dev.raftd.server.protocol.grpc;

import dev.raftd.server.network.net.RequestIntake;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides how much the client of an HTTP/2 connection may send. Confined to the connection's event loop.
///
/// Clients interleave their requests, so a burst would arrive as thousands of incomplete ones. A stream therefore gets a window for the
/// rest of its request only when [RequestIntake] has room for it. During a backlog, new streams also start with a tiny window. The
/// connection's window is always refilled, so that waiting streams cannot block the others.
///
/// Netty's controller cannot lend a stream a window once, and stalls streams when the initial window shrinks. This one does not enforce the
/// windows: the budget for incomplete requests limits a client that ignores them.
final class ReceiveWindows implements Http2LocalFlowController {
    static final int STREAM_BYTES = 64 << 10;
    private static final int NARROW_BYTES = 2 * RequestIntake.FREE_BYTES;
    /// In addition to HTTP/2's initial window. A client can send this much before it learns of a backlog.
    private static final int CONNECTION_BYTES = 448 << 10;
    private static final int BACKLOG_BYTES = 256 << 10;

    private final Window ofConnection = new Window(Http2CodecUtil.CONNECTION_STREAM_ID);
    private @Nullable Http2FrameWriter writer;
    private @Nullable ChannelHandlerContext ctx;
    private boolean isNarrow;

    /// The window of one stream.
    final class Window {
        private final int id;
        /// By how much the window is below its initial size.
        private long usedBytes;

        private Window(int id) {
            this.id = id;
        }

        void received(int bytes) {
            usedBytes += bytes;
        }

        /// Lets the client send this much in addition to the initial window.
        void open(int extraBytes) {
            if (refill(extraBytes, RequestIntake.FREE_BYTES)) {
                ofConnection.refill(extraBytes, RequestIntake.FREE_BYTES);
            }
        }

        private boolean refill(int extraBytes, int stepBytesMin) {
            long step = Math.min(usedBytes + extraBytes, Integer.MAX_VALUE);
            if (step < stepBytesMin) {
                return false;
            }
            usedBytes -= step;
            ChannelHandlerContext context = Objects.requireNonNull(ctx);
            var _ = Objects.requireNonNull(writer).writeWindowUpdate(context, id, (int) step, context.newPromise());
            return true;
        }
    }

    Window of(Http2Stream stream) {
        return new Window(stream.id());
    }

    void refillConnection() {
        ofConnection.refill(CONNECTION_BYTES, CONNECTION_BYTES / 4);
    }

    /// The settings that the client must receive because a backlog has begun or ended; null if there is no change.
    @Nullable
    Http2Settings adaptTo(long waitingBytes) {
        if (isNarrow ? waitingBytes > 0 : waitingBytes <= BACKLOG_BYTES) {
            return null;
        }
        isNarrow = !isNarrow;
        return new Http2Settings().initialWindowSize(initialWindowSize());
    }

    // Netty's side

    @Override
    public Http2LocalFlowController frameWriter(Http2FrameWriter frameWriter) {
        writer = frameWriter;
        return this;
    }

    @Override
    public void channelHandlerContext(ChannelHandlerContext context) {
        ctx = context;
    }

    @Override
    public void receiveFlowControlledFrame(@Nullable Http2Stream stream, ByteBuf data, int padding, boolean last) {
        ofConnection.received(data.readableBytes() + padding);
    }

    @Override
    public boolean consumeBytes(@Nullable Http2Stream stream, int bytes) {
        return false;
    }

    @Override
    public int unconsumedBytes(Http2Stream stream) {
        return 0;
    }

    @Override
    public int initialWindowSize() {
        return isNarrow ? NARROW_BYTES : STREAM_BYTES;
    }

    @Override
    public int initialWindowSize(Http2Stream stream) {
        return initialWindowSize();
    }

    /// The client has confirmed the settings of [#adaptTo].
    @Override
    public void initialWindowSize(int bytes) {}

    @Override
    public int windowSize(Http2Stream stream) {
        return initialWindowSize();
    }

    @Override
    public void incrementWindowSize(Http2Stream stream, int bytes) {
        throw new UnsupportedOperationException("a stream opens its own window");
    }
}
