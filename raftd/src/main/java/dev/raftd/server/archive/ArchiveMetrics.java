package dev.raftd.server.archive;

import dev.raftd.api.BackupStatus;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;

/// Exports the lag of the continuous backup.
public final class ArchiveMetrics {
    private ArchiveMetrics() {}

    public static void register(Supplier<BackupStatus> status, PrometheusRegistry registry) {
        GaugeWithCallback.builder().name("raftd_backup_lag_seconds")
                .help("Age of the oldest change that is not archived, or duration of the target's outage; 0 unless this member leads.")
                .callback(callback -> callback.call(status.get().lagMillis() / 1e3)).register(registry);
        GaugeWithCallback.builder().name("raftd_backup_lag_entries")
                .help("Applied entries that are not archived; 0 unless this member leads.")
                .callback(callback -> callback.call((double) status.get().lagEntries())).register(registry);
        GaugeWithCallback.builder().name("raftd_backup_failing")
                .help("1 if the last attempt to write to the archive or to delete from it failed.")
                .callback(callback -> callback.call(status.get().problem() == null ? 0 : 1)).register(registry);
    }
}
