package dev.raftd.server.protocol.grpc;

import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.network.net.BodyBuffer;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// Splits the data of a call into messages: a compression flag, four bytes of length, and the payload. A message may span several
/// frames. Confined to the event loop.
final class GrpcMessageReader {
    private static final int PREFIX_BYTES = 5;

    private final int messageBytesMax;
    private final Budget permits;
    private final byte[] prefix = new byte[PREFIX_BYTES];
    private int prefixBytes;
    private int messageBytes;
    private boolean usesGzip;
    /// A message that has not arrived completely.
    private @Nullable BodyBuffer partialMessage;

    /// @param permits the limit on the bytes of incomplete messages, shared by all calls
    GrpcMessageReader(int messageBytesMax, Budget permits) {
        this.messageBytesMax = messageBytesMax;
        this.permits = permits;
    }

    /// Consumes bytes until a message is complete or none are left.
    ///
    /// @return the payload for [#decode], null if more bytes are needed
    byte @Nullable [] read(ByteBuf in) throws GrpcException {
        if (prefixBytes < PREFIX_BYTES && !readPrefix(in)) {
            return null;
        }
        byte[] message;
        if (partialMessage == null && in.readableBytes() >= messageBytes) {
            message = new byte[messageBytes];
            in.readBytes(message);
        } else {
            message = readPart(in);
        }
        if (message == null) {
            return null;
        }
        prefixBytes = 0;
        return message;
    }

    /// The message in the last payload.
    byte[] decode(byte[] payload) throws GrpcException {
        return prefix[0] == 0 ? payload : decompress(payload);
    }

    /// The size of the incomplete message; 0 if there is none, or it is not known yet.
    int expectedBytes() {
        return prefixBytes == PREFIX_BYTES ? messageBytes : 0;
    }

    int missingBytes() {
        return expectedBytes() - (partialMessage == null ? 0 : partialMessage.size());
    }

    /// Accepts compressed messages from now on.
    void useGzip() {
        usesGzip = true;
    }

    private byte[] decompress(byte[] compressed) throws GrpcException {
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            byte[] message = in.readNBytes(messageBytesMax + 1);
            if (message.length > messageBytesMax) {
                throw new GrpcException(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED,
                        "grpc: received message after decompression larger than max " + messageBytesMax);
            }
            return message;
        } catch (IOException e) {
            throw new GrpcException(GrpcStatus.GrpcCode.INTERNAL, "grpc: failed to decompress the received message: " + e.getMessage());
        }
    }

    private boolean readPrefix(ByteBuf in) throws GrpcException {
        int n = Math.min(in.readableBytes(), PREFIX_BYTES - prefixBytes);
        in.readBytes(prefix, prefixBytes, n);
        prefixBytes += n;
        if (prefixBytes < PREFIX_BYTES) {
            return false;
        }
        if (prefix[0] != 0 && !(prefix[0] == 1 && usesGzip)) {
            throw new GrpcException(GrpcStatus.GrpcCode.INTERNAL, prefix[0] == 1
                    ? "grpc: compressed flag set with identity or empty encoding"
                    : "grpc: received unexpected payload format " + (prefix[0] & 0xFF));
        }
        long size = (prefix[1] & 0xFFL) << 24 | (prefix[2] & 0xFFL) << 16 | (prefix[3] & 0xFFL) << 8 | prefix[4] & 0xFFL;
        if (size > messageBytesMax) {
            throw new GrpcException(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + size + " vs. " + messageBytesMax + ")");
        }
        messageBytes = (int) size;
        return true;
    }

    private byte @Nullable [] readPart(ByteBuf in) throws GrpcException {
        BodyBuffer buffer = partialMessage == null ? new BodyBuffer(permits) : partialMessage;
        partialMessage = buffer;
        if (!buffer.append(in.readSlice(Math.min(in.readableBytes(), messageBytes - buffer.size())))) {
            throw new GrpcException(GrpcStatus.TOO_MANY_REQUESTS);
        }
        if (buffer.size() < messageBytes) {
            return null;
        }
        partialMessage = null;
        return buffer.take();
    }

    /// Whether the data ends in the middle of a message.
    boolean isIncomplete() {
        return prefixBytes > 0;
    }

    /// Frees the memory of an incomplete message.
    void close() {
        if (partialMessage != null) {
            partialMessage.clear();
            partialMessage = null;
        }
    }
}
