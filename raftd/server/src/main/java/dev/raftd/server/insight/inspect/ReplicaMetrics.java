package dev.raftd.server.insight.inspect;

import dev.raftd.api.Capacity;
import dev.raftd.api.StatusResponse.DiskStatus;
import dev.raftd.api.StatusResponse.ScrubStatus;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.recording.FlightRecorder;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.SegmentedLog;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Exports a replica's counters and state as metrics, which are read on each scrape.
final class ReplicaMetrics {
    private static final double NANOS = 1e9;
    /// Below this share of the index limit, the keys say too little about how the store will grow.
    private static final double INDEX_RATIO_MIN = 1.0 / 16;

    private final PrometheusRegistry registry;
    private final Supplier<Observation> replica;
    private final Counters counters;

    ReplicaMetrics(PrometheusRegistry registry, Supplier<Observation> replica, Instruments instruments, LongSupplier nanoTime) {
        this.registry = registry;
        this.replica = replica;
        counters = instruments.counters();
        registerRequests();
        registerEntries();
        registerMessages();
        registerMember(instruments);
        registerLog();
        registerDisk();
        registerCapacity();
        registerValueReads(nanoTime);
        registry.register(counters.writeSeconds);
        registry.register(counters.syncs.seconds);
        registry.register(counters.commits.seconds);
        registry.register(instruments.loop().applySeconds);
    }

    private void registerRequests() {
        counter("raftd_writes", "Writes reported as applied", counters.writes);
        counter("raftd_writes_failed", "Writes that failed or whose outcome is unknown", counters.writesFailed);
        gauge("raftd_writes_waiting", "Writes waiting for their response", () -> replica.get().clients().writesWaiting());
        counter("raftd_reads", "Reads served", counters.reads);
        counter("raftd_reads_failed", "Reads that failed", counters.readsFailed);
        counter("raftd_requests_overloaded", "Requests rejected because too many were queued", counters.overloaded);
    }

    private void registerEntries() {
        counter("raftd_entries_appended", "Entries written to the log", counters.appended);
        counter("raftd_entries_batches", "Batches of entries written to the log", counters.batches);
        counter("raftd_entries_applied", "Entries applied to the store", counters.applied);
        counter("raftd_store_puts", "Put operations applied to the store", counters.puts);
        counter("raftd_store_deletes", "Delete operations applied to the store", counters.deletes);
        counter("raftd_entries_skipped", "Entries without a valid command", counters.skipped);
        counter("raftd_snapshots_taken", "Snapshots taken of this member's store", counters.snapshotsTaken);
        counter("raftd_snapshots_installed", "Snapshots received from a leader", counters.snapshotsInstalled);
    }

    private void registerMessages() {
        CounterWithCallback.builder().name("raftd_messages_refused").help("Rejected messages from members, by cause")
                .labelNames("cause")
                .callback(callback -> {
                    callback.call(counters.invalidMessages.sum(), "invalid");
                    callback.call(counters.termJumps.sum(), "term_jump");
                    callback.call(counters.unreadableProposals.sum(), "unreadable_proposal");
                })
                .register(registry);
    }

    private void registerMember(Instruments instruments) {
        FlightRecorder recorder = instruments.recorder();
        gauge("raftd_unrecorded_events", "Events missing from the recording", () -> recorder == null ? 0 : recorder.lostEvents());
        counter("raftd_leader_changes", "Leader changes that this member has seen", counters.leaderChanges);
        gauge("raftd_has_leader", "1 if a leader is known", () -> replica.get().view().leader() == 0 ? 0 : 1);
        gauge("raftd_agreed_index", "Last index at which the stores of all members were found to be equal",
                () -> replica.get().agreedIndex());
        gauge("raftd_format_level", "Format level of the cluster's log and snapshots", () -> replica.get().view().store().level());
        gauge("raftd_format_level_supported", "Highest format level that this member announces",
                () -> replica.get().peers().announcedLevel());
        gauge("raftd_store_bytes", "Size of all versions of all keys, and of the leases",
                () -> replica.get().view().store().usage().bytes());
        gauge("raftd_store_revision", "Current revision", () -> replica.get().view().store().revision());
        gauge("raftd_store_compacted_revision", "Revision of the last compaction",
                () -> replica.get().view().store().position().compacted());
        gauge("raftd_store_keys", "Number of keys", () -> replica.get().view().store().usage().keys());
        gauge("raftd_store_quota_bytes", "Size above which the store accepts no more data, 0 for no limit",
                () -> replica.get().view().store().quotaBytes());
        gauge("raftd_store_effective_quota_bytes",
                "Size at which the store reaches its quota or, at its current mix of keys and values, its index limit",
                () -> effectiveQuota(replica.get(), instruments.conditions()));
        gauge("raftd_watches", "Client watches on this member", () -> replica.get().clients().watches().count());
        gauge("raftd_watches_behind", "Watches whose clients have not accepted all changes yet",
                () -> replica.get().clients().watches().behind());
        GaugeWithCallback.builder().name("raftd_alarm").help("1 for each active alarm").labelNames("code")
                .callback(callback -> instruments.conditions().alarms().forEach(alarm -> callback.call(1, alarm.code())))
                .register(registry);
        GaugeWithCallback.builder().name("raftd_alarm_severe").help("1 for each active alarm with which the member refuses requests")
                .labelNames("code")
                .callback(callback -> instruments.conditions().alarms().stream()
                        .filter(alarm -> Effects.of(alarm).severity != Effects.Severity.WARNING)
                        .forEach(alarm -> callback.call(1, alarm.code())))
                .register(registry);
    }

