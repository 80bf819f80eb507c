package dev.raftd.server.network.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Tells the sender of a stream how much of it has arrived. Kernels and proxies buffer megabytes, so a successful write says nothing.
///
/// The receiver sends one interim response for every [ExpressRules#BEHIND_BYTES] of frames, also in the middle of a frame.
final class Receipts {
    private static final byte[] RESPONSE = "HTTP/1.1 102 Processing\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private Receipts() {}

    /// The receiver's side. Confined to the connection's event loop.
    static final class Issuer {
        private final Channel channel;
        private long unconfirmedBytes;

        Issuer(Channel channel) {
            this.channel = channel;
        }

        void arrived(int bytes) {
            boolean wasDue = isDue();
            unconfirmedBytes += bytes;
            if (!wasDue && isDue()) {
                // one write for everything that the event loop reads in this turn
                channel.eventLoop().execute(this::issue);
            }
        }

        private boolean isDue() {
            return unconfirmedBytes >= ExpressRules.BEHIND_BYTES;
        }

        private void issue() {
            // the receipts for a sender that does not read them would fill the memory
            if (!channel.isWritable()) {
                channel.close();
                return;
            }
            for (; isDue(); unconfirmedBytes -= ExpressRules.BEHIND_BYTES) {
                channel.write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.PROCESSING, Unpooled.EMPTY_BUFFER));
            }
            channel.flush();
        }
    }

    /// The sender's side. One thread reads; any thread may call [#confirmedBytes].
    static final class Reader {
        private volatile long readBytes;

        /// Returns false if the input is anything but receipts.
        boolean read(ByteBuffer input) {
            long count = readBytes;
            while (input.hasRemaining()) {
                if (input.get() != RESPONSE[(int) (count++ % RESPONSE.length)]) {
                    return false;
                }
            }
            readBytes = count;
            return true;
        }

        long confirmedBytes() {
            return readBytes / RESPONSE.length * ExpressRules.BEHIND_BYTES;
        }
    }
}
