package dev.raftd.server.protocol.grpc;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.network.net.StreamedResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The status of a gRPC call: one of gRPC's codes and, unless it succeeded, a message.
///
/// @param isUnstarted see [#STOPPED_BEFORE_START]
/// @param ownCode     raftd's code for a refusal that etcd does not have; otherwise null
public record GrpcStatus(GrpcCode code, String message, boolean isUnstarted, @Nullable ErrorCode ownCode) {
    public static final GrpcStatus OK = new GrpcStatus(GrpcCode.OK, "");
    public static final GrpcStatus INTERNAL_ERROR = new GrpcStatus(GrpcCode.UNKNOWN, "an internal error occurred; see the member's log");
    public static final GrpcStatus TOO_MANY_REQUESTS = new GrpcStatus(GrpcCode.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
    public static final GrpcStatus LEADER_CHANGED = new GrpcStatus(GrpcCode.UNAVAILABLE, "etcdserver: leader changed");
    public static final GrpcStatus TIMED_OUT = new GrpcStatus(GrpcCode.UNAVAILABLE, "etcdserver: request timed out");
    public static final GrpcStatus CORRUPT = new GrpcStatus(GrpcCode.DATA_LOSS, "etcdserver: corrupt cluster");
    public static final GrpcStatus STOPPED = new GrpcStatus(GrpcCode.UNAVAILABLE, "etcdserver: server stopped");
    /// The member is shutting down, and the call has had no effect. Where possible, the stream is refused instead, because clients then
    /// retry even a write.
    public static final GrpcStatus STOPPED_BEFORE_START = new GrpcStatus(STOPPED.code, STOPPED.message, true, null);

    public GrpcStatus(GrpcCode code, String message) {
        this(code, message, false, null);
    }

    /// The status for the end of a streamed response. A gRPC client that has received a part of the response gets a reset instead.
    ///
    /// @param failure null if the response is complete
    public static GrpcStatus of(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> OK;
            case GrpcException e -> e.status();
            case StreamedResponse.AbortedException e -> new GrpcStatus(switch (e.reason()) {
                case CLIENT_GONE -> GrpcCode.CANCELLED;
                // ResourceExhausted would say that a write was not applied, and etcd's Go client repeats one after DeadlineExceeded
                case CLIENT_STALLED, VIEW_REVOKED -> GrpcCode.UNAVAILABLE;
            }, "raftd: " + e.getMessage());
            default -> {
                LoggerFactory.getLogger(GrpcStatus.class).error("cannot send a large response", failure);
                yield INTERNAL_ERROR;
            }
        };
    }

    /// gRPC's codes; the ordinal is the number on the wire.
    public enum GrpcCode {
        OK("OK"),
        CANCELLED("Canceled"),
        UNKNOWN("Unknown"),
        INVALID_ARGUMENT("InvalidArgument"),
        DEADLINE_EXCEEDED("DeadlineExceeded"),
        NOT_FOUND("NotFound"),
        ALREADY_EXISTS("AlreadyExists"),
        PERMISSION_DENIED("PermissionDenied"),
        RESOURCE_EXHAUSTED("ResourceExhausted"),
        FAILED_PRECONDITION("FailedPrecondition"),
        ABORTED("Aborted"),
        OUT_OF_RANGE("OutOfRange"),
        UNIMPLEMENTED("Unimplemented"),
        INTERNAL("Internal"),
        UNAVAILABLE("Unavailable"),
        DATA_LOSS("DataLoss"),
        UNAUTHENTICATED("Unauthenticated");

        private final String label;

        GrpcCode(String label) {
            this.label = label;
        }

        public int wireNumber() {
            return ordinal();
        }

        /// The code's name in etcd's metrics.
        String label() {
            return label;
        }

        /// The number on the wire.
        int number() {
            return ordinal();
        }
    }
}
