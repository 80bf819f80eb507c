package dev.raftd.server.network.transport;

import com.google.protobuf.CodedOutputStream;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import okio.BufferedSink;

/// Writes frames to a connection without flushing. Not thread-safe.
final class FrameWriter {
    private static final int SCRATCH_BYTES = 16 << 10;
    private static final int SCRATCH_BYTES_KEPT = 256 << 10;

    private final CRC32C crc = new CRC32C();
    private byte[] scratch = new byte[SCRATCH_BYTES];

    /// @return the number of bytes written
    int message(Message m, BufferedSink sink) throws IOException {
        int length = Codec.sizeOf(m);
        ByteBuffer frame = ByteBuffer.wrap(scratch(FrameReader.HEADER_BYTES + length));
        message(m, length, frame);
        return sink.write(frame.flip());
    }

    /// Appends a message's frame to an array-backed buffer.
    ///
    /// @param length the size of the encoded message
    void message(Message m, int length, ByteBuffer to) throws IOException {
        CodedOutputStream out = CodedOutputStream.newInstance(to.array(), to.position() + FrameReader.HEADER_BYTES, length);
        Codec.write(m, out);
        out.checkNoSpaceLeft();
        addHeader(to, length);
    }

    /// Writes the header of a frame whose payload fills the rest of the array.
    void completeFrame(byte[] frame) {
        addHeader(ByteBuffer.wrap(frame), frame.length - FrameReader.HEADER_BYTES);
    }

    /// Writes the header at the buffer's position, and skips the payload that follows it.
    private void addHeader(ByteBuffer frame, int length) {
        int payload = frame.position() + FrameReader.HEADER_BYTES;
        crc.reset();
        crc.update(frame.array(), payload, length);
        frame.putInt(FrameReader.lengthWord(length)).putInt((int) crc.getValue()).position(payload + length);
    }

    private byte[] scratch(int bytes) {
        if (bytes > SCRATCH_BYTES_KEPT) {
            return new byte[bytes];
        }
        if (bytes > scratch.length) {
            scratch = new byte[Math.min(SCRATCH_BYTES_KEPT, Integer.highestOneBit(bytes) << 1)];
        }
        return scratch;
    }
}
