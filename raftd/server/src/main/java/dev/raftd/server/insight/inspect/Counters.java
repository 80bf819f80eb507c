package dev.raftd.server.insight.inspect;

import dev.raftd.api.EarlyCompaction;
import io.prometheus.metrics.core.metrics.Histogram;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// A replica's counters since it started. Thread-safe.
public final class Counters {
    /// Time from the arrival of a client's write to its response.
    public final Histogram writeSeconds = Durations.histogram("raftd_write_duration_seconds", "Client write duration");
    /// Writes reported to the client as applied.
    public final LongAdder writes = new LongAdder();
    public final LongAdder writesFailed = new LongAdder();
    public final LongAdder reads = new LongAdder();
    public final LongAdder readsFailed = new LongAdder();
    /// Requests rejected because too many were queued.
    public final LongAdder overloaded = new LongAdder();

    /// Entries written to the log.
    public final LongAdder appended = new LongAdder();
    /// Log writer batches that contained entries.
    public final LongAdder batches = new LongAdder();
    public final LongAdder applied = new LongAdder();
    /// Put and delete operations applied to the store.
    public final LongAdder puts = new LongAdder();
    public final LongAdder deletes = new LongAdder();
    /// Entries without a valid command or configuration change.
    public final LongAdder skipped = new LongAdder();
    public final SyncTimes syncs;
    public final ValueReadTimes valueReads = new ValueReadTimes();
    public final CommitTimes commits = new CommitTimes();

    public final LongAdder leaderChanges = new LongAdder();
    public final LongAdder messagesSent = new LongAdder();
    public final LongAdder messagesReceived = new LongAdder();
    /// Invalid messages from members.
    public final LongAdder invalidMessages = new LongAdder();
    /// Messages from members whose term is implausibly high.
    public final LongAdder termJumps = new LongAdder();
    /// Forwarded proposals that contain no valid command.
    public final LongAdder unreadableProposals = new LongAdder();

    /// The last early compaction by this member, until a sampler takes it.
    public final AtomicReference<@Nullable EarlyCompaction> earlyCompaction = new AtomicReference<>();
    public final LongAdder snapshotsTaken = new LongAdder();
    public final LongAdder snapshotsInstalled = new LongAdder();

    /// Counters without a raft loop, which know of no stalls.
    public Counters() {
        syncs = new SyncTimes((_, _) -> 0);
    }

    public Counters(LoopMonitor loop) {
        syncs = new SyncTimes(loop::stalledNanos);
    }
}
