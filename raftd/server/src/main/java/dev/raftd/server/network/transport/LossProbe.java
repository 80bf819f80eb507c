package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence;
import dev.raftd.server.insight.inspect.RecentValues;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Estimates the packet loss between this member and a peer. Thread-safe.
///
/// TCP hides lost packets, but it retransmits a lost SYN only after a second. So when messages arrive irregularly, this class
/// opens connections for a few seconds and counts how many take a second or more.
final class LossProbe {
    /// Linux waits at least this long before it retransmits lost data.
    private static final long GAP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);
    /// After a longer gap, the peer was disconnected or had nothing to send.
    private static final long GAP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long SERIES_NANOS = TimeUnit.SECONDS.toNanos(5);
    /// Pause after a series of probes that found no loss.
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int BURST_MAX = 4;
    private static final long RETRANSMIT_MILLIS_MIN = 950;
    private static final int LOST_MIN = 3;

    private final LongSupplier connectMillis;
    private final Executor background;
    private final RecentValues attempts = new RecentValues(Long::sum);
    private final RecentValues lost = new RecentValues(Long::sum);
    private final RecentValues gaps = new RecentValues(Long::sum);
    private long heardNanos;
    private long lastGapNanos;
    private long seriesEndNanos;
    private long nextProbeNanos;

    /// @param connectMillis opens a connection and returns how long that took
    LossProbe(LongSupplier connectMillis, Executor background, long nowNanos) {
        this.connectMillis = connectMillis;
        this.background = background;
        heardNanos = nowNanos - TimeUnit.MILLISECONDS.toNanos(Evidence.Link.GAP_MILLIS_MAX);
        seriesEndNanos = nowNanos - PAUSE_NANOS;
    }

    /// Called when data from the peer arrives.
    synchronized void heard(long nowNanos) {
        long gapNanos = nowNanos - heardNanos;
        long gapMillis = TimeUnit.NANOSECONDS.toMillis(gapNanos);
        if (gapMillis >= Evidence.Link.GAP_MILLIS_MIN && gapMillis < Evidence.Link.GAP_MILLIS_MAX) {
            gaps.add(1, nowNanos);
        }
        boolean isIrregular = gapNanos >= Math.max(GAP_NANOS_MIN, lastGapNanos * 3 / 2) && gapNanos < GAP_NANOS_MAX;
        lastGapNanos = gapNanos;
        heardNanos = nowNanos;
        if (nowNanos - seriesEndNanos >= 0) {
            if (!isIrregular || nowNanos - seriesEndNanos < PAUSE_NANOS && lost.at(nowNanos) == 0) {
                return;
            }
            seriesEndNanos = nowNanos + SERIES_NANOS;
            nextProbeNanos = nowNanos;
        }
        for (int i = 0; i < BURST_MAX && nowNanos - nextProbeNanos >= 0; i++) {
            nextProbeNanos += INTERVAL_NANOS;
            background.execute(() -> count(connectMillis.getAsLong(), nowNanos));
        }
    }

    /// Ignores timeouts, because a partition causes them, too.
    private void count(long millis, long startNanos) {
        if (millis < Evidence.Link.CONNECT_MILLIS_MAX) {
            attempts.add(1, startNanos);
            lost.add(millis >= RETRANSMIT_MILLIS_MIN ? 1 : 0, startNanos);
        }
    }

    /// The share of connection attempts in the last ten seconds that lost a packet; 0 if fewer than three did.
    int percent(long nowNanos) {
        long count = lost.at(nowNanos);
        return count < LOST_MIN ? 0 : (int) (100 * count / Math.max(count, attempts.at(nowNanos)));
    }

    /// See [Evidence.Link#gaps].
    int gaps(long nowNanos) {
        return (int) gaps.at(nowNanos);
    }
}
