package dev.raftd.server.http;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.inspect.Alarms;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.transport.EventLoops;
import dev.raftd.server.transport.ForwardedConnections;
import dev.raftd.server.watch.Watches;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// The client port. Thread-safe; [#start] and [#close] block.
public final class ClientServer implements ForwardedConnections, AutoCloseable {
    private static final int BACKLOG = 1_024;
    private static final long QUIET_NANOS = 300_000_000;
    private static final int TICK_MILLIS = 100;
    private static final Duration LIMIT_ALARM = Duration.ofSeconds(10);

    /// The services that the port offers in addition to the `/v1` API.
    ///
    /// @param grpc gRPC methods by path
    /// @param json the methods that are also served as JSON, by request path
    public record Services(Watches watches, Map<String, GrpcMethod> grpc, Map<String, JsonMethod> json) {}

    private final HttpConfig config;
    private final LeaderProxy proxy;
    private final JourneyClient journeyClient;
    private final EventLoopGroup loop;
    /// Reads files, so that the event loop does not block.
    private final ExecutorService fileReaders = Executors.newVirtualThreadPerTaskExecutor();
    final ServerContext context;
    private final GrpcForwarder forwarder;
    private final GrpcRouter grpc;
    private final List<Channel> listening = new ArrayList<>();
    private long limitReachedNanos;
    private volatile boolean hasClients;

