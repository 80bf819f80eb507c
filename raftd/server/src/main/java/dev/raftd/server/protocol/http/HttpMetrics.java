package dev.raftd.server.protocol.http;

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
public final class HttpMetrics {
    /// The route label of requests that were rejected before routing.
    public static final String NO_ROUTE = "none";
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private record RequestMetrics(CounterDataPoint count, DistributionDataPoint seconds) {}

    private record RouteStatus(String route, int status) {}

    private final Map<RouteStatus, RequestMetrics> metricsByRoute = new ConcurrentHashMap<>();
    private final Counter requests;
    private final Histogram seconds;
    private final Counter connectionsExceeded;
    private final Counter readysDropped;
    private final Counter liveFramesDropped;
    private final Gauge connections;

    HttpMetrics(PrometheusRegistry registry) {
        requests = Counter.builder()
                .name("raftd_http_requests")
                .help("Requests answered on the client port")
                .labelNames("route", "status")
                .withoutExemplars()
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
                .withoutExemplars()
                .register(registry);
        readysDropped = Counter.builder()
                .name("raftd_http_stream_dropped")
                .help("Readys skipped because a streaming client was too slow")
                .withoutExemplars()
                .register(registry);
        liveFramesDropped = Counter.builder()
                .name("raftd_http_live_frames_dropped")
                .help("Frames skipped because a live view client was too slow")
                .withoutExemplars()
                .register(registry);
        connections = Gauge.builder().name("raftd_http_connections").help("Open connections on the client port").withoutExemplars()
                .register(registry);
    }

    void answered(String route, int status, long nanos) {
        RequestMetrics point = metricsByRoute.computeIfAbsent(new RouteStatus(route, status),
                k -> new RequestMetrics(requests.labelValues(k.route, Integer.toString(k.status)), seconds.labelValues(k.route)));
        point.count.inc();
        point.seconds.observe(nanos / NANOS_PER_SECOND);
    }

    void connectionExceeded() {
        connectionsExceeded.inc();
    }

    void connections(int delta) {
        connections.inc(delta);
    }

    public void liveFrameDropped() {
        liveFramesDropped.inc();
    }

    public void readyDropped() {
        readysDropped.inc();
    }
}
