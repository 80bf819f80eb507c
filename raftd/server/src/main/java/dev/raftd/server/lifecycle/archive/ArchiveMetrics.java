package dev.raftd.server.lifecycle.archive;

import dev.raftd.api.BackupStatus;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;

/// Exports the lag of the continuous backup.
public final class ArchiveMetrics {
    private ArchiveMetrics() {}

    public static void register(Supplier<BackupStatus> status, PrometheusRegistry registry) {
        GaugeWithCallback.builder().name("raftd_backup_lag_seconds")
                .help("Age of the oldest change that cannot be restored, or duration of the target's outage; 0 unless this member leads.")
                .callback(callback -> callback.call(status.get().lagMillis() / 1e3)).register(registry);
        GaugeWithCallback.builder().name("raftd_backup_lag_entries")
                .help("Applied entries that cannot be restored; 0 unless this member leads.")
                .callback(callback -> callback.call((double) status.get().lagEntries())).register(registry);
        GaugeWithCallback.builder().name("raftd_backup_restorable_revision")
                .help("Newest revision that can be restored from the archive; 0 if none is known, and unless this member leads.")
                .callback(callback -> callback.call((double) status.get().revision())).register(registry);
        GaugeWithCallback.builder().name("raftd_backup_lost_revisions")
                .help("Revisions that the cluster lost by a rollback and that the archive holds; at least 1 until the alarm is cleared.")
                .callback(callback -> callback.call(status.get().lost().stream().mapToDouble(lost -> Math.max(1, lost.count())).sum()))
                .register(registry);
        GaugeWithCallback.builder().name("raftd_backup_failing")
                .help("1 if the last attempt to write to the archive or to delete from it failed.")
                .callback(callback -> callback.call(status.get().problem() == null ? 0 : 1)).register(registry);
    }
}
