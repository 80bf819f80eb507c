package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence;
import io.prometheus.metrics.core.metrics.Histogram;
import java.util.function.LongSupplier;

/// What the raft loop is doing now, readable even while the loop is busy. The loop writes, any thread reads.
public final class LoopMonitor {
    final Histogram applySeconds = Durations.histogram("raftd_apply_duration_seconds", "Time taken to apply a batch of entries");
    private final LongSupplier nanoTime;
    private final long tickNanos;
    private final long pauseNanosMin;
    private final RecentValues lateTicks = new RecentValues(Long::sum);
    private final RecentValues lateNanosSum = new RecentValues(Long::sum);
    private final RecentValues lateNanosMax = new RecentValues(Math::max);
    private volatile boolean inTurn;
    private volatile long startNanos;
    private volatile long endNanos;
    private volatile long applying;
    private long applyingSinceNanos;
    private volatile long lastPauseNanos;
    private volatile long lastPauseAtNanos;
    private volatile Stall lastStall = new Stall(0, 0);

    private record Stall(long fromNanos, long toNanos) {}

    /// @param pauseNanosMin a tick with at least this delay means that the process was suspended or starved
    public LoopMonitor(long tickNanos, long pauseNanosMin, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.tickNanos = tickNanos;
        this.pauseNanosMin = pauseNanosMin;
    }

    /// @param tickDueNanos 0 if no tick is due yet
    public void turnBegins(long nowNanos, long tickDueNanos) {
        if (tickDueNanos != 0 && nowNanos - tickDueNanos >= tickNanos / 2) {
            recordLateTick(nowNanos, tickDueNanos);
        }
        long stallNanos = currentStallNanos(nowNanos);
        if (stallNanos > 0) {
            lastStall = new Stall(nowNanos - stallNanos, nowNanos);
        }
        startNanos = nowNanos;
        inTurn = true;
    }

    /// For how long the process has not run, judged by the missing turns. A turn starts at least once a tick. A long turn may be real
    /// work, so it counts only from the length at which the member reports a pause.
    private long currentStallNanos(long nowNanos) {
        long lastStartNanos = startNanos;
        if (lastStartNanos == 0) {
            return 0;
        }
        if (inTurn || endNanos - lastStartNanos >= pauseNanosMin) {
            return nowNanos - lastStartNanos >= pauseNanosMin ? nowNanos - lastStartNanos : 0;
        }
        long idleNanos = nowNanos - endNanos;
        return idleNanos >= 2 * tickNanos ? idleNanos : 0;
    }

    /// The part of a period that has just ended in which the process did not run, accurate to a tick.
    public long stalledNanos(long fromNanos, long nowNanos) {
        // After a stall, the caller may run before the loop does. The loop publishes the stall before its new turn, hence this order.
        long currentNanos = currentStallNanos(nowNanos);
        Stall last = lastStall;
        long endedNanos = Math.min(last.toNanos - last.fromNanos, last.toNanos - fromNanos);
        return Math.min(Math.max(currentNanos, endedNanos), nowNanos - fromNanos);
    }

    private void recordLateTick(long nowNanos, long tickDueNanos) {
        if (nowNanos - tickDueNanos >= pauseNanosMin) {
            lastPauseNanos = nowNanos - tickDueNanos;
            lastPauseAtNanos = nowNanos;
        }
        // count only the time that the idle loop spent waiting to be scheduled
        long idleNanos = nowNanos - Math.max(tickDueNanos, endNanos);
        if (idleNanos >= tickNanos / 2) {
            lateTicks.add(1, nowNanos);
            lateNanosSum.add(idleNanos, nowNanos);
            lateNanosMax.add(idleNanos, nowNanos);
        }
    }

    public void turnEnds(long nowNanos) {
        endNanos = nowNanos;
        inTurn = false;
    }

    /// @param index the first entry being applied, 0 when done
    public void applying(long index) {
        long nowNanos = nanoTime.getAsLong();
        if (index == 0) {
            applySeconds.observe((nowNanos - applyingSinceNanos) / 1e9);
        }
        applyingSinceNanos = nowNanos;
        applying = index;
    }

    /// When the latest turn started.
    public long turnStartNanos() {
        return startNanos;
    }

    /// Duration of the current turn, 0 between turns.
    public long turnMillis(long nowNanos) {
        return inTurn ? millis(nowNanos - startNanos) : 0;
    }

    /// Number of ticks in the last ten seconds that were late although the loop was idle.
    int lateTicks(long nowNanos) {
        return (int) lateTicks.at(nowNanos);
    }

    /// Total delay of the ticks counted by [#lateTicks].
    long lateMillis(long nowNanos) {
        return millis(lateNanosSum.at(nowNanos));
    }

    /// The longest delay of the ticks counted by [#lateTicks].
    long longestLateMillis(long nowNanos) {
        return millis(lateNanosMax.at(nowNanos));
    }

    public Evidence.Loop evidence(int queued, boolean full, long nowNanos) {
        return new Evidence.Loop(queued, full, turnMillis(nowNanos), applying, millis(lastPauseNanos),
                lastPauseNanos == 0 ? -1 : millis(nowNanos - lastPauseAtNanos));
    }

    private static long millis(long nanos) {
        return Math.max(0, nanos) / 1_000_000;
    }
}
