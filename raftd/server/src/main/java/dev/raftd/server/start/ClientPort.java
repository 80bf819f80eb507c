package dev.raftd.server.start;

import dev.raftd.api.TxnResponse.Responder;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.protocol.admin.AdminRoutes;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcServer;
import dev.raftd.server.protocol.grpc.JsonMethod;
import dev.raftd.server.protocol.http.AllowedOrigins;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.protocol.http.ServerContext;
import dev.raftd.server.protocol.rest.RestRoutes;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Assembles the client port from the packages that supply its routes.
public final class ClientPort {
    private ClientPort() {}

    /// @param methods  the gRPC methods by path
    /// @param json     the methods that are also served as JSON, by request path
    /// @param shared   the methods that are also served under `/v1`
    /// @param registry exported at `/metrics`; the port's own metrics are added to it
    public static ClientServer create(HttpConfig config, Gate gate, Map<String, GrpcRoute> methods, Map<String, JsonMethod> json,
            List<Route> shared, Supplier<Responder> responder, PrometheusRegistry registry) {
        ServerContext context = new ServerContext(config, gate, registry);
        AllowedOrigins origins = new AllowedOrigins(gate::clientUrls, config.origins());
        GrpcServer grpc = new GrpcServer(context, methods, registry);
        return new ClientServer(context, loop -> Stream.of(RestRoutes.of(gate, config.limits(), responder), shared,
                AdminRoutes.of(context, origins, registry, loop), grpc.gateway(json)).flatMap(List::stream).toList(), origins, grpc);
    }
}
