package dev.raftd.server.http;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Exports this process's resident memory under the standard Prometheus metric name. `etcdctl check datascale` reads it.
final class ResidentMemory {
    private static final String FIELD = "VmRSS:";

    private ResidentMemory() {}

    static void register(PrometheusRegistry registry) {
        GaugeWithCallback.builder().name("process_resident_memory_bytes").help("Resident memory of this process")
                .callback(callback -> callback.call(bytes())).register(registry);
    }

    /// Parses a line such as `VmRSS:  81234 kB` from Linux's `/proc`. Returns 0 on other systems.
    private static double bytes() {
        try (BufferedReader status = new BufferedReader(new FileReader("/proc/self/status", StandardCharsets.US_ASCII))) {
            for (String line = status.readLine(); line != null; line = status.readLine()) {
                if (line.startsWith(FIELD)) {
                    return 1024.0 * Long.parseLong(line.substring(FIELD.length(), line.length() - " kB".length()).strip());
                }
            }
        } catch (IOException e) {
            // not Linux
        }
        return 0;
    }
}
