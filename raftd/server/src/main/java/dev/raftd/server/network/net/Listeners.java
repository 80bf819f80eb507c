package dev.raftd.server.network.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The listening sockets of a port. Thread-safe; all methods block.
public final class Listeners implements AutoCloseable {
    /// In place of a port: the host is the path of a Unix domain socket.
    public static final int UNIX_PORT = -1;

    /// The kernel lowers it to its own limit.
    private static final int BACKLOG = 65_535;
    /// TCP's probes find a client whose machine has disappeared within five minutes. Unlike a ping, they need no answer from its process.
    private static final int PROBE_IDLE_SECONDS = 30;
    private static final int PROBE_INTERVAL_SECONDS = 30;
    /// Includes the wait behind a thousand other handshakes on a cold member.
    private static final long HANDSHAKE_MILLIS = 30_000;

    private final EventLoopGroup loops;
    private final byte[] clearTextResponse;
    private final long handshakeMillis;
    private final List<Channel> channels = new ArrayList<>();
    private final PendingHandshakes handshakes = new PendingHandshakes(this::pauseOrResume);
    private final Set<Channel> secured = ConcurrentHashMap.newKeySet();

    public Listeners(EventLoopGroup loops) {
        this(loops, new byte[0], HANDSHAKE_MILLIS);
    }

    /// @param clearTextResponse sent to a client that does not use TLS where it must
    public Listeners(EventLoopGroup loops, byte[] clearTextResponse) {
        this(loops, clearTextResponse, HANDSHAKE_MILLIS);
    }

    Listeners(EventLoopGroup loops, byte[] clearTextResponse, long handshakeMillis) {
        this.loops = loops;
        this.clearTextResponse = clearTextResponse.clone();
        this.handshakeMillis = handshakeMillis;
    }

    /// Puts a TLS handshake in front of a protocol.
    ///
    /// @param tls null for clear text
    public Consumer<Channel> secured(@Nullable ListenerTls tls, Consumer<Channel> serve) {
        return tls == null
                ? serve
                : channel -> {
                    secured.add(channel.parent());
                    channel.pipeline().addLast(new TlsHandshake(tls, handshakes, channel, serve, clearTextResponse, handshakeMillis));
                };
    }

    private void pauseOrResume() {
        synchronized (secured) {
            secured.stream().filter(Channel::isOpen).forEach(listener -> listener.config().setAutoRead(!handshakes.isPaused()));
        }
    }

    /// Binds an address. Clients can connect, but are not served before [#accept] is called.
    ///
    /// @param port 0 for any free port, or [#UNIX_PORT]
    /// @return the bound port
    public int bind(String host, int port, Consumer<Channel> serve) throws IOException {
        if (port == UNIX_PORT) {
            bindSocket(host, serve);
            return port;
        }
        ServerBootstrap tcp = new ServerBootstrap()
                .channel(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true);
        if (Epoll.isAvailable()) {
            tcp.childOption(EpollChannelOption.TCP_KEEPIDLE, PROBE_IDLE_SECONDS).childOption(EpollChannelOption.TCP_KEEPINTVL,
                    PROBE_INTERVAL_SECONDS);
        }
        return ((InetSocketAddress) bind(tcp, new InetSocketAddress(host, port), serve).localAddress()).getPort();
    }

    /// Replaces a socket that an earlier process left behind.
    private void bindSocket(String path, Consumer<Channel> serve) throws IOException {
        File file = new File(path);
        if (file.isDirectory() || file.isFile()) {
            throw new IOException("the path is a file or directory, not a socket");
        }
        if (isInUse(file)) {
            throw new IOException("another process serves this socket");
        }
        file.delete();
        if (Epoll.isAvailable()) {
            bind(new ServerBootstrap().channel(EpollServerDomainSocketChannel.class), new DomainSocketAddress(path), serve);
        } else {
            bind(new ServerBootstrap().channel(NioServerDomainSocketChannel.class), UnixDomainSocketAddress.of(path), serve);
        }
    }

    private static boolean isInUse(File socket) {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket.toPath()))) {
            return probe.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized Channel bind(ServerBootstrap server, SocketAddress address, Consumer<Channel> serve) throws IOException {
        ChannelFuture bound = server.group(loops)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        serve.accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
        }
        channels.add(bound.channel());
        return bound.channel();
    }

    /// Starts serving all bound addresses.
    public synchronized void accept() {
        channels.forEach(channel -> channel.config().setAutoRead(true));
    }

    /// Stops listening. Open connections stay open, unless they are still in their TLS handshake.
    @Override
    public synchronized void close() {
        channels.forEach(channel -> channel.close().awaitUninterruptibly());
        channels.clear();
        handshakes.closeAll();
    }
}
