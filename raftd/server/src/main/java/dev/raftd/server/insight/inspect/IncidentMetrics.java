package dev.raftd.server.insight.inspect;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/// Registers metrics for incidents, leader losses and file descriptors. The file descriptor metrics use the standard Prometheus names.
final class IncidentMetrics {
    IncidentMetrics(PrometheusRegistry registry, IncidentLog incidents, IncidentWatch watch, ClientIncidents clients) {
        // the labels name no client and no key, because the metrics need no login
        GaugeWithCallback.builder().name("raftd_client_trouble").help("Whether this member sees trouble that clients cause, by cause code")
                .labelNames("code")
                .callback(
                        callback -> ClientIncidents.CODES.forEach(code -> callback.call(clients.isOngoing(code) ? 1 : 0, code.toString())))
                .register(registry);
        CounterWithCallback.builder().name("raftd_incidents").help("Incidents that this member noticed, by code").labelNames("code")
                .callback(callback -> incidents.counts().forEach((code, count) -> callback.call(count, code))).register(registry);
        CounterWithCallback.builder().name("raftd_leader_losses").help("Leaders that this member lost, by reason").labelNames("reason")
                .callback(callback -> watch.losses().forEach((reason, count) -> callback.call(count, reason))).register(registry);
    }
}