    /// @param registry exported at `/metrics`; the port's own metrics are added to it
    public ClientServer(HttpConfig config, Requests requests, PrometheusRegistry registry, Services services) {
        this.config = config;
        forwarder = new GrpcForwarder(config, requests);
        grpc = new GrpcRouter(services.grpc(), forwarder);
        proxy = new LeaderProxy(config);
        journeyClient = new JourneyClient(config);
        HttpMetrics metrics = new HttpMetrics(registry);
        ResidentMemory.register(registry);
        HttpConfig.HttpLimits limits = config.limits();
        loop = EventLoops.create("client-port", limits.counts().eventLoopThreads());
        AllowedOrigins origins = new AllowedOrigins(requests::clientUrls);
        LiveFeed feed = new LiveFeed(requests, loop.next());
        Router router = new Router(new KvEndpoint(requests, limits), new MembersEndpoint(requests, proxy),
                new InspectEndpoint(requests, proxy, limits, metrics), new JourneyEndpoint(config.id(), requests, journeyClient),
                new LiveEndpoint(feed, limits.counts().streams().max(), metrics), new PageEndpoint(origins),
                new SnapshotEndpoint(requests, limits.counts().snapshotsMax(), fileReaders),
                new HealthEndpoint(config.id(), requests, registry),
                new TxnEndpoint(requests, limits.sizes()), new LeaseEndpoint(requests, proxy),
                new WatchEndpoint(services.watches(), requests, limits.connections().max(), limits.times().progressMillis()),
                new JsonGateway(services.json(), grpc));
        ChannelGroup connections = new DefaultChannelGroup("clients", GlobalEventExecutor.INSTANCE, true);
        context = new ServerContext(config, new HeadCheck(config, origins), router, metrics,
                new ConnectionLimits(limits, Runtime.getRuntime().maxMemory()),
                new ServerContext.RequestLogging(new RequestIds(), new SlowRequestLog(limits.times().slowMicros())),
                new LargeResponses(limits.sizes().bufferedBytesMax()),
                new ServerContext.OpenConnections(connections, new AtomicBoolean()));
        loop.scheduleWithFixedDelay(() -> tick(requests), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick(Requests requests) {
        forwarder.tick();
        proxy.tick(requests.leader());
        context.largeResponses().tick();
        context.connectionLimits().requestMemory().resultBytes().expire(config.limits().times().requestMillis());
    }

    /// Raises an alarm while new clients are rejected. Clears it later, so that it does not flap. Only one thread may call this.
    public void reportConnectionLimit(Alarms alarms, long nowNanos) {
        ErrorCode code = ErrorCode.TOO_MANY_CONNECTIONS;
        Optional<String> error = context.connectionLimits().reachedLimit();
        if (error.isPresent()) {
            limitReachedNanos = nowNanos;
            alarms.raise(new Alarm(code.toString(), MemberIds.member(config.id()) + " rejects new clients: " + error.get(), code.next()));
        } else if (nowNanos - limitReachedNanos >= LIMIT_ALARM.toNanos()) {
            alarms.clear(code.toString());
        }
    }

    /// Listens for clients at the configured address.
    ///
    /// @return the bound port
    public int start() throws IOException {
        int port = bind(config.listenHost(), config.listenPort());
        accept();
        return port;
    }

    /// Binds an address. Clients can connect, but are not served before [#accept] is called.
    ///
    /// @param port 0 for any free port
    /// @return the bound port
    public int bind(String host, int port) throws IOException {
        ServerBootstrap tcp = new ServerBootstrap()
                .channel(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true);
        return ((InetSocketAddress) bind(tcp, new InetSocketAddress(host, port)).localAddress()).getPort();
    }

    /// Binds a Unix domain socket, like [#bind(String, int)]. Replaces a socket that an earlier process left behind.
    ///
    /// @return 0, because it has no port
    public int bindSocket(String path) throws IOException {
        if (!Epoll.isAvailable()) {
            throw new IOException("Unix domain sockets are only supported on Linux with x86-64");
        }
        File file = new File(path);
        if (file.isDirectory() || file.isFile()) {
            throw new IOException("the path is a file or directory, not a socket");
        }
        if (isInUse(file)) {
            throw new IOException("another process serves this socket");
        }
        file.delete();
        bind(new ServerBootstrap().channel(EpollServerDomainSocketChannel.class), new DomainSocketAddress(path));
        return 0;
    }

    private static boolean isInUse(File socket) {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket.toPath()))) {
            return probe.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized Channel bind(ServerBootstrap server, SocketAddress address) throws IOException {
        ChannelFuture bound = server.group(loop)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ClientChannelInitializer())
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen for clients on " + address + ": " + bound.cause().getMessage(), bound.cause());
        }
        listening.add(bound.channel());
        return bound.channel();
    }

    /// Starts serving clients on all bound addresses.
    public synchronized void accept() {
        listening.forEach(port -> port.config().setAutoRead(true));
    }

    @Override
    public void serve(Channel channel) {
        channel.pipeline().addLast(new ClientChannelInitializer());
    }

    /// Begins the shutdown: rejects further requests, and closes each connection after its next response.
    public synchronized void drain() {
        hasClients |= !context.open().channels().isEmpty();
        context.open().draining().set(true);
    }

    /// Keeps the port open for a moment. Clients whose last request was just answered open a new connection for the next one, and should
    /// receive an error instead of a connection reset.
    public void awaitQuiet() {
        long endNanos = System.nanoTime() + QUIET_NANOS;
        for (long left = QUIET_NANOS; hasClients && left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
        }
    }

    /// Stops accepting connections and requests, waits a limited time for running requests, and closes the port.
    @Override
    public synchronized void close() {
        for (Channel port : listening) {
            port.close().awaitUninterruptibly();
        }
        drain();
        for (Channel c : context.open().channels()) {
            drain(c);
        }
        context.open().channels().newCloseFuture().awaitUninterruptibly(config.limits().times().drainMillis());
        context.open().channels().close().awaitUninterruptibly();
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        context.largeResponses().close();
        proxy.close();
        forwarder.close();
        journeyClient.close();
        // do not wait for running tasks, because a stalled disk must not block the shutdown
        fileReaders.shutdown();
    }

    private static void drain(Channel channel) {
        ClientConnection connection = channel.pipeline().get(ClientConnection.class);
        GrpcConnection grpc = channel.pipeline().get(GrpcConnection.class);
        if (connection != null) {
            channel.eventLoop().execute(connection::drain);
        } else if (grpc != null) {
            channel.eventLoop().execute(grpc::drain);
        }
    }

    private final class ClientChannelInitializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            RequestDecoder decoder = new RequestDecoder(config.limits());
            HttpResponseEncoder encoder = new HttpResponseEncoder();
            ClientConnection connection = new ClientConnection(context, decoder);
            channel.pipeline().addLast(new ProtocolSelector(ctx -> {
                String limitError = connection.limitError();
                Runnable releaseSlot = connection.detach();
                ctx.pipeline().remove(decoder);
                ctx.pipeline().remove(encoder);
                ctx.pipeline().replace(connection, null, GrpcConnection.create(context, grpc, limitError, releaseSlot));
            }), decoder, encoder, connection);
        }
    }
}
