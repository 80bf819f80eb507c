package dev.raftd.ctl.client;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Problem;
import org.jspecify.annotations.Nullable;

/// An API request.
///
/// @param target         path and query, percent-encoded
/// @param body           JSON, or null for none
/// @param answer         type of the response; Void to ignore it
/// @param id             request id of a write that may be repeated, otherwise null
public record ApiRequest<T>(String method, String target, byte @Nullable [] body, Class<T> answer, Safety safety,
        @Nullable IdempotencyHeader id) {
    /// The paths of etcd's JSON gateway start with this.
    public static final String GATEWAY_PATH = "/v3/";
    /// The paths of the Auth service start with this.
    public static final String AUTH_PATH = "/v1/auth/";

    /// Whether the request may be sent more than once.
    public enum Safety {
        /// A read, or another request that is safe to repeat.
        READ,
        /// A write with an [IdempotencyHeader]: the cluster applies it only once.
        REPEATABLE_WRITE,
        /// A write without a request id, such as a membership change: sent only once.
        WRITE
    }

    public ApiRequest {
        if ((safety == Safety.REPEATABLE_WRITE) != (id != null)) {
            throw new IllegalArgumentException("a request id is required for repeatable writes and not allowed otherwise");
        }
    }

    /// Whether the attempt was refused only because this write has an id, which a forwarding copy cannot send to its source.
    public boolean isRefusedForId(Attempt<T> attempt) {
        return attempt instanceof Attempt.RefusedRequest<T>(Problem problem) && isRefusedForId(problem);
    }

    boolean isRefusedForId(Problem problem) {
        return id != null && problem.code().equals(ErrorCode.NOT_REPEATABLE.toString()) && !problem.mayBeApplied();
    }

    /// The same write, to be sent only once.
    public ApiRequest<T> withoutId() {
        return new ApiRequest<>(method, target, body, answer, Safety.WRITE, null);
    }

    /// A request that is safe to repeat, although its method is not GET.
    public static <T> ApiRequest<T> idempotent(String method, String target, byte @Nullable [] body, Class<T> answer) {
        return new ApiRequest<>(method, target, body, answer, Safety.READ, null);
    }

    /// A write with a request id of its own, outside a session.
    public static <T> ApiRequest<T> uniqueWrite(String method, String target, byte @Nullable [] body, Class<T> answer) {
        return new ApiRequest<>(method, target, body, answer, Safety.REPEATABLE_WRITE, IdempotencyHeader.unique());
    }

    public static <T> ApiRequest<T> read(String target, Class<T> answer) {
        return new ApiRequest<>("GET", target, null, answer, Safety.READ, null);
    }
}