    /// etcd's alert rules compare the size with one limit, so this combines the two.
    private static double effectiveQuota(Observation member, Conditions conditions) {
        StoreState store = member.view().store();
        double quota = store.quotaBytes() == 0 ? Double.POSITIVE_INFINITY : (double) store.quotaBytes();
        if (store.isAtQuota() && !store.spaceAlarm() && conditions.has(Effects.STORE_FULL)) {
            // a small store rejects puts well below the rule's 95 % of its quota
            quota = (double) StoreState.fullBytes(store.quotaBytes());
        }
        Capacity.LimitUse index = member.capacity().index();
        return index.ratio() < INDEX_RATIO_MIN
                ? quota
                : Math.min(quota, Math.rint((double) store.usage().bytes() / index.usedBytes() * StoreState.fullBytes(index.limitBytes())));
    }

    private void registerLog() {
        SyncTimes syncs = counters.syncs;
        counter("raftd_log_syncs", "Log syncs", syncs::count);
        counter("raftd_log_sync_seconds", "Total duration of log syncs", () -> syncs.totalNanos() / NANOS);
        counter("raftd_log_syncs_slow", "Log syncs that took more than a second", syncs::slow);
        gauge("raftd_log_sync_seconds_max", "Duration of the longest log sync", () -> syncs.maxNanos() / NANOS);
        gauge("raftd_log_segments", "Log segment files", () -> log().segments());
        gauge("raftd_log_bytes", "Size of the log's segment files", () -> log().logBytes());
        gauge("raftd_log_cached_bytes", "Size of recent entries cached in memory", () -> log().cachedBytes());
        counter("raftd_log_written_bytes", "Bytes written to the log and synced", () -> log().syncedBytes());
    }

    private void registerDisk() {
        gauge("raftd_disk_full", "1 if writes are rejected because the disk is full", () -> disk().full() ? 1 : 0);
        gauge("raftd_disk_free_bytes", "Usable free space of the file system, -1 if unknown", () -> disk().freeBytes());
        gauge("raftd_disk_reserve_bytes", "Space reserved for a full disk, 0 while in use", () -> disk().reserveBytes());
        counter("raftd_scrub_bytes", "Durable bytes verified by the scrub", () -> scrub().readBytes());
        counter("raftd_scrub_passes", "Completed scrub passes over log and snapshots", () -> scrub().passes());
        gauge("raftd_scrub_pass_bytes", "Bytes verified in the current scrub pass", () -> scrub().pass().passBytes());
        gauge("raftd_scrub_total_bytes", "Bytes to verify in one scrub pass", () -> scrub().pass().totalBytes());
        gauge("raftd_scrub_last_pass_timestamp_seconds", "Completion time of the last scrub pass, 0 for none",
                () -> scrub().lastPassMillis() / 1e3);
    }

    private void registerCapacity() {
        gauge("raftd_store_index_bytes", "Part of the store that is in the heap: keys, metadata and small values",
                () -> replica.get().capacity().index().usedBytes());
        gauge("raftd_store_index_limit_bytes", "Size of the index above which the store accepts no more data, 0 for no limit",
                () -> replica.get().capacity().index().limitBytes());
        gauge("raftd_disk_used_bytes", "Size of the log, the snapshots, the index file and the reserve",
                () -> replica.get().capacity().disk().usedBytes());
        GaugeWithCallback.builder().name("raftd_store_limit_used_ratio").help("Used share of each limit on the store: quota, index, disk")
                .labelNames("limit")
                .callback(callback -> replica.get().capacity().limits().forEach((name, use) -> callback.call(use.ratio(), name)))
                .register(registry);
    }

    private void registerValueReads(LongSupplier nanoTime) {
        ValueReadTimes reads = counters.valueReads;
        counter("raftd_value_reads", "Values read from the log or a snapshot", () -> reads.totals().count());
        counter("raftd_value_read_bytes", "Size of the values read from the log or a snapshot", () -> reads.totals().bytes());
        counter("raftd_value_read_seconds", "Total duration of the reads of values", () -> reads.totals().nanos() / NANOS);
        counter("raftd_value_reads_slow", "Reads of values that took more than 1 ms plus 20 ms per MB", () -> reads.totals().slowCount());
        counter("raftd_value_read_slow_seconds", "Total duration of the slow reads of values", () -> reads.totals().slowNanos() / NANOS);
        gauge("raftd_value_read_oldest_seconds", "Age of the oldest read of a value that is in progress, 0 for none",
                () -> reads.evidence(nanoTime.getAsLong()).oldestMillis() / 1e3);
        gauge("raftd_value_cache_bytes", "Size of the values from disk that are cached in the heap",
                () -> replica.get().disk().space().cachedValueBytes());
    }

    private SegmentedLog.Stats log() {
        return replica.get().disk().log();
    }

    private DiskStatus disk() {
        return replica.get().disk().status();
    }

    private ScrubStatus scrub() {
        return disk().scrub();
    }

    private void counter(String name, String help, LongAdder value) {
        counter(name, help, value::sum);
    }

    private void counter(String name, String help, DoubleSupplier value) {
        CounterWithCallback.builder().name(name).help(help).callback(callback -> callback.call(value.getAsDouble())).register(registry);
    }

    private void gauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder().name(name).help(help).callback(callback -> callback.call(value.getAsDouble())).register(registry);
    }
}
