package dev.raftd.server.transport;

import dev.raftd.server.incarnation.KnownPeers;
import dev.raftd.server.replica.Transport.MessageReceiver;
import dev.raftd.server.replica.Transport.Snapshots;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// The peer port: one event loop for all incoming [PeerConnection]s.
final class PeerServer {
    /// Objects shared by the connections of the peer port.
    record PeerServerContext(TransportConfig config, Supplier<PeerUrls> peers, LocalReplica member, PeerMetrics metrics,
            PeerStreams streams, SenderChecks senders) {}

    /// The interfaces through which the port reaches the local member.
    record LocalReplica(MessageReceiver receiver, Snapshots files, ClusterView view) {}

    /// The active streams and transfers.
    record PeerStreams(ActiveStreams messages, ActiveStreams snapshots, PartialSnapshots partials) {}

    /// The objects that check senders and keep track of them.
    ///
    /// @param notices what members reported about their processes
    /// @param heard   called when data arrives from a peer
    /// @param lookup  looks up unknown senders
    record SenderChecks(KnownPeers known, PeerNotices notices, LongConsumer heard, UnknownPeerLookup lookup) {}

    private static final int CHUNK_BYTES_MAX = 64 << 10;
    private static final int LINE_BYTES_MAX = 1 << 10;
    private static final int HEADERS_BYTES_MAX = 8 << 10;

    private final PeerServerContext context;
    private final EventLoopGroup loop;
    private final PeerAdmission admission;
    /// The connections that the client port serves. They run on [#loop], which may end without closing them.
    private final ChannelGroup forwardedChannels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private volatile ForwardedConnections forwarded = ForwardedConnections.NONE;
    private final List<Channel> listening = new ArrayList<>();

    PeerServer(PeerServerContext context) {
        this.context = context;
        admission = new PeerAdmission(context.config().limits());
        loop = EventLoops.create("peer-port", 1);
    }

    /// Serves forwarded requests. Call it before [#listen].
    void serve(ForwardedConnections connections) {
        forwarded = connections;
    }

    /// @param port 0 for any free port
    /// @return the bound port
    int listen(String host, int port) throws IOException {
        ChannelFuture bound = new ServerBootstrap().group(loop)
                .channel(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new PeerChannelInitializer())
                .bind(host, port)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen for peers on " + host + ":" + port + ": " + bound.cause().getMessage(), bound.cause());
        }
        listening.add(bound.channel());
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    void close() {
        listening.forEach(Channel::close);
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

    private final class PeerChannelInitializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            HttpRequestDecoder decoder = new HttpRequestDecoder(decoderConfig());
            HttpResponseEncoder encoder = new HttpResponseEncoder();
            PeerConnection connection = new PeerConnection(context, admission);
            channel.pipeline().addLast(new ForwardingSockets.ForwardingDetector(ctx -> {
                ctx.pipeline().remove(connection);
                ctx.pipeline().remove(encoder);
                ctx.pipeline().remove(decoder);
                forwardedChannels.add(channel);
                forwarded.serve(channel);
                ctx.fireChannelActive();
            }), decoder, encoder, connection);
        }
    }
}
