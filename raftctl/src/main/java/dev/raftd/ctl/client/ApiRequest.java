package dev.raftd.ctl.client;

import org.jspecify.annotations.Nullable;

/// An API request.
///
/// @param target         path and query, percent-encoded
/// @param body           JSON, or null for none
/// @param answer         type of the response; Void to ignore it
/// @param id             request id of a write that may be repeated, otherwise null
public record ApiRequest<T>(String method, String target, byte @Nullable [] body, Class<T> answer, Safety safety,
        @Nullable IdempotencyHeader id) {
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

    static <T> ApiRequest<T> read(String target, Class<T> answer) {
        return new ApiRequest<>("GET", target, null, answer, Safety.READ, null);
    }
}
