package dev.raftd.server.protocol.grpc;

import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.protocol.grpc.GrpcStatus.GrpcCode;
import java.util.Set;

/// etcd's errors for a caller who is not known or not allowed. Its clients log in again after the first three.
public final class AuthStatuses {
    public static final GrpcStatus USER_EMPTY = new GrpcStatus(GrpcCode.INVALID_ARGUMENT, "etcdserver: user name is empty");
    public static final GrpcStatus INVALID_TOKEN = new GrpcStatus(GrpcCode.UNAUTHENTICATED, "etcdserver: invalid auth token");
    public static final GrpcStatus OLD_REVISION = new GrpcStatus(GrpcCode.INVALID_ARGUMENT, "etcdserver: revision of auth store is old");
    public static final GrpcStatus PERMISSION_DENIED = new GrpcStatus(GrpcCode.PERMISSION_DENIED, "etcdserver: permission denied");
    public static final GrpcStatus USER_NOT_FOUND = new GrpcStatus(GrpcCode.FAILED_PRECONDITION, "etcdserver: user name not found");

    private static final Set<GrpcStatus> ALL = Set.of(USER_EMPTY, INVALID_TOKEN, OLD_REVISION, PERMISSION_DENIED, USER_NOT_FOUND);

    private AuthStatuses() {}

    public static boolean isRefusal(GrpcStatus status) {
        return ALL.contains(status);
    }

    /// The status for a failure of [dev.raftd.server.access.gate.Admission].
    public static GrpcStatus of(Failure refusal) {
        GrpcStatus passing = TransientStatuses.of(refusal);
        if (passing != null) {
            return passing;
        }
        return switch (refusal.rule()) {
            case NO_IDENTITY -> USER_EMPTY;
            case INVALID_TOKEN -> INVALID_TOKEN;
            case OLD_AUTH_REVISION -> OLD_REVISION;
            case UNKNOWN_CALLER -> USER_NOT_FOUND;
            case null, default -> switch (refusal.code()) {
                case PERMISSION_DENIED, UNAUTHENTICATED -> PERMISSION_DENIED;
                case STATE_DIFFERS, CORRUPT_ALARM -> GrpcStatus.CORRUPT;
                // the member could not decide, so another one may admit the caller
                default -> TransientStatuses.unavailable(refusal);
            };
        };
    }

    /// How Go prints a status, which is how etcd reports a refused watch.
    public static String text(GrpcStatus status) {
        return "rpc error: code = " + status.code().label() + " desc = " + status.message();
    }
}
