package dev.raftd.server.http;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// The client port's metrics. Thread-safe.
final class HttpMetrics {
    /// The route label of requests that were rejected before routing.
    static final String NO_ROUTE = "none";
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private record RequestMetrics(CounterDataPoint count, DistributionDataPoint seconds) {}

    private record GrpcMethodStatus(String path, GrpcStatus.GrpcCode code) {}

    private record RouteStatus(String route, int status) {}

    private final Map<RouteStatus, RequestMetrics> metricsByRoute = new ConcurrentHashMap<>();
    private final Counter requests;
    private final Histogram seconds;
    private final Counter connectionsExceeded;
    private final Counter readysDropped;
    private final Counter liveFramesDropped;
    private final Gauge connections;
    private final Counter grpcReceivedBytes;
    private final Counter grpcSentBytes;
    private final Counter grpcStarted;
    private final Counter grpcHandled;
    private final Histogram grpcSeconds;
    private final Map<String, CounterDataPoint> startedByPath = new ConcurrentHashMap<>();
    private final Map<GrpcMethodStatus, RequestMetrics> metricsByGrpcMethod = new ConcurrentHashMap<>();

    HttpMetrics(PrometheusRegistry registry) {
        requests = Counter.builder()
                .name("raftd_http_requests")
                .help("Requests answered on the client port")
                .labelNames("route", "status")
                .register(registry);
        seconds = Histogram.builder()
                .name("raftd_http_request_seconds")
                .help("Time from the end of a request's headers to its response")
                .labelNames("route")
                .classicOnly()
                .classicUpperBounds(0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10)
                .withoutExemplars()
                .register(registry);
        connectionsExceeded = Counter.builder()
                .name("raftd_http_connections_exceeded")
                .help("Connections beyond the limits, closed after one request")
                .register(registry);
        readysDropped = Counter.builder()
                .name("raftd_http_stream_dropped")
                .help("Readys skipped because a streaming client was too slow")
                .register(registry);
        liveFramesDropped = Counter.builder()
                .name("raftd_http_live_frames_dropped")
                .help("Frames skipped because a live view client was too slow")
                .register(registry);
        grpcReceivedBytes = Counter.builder()
                .name("etcd_network_client_grpc_received_bytes")
                .help("Size of the gRPC messages received from clients")
                .register(registry);
        grpcSentBytes = Counter.builder()
                .name("etcd_network_client_grpc_sent_bytes")
                .help("Size of the gRPC messages sent to clients")
                .register(registry);
        grpcStarted = Counter.builder()
                .name("grpc_server_started")
                .help("Started gRPC calls")
                .labelNames("grpc_type", "grpc_service", "grpc_method")
                .register(registry);
        grpcHandled = Counter.builder()
                .name("grpc_server_handled")
                .help("Completed gRPC calls, by status")
                .labelNames("grpc_type", "grpc_service", "grpc_method", "grpc_code")
                .register(registry);
        grpcSeconds = Histogram.builder()
                .name("grpc_server_handling_seconds")
                .help("Duration of gRPC calls")
                .labelNames("grpc_type", "grpc_service", "grpc_method")
                .classicOnly()
                .classicUpperBounds(0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10)
                .withoutExemplars()
                .register(registry);
        connections = Gauge.builder().name("raftd_http_connections").help("Open connections on the client port").register(registry);
    }

    void answered(String route, int status, long nanos) {
        RequestMetrics point = metricsByRoute.computeIfAbsent(new RouteStatus(route, status),
                k -> new RequestMetrics(requests.labelValues(k.route, Integer.toString(k.status)), seconds.labelValues(k.route)));
        point.count.inc();
        point.seconds.observe(nanos / NANOS_PER_SECOND);
    }

    /// The value of the label `grpc_type`, which alert rules use to exclude streams.
    private static String grpcType(String path) {
        return switch (path) {
            case "/etcdserverpb.Watch/Watch", "/etcdserverpb.Lease/LeaseKeepAlive" -> "bidi_stream";
            case "/etcdserverpb.Maintenance/Snapshot", "/etcdserverpb.KV/RangeStream", "/v3electionpb.Election/Observe",
                    "/grpc.health.v1.Health/Watch" ->
                "server_stream";
            default -> "unary";
        };
    }

    /// @param path path of an existing method, so that clients cannot create additional metrics
    void grpcStarted(String path) {
        startedByPath.computeIfAbsent(path, p -> grpcStarted.labelValues(grpcType(p), GrpcRouter.service(p), GrpcRouter.method(p))).inc();
    }

    /// @param path path of an existing method
    void grpcEnded(String path, GrpcStatus.GrpcCode code, long nanos) {
        RequestMetrics point = metricsByGrpcMethod.computeIfAbsent(new GrpcMethodStatus(path, code), c -> {
            String type = grpcType(c.path);
            String service = GrpcRouter.service(c.path);
            String method = GrpcRouter.method(c.path);
            return new RequestMetrics(grpcHandled.labelValues(type, service, method, c.code.label()),
                    grpcSeconds.labelValues(type, service, method));
        });
        point.count.inc();
        point.seconds.observe(nanos / NANOS_PER_SECOND);
    }

    void grpcReceived(int bytes) {
        grpcReceivedBytes.inc(bytes);
    }

    void grpcSent(int bytes) {
        grpcSentBytes.inc(bytes);
    }

    void connectionExceeded() {
        connectionsExceeded.inc();
    }

    void connections(int delta) {
        connections.inc(delta);
    }

    void liveFrameDropped() {
        liveFramesDropped.inc();
    }

    void readyDropped() {
        readysDropped.inc();
    }
}
