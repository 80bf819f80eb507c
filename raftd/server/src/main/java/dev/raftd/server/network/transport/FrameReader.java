package dev.raftd.server.network.transport;

import dev.raftd.server.network.transport.BadFrameException.FrameFault;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Splits a byte stream into frames. Confined to the connection's event loop.
///
/// The length is validated as soon as its four bytes have arrived. Memory is allocated for received bytes only, not for the announced
/// length.
final class FrameReader {
    static final int HEADER_BYTES = 8;
    /// The length field has three bytes.
    static final int PAYLOAD_BYTES_MAX = (1 << 24) - 1;
    private static final int BUFFER_BYTES = 16 << 10;
    /// A buffer that grew beyond this size for a large frame is released when it is empty.
    private static final int BUFFER_BYTES_KEPT = 256 << 10;

    /// Receives a frame's payload, which is valid only during the call.
    interface Consumer {
        void frame(byte[] array, int offset, int length) throws BadFrameException;
    }

    private final int payloadBytesMax;
    private final CRC32C crc = new CRC32C();
    private byte[] buffer = new byte[BUFFER_BYTES];
    private int start;
    private int end;
    private long frameCount;

    FrameReader(int payloadBytesMax) {
        this.payloadBytesMax = payloadBytesMax;
    }

    /// Whether the stream currently ends in the middle of a frame.
    boolean isMidFrame() {
        return end > start;
    }

    /// What has arrived of the next frame.
    ArrivalTimer.PartialFrame partial() {
        int totalBytes = end - start < Integer.BYTES ? 0 : HEADER_BYTES + (intAt(start) & PAYLOAD_BYTES_MAX);
        return new ArrivalTimer.PartialFrame(frameCount, end - start, totalBytes);
    }

    void feed(ByteBuf in, Consumer consumer) throws BadFrameException {
        while (in.isReadable()) {
            append(in);
            drain(consumer);
        }
    }

    /// Copies at most 64 KiB at a time, so that the buffer does not grow far beyond the size of one frame.
    private void append(ByteBuf in) {
        int count = Math.min(in.readableBytes(), 64 << 10);
        if (buffer.length - end < count) {
            makeRoom(count);
        }
        in.readBytes(buffer, end, count);
        end += count;
    }

    private void makeRoom(int count) {
        int used = end - start;
        int needed = used + count;
        byte[] to = needed <= buffer.length ? buffer : new byte[Math.max(needed, buffer.length * 2)];
        System.arraycopy(buffer, start, to, 0, used);
        buffer = to;
        start = 0;
        end = used;
    }

    private void drain(Consumer consumer) throws BadFrameException {
        while (end - start >= 4) {
            int length = length();
            if (end - start - HEADER_BYTES < length) {
                return;
            }
            int payload = start + HEADER_BYTES;
            verifyChecksum(intAt(start + 4), payload, length);
            start = payload + length;
            frameCount++;
            consumer.frame(buffer, payload, length);
        }
        if (start == end) {
            reset();
        }
    }

    /// The length has a check byte of its own. With only the payload's checksum, a corrupted length would only be detected after that many
    /// bytes had arrived, which may never happen.
    private int length() throws BadFrameException {
        int word = intAt(start);
        int length = word & PAYLOAD_BYTES_MAX;
        if (length == 0 || length > payloadBytesMax || word != lengthWord(length)) {
            throw new BadFrameException(FrameFault.LENGTH,
                    "the frame length " + length + " is corrupt or exceeds the limit of " + payloadBytesMax + " bytes");
        }
        return length;
    }

    /// The length preceded by a check byte that changes whenever any other byte does.
    static int lengthWord(int length) {
        return ((length ^ length >> 8 ^ length >> 16 ^ 0xa5) & 0xff) << 24 | length;
    }

    private void verifyChecksum(int expected, int offset, int length) throws BadFrameException {
        crc.reset();
        crc.update(buffer, offset, length);
        if ((int) crc.getValue() != expected) {
            throw new BadFrameException(FrameFault.CHECKSUM, "a frame of " + length + " bytes has a wrong checksum");
        }
    }

    private void reset() {
        start = 0;
        end = 0;
        if (buffer.length > BUFFER_BYTES_KEPT) {
            buffer = Arrays.copyOf(buffer, BUFFER_BYTES);
        }
    }

    private int intAt(int offset) {
        return buffer[offset] << 24 | (buffer[offset + 1] & 0xff) << 16 | (buffer[offset + 2] & 0xff) << 8 | buffer[offset + 3] & 0xff;
    }
}
