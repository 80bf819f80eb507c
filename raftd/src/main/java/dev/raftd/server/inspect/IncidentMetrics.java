package dev.raftd.server.inspect;

import com.sun.management.UnixOperatingSystemMXBean;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;

/// Registers metrics for incidents, leader losses and file descriptors. The file descriptor metrics use the standard Prometheus names.
final class IncidentMetrics {
    IncidentMetrics(PrometheusRegistry registry, IncidentLog incidents, IncidentWatch watch) {
        CounterWithCallback.builder().name("raftd_incidents").help("Incidents that this member noticed, by code").labelNames("code")
                .callback(callback -> incidents.counts().forEach((code, count) -> callback.call(count, code))).register(registry);
        CounterWithCallback.builder().name("raftd_leader_losses").help("Leaders that this member lost, by reason").labelNames("reason")
                .callback(callback -> watch.losses().forEach((reason, count) -> callback.call(count, reason))).register(registry);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os) {
            GaugeWithCallback.builder().name("process_open_fds").help("Number of open file descriptors")
                    .callback(callback -> callback.call(os.getOpenFileDescriptorCount())).register(registry);
            GaugeWithCallback.builder().name("process_max_fds").help("Maximum number of open file descriptors")
                    .callback(callback -> callback.call(os.getMaxFileDescriptorCount())).register(registry);
        }
    }
}
