package dev.raftd.server.protocol.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.EmptyHttp2Headers;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An HTTP/2 client that sends exactly the given frames and never responds to any.
final class RawHttp2Client implements AutoCloseable {
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PUSH_PROMISE = 5;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int CONTINUATION = 9;

    static final int END_STREAM = 1;
    static final int ACK = 1;
    static final int END_HEADERS = 4;
    static final int PADDED = 8;

    private static final int WAIT_MILLIS = 60_000;
    private static final int HEAD_BYTES = 9;
    private static final int STRING_LENGTH_MAX = 127;

    private final Socket socket;
    private final OutputStream out;
    private final DataInputStream in;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private boolean reset;

    /// @param headers empty unless the frame has a complete block of them
    record Frame(int type, int flags, int stream, byte[] payload, Http2Headers headers) {
        /// The error code of a GOAWAY or RST_STREAM frame.
        int errorCode() {
            return ByteBuffer.wrap(payload).getInt(type == GOAWAY ? Integer.BYTES : 0);
        }

        int grpcStatus() {
            return headers.getInt("grpc-status", -1);
        }
    }

    /// Connects and sends the preface.
    ///
    /// @param settings the payload of the first frame
    RawHttp2Client(int port, byte... settings) throws IOException {
        this(new Socket("127.0.0.1", port), settings);
    }

    RawHttp2Client(Socket socket, byte... settings) throws IOException {
        this.socket = socket;
        try {
            decoder.configuration().maxHeaderTableSize(Integer.MAX_VALUE);
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(WAIT_MILLIS);
        out = socket.getOutputStream();
        in = new DataInputStream(socket.getInputStream());
        send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        send(frame(SETTINGS, 0, 0, settings));
    }

    static byte[] frame(int type, int flags, int stream, byte... payload) {
        return frame(payload.length, type, flags, stream, payload);
    }

    /// A frame whose length may be wrong.
    static byte[] frame(int length, int type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(HEAD_BYTES + payload.length).put((byte) (length >> 16)).putShort((short) length).put((byte) type)
                .put((byte) flags).putInt(stream).put(payload).array();
    }

    static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    static byte[] repeat(byte[] part, int times) {
        ByteArrayOutputStream all = new ByteArrayOutputStream(part.length * times);
        for (int i = 0; i < times; i++) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    /// A header block without compression.
    static byte[] block(String... namesAndValues) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < namesAndValues.length; i++) {
            if (i % 2 == 0) {
                all.write(0);
            }
            byte[] text = namesAndValues[i].getBytes(StandardCharsets.ISO_8859_1);
            int length = text.length;
            all.write(Math.min(length, STRING_LENGTH_MAX));
            if (length >= STRING_LENGTH_MAX) {
                length -= STRING_LENGTH_MAX;
                for (; length >= 128; length >>>= 7) {
                    all.write(length & 127 | 128);
                }
                all.write(length);
            }
            all.writeBytes(text);
        }
        return all.toByteArray();
    }

    /// The headers of a gRPC call.
    static byte[] call(String path, String... more) {
        return join(
                block(":method", "POST", ":scheme", "http", ":path", path, ":authority", "localhost", "content-type", "application/grpc",
                        "te", "trailers"),
                block(more));
    }

    /// A gRPC message whose length may be wrong.
    static byte[] message(int compressed, int length, byte... payload) {
        return ByteBuffer.allocate(5 + payload.length).put((byte) compressed).putInt(length).put(payload).array();
    }

    /// Ignores a closed connection, because tests detect it with [#isReset] or when they read.
    RawHttp2Client send(byte[] bytes) throws IOException {
        try {
            out.write(bytes);
        } catch (SocketException e) {
            reset = true;
        }
        return this;
    }

    /// Whether the server closed the connection while this client was sending.
    boolean isReset() {
        return reset;
    }

    private Frame read() throws IOException {
        int lengthAndType = in.readInt();
        int type = lengthAndType & 255;
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        byte[] payload = in.readNBytes(lengthAndType >>> 8);
        try {
            return new Frame(type, flags, stream, payload, type == HEADERS
                    ? decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(payload))
                    : EmptyHttp2Headers.INSTANCE);
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
    }

    /// The next frame that matches, null if the server closes the connection first.
    @Nullable
    Frame await(Predicate<Frame> matches) throws IOException {
        try {
            while (true) {
                Frame frame = read();
                if (matches.test(frame)) {
                    return frame;
                }
            }
        } catch (EOFException | SocketException e) {
            return null;
        }
    }

    @Nullable
    Frame await(int type) throws IOException {
        return await(frame -> frame.type == type);
    }

    /// Waits for the headers that end a call.
    @Nullable
    Frame end(int stream) throws IOException {
        return await(frame -> frame.type == HEADERS && frame.stream == stream && (frame.flags & END_STREAM) != 0);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
