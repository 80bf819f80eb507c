package dev.raftd.server.protocol.grpc;

import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.protocol.http.ServerContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http2.Http2Headers;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves gRPC methods on the client port. Thread-safe.
public final class GrpcServer implements ClientServer.Http2 {
    private final ServerContext context;
    private final GrpcRouter router;
    private final GrpcMetrics metrics;
    private final SlowRequestLog slowRequests;

    /// @param methods by path, such as `/etcdserverpb.KV/Put`
    public GrpcServer(ServerContext context, Map<String, GrpcRoute> methods, PrometheusRegistry registry) {
        this.context = context;
        router = new GrpcRouter(methods, context.gate());
        metrics = new GrpcMetrics(registry, methods.keySet());
        slowRequests = new SlowRequestLog(context.config().limits().times().slowMicros());
    }

    /// The routes that serve methods as JSON.
    ///
    /// @param json the methods by request path
    public List<Route> gateway(Map<String, JsonMethod> json) {
        return new JsonGateway(router, metrics, context.gate()).routes(json);
    }

    ServerContext context() {
        return context;
    }

    GrpcRouter router() {
        return router;
    }

    GrpcMetrics metrics() {
        return metrics;
    }

    SlowRequestLog slowRequests() {
        return slowRequests;
    }

    @Override
    public ChannelHandler connection(Caller caller, @Nullable String limitError, Consumer<Channel> serveHttp) {
        return GrpcConnection.create(this, caller, limitError, serveHttp);
    }

    @Override
    public boolean isCall(Http2Headers headers) {
        return GrpcHeaders.isGrpc(headers);
    }

    @Override
    public CompletableFuture<Void> announceShutdown(Channel channel) {
        GrpcConnection connection = channel.pipeline().get(GrpcConnection.class);
        return connection == null ? CompletableFuture.completedFuture(null) : connection.announceShutdown();
    }

    @Override
    public void drain(Channel channel) {
        GrpcConnection connection = channel.pipeline().get(GrpcConnection.class);
        if (connection != null) {
            connection.drain();
        }
    }
}
