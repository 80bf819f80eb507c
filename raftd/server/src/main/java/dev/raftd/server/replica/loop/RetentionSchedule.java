package dev.raftd.server.replica.loop;

import dev.raftd.server.replica.host.ReplicaConfig;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/// Decides when revisions expire, on etcd's schedule. Clients rely on the pauses between compactions: with a retention of one revision, a
/// paged read or a lock works only during them. Confined to the raft loop.
///
///     by revision   every five minutes
///     by time       first after the retention; then once per retention, but at least hourly
@NullMarked
final class RetentionSchedule {
    private static final long REVISION_INTERVAL_MILLIS = 300_000;
    private static final long INTERVAL_MILLIS_MAX = 3_600_000;
    private static final int STEPS_PER_INTERVAL = 10;

    private final long revisions;
    /// 0 if nothing expires.
    private final long stepTicks;
    private final long intervalSteps;
    private final long samplesMax;
    /// The revision at each of the last steps.
    private final ArrayDeque<Long> samples = new ArrayDeque<>();
    private long nextStepTick;
    private long stepsLeft;
    private long expired;

    RetentionSchedule(ReplicaConfig.StoreLimits limits, long tickMillis) {
        revisions = limits.revisions();
        long millis = revisions > 0 ? REVISION_INTERVAL_MILLIS : limits.millis();
        long intervalMillis = Math.min(millis, INTERVAL_MILLIS_MAX);
        stepTicks = Math.ceilDiv(intervalMillis, STEPS_PER_INTERVAL * tickMillis);
        long stepMillis = Math.max(1, stepTicks) * tickMillis;
        stepsLeft = Math.ceilDiv(millis, stepMillis);
        // etcd's schedule would double the memory of the default
        boolean isDefault = limits.isDefaultRetention();
        intervalSteps = isDefault ? 1 : Math.ceilDiv(intervalMillis, stepMillis);
        // etcd keeps one step more than the retention
        samplesMax = isDefault ? stepsLeft : stepsLeft + 1;
    }

    void ticked(long tick, long revision) {
        if (stepTicks == 0 || tick < nextStepTick) {
            return;
        }
        nextStepTick = tick + stepTicks;
        if (stepsLeft == 0) {
            stepsLeft = intervalSteps;
            expired = revisions > 0 ? revision - revisions : samples.getFirst();
        }
        stepsLeft--;
        samples.add(revision);
        if (samples.size() > samplesMax) {
            samples.removeFirst();
        }
    }

    /// As in etcd, a new leader catches up with a retention by time, but waits for its next turn with one by revision.
    void becameLeader() {
        if (revisions > 0) {
            expired = 0;
        }
    }

    /// The revision at which the store should be compacted by now; not positive if there is none.
    long expired() {
        return expired;
    }
}
