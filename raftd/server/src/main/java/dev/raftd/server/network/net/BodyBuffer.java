package dev.raftd.server.network.net;

import dev.raftd.server.base.memory.Budget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/// Collects received bytes outside the heap. Grows with the received data, not with the announced length.
public final class BodyBuffer {
    private final Budget budget;
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

    /// @param budget the buffer limit shared by all connections
    public BodyBuffer(Budget budget) {
        this.budget = budget;
    }

    public int size() {
        return bytes.writerIndex();
    }

    /// @return false if the limit is reached
    public boolean append(ByteBuf in) {
        int count = in.readableBytes();
        if (count == 0) {
            return true;
        }
        if (!budget.tryAcquire(count)) {
            return false;
        }
        if (size() == 0) {
            bytes = ByteBufAllocator.DEFAULT.directBuffer(count);
        }
        bytes.writeBytes(in);
        return true;
    }

    /// The bytes, to read them in place. They count until [#clear] is called.
    public ByteBuf content() {
        return bytes;
    }

    public byte[] take() {
        byte[] body = ByteBufUtil.getBytes(bytes);
        clear();
        return body;
    }

    public void clear() {
        if (size() > 0) {
            budget.release(size());
            bytes.release();
            bytes = Unpooled.EMPTY_BUFFER;
        }
    }
}
