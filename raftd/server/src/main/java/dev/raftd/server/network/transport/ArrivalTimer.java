package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence.SlowMessage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Measures how long the large messages of one peer take to arrive. The raft loop sees only complete messages, so it cannot tell a slow
/// link from a broken one. Thread-safe.
final class ArrivalTimer {
    private static final long FLOWING_MILLIS_MIN = 50;
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(3);
    /// On a slow link with a long queue, TCP waits for seconds before it resends a lost packet.
    private static final long UNFINISHED_VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// The unfinished frame at the end of a stream.
    ///
    /// @param number        how many frames of the stream precede it
    /// @param receivedBytes 0 if the stream ends with a complete frame
    /// @param totalBytes    0 while its header is incomplete
    record PartialFrame(long number, int receivedBytes, int totalBytes) {}

    private PartialFrame frame = new PartialFrame(0, 0, 0);
    private long firstNanos;
    private long lastNanos;
    private long longestGapNanos;
    private @Nullable SlowMessage slowest;
    private long slowestFirstNanos;
    private long slowestNanos;

    /// Called when the peer opens a new stream.
    synchronized void restart() {
        frame = new PartialFrame(0, 0, 0);
    }

    /// Called after bytes have arrived.
    synchronized void arrived(PartialFrame next, long nowNanos) {
        boolean isSame = frame.receivedBytes > 0 && next.number == frame.number;
        if (frame.receivedBytes > 0) {
            longestGapNanos = Math.max(longestGapNanos, nowNanos - lastNanos);
            keepIfSlowest(isSame ? next.receivedBytes : frame.totalBytes, isSame ? next.totalBytes : frame.totalBytes, nowNanos);
        }
        if (!isSame) {
            firstNanos = nowNanos;
            longestGapNanos = 0;
        }
        frame = next;
        lastNanos = nowNanos;
    }

    private void keepIfSlowest(int receivedBytes, int totalBytes, long nowNanos) {
        SlowMessage message = new SlowMessage(receivedBytes, totalBytes, TimeUnit.NANOSECONDS.toMillis(nowNanos - firstNanos),
                TimeUnit.NANOSECONDS.toMillis(longestGapNanos));
        SlowMessage before = slowest(nowNanos);
        boolean isUpdate = before != null && slowestFirstNanos == firstNanos;
        if (isUpdate || message.flowingMillis() >= (before == null ? FLOWING_MILLIS_MIN : before.flowingMillis())) {
            slowest = message;
            slowestFirstNanos = firstNanos;
            slowestNanos = nowNanos;
        }
    }

    /// See [dev.raftd.api.Evidence.PathEvidence#slowMessage].
    synchronized @Nullable SlowMessage slowest(long nowNanos) {
        boolean isUnfinished = slowest != null && slowest.receivedBytes() < slowest.totalBytes();
        return nowNanos - slowestNanos < (isUnfinished ? UNFINISHED_VALID_NANOS : VALID_NANOS) ? slowest : null;
    }
}
