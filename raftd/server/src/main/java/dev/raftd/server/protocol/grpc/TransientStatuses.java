package dev.raftd.server.protocol.grpc;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.protocol.grpc.GrpcStatus.GrpcCode;
import org.jspecify.annotations.Nullable;

/// etcd's errors for an unknown outcome or a passing state. Every mapping of a failure starts here, because clients decide by the
/// status whether to retry.
public final class TransientStatuses {
    private TransientStatuses() {}

    /// Null if the failure is a final answer to the request.
    public static @Nullable GrpcStatus of(Failure failure) {
        // etcd reports its quota in the same way for a write that it has applied
        if (failure.outcome() != Outcome.NOT_APPLIED && failure.code() != ErrorCode.STORE_FULL) {
            return ofUnknownOutcome(failure);
        }
        return switch (failure.code()) {
            // etcd's clients give up their leases if they receive "no leader"
            case LEADER_CHANGED, LEADER_UNREACHABLE, LEADER_URL_UNKNOWN -> GrpcStatus.LEADER_CHANGED;
            // a request waits for a leader until its timeout, and etcd reports only the timeout
            case NO_LEADER, NO_QUORUM, TIMEOUT, CHANGE_OUTCOME_UNKNOWN, REQUEST_TIMEOUT -> GrpcStatus.TIMED_OUT;
            case OVERLOADED, RATE_LIMITED, TOO_MANY_WATCHES, TOO_MANY_CONNECTIONS -> GrpcStatus.TOO_MANY_REQUESTS;
            case SHUTTING_DOWN -> GrpcStatus.STOPPED_BEFORE_START;
            case MEMBER_REMOVED -> GrpcStatus.STOPPED;
            case UPGRADE_PENDING -> new GrpcStatus(GrpcCode.UNAVAILABLE, "etcdserver: not capable");
            case STORE_EMPTY, SNAPSHOT_REPLACED, ARCHIVE_UNREADABLE, SOURCE_UNAVAILABLE, DIRECTORY_LOST, COPY_STOPPED ->
                unavailable(failure);
            case ROLLED_BACK -> unavailable(Failure.notApplied(failure.code(), failure.detail() + "; " + failure.code().next()));
            default -> failure.rule() == Failure.Rule.TRANSIENT ? unavailable(failure) : null;
        };
    }

    /// etcd returns "leader changed", "unhealthy cluster" and "too many requests" only for requests without an effect.
    private static GrpcStatus ofUnknownOutcome(Failure failure) {
        return switch (failure.code()) {
            case LEADER_CHANGED -> timedOut("previous leader failure");
            case SHUTTING_DOWN, MEMBER_REMOVED -> GrpcStatus.STOPPED;
            case INTERNAL -> new GrpcStatus(GrpcCode.UNKNOWN, failure.detail());
            default -> GrpcStatus.TIMED_OUT;
        };
    }

    static GrpcStatus timedOut(String cause) {
        return new GrpcStatus(GrpcCode.UNAVAILABLE, GrpcStatus.TIMED_OUT.message() + ", possibly due to " + cause);
    }

    static GrpcStatus unavailable(Failure failure) {
        return new GrpcStatus(GrpcCode.UNAVAILABLE, "raftd: " + failure.detail(), false, failure.code());
    }
}
