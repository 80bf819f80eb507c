package dev.raftd.server.protocol.grpc;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/// Makes gRPC calls with small messages to raftd's own server, one at a time. The build trains the AOT cache with it.
/// Its frames resemble those of Go's client, so that the profiles in the cache fit. Confined to one thread.
@NullMarked
public final class SequentialCalls {
    private static final int PREFIX_BYTES = 5;
    private static final int TABLE_SIZE_HINT = 64;
    private static final int HUFFMAN_BYTES_MIN = 0;
    private static final int TIMEOUT_MICROS = 60_000_000;

    private final DataInputStream in;
    private final DataOutputStream out;
    private final Http2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, false,
            TABLE_SIZE_HINT, HUFFMAN_BYTES_MIN);
    private int stream = -1;
    private int unconfirmedBytes;
    private boolean isPingUnanswered = true;

    public SequentialCalls(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
        write(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
        write(Http2FrameTypes.PING, 0, 0, new byte[Long.BYTES]);
    }

    /// Returns the encoded response.
    public byte[] call(String path, MessageLite request) throws IOException {
        return start(path, request, Http2Flags.END_STREAM);
    }

    /// Waits for the first response of a stream, and discards the later ones. The result cancels the stream.
    public Closeable open(String path, MessageLite request) throws IOException {
        start(path, request, 0);
        int opened = stream;
        return () -> write(Http2FrameTypes.RST_STREAM, 0, opened, bytes((int) Http2Error.CANCEL.code()));
    }

    private byte[] start(String path, MessageLite request, int flags) throws IOException {
        stream += 2;
        byte[] message = request.toByteArray();
        write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, headers(path));
        write(Http2FrameTypes.DATA, flags, stream,
                ByteBuffer.allocate(PREFIX_BYTES + message.length).put((byte) 0).putInt(message.length).put(message).array());
        return response(path);
    }

    private byte[] headers(String path) throws IOException {
        ByteBuf block = Unpooled.buffer();
        try {
            encoder.encodeHeaders(stream, new DefaultHttp2Headers().method("POST").scheme("http").path(path).authority("localhost")
                    .add("content-type", "application/grpc").add("te", "trailers").add("user-agent", "raftd")
                    .add("grpc-timeout", TIMEOUT_MICROS - stream + "u"),
                    block);
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
        return ByteBufUtil.getBytes(block);
    }

    private byte[] response(String path) throws IOException {
        while (true) {
            out.flush();
            int lengthAndType = in.readInt();
            byte type = (byte) lengthAndType;
            Http2Flags flags = new Http2Flags(in.readByte());
            int id = in.readInt();
            boolean isCurrent = id == stream;
            byte[] payload = new byte[lengthAndType >>> Byte.SIZE];
            in.readFully(payload);
            if (type == Http2FrameTypes.DATA && payload.length > 0) {
                confirm(id, payload.length);
            }
            if (type == Http2FrameTypes.PING && flags.ack()) {
                isPingUnanswered = false;
            } else if (type == Http2FrameTypes.SETTINGS && !flags.ack()) {
                write(type, Http2Flags.ACK, 0, new byte[0]);
            } else if (isCurrent && type == Http2FrameTypes.DATA) {
                return Arrays.copyOfRange(payload, PREFIX_BYTES, payload.length);
            } else if (isCurrent && (type == Http2FrameTypes.RST_STREAM || flags.endOfStream())) {
                throw new IOException(path + " failed");
            }
        }
    }

    /// Go's client measures the bandwidth with a ping whenever data arrives.
    private void confirm(int id, int dataBytes) throws IOException {
        if (id != stream) {
            write(Http2FrameTypes.WINDOW_UPDATE, 0, id, bytes(dataBytes));
        }
        unconfirmedBytes += dataBytes;
        if (!isPingUnanswered || unconfirmedBytes > Http2CodecUtil.DEFAULT_WINDOW_SIZE / 4) {
            write(Http2FrameTypes.WINDOW_UPDATE, 0, 0, bytes(unconfirmedBytes));
            write(Http2FrameTypes.PING, 0, 0, new byte[Long.BYTES]);
            unconfirmedBytes = 0;
            isPingUnanswered = true;
        }
    }

    private void write(byte type, int flags, int id, byte[] payload) throws IOException {
        out.writeInt(payload.length << Byte.SIZE | type);
        out.write(flags);
        out.writeInt(id);
        out.write(payload);
    }

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
