package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.*;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.FormatLevel;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The data directory and its contents.
///
/// @param dataDirAsGiven  unlike `dataDir`, a relative one stays relative, and so follows the working directory if that is renamed
/// @param fsync           whether files are synced to disk
/// @param snapshotEntries see [ReplicaConfig.Compaction]
public record StorageConfig(Path dataDirAsGiven, boolean fsync, Tuning tuning, long snapshotEntries, RetentionConfig history,
        StoreSize size, ReplicaConfig.Features features) {
    private static final Duration DEFAULT_RETENTION = Duration.ofMinutes(10);

    /// Sizes of stored data, and rates of background work. [SettingTable] explains each; 0 stands for none.
    public record Tuning(long snapshotLogBytes, long retainEntries, LogSizes log, long scrubBytesPerSecond, long snapshotBytesPerSecond,
            int journeyEntries) {}

    /// Sizes of the log in bytes.
    ///
    /// @param cache 0 to let the memory plan choose it
    public record LogSizes(long segment, long cache, long reserve) {}

    /// How much history the store keeps.
    ///
    /// @param time      how long to keep old versions; zero for no time limit
    /// @param revisions how many revisions to keep; 0 for no revision limit
    /// @param isDefault whether this is the default of `raftd start`, which gives way in a full store
    public record RetentionConfig(Duration time, long revisions, boolean isDefault) {}

    /// The maximum size of the store.
    ///
    /// @param raisesAlarm   whether a full store raises a NOSPACE alarm
    /// @param reservedBytes the size of the index for which the memory plan makes room
    public record StoreSize(long quotaBytes, boolean raisesAlarm, long indexBytesMax, long reservedBytes) {}

    /// The absolute path at the start.
    public Path dataDir() {
        return dataDirAsGiven.toAbsolutePath().normalize();
    }

    static StorageConfig of(Sources sources, String defaultDataDir) throws UsageException {
        Path given = sources.find(DATA_DIR);
        Path dir = given != null ? given : OptionValues.pathAsGiven("--data-dir", defaultDataDir);
        if (sources.find(WAL_DIR) != null) {
            sources.warn("--wal-dir has no effect in raftd");
        }
        LogSizes log = new LogSizes(sources.get(SEGMENT_SIZE), sources.get(CACHE_SIZE, 0L), sources.get(RESERVE_SIZE));
        Tuning tuning = new Tuning(sources.get(SNAPSHOT_LOG_SIZE), sources.get(RETAIN), log, sources.get(SCRUB_RATE),
                sources.get(SNAPSHOT_RATE), sources.get(JOURNEY_ENTRIES));
        int levelMax = sources.get(MAX_FORMAT_LEVEL);
        check(levelMax >= FormatLevel.WRITTEN_MIN, "--max-format-level: " + levelMax + " is below " + FormatLevel.WRITTEN_MIN
                + ", the lowest level that this release writes; remove the flag, or stay with the previous release");
        long checkpointMillis = sources.get(LEASE_CHECKPOINT_INTERVAL).toMillis();
        return new StorageConfig(dir, !sources.get(UNSAFE_NO_FSYNC), tuning, sources.get(SNAPSHOT_COUNT), retention(sources),
                size(sources, dir),
                new ReplicaConfig.Features(levelMax, sources.get(ENABLE_LEASE_CHECKPOINT) ? checkpointMillis : 0));
    }

    private static StoreSize size(Sources sources, Path dir) throws UsageException {
        long heap = MemoryPlan.processHeapBytes();
        long quota = sources.get(QUOTA, MemoryPlan.defaultQuotaBytes(heap, RealDisk.totalBytes(dir)));
        long index = sources.get(INDEX_LIMIT, MemoryPlan.defaultIndexBytes(heap, sources.get(QUOTA, 0L)));
        // an operator who adds --quota to raise the limit keeps the behaviour at the limit
        boolean raisesAlarm = sources.hasEtcdSpelling(QUOTA);
        check(quota >= (raisesAlarm ? 1 : 1 << 20), "--quota: must be 1MiB or more");
        // etcd's quota is chosen for the disk, so it must not take heap from requests and watches
        long reserved = raisesAlarm ? sources.get(INDEX_LIMIT, MemoryPlan.defaultIndexBytes(heap)) : Math.min(quota, index);
        return new StoreSize(quota, raisesAlarm, index, reserved);
    }

    private static RetentionConfig retention(Sources sources) throws UsageException {
        boolean isEtcd = sources.dialect() == Dialect.ETCD;
        boolean byRevision = sources.get(AUTO_COMPACTION_MODE).equals("revision");
        if (sources.find(AUTO_COMPACTION_RETENTION) == null && !isEtcd) {
            check(!byRevision, "--auto-compaction-mode: 'revision' needs a number of revisions; add --auto-compaction-retention N");
            return new RetentionConfig(DEFAULT_RETENTION, 0, true);
        }
        String flag = "--" + AUTO_COMPACTION_RETENTION.name();
        String text = sources.get(AUTO_COMPACTION_RETENTION, "0");
        boolean isNumber = text.matches("\\+?[0-9]+");
        // by revision, etcd reads a duration as a number of nanoseconds, and keeps that many revisions
        check(!byRevision || (isNumber ? new BigInteger(text).bitLength() <= Long.SIZE : isEtcd),
                flag + ": '" + text + "' is not a number of revisions");
        Duration time = OptionValues.duration(flag, text + (!isNumber ? "" : byRevision ? "ns" : "h"));
        check(!time.isNegative(), flag + ": '" + text + "' is negative; use 0 to keep all versions");
        if (isNumber && !byRevision && !isEtcd && !time.isZero()) {
            sources.warn(flag + " is " + text + " hours; add a unit, or --auto-compaction-mode revision");
        } else if (!isNumber && byRevision && !time.isZero()) {
            sources.warn(flag + " is " + time.toNanos() + " revisions, as in etcd; use a number, or --auto-compaction-mode periodic");
        }
        return byRevision || time.isZero()
                ? new RetentionConfig(Duration.ZERO, time.toNanos(), false)
                : new RetentionConfig(Duration.ofMillis(Math.max(1, time.toMillis())), 0, false);
    }

    /// Why the disk is too small for a quota that the operator has set, with the next step; null if it is large enough.
    ///
    /// @param diskBytes size of the data directory's file system, 0 if it is unknown
    public @Nullable String quotaWarning(long diskBytes) {
        long quota = size.quotaBytes;
        long quotaMax = diskBytes / MemoryPlan.DISK_FACTOR;
        if (diskBytes == 0 || quota <= quotaMax || quota == MemoryPlan.defaultQuotaBytes(MemoryPlan.processHeapBytes(), diskBytes)) {
            return null;
        }
        return (size.raisesAlarm ? "--quota-backend-bytes" : "--quota") + " is " + (quota >> 20) + " MiB, but the disk has only "
                + (diskBytes >> 20) + " MiB and may fill up first, because the files need up to " + MemoryPlan.DISK_FACTOR
                + " times the size of the store; lower the quota to " + (quotaMax >> 20) + " MiB, or use a larger disk";
    }
}
