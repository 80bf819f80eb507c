package dev.raftd.server.protocol.admin;

import dev.raftd.api.Paths;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.protocol.http.AllowedOrigins;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.protocol.http.ServerContext;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/// The routes of this package, and what a caller needs for each.
public final class AdminRoutes {
    private AdminRoutes() {}

    /// @param registry exported at `/metrics`
    /// @param loop     runs the live view's timer
    public static List<Route> of(ServerContext context, AllowedOrigins origins, PrometheusRegistry registry,
            ScheduledExecutorService loop) {
        Gate gate = context.gate();
        HttpConfig config = context.config();
        HttpConfig.RequestCounts counts = config.limits().counts();
        InspectEndpoint inspect = new InspectEndpoint(gate, config, context.metrics());
        JourneyEndpoint journeys = new JourneyEndpoint(config.id(), gate, new JourneyClient(config, gate));
        SnapshotEndpoint snapshots = new SnapshotEndpoint(gate, counts.snapshotsMax(), Thread::startVirtualThread);
        HealthEndpoint health = new HealthEndpoint(config.id(), gate, registry, context.arrival(), context.departure());
        ClientsEndpoint clients = new ClientsEndpoint(config, gate);
        List<Route> routes = new ArrayList<>(List.of(
                Route.get(Paths.STATUS, "status", Access.IDENTITY, inspect::status),
                Route.get(Paths.WHY, "why", Access.IDENTITY, inspect::why).alsoFor(ListenerRole.PEERS),
                Route.get(Paths.INCIDENTS, "incidents", Access.IDENTITY, inspect::incidents).alsoFor(ListenerRole.PEERS),
                Route.get(Paths.CLIENTS, "clients", Access.IDENTITY, clients::clients).alsoFor(ListenerRole.PEERS),
                Route.get(Paths.SPACE, "space", Access.IDENTITY, new SpaceEndpoint(gate)::space),
                Route.get(Paths.AUTHORS, "authors", Access.KEYS, clients::authors).alsoFor(ListenerRole.PEERS),
                Route.get(Paths.PROCESS_LOG, "process_log", Access.ROOT, health::processLog),
                Route.get(Paths.LOG, "log", Access.ROOT, inspect::log),
                Route.get(Paths.OVERWRITTEN, "log_overwritten", Access.IDENTITY, inspect::overwritten),
                Route.get(Paths.JOURNEY, "journey", Access.ROOT, journeys::part).alsoFor(ListenerRole.PEERS),
                Route.get(Paths.JOURNEY_CLUSTER, "journey_cluster", Access.ROOT, journeys::whole),
                Route.get(Paths.READY, "ready", Access.ROOT, inspect::readys),
                Route.get(Paths.READY_STREAM, "ready_stream", Access.ROOT, inspect::stream),
                Route.get(Paths.SNAPSHOT, "snapshot", Access.ROOT, snapshots::save),
                Route.get(Paths.RECORD, "record", Access.ROOT, snapshots::record),
                Route.get(Paths.DRAIN, "draining", Access.ROOT, health::draining),
                Route.post(Paths.DRAIN, "drain", Access.ROOT, false, health::drain),
                Route.delete(Paths.DRAIN, "drain_cancel", Access.ROOT, health::cancelDrain),
                Route.probe(Paths.VERSION, "version", health::version),
                Route.probe("/debug/vars", "debug_vars", health::debugVars),
                Route.probe(Paths.METRICS, "metrics", health::metrics).alsoFor(ListenerRole.METRICS),
                Route.probe(Paths.HEALTH, "health", health::health).alsoFor(ListenerRole.METRICS)));
        health.probes().forEach((path, probe) -> routes.add(Route.probe(path, "health", probe).alsoFor(ListenerRole.METRICS)));
        routes.addAll(PageRoutes.of(context, origins, loop));
        return routes;
    }
}
