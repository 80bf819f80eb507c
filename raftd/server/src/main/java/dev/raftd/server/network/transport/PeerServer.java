package dev.raftd.server.network.transport;

import dev.raftd.server.network.net.EventLoops;
import dev.raftd.server.network.net.ListenerTls;
import dev.raftd.server.network.net.Listeners;
import dev.raftd.server.network.net.ProtocolSelector;
import dev.raftd.server.network.net.TlsHandshake;
import dev.raftd.server.replica.host.Transport.MessageReceiver;
import dev.raftd.server.replica.host.Transport.Snapshots;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The peer port: one event loop for all incoming [PeerConnection]s.
final class PeerServer {
    /// Objects shared by the connections of the peer port.
    record PeerServerContext(TransportConfig config, Supplier<PeerUrls> peers, LocalReplica member, PeerMetrics metrics,
            PeerStreams streams, SenderChecks senders) {}

    /// The interfaces through which the port reaches the local member.
    record LocalReplica(MessageReceiver receiver, Snapshots files, ClusterView view) {}

    /// The active streams and transfers.
    record PeerStreams(ActiveStreams messages, ActiveStreams express, ActiveStreams snapshots, PartialSnapshots partials) {}

    /// The objects that check senders and keep track of them.
    ///
    /// @param notices  what members reported about their processes
    /// @param accepted called when a peer has opened its stream of messages
    /// @param heard    called when data arrives from a peer
    /// @param links    returns the link that keeps the evidence about a peer; null if there is none
    record SenderChecks(SenderAdmission admission, PeerNotices notices, LongConsumer accepted, LongConsumer heard,
            LongFunction<@Nullable PeerLink> links) {}

    /// The reason for refusing clear text at an address that needs TLS.
    static final String NEEDS_TLS = "needs_tls";
    private static final int CHUNK_BYTES_MAX = 64 << 10;
    private static final int LINE_BYTES_MAX = 1 << 10;
    private static final int HEADERS_BYTES_MAX = 8 << 10;

    private final PeerServerContext context;
    private final EventLoopGroup loop;
    private final PeerAdmission admission;
    private final PeerRoutes routes;
    /// The connections that the client port serves. They run on [#loop], which may end without closing them.
    private final ChannelGroup forwardedChannels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private volatile ForwardedConnections forwarded = ForwardedConnections.NONE;
    private final Listeners listeners;

    PeerServer(PeerServerContext context) {
        this.context = context;
        admission = new PeerAdmission(context.config().limits());
        routes = new PeerRoutes(context);
        loop = EventLoops.create("peer-port", 1);
        listeners = new Listeners(loop, refusal(NEEDS_TLS));
    }

    /// Serves forwarded requests. Call it before [#listen].
    void serve(ForwardedConnections connections) {
        forwarded = connections;
    }

    /// See [SecurablePort#bind].
    int listen(String host, int port, @Nullable ListenerTls tls) throws IOException {
        int bound = listeners.bind(host, port, listeners.secured(tls, this::initChannel));
        listeners.accept();
        return bound;
    }

    /// The response to a peer that uses the wrong scheme, from which it can tell that.
    static byte[] refusal(String reason) {
        return ("HTTP/1.1 400 Bad Request\r\n" + PeerPaths.REFUSAL + ": " + reason + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    void close() {
        listeners.close();
        admission.all().forEach(Channel::close);
        forwardedChannels.close();
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /// Parses HTTP/1.1 strictly, so that line endings, header names and body lengths are unambiguous.
    private static HttpDecoderConfig decoderConfig() {
        return new HttpDecoderConfig().setMaxInitialLineLength(LINE_BYTES_MAX)
                .setMaxHeaderSize(HEADERS_BYTES_MAX)
                .setMaxChunkSize(CHUNK_BYTES_MAX)
                .setStrictLineParsing(true)
                .setUseRfc9112TransferEncoding(true);
    }

    private void initChannel(Channel channel) {
        HttpRequestDecoder decoder = new HttpRequestDecoder(decoderConfig());
        HttpResponseEncoder encoder = new HttpResponseEncoder();
        PeerConnection connection = new PeerConnection(channel, routes, admission, context.metrics(),
                context.config().limits().admission().handshakeTimeoutMillis());
        channel.pipeline().addLast(ProtocolSelector.afterLine(new byte[]{TlsHandshake.FIRST_BYTE},
                ctx -> ctx.writeAndFlush(Unpooled.wrappedBuffer(refusal("no_tls"))).addListener(ChannelFutureListener.CLOSE)));
        channel.pipeline().addLast(ProtocolSelector.afterLine(ForwardingSocket.FIRST_LINE, ctx -> {
            ctx.pipeline().remove(connection);
            ctx.pipeline().remove(encoder);
            ctx.pipeline().remove(decoder);
            forwardedChannels.add(channel);
            forwarded.serve(channel);
            ctx.fireChannelActive();
        }), decoder, encoder, connection);
    }
}
