package dev.raftd.server.network.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.network.tls.TestPki;
import dev.raftd.server.network.tls.TlsSettings;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Holds back the engine's tasks, so that a request always arrives before its sender's certificate has been checked.
final class BoundedSslHandlerTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel member = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
        // stays open, like a socket with LingeringClose
        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {}
    });

    @AfterEach
    void close() {
        client.releaseOutbound();
        member.releaseInbound();
        member.releaseOutbound();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readingResumesWhetherTheClientIsAcceptedOrRejected(boolean hasCertificate, @TempDir Path dir) throws Exception {
        TestPki pki = new TestPki(dir, "ca");
        TlsSettings.KeyFiles files = pki.write("server", pki.member("server", "127.0.0.1"));
        PortTls tls = new PortTls(TestPki.settings(TlsSettings.TlsPort.CLIENT, files, pki.verification()));
        BoundedSslHandler handler = new BoundedSslHandler(tls.accept("127.0.0.1", null).engine(), tasks::add, () -> {});
        handler.setHandshakeTimeoutMillis(0);
        member.pipeline().addLast(handler, handler.output());
        SSLEngine engine = pki.context(hasCertificate ? pki.member("alice") : null).createSSLEngine();
        engine.setUseClientMode(true);
        SslHandler clientHandler = new SslHandler(engine);
        clientHandler.setHandshakeTimeoutMillis(0);
        client.pipeline().addLast(clientHandler);

        deliver(client, member);
        runTasks();
        deliver(member, client);
        client.writeOutbound(Unpooled.wrappedBuffer(new byte[2 * BoundedSslHandler.USUAL_BYTES]));
        deliver(client, member);
        assertThat(member.config().isAutoRead()).as("reads during the check").isFalse();

        runTasks();
        assertThat(handler.handshakeFuture().isDone()).isTrue();
        assertThat(handler.handshakeFuture().isSuccess()).isEqualTo(hasCertificate);
        assertThat(member.isOpen()).isTrue();
        assertThat(member.config().isAutoRead()).as("reads after the check").isTrue();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
            member.runPendingTasks();
        }
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.<Object>readOutbound());
        }
    }
}
