package dev.raftd.server.protocol.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.raftd.server.network.net.ReadProgress;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Writes the small responses of many successful calls as one buffer. Netty's encoder would take five buffers, each with a promise, for
/// every response. Confined to the connection's event loop, which reads no frames while a batch exists.
///
///     HEADERS (:status 200, content-type)   DATA (the message)   HEADERS (grpc-status 0), END_STREAM
///
/// The headers neither use nor change HPACK's dynamic table, so Netty's own frames may pass those of a batch.
final class ResponseBatch {
    private static final int PREFIX_BYTES = 5;
    /// Every client accepts a frame of this size.
    private static final int DATA_BYTES_MAX = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
    private static final int FULL_BYTES = 32 << 10;
    /// The client can work on this many responses while the next ones are encoded.
    private static final int FULL_COUNT = 32;
    /// Index 8 of the static table, and a literal value for the name at its index 31 (RFC 7541, 6.1 and 6.2.2).
    private static final byte[] HEAD = "\u0088\u000f\u0010\u0010application/grpc".getBytes(StandardCharsets.ISO_8859_1);
    /// A literal name and value, each after its length.
    private static final byte[] TRAILERS = "\u0000\u000bgrpc-status\u00010".getBytes(StandardCharsets.ISO_8859_1);
    private static final int FRAMING_BYTES = 3 * Http2CodecUtil.FRAME_HEADER_LENGTH + HEAD.length + TRAILERS.length;
    private static final int SCRATCH_BYTES = FULL_BYTES + FRAMING_BYTES + DATA_BYTES_MAX;
    private static final ThreadLocal<byte[]> SCRATCH = ThreadLocal.withInitial(() -> new byte[SCRATCH_BYTES]);

    private final GrpcConnection connection;
    private final Http2RemoteFlowController windows;
    private final Http2Stream connectionStream;
    private final byte[] scratch = SCRATCH.get();
    private final ByteBuffer frames = ByteBuffer.wrap(scratch);
    private List<Http2Stream> streams = new ArrayList<>();

    ResponseBatch(GrpcConnection connection) {
        this.connection = connection;
        windows = connection.encoder().flowController();
        connectionStream = connection.connection().connectionStream();
    }

    /// Adds the whole response of a stream whose request has ended.
    ///
    /// @return false if the response is too large, or must wait for the client; nothing has changed then
    boolean add(Http2Stream stream, MessageLite message) {
        int dataBytes = PREFIX_BYTES + message.getSerializedSize();
        int windowBytes = Math.min(windows.windowSize(stream), windows.windowSize(connectionStream));
        if (dataBytes > Math.min(DATA_BYTES_MAX, windowBytes) || !windows.isWritable(stream)
                || !connection.unreadResponses().add(FRAMING_BYTES + dataBytes)) {
            return false;
        }
        int start = frames.position();
        try {
            encode(stream.id(), message, dataBytes);
        } catch (RuntimeException e) {
            frames.position(start);
            connection.unreadResponses().remove(FRAMING_BYTES + dataBytes);
            throw e;
        }
        streams.add(stream);
        useWindow(dataBytes);
        return true;
    }

    private void encode(int id, MessageLite message, int dataBytes) {
        int size = dataBytes - PREFIX_BYTES;
        frame(HEAD.length, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, id).put(HEAD);
        frame(dataBytes, Http2FrameTypes.DATA, 0, id).put((byte) 0).putInt(size);
        try {
            message.writeTo(CodedOutputStream.newInstance(scratch, frames.position(), size));
        } catch (IOException e) {
            throw new UncheckedIOException("the message exceeds its computed size", e);
        }
        frames.position(frames.position() + size);
        frame(TRAILERS.length, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, id).put(TRAILERS);
    }

    private ByteBuffer frame(int length, byte type, int flags, int id) {
        return frames.putInt((length << Byte.SIZE) | type).put((byte) flags).putInt(id);
    }

    /// The stream's own window ends with the response.
    private void useWindow(int bytes) {
        try {
            windows.incrementWindowSize(connectionStream, -bytes);
        } catch (Http2Exception e) {
            throw new IllegalStateException("only a growing window can overflow", e);
        }
    }

    /// If so, [#write] must be called before the next [#add].
    boolean isFull() {
        return frames.position() >= FULL_BYTES || streams.size() >= FULL_COUNT;
    }

    /// Passes the responses to the channel without flushing it, and closes their streams.
    void write() {
        if (streams.isEmpty()) {
            return;
        }
        int bytes = frames.position();
        ChannelHandlerContext ctx = connection.context();
        ByteBuf buffer = ctx.alloc().directBuffer(bytes).writeBytes(scratch, 0, bytes);
        // writing and closing notify other calls, which may add their responses
        List<Http2Stream> answered = streams;
        streams = new ArrayList<>();
        frames.clear();
        ReadProgress progress = connection.unreadResponses().progress();
        progress.queued(bytes, System.nanoTime());
        ChannelFuture written = ctx.write(buffer).addListener(_ -> {
            progress.sent(bytes, System.nanoTime());
            progress.completed(bytes);
            connection.unreadResponses().remove(bytes);
        });
        // The client may replace a call as soon as it has read that response, so the call must not count towards its limit any longer.
        // The last stream stays open until the buffer is written, because a connection that drains closes with its last stream.
        Http2Stream last = answered.removeLast();
        answered.forEach(Http2Stream::close);
        connection.closeStream(last, written);
    }
}
