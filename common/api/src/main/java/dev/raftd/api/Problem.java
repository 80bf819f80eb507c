package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.Nullable;

/// The body of a failed request: `application/problem+json` (RFC 9457).
///
/// @param status    the HTTP status
/// @param code      an [ErrorCode] in lower case; a newer server may send codes unknown to the client
/// @param detail    one sentence about this occurrence
/// @param outcome   whether a write was applied; null for requests that change nothing
/// @param next      the next safe step
/// @param requestId identifies the request in the member's log
/// @param denial    what the caller lacks; null unless the code is `permission_denied`
public record Problem(@JsonUnwrapped ProblemType kind, int status, String code, String detail, @Nullable Outcome outcome, String next,
        String requestId, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Denial denial) {
    public static final String MEDIA_TYPE = "application/problem+json";

    /// Why a caller was denied. Names and keys that are long or need escapes are left out.
    ///
    /// @param keys null unless a permission on one key or range is missing
    public record Denial(@Nullable String user, boolean unknownUser, boolean needsRoot, @Nullable DeniedKeys keys) {}

    /// @param access `read` or `write`
    /// @param key    the key, or the start of the range; empty for the smallest key
    /// @param end    the end of the range; empty if it has none, and null for one key
    public record DeniedKeys(String access, String key, @Nullable String end) {}

    /// @param uri   a URI reference derived from the code
    /// @param title the code as words
    public record ProblemType(@JsonProperty("type") String uri, String title) {}

    public static Problem of(ErrorCode code, String detail, @Nullable Outcome outcome, String requestId) {
        boolean isUnknown = outcome == Outcome.UNKNOWN;
        // 410 would tell a client that reads only the status that the write was rejected
        int status = isUnknown && code == ErrorCode.MEMBER_REMOVED ? ErrorCode.SHUTTING_DOWN.httpStatus() : code.httpStatus();
        return of(status, code.toString(), detail, outcome, isUnknown ? nextIfUnknown(code) : code.next()).withRequestId(requestId);
    }

    /// Most codes advise a retry, which could apply the request twice.
    private static String nextIfUnknown(ErrorCode code) {
        return switch (code) {
            case TIMEOUT, CHANGE_OUTCOME_UNKNOWN, SESSION_EXPIRED -> code.next();
            default -> "find out whether the request took effect before you repeat it; then " + code.next();
        };
    }

    /// A problem whose code is not an [ErrorCode].
    public static Problem of(int status, String code, String detail, @Nullable Outcome outcome, String next) {
        return new Problem(new ProblemType("urn:raftd:" + code, code.replace('_', ' ')), status, code, detail, outcome, next, "", null);
    }

    /// Whether the request changed something, or may have.
    public boolean mayBeApplied() {
        return outcome == Outcome.APPLIED || outcome == Outcome.UNKNOWN;
    }

    private Problem withRequestId(String id) {
        return new Problem(kind, status, code, detail, outcome, next, id, denial);
    }

    public Problem withDenial(@Nullable Denial lacking) {
        return new Problem(kind, status, code, detail, outcome, next, requestId, lacking);
    }
}
