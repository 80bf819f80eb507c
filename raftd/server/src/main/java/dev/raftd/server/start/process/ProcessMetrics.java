package dev.raftd.server.start.process;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.raftd.api.Evidence.Descriptors;
import dev.raftd.server.insight.inspect.OpenFiles;
import dev.raftd.system.OperatingSystem;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.management.ManagementFactory;
import java.util.function.DoubleSupplier;

/// Exports this process's use of resources under the standard Prometheus names. etcd's dashboards and `etcdctl check datascale` read them.
public final class ProcessMetrics {
    private static final String RESIDENT = "VmRSS:";
    private static final double NANOS_PER_SECOND = 1e9;

    private ProcessMetrics() {}

    public static void register(PrometheusRegistry registry) {
        gauge("process_resident_memory_bytes", "Resident memory of this process", ProcessMetrics::residentBytes, registry);
        gauge("process_start_time_seconds", "When this process started, in seconds since 1970",
                () -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3, registry);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os) {
            CounterWithCallback.builder().name("process_cpu_seconds").help("CPU time of this process, in user and system mode")
                    .callback(out -> out.call(os.getProcessCpuTime() / NANOS_PER_SECOND)).register(registry);
            gauge("process_open_fds", "Open file descriptors of this process", ProcessMetrics::openFiles, registry);
            gauge("process_max_fds", "Limit on open file descriptors", () -> (double) os.getMaxFileDescriptorCount(), registry);
        }
    }

    private static void gauge(String name, String help, DoubleSupplier value, PrometheusRegistry registry) {
        GaugeWithCallback.builder().name(name).help(help).callback(out -> out.call(value.getAsDouble())).register(registry);
    }

    private static double openFiles() {
        Descriptors descriptors = OpenFiles.count();
        return descriptors == null ? 0 : (double) descriptors.open();
    }

    /// Parses a line such as `VmRSS:  81234 kB` from Linux's `/proc`. Returns 0 on other systems.
    private static double residentBytes() {
        return OperatingSystem.CURRENT.kernelFile("/proc/self/status").lines().filter(line -> line.startsWith(RESIDENT))
                .mapToDouble(line -> 1024.0 * Long.parseLong(line.substring(RESIDENT.length(), line.length() - " kB".length()).strip()))
                .sum();
    }
}
