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
/// What a client may send unasked must fit into the memory, or its connection could no longer be read. So the windows have HTTP/2's
/// default size, and grow only by a [WindowLoan].
///
/// Netty's controller cannot lend a stream a window once, and stalls streams when the initial window shrinks. This one does not enforce the
/// windows: the budget for incomplete requests limits a client that ignores them.
final class ReceiveWindows implements Http2LocalFlowController {
    static final int BASE_BYTES = 64 << 10;
    private static final int NARROW_BYTES = 2 * RequestIntake.FREE_BYTES;
    private static final int BACKLOG_BYTES = 256 << 10;

    private final Window ofConnection = new Window(Http2CodecUtil.CONNECTION_STREAM_ID);
    private final WindowLoan loan;
    private @Nullable Http2FrameWriter writer;
    private @Nullable ChannelHandlerContext ctx;
    private boolean isNarrow;
    /// The initial window of a stream, as last announced.
    private int streamBytes = BASE_BYTES;

    ReceiveWindows(WindowLoan loan) {
        this.loan = loan;
    }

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

        /// The client has begun a request of this size.
        void expect(int requestBytes) {
            loan.expect(requestBytes);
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
        int windowBytes = Math.max(BASE_BYTES, streamBytes);
        ofConnection.refill(windowBytes - BASE_BYTES, windowBytes / 4);
    }

    /// The settings that the client must receive before the connection's window is refilled; null if there is no change.
    @Nullable
    Http2Settings adaptTo(RequestIntake intake) {
        boolean isCrowded = intake.isCrowded();
        isNarrow = intake.waitingBytes() > (isNarrow || isCrowded ? 0 : BACKLOG_BYTES);
        boolean mayUseLoan = !isNarrow && !isCrowded;
        loan.measure(System.nanoTime());
        if (mayUseLoan) {
            loan.grow();
        }
        int before = streamBytes;
        streamBytes = isNarrow ? NARROW_BYTES : BASE_BYTES + (mayUseLoan ? loan.bytes() : 0);
        return streamBytes == before ? null : new Http2Settings().initialWindowSize(streamBytes);
    }

    WindowLoan loan() {
        return loan;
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
        loan.received(data.readableBytes());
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
        return streamBytes;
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
