package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class ClientConnectionTest extends ServerTest {
    /// A client that has not begun to read its responses.
    private static final class UnreadChannel extends EmbeddedChannel {
        @Override
        protected void doWrite(ChannelOutboundBuffer buffer) {}
    }

    /// Unread input would turn the close into a reset, which can destroy the responses.
    @Test
    void aPausedConnectionDiscardsItsInputOnceItIsClosing() {
        UnreadChannel channel = new UnreadChannel();
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(1, 1));
        server.serve(channel);
        channel.pipeline().fireChannelActive();
        ClientConnection connection = channel.pipeline().get(ClientConnection.class);
        connection.out().write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
        channel.writeInbound(Unpooled.copiedBuffer(RawClient.request("GET /health", ""), StandardCharsets.UTF_8));
        assertThat(channel.config().isAutoRead()).as("reads while a response is unsent").isFalse();

        connection.drain();
        assertThat(channel.isOpen()).isTrue();
        assertThat(channel.config().isAutoRead()).as("reads while it is closing").isTrue();
        channel.close();
    }
}
