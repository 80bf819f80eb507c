package dev.raftd.server.http;

/// The status of a gRPC call: one of gRPC's codes and, unless it succeeded, a message.
public record GrpcStatus(GrpcCode code, String message) {
    public static final GrpcStatus OK = new GrpcStatus(GrpcCode.OK, "");
    public static final GrpcStatus INTERNAL_ERROR = new GrpcStatus(GrpcCode.UNKNOWN, "an internal error occurred; see the member's log");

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

        /// The code's name in etcd's metrics.
        String label() {
            return label;
        }
    }
}
