package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.network.net.ReadProgress;
import io.netty.buffer.DefaultByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ResponseOutputTest {
    private static final int LIMIT_MILLIS = 30_000;

    /// A client that reads only when the test calls [#read].
    private static final class SlowChannel extends EmbeddedChannel {
        private int readBytes;

        SlowChannel() {
            super(new ChannelInboundHandlerAdapter());
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer buffer) {
            if (readBytes > 0) {
                buffer.progress(readBytes);
                readBytes = 0;
            }
        }

        void read(int bytes) {
            readBytes = bytes;
            flush();
        }
    }

    private final SlowChannel channel = new SlowChannel();
    private final ResponseOutput output = new ResponseOutput(channel.pipeline().firstContext(), new ReadProgress());
    private final long start = System.nanoTime();

    private boolean isStuckAfter(int seconds) {
        return output.isStuck(start + TimeUnit.SECONDS.toNanos(seconds), LIMIT_MILLIS);
    }

    @Test
    void aSlowClientIsNotStuck() {
        output.write(new DefaultByteBufHolder(Unpooled.wrappedBuffer(new byte[10 << 20])));
        for (int seconds = 20; seconds <= 400; seconds += 20) {
            channel.read(200_000);
            assertThat(isStuckAfter(seconds)).isFalse();
        }
        assertThat(isStuckAfter(429)).isFalse();
        assertThat(isStuckAfter(431)).isTrue();
    }

    @Test
    void aClientThatReadsByteByByteIsStuck() {
        output.write(new DefaultByteBufHolder(Unpooled.wrappedBuffer(new byte[10 << 20])));
        for (int seconds = 5; seconds <= 25; seconds += 5) {
            channel.read(1);
            assertThat(isStuckAfter(seconds)).isFalse();
        }
        channel.read(1);
        assertThat(isStuckAfter(31)).isTrue();
    }

    @Test
    void aClientThatReadsATinyPartOfALargeResponseIsStuck() {
        output.write(new DefaultByteBufHolder(Unpooled.wrappedBuffer(new byte[10 << 20])));
        channel.read(8_000);
        assertThat(isStuckAfter(20)).isFalse();
        channel.read(8_000);
        assertThat(isStuckAfter(31)).isTrue();
    }
}
