package dev.raftd.server.replica.host;

import dev.raftd.api.StatusResponse;
import dev.raftd.raft.ElectionTimeouts;
import dev.raftd.raft.Logger;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.time.InstantSource;

/// The configuration of a replica.
///
/// @param incarnation random id of this process, which distinguishes its proposals from those made before a restart
/// @param clientUrls  all client URLs to announce, separated by commas
public record ReplicaConfig(StatusResponse.MemberIdentity self, ReplicaTiming timing, ReplicaLimits limits, long incarnation, Logger logger,
        JourneyConfig recording, StoreLimits history, String clientUrls, Features features, Site site) {
    /// A configuration with the default features.
    public ReplicaConfig(StatusResponse.MemberIdentity self, ReplicaTiming timing, ReplicaLimits limits, long incarnation, Logger logger,
            JourneyConfig recording, StoreLimits history, String clientUrls) {
        this(self, timing, limits, incarnation, logger, recording, history, clientUrls, Features.DEFAULT, Site.DEFAULT);
    }

    /// A configuration that announces one client URL.
    public ReplicaConfig(StatusResponse.MemberIdentity self, ReplicaTiming timing, ReplicaLimits limits, long incarnation, Logger logger,
            JourneyConfig recording, StoreLimits history) {
        this(self, timing, limits, incarnation, logger, recording, history, self.clientUrl());
    }

    /// A configuration with minimal recording and without automatic compaction.
    public ReplicaConfig(StatusResponse.MemberIdentity self, ReplicaTiming timing, ReplicaLimits limits, long incarnation, Logger logger) {
        this(self, timing, limits, incarnation, logger, JourneyConfig.MINIMAL, StoreLimits.ALL);
    }

    public ReplicaConfig with(Features changed) {
        return new ReplicaConfig(self, timing, limits, incarnation, logger, recording, history, clientUrls, changed, site);
    }

    public ReplicaConfig with(Site changed) {
        return new ReplicaConfig(self, timing, limits, incarnation, logger, recording, history, clientUrls, features, changed);
    }

    /// What the operator says about a member's location.
    ///
    /// @param zone empty for none
    public record Site(int leaderPriority, String zone) {
        public static final Site DEFAULT = new Site(0, "");
    }

    /// Settings for features that add entries to the log.
    ///
    /// @param levelMax              the highest [FormatLevel] that this member announces; a lower one keeps the cluster from rising above
    ///                              it, but never lowers the cluster's level
    /// @param leaseCheckpointMillis the longest time between two lease checkpoints while this member leads; 0 to write none
    public record Features(int levelMax, long leaseCheckpointMillis) {
        public static final Features DEFAULT = new Features(FormatLevel.NEWEST, 5_000);

        public Features {
            if (levelMax < FormatLevel.WRITTEN_MIN || levelMax > FormatLevel.NEWEST) {
                throw new IllegalArgumentException(
                        "the format level must be from " + FormatLevel.WRITTEN_MIN + " to " + FormatLevel.NEWEST + ", but is " + levelMax);
            }
            if (leaseCheckpointMillis < 0) {
                throw new IllegalArgumentException("the lease checkpoint interval must not be negative: " + leaseCheckpointMillis + " ms");
            }
        }
    }

    /// Timing parameters.
    ///
    /// @param tickMillis       duration of a tick, which is also the heartbeat interval
    /// @param electionTicks    ticks without a leader after which a follower campaigns, before randomization
    /// @param electionTimeouts draws the randomized number of ticks
    /// @param clock            wall-clock time, for display only
    public record ReplicaTiming(long tickMillis, int electionTicks, ElectionTimeouts electionTimeouts, InstantSource clock) {
        public ReplicaTiming {
            if (tickMillis <= 0 || electionTicks <= 1) {
                throw new IllegalArgumentException("tickMillis must be positive and electionTicks more than 1: " + tickMillis + ", "
                        + electionTicks);
            }
        }

        /// Uses the system clock.
        public ReplicaTiming(long tickMillis, int electionTicks, ElectionTimeouts electionTimeouts) {
            this(tickMillis, electionTicks, electionTimeouts, InstantSource.system());
        }

        public long tickNanos() {
            return tickMillis * 1_000_000;
        }

        public long electionNanos() {
            return electionTicks * tickNanos();
        }
    }

    /// How much history the store keeps, and its maximum size.
    ///
    /// @param millis             how long old versions are kept; 0 for no time limit
    /// @param revisions          number of revisions to keep; 0 for no limit
    /// @param isDefaultRetention whether no user has asked for this history, so that it gives way before puts would fail
    /// @param quotaBytes         size of the store above which it rejects new data; 0 for no limit
    /// @param fullStore          how the member treats a full store
    public record StoreLimits(long millis, long revisions, boolean isDefaultRetention, long quotaBytes, FullStore fullStore,
            ValueSettings values) {
        /// Disables automatic compaction.
        public static final StoreLimits ALL = new StoreLimits(0, 0, 0);

        /// Whether a store at its quota raises the NOSPACE alarm.
        public boolean raisesAlarm() {
            return fullStore == FullStore.ALARM;
        }

        /// Whether the index can be full before the quota is reached.
        public boolean exceedsIndexLimit() {
            return values.indexBytesMax > 0 && (quotaBytes == 0 || quotaBytes > values.indexBytesMax);
        }

        /// Limits for a store whose index has no limit.
        public StoreLimits(long millis, long revisions, boolean isDefaultRetention, long quotaBytes, FullStore fullStore) {
            this(millis, revisions, isDefaultRetention, quotaBytes, fullStore, ValueSettings.of(0, 1 << 20));
        }

        /// Limits for a store that keeps this history, and raises no NOSPACE alarm.
        public StoreLimits(long millis, long revisions, long quotaBytes) {
            this(millis, revisions, false, quotaBytes, FullStore.REFUSE);
        }
    }

    /// How the store is divided between the heap and the disk.
    ///
    /// @param indexBytesMax  size of the index above which the store rejects new data; 0 for no limit
    /// @param cacheBytes     size of the cache for values that are on disk
    /// @param inlineBytesMax values up to this size stay in the heap
    /// @param indexLogBytes  log growth after which the index file is written again; 0 to let the store's size decide
    public record ValueSettings(long indexBytesMax, long cacheBytes, int inlineBytesMax, long indexLogBytes) {
        public static ValueSettings of(long indexBytesMax, long cacheBytes) {
            return new ValueSettings(indexBytesMax, cacheBytes, KeyVersion.INLINE_BYTES_MAX, 0);
        }
    }

    /// What a member does with a write that exceeds the quota.
    public enum FullStore {
        /// It refuses the write. A full store accepts data again as soon as it has space.
        REFUSE,
        /// It also raises a NOSPACE alarm, which a client must clear, as in etcd.
        ALARM
    }

    /// What to record for diagnostics.
    ///
    /// @param journeyEntries minimum number of recent entries to keep per-stage timestamps for; 0 to disable
    public record JourneyConfig(int journeyEntries) {
        public static final JourneyConfig MINIMAL = new JourneyConfig(1_000);

        public JourneyConfig {
            if (journeyEntries < 0) {
                throw new IllegalArgumentException("journeyEntries must not be negative: " + journeyEntries);
            }
        }
    }

    /// When to take snapshots, and how much of the log to keep.
    ///
    /// @param logBytes      log growth that triggers the next snapshot; a large store waits longer, see `Compactor`
    /// @param retainEntries number of entries before a snapshot to keep for members that lag a little
    /// @param entries       number of entries after which the next snapshot is taken even if the log is smaller; 0 to disable
    /// @param pause         blocks for the time between two steps of a routine snapshot or of a spare segment
    public record Compaction(long logBytes, long retainEntries, long entries, Runnable pause) {
        public static final Compaction DEFAULT = new Compaction(64L << 20, 5_000);

        /// Takes snapshots based on the log's size only, without pauses.
        public Compaction(long logBytes, long retainEntries) {
            this(logBytes, retainEntries, 0, () -> {});
        }

        public Compaction {
            if (logBytes <= 0 || entries < 0 || retainEntries < 0) {
                throw new IllegalArgumentException("logBytes must be positive and entry counts must not be negative: " + logBytes + ", "
                        + retainEntries + ", " + entries);
            }
        }
    }

    /// The recent Readys that are kept for inspection.
    ///
    /// @param bytes approximate limit on their total size
    public record KeptReadys(int count, long bytes) {
        public KeptReadys {
            if (count <= 0 || bytes < 0) {
                throw new IllegalArgumentException("count must be positive and bytes must not be negative: " + count + ", " + bytes);
            }
        }
    }

    /// Replication limits.
    ///
    /// @param inflightMessages maximum number of unacknowledged MsgApps per member
    /// @param messageBytes     maximum size of the entries in one MsgApp, and in one batch to apply
    /// @param uncommittedBytes maximum size of uncommitted entries, above which a leader rejects writes
    /// @param inflightBytes    size of unacknowledged entries per member at which a leader stops sending; 0 for no limit
    /// @param pendingBytes     maximum size of this member's writes that are not answered yet
    public record FlowControl(int inflightMessages, long messageBytes, long uncommittedBytes, long inflightBytes, long pendingBytes) {
        /// Enough for ten requests of the usual maximum size.
        private static final long PENDING_BYTES_MIN = 16 << 20;
        /// With their headers, entries of this size usually take one read of a segment.
        private static final long BACKLOG_STEP_BYTES_MAX = 192 << 10;
        /// Limits only the number of unacknowledged MsgApps, not their size.
        public FlowControl(int inflightMessages, long messageBytes, long uncommittedBytes) {
            this(inflightMessages, messageBytes, uncommittedBytes, 0, Math.max(PENDING_BYTES_MIN, uncommittedBytes / 2));
        }

        /// How much a leader reads in one turn for the members that catch up.
        public long backlogStepBytes() {
            return Math.min(messageBytes, BACKLOG_STEP_BYTES_MAX);
        }

        /// Takes the limits from a plan.
        public FlowControl within(MemoryPlan plan) {
            return new FlowControl(inflightMessages, messageBytes, plan.bytes(MemoryPlan.Share.UNCOMMITTED_ENTRIES),
                    plan.bytes(MemoryPlan.Share.CATCH_UP) / 2, plan.bytes(MemoryPlan.Share.WAITING_WRITE_BYTES));
        }

        public FlowControl {
            if (inflightMessages <= 0 || messageBytes <= 0 || uncommittedBytes <= 0) {
                throw new IllegalArgumentException("limits must be greater than 0: " + inflightMessages + ", " + messageBytes + ", "
                        + uncommittedBytes);
            }
        }
    }

    /// Replica limits.
    ///
    /// @param requestTimeoutTicks request timeout
    /// @param waitingMax          maximum number of pending requests of each kind
    /// @param promoteLagMax       maximum number of entries by which a learner may lag and still be promoted
    /// @param stalledMillis       how long a single write may take before the disk is considered failed
    public record ReplicaLimits(int requestTimeoutTicks, int waitingMax, Compaction compaction, long promoteLagMax, KeptReadys readys,
            FlowControl flow, long stalledMillis) {
        public static final ReplicaLimits DEFAULT = new ReplicaLimits(50, 10_000, Compaction.DEFAULT, 1_000,
                new KeptReadys(1_000, 16L << 20), new FlowControl(256, 1 << 20, 256L << 20), 20_000);

        public ReplicaLimits {
            if (requestTimeoutTicks <= 0 || waitingMax <= 0 || promoteLagMax < 0 || stalledMillis <= 0) {
                throw new IllegalArgumentException("limits must be greater than 0: " + this);
            }
        }
    }
}
