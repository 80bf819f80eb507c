package dev.raftd.server.protocol.grpc;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The metrics of gRPC calls, with etcd's names. Thread-safe.
final class GrpcMetrics {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final String[] METHOD_LABELS = {"grpc_type", "grpc_service", "grpc_method"};
    /// These wait for other clients, so etcd's rule for slow requests would fire on a healthy cluster.
    private static final Set<String> UNTIMED = Set.of("/v3lockpb.Lock/Lock", "/v3electionpb.Election/Campaign");
    /// For calls that are no gRPC calls in etcd, such as those that a member forwards to the leader.
    static final MethodMetrics UNEXPORTED = new GrpcMetrics(new PrometheusRegistry(), Set.of("")).of("");

    /// The counters of one method. They start at zero, because a rate over a counter that appears with its first event misses that event.
    final class MethodMetrics {
        private final String[] labels;
        private final boolean isTimed;
        private final CounterDataPoint startedCalls;
        private final CounterDataPoint receivedCount;
        private final CounterDataPoint sentCount;
        private final List<CounterDataPoint> handledByCode;
        private volatile @Nullable DistributionDataPoint durations;

        private MethodMetrics(String path) {
            labels = new String[]{type(path), GrpcRouter.service(path), GrpcRouter.method(path)};
            isTimed = !UNTIMED.contains(path);
            startedCalls = started.labelValues(labels);
            receivedCount = receivedMessages.labelValues(labels);
            sentCount = sentMessages.labelValues(labels);
            handledByCode = Stream.of(GrpcStatus.GrpcCode.values())
                    .map(code -> handled.labelValues(labels[0], labels[1], labels[2], code.label())).toList();
        }

        void started() {
            startedCalls.inc();
        }

        void received(int bytes) {
            receivedCount.inc();
            receivedBytes.inc(bytes);
        }

        void sent(int bytes) {
            sentCount.inc();
            sentBytes.inc(bytes);
        }

        void ended(GrpcStatus.GrpcCode code, long nanos) {
            handledByCode.get(code.number()).inc();
            if (!isTimed) {
                return;
            }
            DistributionDataPoint point = durations;
            if (point == null) {
                point = seconds.labelValues(labels);
                durations = point;
            }
            point.observe(nanos / NANOS_PER_SECOND);
        }
    }

    private final Counter receivedBytes;
    private final Counter sentBytes;
    private final Counter receivedMessages;
    private final Counter sentMessages;
    private final Counter started;
    private final Counter handled;
    private final Histogram seconds;
    private final Map<String, MethodMetrics> methods = new HashMap<>();

    GrpcMetrics(PrometheusRegistry registry, Set<String> paths) {
        receivedBytes = counter(registry, "etcd_network_client_grpc_received_bytes", "Size of the gRPC messages received from clients");
        sentBytes = counter(registry, "etcd_network_client_grpc_sent_bytes", "Size of the gRPC messages sent to clients");
        receivedMessages = counter(registry, "grpc_server_msg_received", "Received gRPC messages", METHOD_LABELS);
        sentMessages = counter(registry, "grpc_server_msg_sent", "Sent gRPC messages", METHOD_LABELS);
        started = counter(registry, "grpc_server_started", "Started gRPC calls", METHOD_LABELS);
        handled = counter(registry, "grpc_server_handled", "Completed gRPC calls, by status", "grpc_type", "grpc_service", "grpc_method",
                "grpc_code");
        seconds = Histogram.builder()
                .name("grpc_server_handling_seconds")
                .help("Duration of gRPC calls")
                .labelNames(METHOD_LABELS)
                .classicOnly()
                // 0.15 is the threshold of etcd's alert rule
                .classicUpperBounds(0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.15, 0.2, 0.5, 1, 2, 5, 10)
                .withoutExemplars()
                .register(registry);
        paths.forEach(path -> methods.put(path, new MethodMetrics(path)));
    }

    private static Counter counter(PrometheusRegistry registry, String name, String help, String... labels) {
        return Counter.builder().name(name).help(help).labelNames(labels).withoutExemplars().register(registry);
    }

    /// The value of the label `grpc_type`, which alert rules use to exclude streams.
    private static String type(String path) {
        return switch (path) {
            case "/etcdserverpb.Watch/Watch", "/etcdserverpb.Lease/LeaseKeepAlive" -> "bidi_stream";
            case "/etcdserverpb.Maintenance/Snapshot", "/etcdserverpb.KV/RangeStream", "/v3electionpb.Election/Observe",
                    "/grpc.health.v1.Health/Watch" ->
                "server_stream";
            default -> "unary";
        };
    }

    /// @param path path of an existing method, so that clients cannot create additional metrics
    MethodMetrics of(String path) {
        return Objects.requireNonNull(methods.get(path));
    }
}
