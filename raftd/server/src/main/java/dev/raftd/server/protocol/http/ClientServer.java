package dev.raftd.server.protocol.http;

import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.network.net.EventLoops;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.Listeners;
import dev.raftd.server.network.net.ProtocolSelector;
import dev.raftd.server.network.net.SecurablePort;
import dev.raftd.server.network.transport.ForwardedConnections;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The client port. Thread-safe; binding, [#drain] and [#close] block.
public final class ClientServer implements ForwardedConnections, AutoCloseable {
    private static final long QUIET_NANOS = 300_000_000;
    public static final int TICK_MILLIS = 100;
    private static final Duration LIMIT_ALARM = Duration.ofSeconds(10);

    /// Serves the connections that start with the preface of HTTP/2.
    public interface Http2 {
        /// @param limitError the error message if a connection limit is exceeded, otherwise null
        /// @param serveHttp  serves a stream that is no gRPC call, as a channel with one decoded request
        ChannelHandler connection(Caller caller, @Nullable String limitError, Consumer<Channel> serveHttp);

        /// Whether the headers start a gRPC call.
        boolean isCall(Http2Headers headers);

        /// Tells the client of a connection to send new calls elsewhere. Called on its event loop, also for other protocols.
        ///
        /// @return completes when the calls that the client had started have arrived, or after a limited time
        CompletableFuture<Void> announceShutdown(Channel channel);

        /// Closes a connection once its responses are sent. Called on its event loop.
        void drain(Channel channel);
    }

    /// What a connection needs in addition to the [ServerContext].
    record Routing(Router router, HeadCheck check, RequestIds ids) {}

    final ServerContext context;
    private final EventLoopGroup loops;
    private final List<Route> routes;
    private final Http2 http2;
    private final Map<ListenerRole, Routing> byRole = new EnumMap<>(ListenerRole.class);
    final ChannelGroup channels = new DefaultChannelGroup("clients", GlobalEventExecutor.INSTANCE, true);
    private final Listeners listeners;
    private long limitReachedNanos;
    private volatile boolean hasClients;
    /// Set before [ServerContext#draining], while the calls that are under way are still served.
    private volatile boolean isStopping;
    private volatile Runnable tickTask = () -> {};

    /// @param context its gate is closed with this server
    /// @param routing creates the routes; receives a single-threaded executor for their timers
    public ClientServer(ServerContext context, Function<ScheduledExecutorService, List<Route>> routing, AllowedOrigins origins,
            Http2 http2) {
        this.context = context;
        loops = EventLoops.create("client-port", context.config().limits().counts().eventLoopThreads());
        routes = List.copyOf(routing.apply(loops.next()));
        this.http2 = http2;
        listeners = new Listeners(loops);
        HeadCheck check = new HeadCheck(context.config(), origins);
        RequestIds ids = new RequestIds();
        for (ListenerRole role : ListenerRole.values()) {
            byRole.put(role, new Routing(new Router(routes, role), check, ids));
        }
        loops.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    public List<Route> routes() {
        return routes;
    }

    /// Runs a task on an event loop every [#TICK_MILLIS], which shares the wake-up for this port's own timers. The task must not block.
    public void onTick(Runnable task) {
        tickTask = Uncaught.reporting(task);
    }

    /// See [Departure#onChange].
    public void onDeparture(Consumer<Boolean> listener) {
        context.departure().onChange(listener);
    }

    private void tick() {
        tickTask.run();
        context.gate().tick();
        context.connectionLimits().arriving().tick();
        context.largeResponses().divideAmong(context.connectionLimits().count());
        context.largeResponses().tick();
        if (context.departure().tick()) {
            Uncaught.watch(announceShutdown());
        }
    }

    /// Raises an alarm while new clients are rejected. Clears it later, so that it does not flap. Only one thread may call this.
    public void reportConnectionLimit(Conditions conditions, long nowNanos) {
        Optional<String> error = context.connectionLimits().reachedLimit();
        if (error.isPresent()) {
            limitReachedNanos = nowNanos;
            conditions.raise(new MemberCondition.ConnectionLimit(error.get()));
        } else if (nowNanos - limitReachedNanos >= LIMIT_ALARM.toNanos()) {
            conditions.clear(Effects.CONNECTION_LIMIT);
        }
    }

    /// Binds addresses. Clients can connect, but are not served before [#acceptHttp] is called.
    public SecurablePort port(ListenerRole role) {
        return (host, port, tls) -> listeners.bind(host, port, listeners.secured(tls, channel -> serve(channel, role)));
    }

    /// Starts serving all clients at once, for a port that has no catch-up to wait for.
    public void accept() {
        takeCalls();
        completeArrival();
        acceptHttp();
    }

    /// Starts serving all bound addresses. gRPC clients wait for [#takeCalls], and health checks fail until [#completeArrival].
    public void acceptHttp() {
        listeners.accept();
    }

    /// Serves gRPC clients, including those that are waiting. Does not block.
    public void takeCalls() {
        context.arrival().takeCalls();
        if (!isStopping) {
            channels.forEach(channel -> channel.eventLoop().execute(() -> HeldConnection.release(channel)));
        }
    }

    public boolean takesCalls() {
        return context.arrival().takesCalls();
    }

    public void completeArrival() {
        context.arrival().complete();
    }

    @Override
    public void serve(Channel channel) {
        serve(channel, ListenerRole.PEERS);
    }

    private void serve(Channel channel, ListenerRole role) {
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, role != ListenerRole.PEERS);
        Caller caller = Caller.of(channel.remoteAddress(), role);
        RequestDecoder decoder = new RequestDecoder(context.config().limits());
        HttpResponseEncoder encoder = new HttpResponseEncoder();
        ClientConnection connection = new ClientConnection(context, byRole.get(role), caller, decoder);
        channel.pipeline().addLast(ProtocolSelector.http2(ctx -> {
            if (context.draining().get() || (isStopping && role != ListenerRole.PEERS)) {
                // without the server's settings, a gRPC client does not start calls on this connection
                ctx.close();
                return;
            }
            String limitError = connection.limitError();
            Runnable releaseSlot = connection.detach();
            channel.closeFuture().addListener(_ -> releaseSlot.run());
            ctx.pipeline().remove(connection);
            ctx.pipeline().remove(decoder);
            ctx.pipeline().remove(encoder);
            // gRPC has no use for a half-closed connection, and would keep its calls
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
            Runnable serveHttp2 = () -> channel.pipeline().addLast(http2.connection(caller, limitError, stream -> {
                stream.pipeline().addLast(new ClientConnection(context, byRole.get(role), caller, null));
                channels.add(stream);
            }));
            if (takesCalls() || role != ListenerRole.CLIENTS || limitError != null) {
                serveHttp2.run();
            } else {
                ctx.pipeline().addLast(new HeldConnection(http2::isCall, serveHttp2));
            }
        }), decoder, encoder, connection);
        channels.add(channel);
    }

    /// Begins the shutdown. Tells gRPC clients to use another member, and waits for the calls that they have already sent. After that, the
    /// port rejects requests, and closes each HTTP/1.1 connection after its next response.
    public synchronized void drain() {
        hasClients |= !channels.isEmpty();
        isStopping = true;
        // each connection limits its own wait; this timeout is for an event loop that hangs
        announceShutdown().completeOnTimeout(null, context.config().limits().times().drainMillis(), TimeUnit.MILLISECONDS).join();
        context.draining().set(true);
    }

    private CompletableFuture<Void> announceShutdown() {
        // a stream over the group itself throws if a connection opens or closes meanwhile
        return CompletableFuture.allOf(List.copyOf(channels).stream().map(this::announceShutdown).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> announceShutdown(Channel channel) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        channel.eventLoop().execute(
                Uncaught.reporting(() -> Uncaught.whenComplete(http2.announceShutdown(channel), (_, _) -> done.complete(null))));
        return done;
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
        listeners.close();
        isStopping = true;
        context.draining().set(true);
        for (Channel channel : channels) {
            channel.eventLoop().execute(() -> drain(channel));
        }
        channels.newCloseFuture().awaitUninterruptibly(context.config().limits().times().drainMillis());
        channels.close().awaitUninterruptibly();
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        context.gate().close();
    }

    private void drain(Channel channel) {
        ClientConnection connection = channel.pipeline().get(ClientConnection.class);
        if (connection != null) {
            connection.drain();
        } else if (channel.pipeline().get(HeldConnection.class) != null) {
            channel.close();
        } else {
            http2.drain(channel);
        }
    }
}
