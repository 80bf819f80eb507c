package dev.raftd.server.protocol.http;

import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.network.net.ConnectionLimits;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.LargeResponses;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.concurrent.atomic.AtomicBoolean;

/// Objects shared by the connections of the client port.
///
/// @param draining set when the server starts to shut down
public record ServerContext(HttpConfig config, Gate gate, HttpMetrics metrics, ConnectionLimits connectionLimits,
        LargeResponses largeResponses, AtomicBoolean draining, Arrival arrival, Departure departure) {

    /// @param registry receives the port's metrics
    public ServerContext(HttpConfig config, Gate gate, PrometheusRegistry registry) {
        this(config, gate, new HttpMetrics(registry), new ConnectionLimits(config.limits(), gate.budgets()),
                new LargeResponses(gate.budgets(), config.limits().sizes().bufferedBytesMax()), new AtomicBoolean(),
                new Arrival(), new Departure(System::nanoTime));
    }
}
