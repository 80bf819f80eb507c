package dev.raftd.server.insight.inspect;

import dev.raftd.api.StatusResponse.LastCommit;
import io.prometheus.metrics.core.metrics.Histogram;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Measures the time from a leader's append to the commit. The raft loop writes, any thread reads.
public final class CommitTimes {
    /// Limits memory use while there is no quorum; further batches are not measured.
    private static final int BATCHES_MAX = 10_000;

    final Histogram seconds = Durations.histogram("raftd_commit_duration_seconds",
            "Time from appending a batch of entries to the leader's log to their commit");
    private final ArrayDeque<AppendedBatch> uncommitted = new ArrayDeque<>();
    private volatile @Nullable TimedCommit last;
    final LongAdder count = new LongAdder();
    final LongAdder totalNanos = new LongAdder();

    private record AppendedBatch(long lastIndex, long atNanos) {}

    private record TimedCommit(long index, long tookNanos, long atNanos) {}

    /// Called when this member has appended entries as the leader.
    public void appended(long lastIndex, long nowNanos) {
        if (uncommitted.size() < BATCHES_MAX) {
            uncommitted.add(new AppendedBatch(lastIndex, nowNanos));
        }
    }

    /// Called when the commit index may have advanced.
    public void committedTo(long index, long nowNanos) {
        for (AppendedBatch first = uncommitted.peek(); first != null && first.lastIndex <= index; first = uncommitted.peek()) {
            uncommitted.remove();
            long nanos = nowNanos - first.atNanos;
            seconds.observe(nanos / 1e9);
            count.increment();
            totalNanos.add(nanos);
            last = new TimedCommit(first.lastIndex, nanos, nowNanos);
        }
    }

    /// Called when the leader changed, because another leader may overwrite the entries.
    public void leaderChanged() {
        uncommitted.clear();
    }

    @Nullable
    LastCommit last(long nowNanos) {
        TimedCommit commit = last;
        return commit == null ? null : new LastCommit(commit.index, commit.tookNanos, Math.max(0, nowNanos - commit.atNanos) / 1_000_000);
    }
}
