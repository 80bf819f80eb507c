package dev.raftd.server.http;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.concurrent.Semaphore;

/// Collects a request's body. Grows with the received data, not with the announced length.
final class BodyBuffer {
    private static final byte[] EMPTY = {};

    private final Semaphore permits;
    private byte[] bytes = EMPTY;
    private int size;

    /// @param permits the buffer limit shared by all connections, one permit per byte
    BodyBuffer(Semaphore permits) {
        this.permits = permits;
    }

    int size() {
        return size;
    }

    /// @return false if the limit is reached
    boolean append(ByteBuf in) {
        int count = in.readableBytes();
        if (!permits.tryAcquire(count)) {
            return false;
        }
        if (size + count > bytes.length) {
            bytes = Arrays.copyOf(bytes, size == 0 ? count : Math.max(size + count, 2 * bytes.length));
        }
        in.readBytes(bytes, size, count);
        size += count;
        return true;
    }

    byte[] take() {
        byte[] body = size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
        clear();
        return body;
    }

    void clear() {
        permits.release(size);
        bytes = EMPTY;
        size = 0;
    }
}
