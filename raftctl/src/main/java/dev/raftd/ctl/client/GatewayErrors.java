package dev.raftd.ctl.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Translates the errors of etcd's JSON gateway into the problems of raftd's own API, so that exit statuses and failover are the same.
final class GatewayErrors {
    private static final String PREFIX = "etcdserver: ";
    /// Starts the errors that etcd does not have.
    private static final String OWN_PREFIX = "raftd: ";
    private static final String READ_ONLY_COPY = "this cluster is a read-only copy of another one";
    private static final int RESOURCE_EXHAUSTED = 8;
    private static final int UNAVAILABLE = 14;
    /// gRPC's InvalidArgument, NotFound, PermissionDenied, FailedPrecondition, OutOfRange and Unauthenticated: nothing was applied.
    private static final Set<Integer> REJECTIONS = Set.of(3, 5, 7, 9, 11, 16);
    private static final Map<String, ErrorCode> REJECTED = Map.ofEntries(
            Map.entry("key not found", ErrorCode.KEY_NOT_FOUND),
            Map.entry("requested lease not found", ErrorCode.LEASE_NOT_FOUND),
            Map.entry("mvcc: required revision has been compacted", ErrorCode.REVISION_COMPACTED),
            Map.entry("mvcc: required revision is a future revision", ErrorCode.REVISION_IN_FUTURE),
            Map.entry("mvcc: database space exceeded", ErrorCode.STORE_FULL),
            Map.entry("request is too large", ErrorCode.BODY_TOO_LARGE),
            Map.entry("too many requests", ErrorCode.OVERLOADED),
            Map.entry("no leader", ErrorCode.NO_LEADER),
            Map.entry("permission denied", ErrorCode.PERMISSION_DENIED),
            Map.entry("user name is empty", ErrorCode.UNAUTHENTICATED),
            // a voter can serve the request
            Map.entry("rpc not supported for learner", ErrorCode.LEADER_UNREACHABLE));
    private static final Map<String, ErrorCode> INTERRUPTED = Map.of(
            "request timed out", ErrorCode.TIMEOUT,
            "request timed out, possibly due to previous leader failure", ErrorCode.LEADER_CHANGED,
            "not capable", ErrorCode.UPGRADE_PENDING,
            "leader changed", ErrorCode.LEADER_CHANGED,
            "server stopped", ErrorCode.SHUTTING_DOWN,
            "unhealthy cluster", ErrorCode.NO_QUORUM,
            "corrupt cluster", ErrorCode.STATE_DIFFERS);

    private GatewayErrors() {}

    /// Null if the body is not an error of the gateway.
    static @Nullable Problem problem(int status, JsonNode body, boolean write) {
        if (!body.path("code").isInt() || !body.path("message").isTextual()) {
            return null;
        }
        int grpcCode = body.path("code").asInt();
        String message = body.path("message").asText();
        Outcome refused = write ? Outcome.NOT_APPLIED : null;
        String ownCode = body.path("raftdCode").asText();
        if (ownCode.equals(ErrorCode.READ_ONLY_COPY.toString())) {
            return refusal(status, ErrorCode.READ_ONLY_COPY, READ_ONLY_COPY, refused);
        }
        if (ownCode.equals(ErrorCode.SOURCE_UNAVAILABLE.toString())) {
            return refusal(status, ErrorCode.SOURCE_UNAVAILABLE, message.replaceFirst("^" + OWN_PREFIX, ""), refused);
        }
        String detail = message.startsWith(PREFIX) ? message.substring(PREFIX.length()) : message;
        boolean isRejected = REJECTED.containsKey(detail) || REJECTIONS.contains(grpcCode);
        ErrorCode general = isRejected ? ErrorCode.INVALID_ARGUMENT : switch (grpcCode) {
            case RESOURCE_EXHAUSTED -> ErrorCode.RESULT_TOO_LARGE;
            case UNAVAILABLE -> ErrorCode.TIMEOUT;
            default -> ErrorCode.INTERNAL;
        };
        ErrorCode code = (isRejected ? REJECTED : INTERRUPTED).getOrDefault(detail, general);
        Outcome outcome = isRejected ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
        return Problem.of(status, code.toString(), detail, write ? outcome : null,
                write && !isRejected ? "read before you write again" : code.next());
    }

    private static Problem refusal(int status, ErrorCode code, String detail, @Nullable Outcome outcome) {
        return Problem.of(status, code.toString(), detail, outcome, code.next());
    }
}
