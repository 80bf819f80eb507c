package dev.raftd.server.base.reply;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem.Denial;
import org.jspecify.annotations.Nullable;

/// Why a request failed, and whether it changed anything.
///
/// @param detail  one sentence that describes this particular failure
/// @param outcome whether a write may have been applied; NOT_APPLIED for requests that change nothing
/// @param rule    the rule that an invalid request breaks, where a protocol needs more than the code to report it; otherwise null
/// @param denial  what a caller without permission lacks; otherwise null
public record Failure(ErrorCode code, String detail, Outcome outcome, @Nullable Rule rule, @Nullable Denial denial) {
    /// The rules for which etcd has its own errors.
    public enum Rule {
        /// Unlike other failures with its code, this one may not occur on a retry or on another member.
        TRANSIENT,
        /// Another membership change is not complete, so the same change may succeed a moment later.
        CHANGE_IN_PROGRESS,
        TOO_MANY_OPERATIONS,
        TOO_MANY_RANGES,
        DUPLICATE_KEY,
        LEASE_TTL_TOO_LARGE,
        NO_IDENTITY,
        INVALID_TOKEN,
        OLD_AUTH_REVISION,
        /// The caller's certificate or token names a user that does not exist.
        UNKNOWN_CALLER,
        LOGIN_FAILED,
        NO_PASSWORD_USER,
        PASSWORD_TOO_LONG,
        CANNOT_SIGN,
        ROOT_USER_MISSING,
        ROOT_ROLE_MISSING,
        INVALID_AUTH_CHANGE,
        USER_NAME_EMPTY,
        ROLE_NAME_EMPTY,
        ROLE_NOT_GRANTED,
        PERMISSION_NOT_GIVEN,
        PERMISSION_NOT_GRANTED
    }

    public Failure(ErrorCode code, String detail, Outcome outcome) {
        this(code, detail, outcome, null, null);
    }

    public static Failure denied(@Nullable Rule rule, String detail, Denial denial) {
        return new Failure(ErrorCode.PERMISSION_DENIED, detail, Outcome.NOT_APPLIED, rule, denial);
    }

    public static Failure invalid(Rule rule, String detail) {
        return notApplied(ErrorCode.INVALID_ARGUMENT, rule, detail);
    }

    public static Failure notApplied(ErrorCode code, Rule rule, String detail) {
        return new Failure(code, detail, Outcome.NOT_APPLIED, rule, null);
    }
    public static Failure notApplied(ErrorCode code, String detail) {
        return new Failure(code, detail, Outcome.NOT_APPLIED);
    }

    public static Failure unknown(ErrorCode code, String detail) {
        return new Failure(code, detail, Outcome.UNKNOWN);
    }

    public static Failure overloaded() {
        return notApplied(ErrorCode.OVERLOADED, "too many requests are waiting on this member");
    }
}
