package dev.raftd.server.start.upkeep;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides when a member that has just started opens to its clients. Has no clock, and is confined to one thread.
///
/// A linearizable read is answered when the member has the entries that were committed before it. More arrive meanwhile, so the member has
/// caught up only when a read is quick. A distant member has no quick reads, so it waits until they stop getting quicker.
final class Readiness {
    /// How long gRPC clients wait for a member that is not catching up: it has no leader, is stuck, or cannot publish its URLs.
    static final long WAIT_MILLIS = 3_000;
    /// How long a catch-up may make no progress, or answer reads only slowly. The leader may have to write a snapshot first.
    static final long PATIENCE_MILLIS = 30_000;
    private static final long QUICK_READ_MILLIS = 50;
    private static final long DISTANT_READ_MILLIS = 500;

    /// @param hasLeader   whether it knows a leader, and can send to it
    /// @param isPublished whether its store has its client URLs
    /// @param isReady     whether it is published, has a leader, and waits for no promotion
    /// @param isRefusing  whether it answers every request with the reason why it does not serve
    /// @param progress    grows while it applies entries or receives a snapshot
    record Facts(boolean hasLeader, boolean isPublished, boolean isReady, boolean isRefusing, long progress) {}

    enum Milestone {
        TAKES_CALLS,
        /// The health checks may pass.
        HEALTHY,
        /// The ready line and the notification of systemd are due.
        READY
    }

    private final Supplier<CompletableFuture<Result<?>>> reads;
    private final long startMillis;
    private final long readyTimeoutMillis;
    private final Set<Milestone> reached = EnumSet.noneOf(Milestone.class);
    private @Nullable CompletableFuture<Result<?>> read;
    private long readStartMillis;
    private long lastReadMillis = Long.MAX_VALUE;
    private long answeredReadsMillis;
    private long progress;
    private long progressMillis;
    private long waitStartMillis;
    private boolean hasCaughtUp;

    /// @param readyTimeoutMillis after this time, the member is reported as ready even without a leader; 0 for no limit
    /// @param reads              starts a linearizable read
    Readiness(long startMillis, long readyTimeoutMillis, Supplier<CompletableFuture<Result<?>>> reads) {
        this.startMillis = startMillis;
        this.readyTimeoutMillis = readyTimeoutMillis == 0 ? Long.MAX_VALUE : readyTimeoutMillis;
        this.reads = reads;
        progressMillis = startMillis;
        waitStartMillis = startMillis;
    }

    /// Returns the milestones that the member has reached since the last call, in order.
    Set<Milestone> advance(long nowMillis, Facts facts) {
        if (read != null && read.isDone()) {
            readEnded(read.join(), nowMillis - readStartMillis);
            read = null;
        }
        if (facts.progress != progress) {
            progress = facts.progress;
            progressMillis = nowMillis;
        }
        boolean isCatchingUp = facts.hasLeader && !hasCaughtUp;
        if (isCatchingUp && nowMillis - progressMillis < PATIENCE_MILLIS) {
            waitStartMillis = nowMillis;
        }
        if (isCatchingUp && read == null) {
            readStartMillis = nowMillis;
            read = reads.get();
        }
        boolean serves = hasCaughtUp && facts.isReady;
        boolean hasWaited = nowMillis - waitStartMillis >= Math.min(WAIT_MILLIS, readyTimeoutMillis);
        Set<Milestone> now = EnumSet.noneOf(Milestone.class);
        if (serves || hasWaited || facts.isRefusing || reached.contains(Milestone.TAKES_CALLS)) {
            now.add(Milestone.TAKES_CALLS);
            if (hasCaughtUp && facts.isPublished) {
                now.add(Milestone.HEALTHY);
            }
            if (serves || (hasWaited && nowMillis - startMillis >= readyTimeoutMillis)) {
                now.add(Milestone.READY);
            }
        }
        now.removeAll(reached);
        reached.addAll(now);
        return now;
    }

    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    boolean isOver() {
        return reached.size() == Milestone.values().length;
    }

    private void readEnded(Result<?> result, long millis) {
        if (result instanceof Result.Failed<?>(Failure failure)) {
            // after another failure, such as a full disk, the member is as current as it can get, and its clients need the reason
            hasCaughtUp = !EnumSet.of(ErrorCode.TIMEOUT, ErrorCode.NO_LEADER, ErrorCode.OVERLOADED).contains(failure.code());
            lastReadMillis = Long.MAX_VALUE;
        } else {
            answeredReadsMillis += millis;
            hasCaughtUp = millis <= QUICK_READ_MILLIS
                    || (millis >= lastReadMillis && (millis <= DISTANT_READ_MILLIS || answeredReadsMillis >= PATIENCE_MILLIS));
            lastReadMillis = millis;
        }
    }
}
