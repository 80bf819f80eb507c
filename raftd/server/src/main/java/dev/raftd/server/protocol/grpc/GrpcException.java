package dev.raftd.server.protocol.grpc;

/// Ends a gRPC call with a status. Has no stack trace, because the status is sufficient.
public final class GrpcException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient GrpcStatus status;

    public GrpcException(GrpcStatus.GrpcCode code, String message) {
        this(new GrpcStatus(code, message));
    }

    public GrpcException(GrpcStatus status) {
        super(status.message(), null, false, false);
        this.status = status;
    }

    public GrpcStatus status() {
        return status;
    }
}
